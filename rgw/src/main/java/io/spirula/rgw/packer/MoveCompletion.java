package io.spirula.rgw.packer;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.BacktraceStore;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.GatewayPools;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Points the index to the slots of a durable pack, and records the outcome in that pack and in those that the versions
 * came from. Any gateway may run this, also several at once.
 */
final class MoveCompletion {
    private static final int MAX_ATTEMPTS = 100;
    private static final int PARALLEL_MARKS = 16;

    /** The period in which new small packs gather for their first merge, in leases. */
    private static final int FIRST_MERGE = 10;

    /** The period of later merges, in leases. A bucket with few writes has a small pack rewritten once a day. */
    static final int LATER_MERGES = 24 * 60;

    private final BucketPacks bucket;
    private final BlobAddress pack;
    private final List<PackEntry> entries;
    private final BitSet adopted = new BitSet();
    private final BitSet dead = new BitSet();
    private boolean hasChanges;

    /** The entries from other packs whose versions are neither at their origins nor here. */
    private final List<PackEntry> absent = new ArrayList<>();

    /** The slots that the versions have left, by their packs. Only the ids count, because a pool has several names. */
    private final Map<BlobAddress, BitSet> vacated = new TreeMap<>(Comparator.comparing(BlobAddress::id));

    MoveCompletion(BucketPacks bucket, BlobAddress pack, List<PackEntry> entries) {
        this.bucket = bucket;
        this.pack = pack;
        this.entries = entries;
    }

    /** Completes a move that another gateway has begun, and queues the packs that it has emptied. */
    CompletableFuture<Void> takeOver(long generation) {
        return bucket.storage()
                .pools()
                .isOpen(GatewayPools.ofPlace(pack.place()))
                .thenCompose(isOpen -> isOpen ? CompletableFuture.allOf() : divert(generation))
                .thenCompose(unused -> IndexedVersion.ofEntries(bucket.index(), entries))
                .thenCompose(this::run)
                .thenCompose(
                        unused -> AsyncLoop.each(vacated.keySet(), origin -> bucket.queue(PackTask.changed(origin))));
    }

    /**
     * Completes the move. The order of the marks lets a rebuild find each version in exactly one pack at any time.
     *
     * @param indexed the version of each entry
     */
    CompletableFuture<Boolean> run(List<IndexedVersion> indexed) {
        PackStore packs = bucket.packs();
        String name = bucket.ids().unique();
        return AsyncLoop.each(
                        IntStream.range(0, entries.size()).boxed().toList(),
                        BucketPacks.PARALLEL_COMMITS,
                        i -> adopt(entries.get(i), indexed.get(i), 1))
                .thenCompose(unused -> absent.isEmpty() ? CompletableFuture.allOf() : vacateIfDeletedHere())
                .thenCompose(unused -> vacated.isEmpty() ? completedFuture(true) : packs.markAdopted(pack, adopted))
                .thenCompose(unused -> AsyncLoop.each(
                        vacated.entrySet(), PARALLEL_MARKS, origin -> vacate(origin.getKey(), origin.getValue(), name)))
                .thenCompose(unused -> packs.markComplete(pack, dead, name))
                .thenCompose(unused -> queueNextTask());
    }

    /** A pack that the OSDs cannot access must not keep its versions from leaving. A rebuild skips it. */
    private CompletableFuture<Boolean> vacate(BlobAddress origin, BitSet slots, String name) {
        return bucket.packs()
                .markDead(origin, slots, name)
                .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, false));
    }

    /**
     * Moves the versions that are still at their origins to a new pack instead. This pack may have arrived after its
     * pool was found empty, and may be deleted with it.
     */
    private CompletableFuture<Void> divert(long generation) {
        return bucket.packs()
                .bodies(entries)
                .thenCombine(IndexedVersion.ofEntries(bucket.index(), entries), (bodies, indexed) -> {
                    List<PackMover.Load> loads = new ArrayList<>();
                    for (int i = 0; i < entries.size(); i++) {
                        PackEntry entry = entries.get(i);
                        if (isAtOrigin(entry, indexed.get(i))) {
                            Bytes body = bodies.get(entry.number());
                            if (body == null) {
                                throw new StoreException.Damaged("pack " + pack.id() + " cannot be read");
                            }
                            loads.add(new PackMover.Load(indexed.get(i), body, null, generation));
                        }
                    }
                    return loads;
                })
                .thenCompose(new PackMover(bucket)::move);
    }

    private static boolean isAtOrigin(PackEntry entry, IndexedVersion indexed) {
        PackSlot origin = entry.origin();
        return origin == null ? indexed.isUnpacked(entry.token()) : indexed.isIn(origin);
    }

    /** Ends only when the version has left its origin, so that no late commit can point it to the slot. */
    private CompletableFuture<Void> adopt(PackEntry entry, IndexedVersion indexed, int attempt) {
        if (!isAtOrigin(entry, indexed)) {
            return conclude(entry, indexed, indexed.isIn(entry.slot()));
        }
        if (attempt > MAX_ATTEMPTS) {
            throw new StoreException("an object of pack " + pack.id() + " keeps changing");
        }
        return bucket.index()
                .commit(indexed.moveTo(entry.slot()))
                .thenCompose(held -> held
                        ? conclude(entry, indexed, true)
                        : IndexedVersion.ofEntries(bucket.index(), List.of(entry))
                                .thenCompose(now -> adopt(entry, now.getFirst(), attempt + 1)));
    }

    private CompletableFuture<Void> conclude(PackEntry entry, IndexedVersion indexed, boolean isAdopted) {
        (isAdopted || indexed.isDoubtful(entry.slot()) ? adopted : dead).set(entry.number());
        PackSlot origin = entry.origin();
        if (origin != null && !indexed.isDoubtful(origin)) {
            if (adopted.get(entry.number())) {
                addVacated(origin);
            } else {
                absent.add(entry);
            }
        }
        return isAdopted && !indexed.toRecord(entry.record().newer()).equals(entry.record())
                ? recordChange(entry, indexed)
                : CompletableFuture.allOf();
    }

    private void addVacated(PackSlot origin) {
        vacated.computeIfAbsent(origin.pack(), unused -> new BitSet()).set(origin.number());
    }

    /**
     * An absent version that no request has marked here keeps its origin, because the index may have lost its entry.
     */
    private CompletableFuture<Void> vacateIfDeletedHere() {
        return bucket.packs()
                .state(pack)
                .thenAccept(found -> found.filter(state -> !state.isComplete())
                        .ifPresent(state -> absent.stream()
                                .filter(entry -> !state.isTentative(entry.number()))
                                .forEach(entry -> addVacated(requireNonNull(entry.origin())))));
    }

    /** Records what a request has changed between the write of the pack and the commit. */
    private CompletableFuture<Void> recordChange(PackEntry entry, IndexedVersion indexed) {
        BacktraceStore backtraces = bucket.storage().backtraces().orElseThrow();
        ObjectVersion version = requireNonNull(indexed.version()).packed(entry.slot());
        hasChanges = true;
        return backtraces
                .refresh(
                        bucket.index(),
                        entry.key(),
                        backtraces.format().version(ObjectVersion.CODEC.toBytes(version)),
                        false)
                .thenAccept(changed -> {});
    }

    private CompletableFuture<Boolean> queueNextTask() {
        if (hasChanges || !dead.isEmpty()) {
            return bucket.queue(PackTask.changed(pack));
        }
        Duration period = bucket.settings().lease().multipliedBy(vacated.isEmpty() ? FIRST_MERGE : LATER_MERGES);
        return bucket.settings().isSmall(entries)
                ? bucket.queueEvery(period, pack, PackTask.Kind.MERGE)
                : completedFuture(true);
    }
}
