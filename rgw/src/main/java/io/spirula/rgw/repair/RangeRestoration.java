package io.spirula.rgw.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.journal.EntryStream;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackState;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GarbageEntry;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.MultisiteCallbacks;
import io.spirula.rgw.storage.MultisiteLink;
import io.spirula.rgw.storage.ObjectChangeObserver;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.RepairRecords;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreRepair;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The second pass of a rebuild: writes one damaged range, key by key, from the journal and the notes of a scan. */
final class RangeRestoration {
    private static final int KNOWN_PACKS = 16;

    private record ReadPack(PackState state, Map<Integer, PackEntry> entries) {}

    private final MultisiteLink multisite;
    private final ObjectStorage storage;
    private final IdGenerator ids;
    private final Bucket bucket;
    private final StoreRepair.RangeRebuild target;
    private final RepairProgress progress;
    private final Map<BlobAddress, CompletableFuture<Optional<ReadPack>>> packs = new LruMap<>(KNOWN_PACKS);
    private @Nullable KeyRestoration key;
    private long restored;

    RangeRestoration(
            MultisiteLink multisite,
            ObjectStorage storage,
            IdGenerator ids,
            Bucket bucket,
            StoreRepair.RangeRebuild target,
            RepairProgress progress) {
        this.multisite = multisite;
        this.storage = storage;
        this.ids = ids;
        this.bucket = bucket;
        this.target = target;
        this.progress = progress;
    }

    /** Writes and opens the range. Returns the number of restored versions, without delete markers. */
    CompletableFuture<Long> run(EntryStream entries, KeyRestoration.Evidence evidence) {
        return entries.eachPage(page -> {
                    progress.advance("entries processed", page.size());
                    return AsyncLoop.each(
                            page, entry -> begin(entry.key(), evidence).thenCompose(present -> present.add(entry)));
                })
                .thenCompose(x -> endKey())
                .thenCompose(x -> target.finish())
                .thenApply(x -> restored);
    }

    private CompletableFuture<KeyRestoration> begin(Bytes next, KeyRestoration.Evidence evidence) {
        return key != null && key.key().equals(next)
                ? completedFuture(key)
                : endKey().thenApply(x -> key = new KeyRestoration(this, evidence, next.compact()));
    }

    private CompletableFuture<Void> endKey() {
        return key == null ? CompletableFuture.allOf() : key.end();
    }

    /** Reads what noted data says about itself now, because a request may have been in flight during the scan. */
    CompletableFuture<Optional<FoundData>> read(BlobRef data) {
        return (PackSlot.isSlot(data.address())
                        ? packs.computeIfAbsent(PackSlot.packOf(data.address()), this::readPack)
                                .thenApply(found -> found.flatMap(
                                        pack -> Optional.ofNullable(pack.entries.get(PackSlot.numberOf(data.address())))
                                                .flatMap(entry -> FoundData.ofSlot(pack.state, entry))))
                        : FoundData.read(store(), data))
                .exceptionallyCompose(error -> BlobScan.skipIfUnreadable(data.address(), error, progress));
    }

    private CompletableFuture<Optional<ReadPack>> readPack(BlobAddress address) {
        PackStore store = new PackStore(store());
        return store.state(address)
                .thenCompose(found -> found.isEmpty()
                        ? completedFuture(Optional.empty())
                        : store.directory(found.get())
                                .thenApply(entries -> Optional.of(new ReadPack(
                                        found.get(),
                                        entries.stream()
                                                .collect(Collectors.toMap(PackEntry::number, entry -> entry))))));
    }

    GatewayStore store() {
        return storage.store();
    }

    IdGenerator ids() {
        return ids;
    }

    CompletableFuture<Void> write(RowCompareAndSet change) {
        return target.write(change);
    }

    /** Keeps the upload or the copy of some data from committing. */
    CompletableFuture<Void> fence(Bytes of, FoundData found) {
        var fence = new RepairRecords.Fence(of, found.data(), ids.steadyNow());
        return found.needsFence(storage.reservations(), ids.steadyNow())
                .thenCompose(mayCommit -> mayCommit
                        ? new RepairRecords(store(), bucket.id()).add(fence).thenCompose(x -> write(fence.insertion()))
                        : CompletableFuture.allOf());
    }

    void count(ObjectVersion version) {
        restored += version.deleteMarker() ? 0 : 1;
    }

    GarbageEntry garbage(List<BlobRef> blobs) {
        return new GarbageEntry(ids.steadyNow().plus(storage.garbageDelay()), blobs, GarbageEntry.REPAIR);
    }

    /** Adds the tombstone and the sync log entries of a deleted version. The next scan of the log finds them. */
    void addTombstone(ObjectVersion version, RowCompareAndSet change) {
        MultisiteCallbacks.SyncLogWriter log = multisite.callbacks().journal(bucket);
        if (log != null) {
            log.record(ObjectChangeObserver.ObjectChangeKind.REMOVED, version, change);
        }
    }
}
