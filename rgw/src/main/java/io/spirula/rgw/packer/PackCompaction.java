package io.spirula.rgw.packer;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackState;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.storage.DoubtfulObject;
import io.spirula.rgw.storage.GarbageEntry;
import io.spirula.rgw.storage.VersionName;
import io.spirula.rgw.storage.VersionState;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves versions out of one pack, and then removes it. A pack stays if the pool is full, or if it has versions that are
 * damaged, doubtful or missing in the index. It is then shrunk in place, unless it is damaged.
 */
final class PackCompaction {
    private static final Logger LOG = LoggerFactory.getLogger(PackCompaction.class);

    /** The time until the next attempt in a full pool, in leases. */
    static final int RETRY_IF_FULL = 60;

    private final BucketPacks bucket;
    private final PackInspection pack;
    private final List<PackEntry> moving;

    /** The slots that are not marked as dead yet, but that nothing needs. */
    private final BitSet released = new BitSet();

    PackCompaction(PackInspection pack) {
        this.bucket = pack.bucket();
        this.pack = pack;
        this.moving = pack.remaining();
    }

    BlobAddress address() {
        return pack.address();
    }

    int weight() {
        return moving.stream().mapToInt(PackEntry::weight).sum();
    }

    /** Compacts several packs of a bucket into common new ones. Those that stay are queued again. */
    static CompletableFuture<Void> runAll(BucketPacks bucket, List<PackCompaction> all) {
        return AsyncLoop.map(all, PackCompaction::load)
                .thenCompose(loads -> new PackMover(bucket)
                        .move(loads.stream().flatMap(List::stream).toList()))
                .thenApply(unused -> bucket.settings().eraseWithin())
                .exceptionallyCompose(FutureFailures.on(
                        StoreException.Full.class,
                        () -> completedFuture(bucket.settings().lease().multipliedBy(RETRY_IF_FULL))))
                .thenCompose(retry -> AsyncLoop.each(all, compaction -> compaction.reclaim(retry)));
    }

    private CompletableFuture<List<PackMover.Load>> load() {
        return bucket.statesOf(moving).thenCompose(found -> {
            Map<PackEntry, VersionState> live = new LinkedHashMap<>();
            List<PackEntry> left = new ArrayList<>();
            for (int i = 0; i < moving.size(); i++) {
                if (found.get(i).isIn(moving.get(i).slot())) {
                    live.put(moving.get(i), found.get(i));
                } else {
                    left.add(moving.get(i));
                }
            }
            return findReleased(left)
                    .thenCompose(unused -> bucket.packs().bodies(List.copyOf(live.keySet())))
                    .thenApply(bodies -> live.entrySet().stream()
                            .flatMap(entry -> Stream.ofNullable(
                                            bodies.get(entry.getKey().number()))
                                    .map(body -> new PackMover.Load(
                                            entry.getValue(),
                                            body,
                                            pack.state().header().generation())))
                            .toList());
        });
    }

    /**
     * Finds the slots that a garbage entry lists, or whose deletion release 0.2 has begun, and journals their versions.
     */
    private CompletableFuture<Void> findReleased(List<PackEntry> left) {
        Instant start = bucket.now();
        Map<Bytes, Set<CellAddress>> rows = new LinkedHashMap<>();
        left.forEach(entry -> rows.computeIfAbsent(entry.key(), key -> new LinkedHashSet<>())
                .addAll(List.of(
                        GarbageEntry.cell(entry.slot().address().id()),
                        DoubtfulObject.cell(entry.slot().address().id()))));
        return bucket.index().readRows(rows).thenCompose(cells -> {
            List<PackEntry> free = left.stream()
                    .filter(entry -> {
                        Map<CellAddress, Bytes> row = requireNonNull(cells.get(entry.key()));
                        String slot = entry.slot().address().id();
                        return row.containsKey(GarbageEntry.cell(slot))
                                || pack.state().mayBeDead(entry.number())
                                        && !row.containsKey(DoubtfulObject.cell(slot));
                    })
                    .toList();
            return bucket.storage()
                    .journalNow(
                            bucket.bucketId(),
                            free.stream().map(VersionName::of).toList(),
                            start)
                    .thenRun(() -> free.forEach(entry -> released.set(entry.number())))
                    .exceptionallyCompose(FutureFailures.ignoring(StoreException.Full.class));
        });
    }

    /**
     * Frees the space of the dead slots.
     *
     * @param retry the time within which the pack is compacted again if it stays
     */
    private CompletableFuture<?> reclaim(Duration retry) {
        return bucket.packs().state(address()).thenCompose(found -> {
            PackState now = found.orElse(null);
            if (now == null) {
                return completedFuture(true);
            }

            if (!now.backtrace().restored().equals(pack.state().backtrace().restored())) {
                released.clear();
            }
            List<PackEntry> kept = pack.entries().stream()
                    .filter(entry -> !now.isDead(entry.number()) && !released.get(entry.number()))
                    .toList();
            if (kept.isEmpty()) {
                return bucket.packs()
                        .remove(now)
                        .thenCompose(isRemoved ->
                                isRemoved ? completedFuture(true) : bucket.queue(PackTask.changed(address())));
            }

            return shrink(now, kept).thenCompose(unused -> bucket.queueEvery(retry, address(), PackTask.Kind.ERASE));
        });
    }

    private CompletableFuture<Boolean> shrink(PackState now, List<PackEntry> kept) {
        if (kept.size() == pack.entries().size()) {
            return completedFuture(false);
        }
        if (!now.header().equals(pack.state().header())) { // Another gateway has shrunk it, perhaps by less.
            return bucket.queue(PackTask.changed(address()));
        }
        return bucket.packs().bodies(kept).thenCompose(bodies -> {
            List<PackEntry> damaged = kept.stream()
                    .filter(entry -> !bodies.containsKey(entry.number()))
                    .toList();
            damaged.forEach(entry -> LOG.warn(
                    "pack {} stays, because the object '{}' in it cannot be read; see 'radosgw-admin bucket scrub'",
                    address().id(),
                    UriEncoding.encodePath(entry.key().utf8())));
            return damaged.isEmpty()
                    ? bucket.packs()
                            .shrink(
                                    now,
                                    kept,
                                    kept.stream()
                                            .map(entry -> requireNonNull(bodies.get(entry.number())))
                                            .toList())
                    : completedFuture(false);
        });
    }
}
