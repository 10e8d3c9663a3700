package io.spirula.rgw.packer;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.VersionName;
import io.spirula.rgw.storage.VersionState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Moves small versions, from the index or from other packs, to new packs in the pools of their storage classes. */
record PackMover(BucketPacks bucket) {
    /** The number of versions that are read from the index at a time. */
    private static final int STATES_PER_READ = 512;

    /**
     * A version with its body, ready to move.
     *
     * @param generation that of the pack that has the version; 0 for the index, or if it is not known
     */
    record Load(VersionState indexed, Bytes body, long generation) {}

    private record RecordedLoad(Load load, ObjectVersion version, Backtrace.VersionRecord record) {
        int weight() {
            return PackEntry.weight(load.indexed.name().key(), record, load.body.size());
        }
    }

    /** Packs those of some versions that are in the index now, as many at a time as fill a pack. */
    CompletableFuture<Void> pack(List<VersionName> names) {
        List<Load> loads = new ArrayList<>();
        List<VersionName> taken = new ArrayList<>();
        Iterable<Integer> starts = () -> IntStream.iterate(0, i -> i < names.size(), i -> i + STATES_PER_READ)
                .iterator();
        return AsyncLoop.each(
                        starts,
                        start -> VersionState.read(
                                        bucket.index(),
                                        names.subList(start, Math.min(names.size(), start + STATES_PER_READ)))
                                .thenCompose(states -> {
                                    states.stream()
                                            .flatMap(state -> load(state).stream())
                                            .forEach(loads::add);
                                    // The gateway that has packed these may have died before it journaled them.
                                    states.stream()
                                            .filter(state -> state.mark() != null && !state.isUnpacked())
                                            .forEach(state -> taken.add(state.name()));
                                    boolean isLast = start + STATES_PER_READ >= names.size();
                                    return isLast
                                                    || loads.stream()
                                                                    .mapToInt(load -> load.body.size())
                                                                    .sum()
                                                            > bucket.settings().packBytes()
                                            ? move(List.copyOf(loads)).thenRun(loads::clear)
                                            : CompletableFuture.allOf();
                                }))
                .thenRun(() -> bucket.storage().journalSoon(bucket.bucketId(), taken));
    }

    /** A version whose body the index has lost stays there, and its checks report it. */
    static Optional<Load> load(VersionState state) {
        return Optional.ofNullable(state.recorded())
                .filter(found -> found.version().isUnpacked()
                        && found.body().isEmpty() == (found.version().size() == 0))
                .map(found -> new Load(state, found.body(), 0));
    }

    /** Moves versions. Those that are changed or moved meanwhile leave dead slots. */
    CompletableFuture<Void> move(List<Load> loads) {
        Map<String, List<RecordedLoad>> byPlace = new TreeMap<>();
        for (Load load : loads) {
            ObjectVersion version = requireNonNull(load.indexed.version());
            var record = new Backtrace.VersionRecord(ObjectVersion.CODEC.toBytes(version.unpacked()), true, List.of());
            byPlace.computeIfAbsent(bucket.placeOf(version), unused -> new ArrayList<>())
                    .add(new RecordedLoad(load, version, record));
        }
        return AsyncLoop.each(
                byPlace.entrySet(),
                place -> AsyncLoop.each(
                        bucket.settings().inPacks(place.getValue(), RecordedLoad::weight),
                        run -> write(place.getKey(), run)));
    }

    private CompletableFuture<?> write(String place, List<RecordedLoad> loads) {
        bucket.requireSpace(place);
        return bucket.storage()
                .reservations()
                .reservePack(bucket.bucketId(), place)
                .thenCompose(id -> write(new BlobAddress(place, id.id()), loads).thenRun(id.settle()));
    }

    private CompletableFuture<Boolean> write(BlobAddress pack, List<RecordedLoad> loads) {
        List<PackEntry> entries = new ArrayList<>();
        for (RecordedLoad next : loads) {
            VersionState indexed = next.load.indexed;
            entries.add(new PackEntry(
                    new PackSlot(pack, entries.size(), 0, next.load.body.size()),
                    indexed.name().key(),
                    next.record,
                    next.version.content().slot(),
                    VersionName.tokenOf(indexed.mark())));
        }
        long generation = loads.stream()
                .mapToLong(next -> next.load.generation + 1)
                .reduce(ChronoUnit.MICROS.between(Instant.EPOCH, bucket.now()), Math::max);
        List<Bytes> bodies = loads.stream().map(next -> next.load.body).toList();
        List<VersionState> indexed =
                loads.stream().map(next -> next.load.indexed).toList();
        PackTask intent = new PackTask(
                pack, PackTask.Kind.WRITING, bucket.now().plus(bucket.settings().lease()));
        return bucket.queue(intent)
                .thenCompose(queued -> bucket.packs().write(pack, bucket.bucketId(), generation, entries, bodies))
                .thenCompose(written -> new MoveCompletion(bucket, pack, written).run(indexed))
                .thenCompose(completed -> bucket.dequeue(intent));
    }
}
