package io.spirula.rgw.packer;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackState;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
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

    /** The slots to which the index did not refer, neither as versions nor as doubtful objects. */
    private final BitSet unreferenced = new BitSet();

    /** Prepares the move of some of a pack's {@linkplain PackInspection#remaining remaining} entries. */
    PackCompaction(PackInspection pack, List<PackEntry> moving) {
        this.bucket = pack.bucket();
        this.pack = pack;
        this.moving = moving;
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
        return IndexedVersion.ofEntries(bucket.index(), moving).thenCompose(found -> {
            List<PackEntry> live = new ArrayList<>();
            Map<Integer, IndexedVersion> versions = new HashMap<>();
            for (int i = 0; i < moving.size(); i++) {
                PackEntry entry = moving.get(i);
                if (found.get(i).isIn(entry.slot())) {
                    live.add(entry);
                    versions.put(entry.number(), found.get(i));
                } else if (!found.get(i).isDoubtful(entry.slot())) {
                    unreferenced.set(entry.number());
                }
            }
            return bucket.packs()
                    .bodies(live)
                    .thenApply(bodies -> live.stream()
                            .filter(entry -> bodies.containsKey(entry.number()))
                            .map(entry -> new PackMover.Load(
                                    requireNonNull(versions.get(entry.number())),
                                    requireNonNull(bodies.get(entry.number())),
                                    markersOf(entry),
                                    pack.state().header().generation()))
                            .toList());
        });
    }

    private @Nullable List<Bytes> markersOf(PackEntry entry) {
        Backtrace changes = pack.state().changesOf(entry.number());
        Backtrace.VersionRecord record = Objects.requireNonNullElse(changes.version(), entry.record());
        return record.isCurrent() || changes.isPending() ? null : record.newer();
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
            // Only a mark from before the read of the index counts: a later one may be that of a new doubt.
            List<PackEntry> kept = pack.entries().stream()
                    .filter(entry -> !now.isDead(entry.number())
                            && !(unreferenced.get(entry.number())
                                    && pack.state().mayBeDead(entry.number())))
                    .toList();
            if (kept.isEmpty()) {
                return bucket.packs().remove(address()).thenApply(unused -> true);
            }
            if (moving.size() < pack.remaining().size()) {
                // The next inspection may choose the same entries again, which must not keep the garbage for ever.
                return bucket.queueEvery(bucket.settings().eraseWithin(), address(), PackTask.Kind.ERASE)
                        .thenCompose(queued -> bucket.queue(PackTask.changed(address())));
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
