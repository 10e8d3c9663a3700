package io.spirula.rgw.packer;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.VersionName;
import io.spirula.rgw.storage.VersionState;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Moves the readable versions of a bucket out of packs whose attributes or directories cannot be read. Only the index
 * still tells what such a pack holds, so this reads all of it.
 */
final class PackRescue {
    private static final int PAGE = 256;
    private static final int PARALLEL = 16;
    private static final int REMEMBERED_PACKS = 100_000;

    private final BucketPacks bucket;
    private final Map<BlobAddress, CompletableFuture<Boolean>> isDamaged = new LruMap<>(REMEMBERED_PACKS);
    private long rescued;

    PackRescue(BucketPacks bucket) {
        this.bucket = bucket;
    }

    /** Returns the number of versions that it has moved. */
    CompletableFuture<Long> run() {
        return AsyncLoop.follow(
                        ScanPosition.start(TableSection.VERSION),
                        from -> bucket.index()
                                .scanVersions(from.row(), from.column(), PAGE)
                                .thenCompose(page ->
                                        rescue(page.entries()).thenApply(unused -> Optional.ofNullable(page.next()))))
                .thenApply(unused -> rescued);
    }

    private CompletableFuture<Void> rescue(List<Table.Entry> page) {
        List<PackMover.Load> loads = new ArrayList<>();
        return AsyncLoop.each(page, PARALLEL, entry -> load(entry, loads))
                .thenCompose(unused -> new PackMover(bucket).move(loads))
                .thenCompose(unused -> AsyncLoop.each(
                        loads.stream()
                                .map(load -> requireNonNull(
                                                requireNonNull(load.indexed().version())
                                                        .content()
                                                        .slot())
                                        .pack())
                                .distinct()
                                .toList(),
                        pack -> bucket.queue(PackTask.changed(pack))))
                .thenRun(() -> rescued += loads.size());
    }

    private CompletableFuture<Void> load(Table.Entry entry, List<PackMover.Load> loads) {
        ObjectVersion version = ObjectVersion.CODEC.fromBytes(entry.value());
        PackSlot slot = version.content().slot();
        if (slot == null) {
            return CompletableFuture.allOf();
        }
        var query = new VersionName(entry.row(), version.name());
        return isDamaged
                .computeIfAbsent(slot.pack(), this::inspect)
                .thenCompose(damaged -> damaged ? bucket.packs().body(slot) : completedFuture(Optional.<Bytes>empty()))
                .thenCompose(body -> body.isEmpty()
                        ? CompletableFuture.allOf()
                        : VersionState.read(bucket.index(), List.of(query)).thenAccept(now -> {
                            if (now.getFirst().isIn(slot)) {
                                loads.add(new PackMover.Load(now.getFirst(), body.get(), 0));
                            }
                        }));
    }

    private CompletableFuture<Boolean> inspect(BlobAddress pack) {
        return bucket.packs()
                .state(pack)
                .thenCompose(state -> state.isEmpty()
                        ? completedFuture(true)
                        : bucket.packs().directory(state.get()).thenApply(entries -> false))
                .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, true));
    }
}
