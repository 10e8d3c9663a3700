package io.spirula.rgw.packer;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.storage.BucketJournal;
import io.spirula.rgw.storage.CommitSteps;
import io.spirula.rgw.storage.KeyHoldings;
import io.spirula.rgw.storage.RecordedVersion;
import io.spirula.rgw.storage.VersionChange;
import io.spirula.rgw.storage.VersionName;
import io.spirula.rgw.storage.VersionState;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.GatewayPools;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Points the index to the slots of a durable pack, journals that, and records the outcome in that pack and in those
 * that the versions came from. Any gateway may run this, also several at once.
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
    private final CommitSteps steps;
    private final Instant start;
    private final BitSet dead = new BitSet();

    /** The slots that must stay although the index does not refer to them, because a repair may need them. */
    private final Set<String> kept = new HashSet<>();

    /** The slots that the versions have left, by their packs. Only the ids count, because a pool has several names. */
    private final Map<BlobAddress, BitSet> vacated = new TreeMap<>(Comparator.comparing(BlobAddress::id));

    MoveCompletion(BucketPacks bucket, BlobAddress pack, List<PackEntry> entries) {
        this.bucket = bucket;
        this.pack = pack;
        this.entries = entries;
        start = bucket.now();
        steps = bucket.storage().stepsOfPacking();
    }

    /** Completes a move that another gateway has begun, and queues the packs that it has emptied. */
    CompletableFuture<Void> takeOver(long generation) {
        return bucket.storage()
                .pools()
                .isOpen(GatewayPools.ofPlace(pack.place()))
                .thenCompose(isOpen -> isOpen ? CompletableFuture.allOf() : divert(generation))
                .thenCompose(unused -> bucket.statesOf(entries))
                .thenCompose(indexed -> findKept(indexed).thenCompose(unused -> run(indexed)))
                .thenCompose(
                        unused -> AsyncLoop.each(vacated.keySet(), origin -> bucket.queue(PackTask.changed(origin))));
    }

    /** Finds the slots that are doubtful, or that the journal has and an older copy of a shard lacks. */
    private CompletableFuture<Void> findKept(List<VersionState> indexed) {
        List<Integer> absent = IntStream.range(0, entries.size())
                .filter(i -> !isAtOrigin(entries.get(i), indexed.get(i))
                        && !indexed.get(i).isIn(entries.get(i).slot()))
                .boxed()
                .toList();
        return AsyncLoop.each(absent, i -> {
            Bytes key = entries.get(i).key();
            String slot = entries.get(i).slot().address().id();
            return KeyHoldings.find(bucket.index(), key, Set.of(slot))
                    .thenCompose(holders -> holders.isEmpty()
                            ? bucket.storage()
                                    .journal(bucket.bucketId())
                                    .holder(key, Set.of(slot))
                                    .thenApply(Optional::isPresent)
                            : completedFuture(true))
                    .thenApply(isHeld -> isHeld && kept.add(slot));
        });
    }

    /**
     * Completes the move. No slot is dead before the journal has left it, too.
     *
     * @param indexed the version of each entry
     */
    CompletableFuture<Boolean> run(List<VersionState> indexed) {
        return AsyncLoop.each(
                        IntStream.range(0, entries.size()).boxed().toList(),
                        BucketJournal.PARALLEL_COMMITS,
                        i -> adopt(entries.get(i), indexed.get(i), 1))
                .thenCompose(unused -> bucket.storage()
                        .journalNow(
                                bucket.bucketId(),
                                indexed.stream().map(VersionState::name).toList(),
                                start))
                .thenCompose(unused -> AsyncLoop.each(
                        vacated.entrySet(), PARALLEL_MARKS, origin -> vacate(origin.getKey(), origin.getValue())))
                .thenCompose(unused -> bucket.packs().markComplete(pack, dead, start))
                .thenCompose(unused -> queueNextTask());
    }

    /** A pack that the OSDs cannot access must not keep its versions from leaving. */
    private CompletableFuture<Boolean> vacate(BlobAddress origin, BitSet slots) {
        return bucket.packs()
                .markDead(origin, slots, start)
                .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, false));
    }

    /**
     * Moves the versions that are still at their origins to a new pack instead. This pack may have arrived after its
     * pool was found empty, and may be deleted with it.
     */
    private CompletableFuture<Void> divert(long generation) {
        return bucket.packs()
                .bodies(entries)
                .thenCombine(bucket.statesOf(entries), (bodies, indexed) -> {
                    List<PackMover.Load> loads = new ArrayList<>();
                    for (int i = 0; i < entries.size(); i++) {
                        PackEntry entry = entries.get(i);
                        if (isAtOrigin(entry, indexed.get(i))) {
                            Bytes body = bodies.get(entry.number());
                            if (body == null) {
                                throw new StoreException.Damaged("pack " + pack.id() + " cannot be read");
                            }
                            loads.add(new PackMover.Load(indexed.get(i), body, generation));
                        }
                    }
                    return loads;
                })
                .thenCompose(new PackMover(bucket)::move);
    }

    private static boolean isAtOrigin(PackEntry entry, VersionState indexed) {
        PackSlot origin = entry.origin();
        return origin == null
                ? indexed.isUnpacked() && VersionName.tokenOf(indexed.mark()) == entry.token()
                : indexed.isIn(origin);
    }

    /** Ends only when the version has left its origin, so that no late commit can point it to the slot. */
    private CompletableFuture<Void> adopt(PackEntry entry, VersionState indexed, int attempt) {
        if (!isAtOrigin(entry, indexed)) {
            conclude(entry, indexed.isIn(entry.slot()));
            return CompletableFuture.allOf();
        }
        if (attempt > MAX_ATTEMPTS) {
            throw new StoreException("an object of pack " + pack.id() + " keeps changing");
        }
        VersionChange move = indexed.edit(
                new RecordedVersion(requireNonNull(indexed.version()).packed(entry.slot()), Bytes.EMPTY));
        return steps.commit(move, bucket.index()::commit)
                .thenCompose(held -> held
                        ? CompletableFuture.allOf().thenRun(() -> conclude(entry, true))
                        : bucket.statesOf(List.of(entry))
                                .thenCompose(now -> adopt(entry, now.getFirst(), attempt + 1)));
    }

    private void conclude(PackEntry entry, boolean isAdopted) {
        PackSlot origin = entry.origin();
        if (!isAdopted && !kept.contains(entry.slot().address().id())) {
            dead.set(entry.number());
        } else if (isAdopted && origin != null) {
            vacated.computeIfAbsent(origin.pack(), unused -> new BitSet()).set(origin.number());
        }
    }

    private CompletableFuture<Boolean> queueNextTask() {
        if (!dead.isEmpty()) {
            return bucket.queue(PackTask.changed(pack));
        }
        Duration period = bucket.settings().lease().multipliedBy(vacated.isEmpty() ? FIRST_MERGE : LATER_MERGES);
        return bucket.settings().isSmall(entries)
                ? bucket.queueEvery(period, pack, PackTask.Kind.MERGE)
                : completedFuture(true);
    }
}
