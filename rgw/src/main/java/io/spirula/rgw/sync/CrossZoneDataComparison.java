package io.spirula.rgw.sync;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.scrub.StoredDataReader;
import io.spirula.rgw.scrub.StoredDataReader.Outcome;
import io.spirula.rgw.scrub.StoredDataReader.Range;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.sync.replica.ReplicatedVersionState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Compares the data of the object versions that this zone and another one both have. Each zone reads its own copy, and
 * only checksums cross the link.
 *
 * @param prefixes the prefixes of the object keys to compare
 * @param differences gets each version whose data differs or cannot be read
 */
record CrossZoneDataComparison(
        RealmView zones,
        Bucket bucket,
        String zone,
        List<String> prefixes,
        Consumer<SyncVerifier.DataDifference> differences) {
    /** The data that one call makes the other zone read, so that the call ends in time even on busy disks. */
    private static final long CALL_BYTES = 16 << 20;

    private static final int CALL_RANGES = 128;
    private static final int PARALLEL = 4;

    /** A range that waits for its comparison, and the size of its object. */
    private record PendingRange(Range range, long size) {
        long bytes() {
            return Math.clamp(size - range.offset(), 0, StoredDataReader.RANGE_BYTES);
        }
    }

    CompletableFuture<Void> run() {
        return AsyncLoop.each(
                List.of(TableSection.CURRENT, TableSection.VERSION),
                section -> AsyncLoop.follow(
                        ScanPosition.start(section),
                        from -> zones.replica(bucket)
                                .items(from)
                                .thenCompose(page ->
                                        compare(page.entries()).thenApply(x -> Optional.ofNullable(page.next())))));
    }

    /** Reads the ranges that a zone has asked for. */
    static CompletableFuture<List<Outcome>> read(StoredDataReader reader, List<Range> ranges) {
        if (ranges.size() > CALL_RANGES) {
            throw new SyncException("a call may name " + CALL_RANGES + " ranges");
        }
        Outcome[] outcomes = new Outcome[ranges.size()];
        return AsyncLoop.each(
                        IntStream.range(0, ranges.size()).boxed().toList(),
                        PARALLEL,
                        i -> reader.read(ranges.get(i)).thenAccept(outcome -> outcomes[i] = outcome))
                .thenApply(x -> List.of(outcomes));
    }

    private CompletableFuture<Void> compare(List<ReplicatedVersionState> items) {
        Queue<PendingRange> pending = new ArrayDeque<>();
        for (ReplicatedVersionState item : items) {
            ObjectVersion version = item.version();
            if (version != null && version.size() > 0 && RealmView.includes(prefixes, item.key())) {
                pending.add(new PendingRange(Range.first(item.key(), version), version.size()));
            }
        }
        return AsyncLoop.whileTrue(() -> pending.isEmpty()
                ? CompletableFuture.completedFuture(false)
                : compareNext(pending).thenApply(x -> true));
    }

    /** Compares the first pending ranges, and queues the ranges that follow them. */
    private CompletableFuture<Void> compareNext(Queue<PendingRange> pending) {
        List<PendingRange> batch = new ArrayList<>();
        for (long bytes = 0; bytes < CALL_BYTES && batch.size() < CALL_RANGES && !pending.isEmpty(); ) {
            batch.add(pending.remove());
            bytes += batch.getLast().bytes();
        }
        List<Range> ranges = batch.stream().map(PendingRange::range).toList();
        return zones.link(zone)
                .call(ZoneRpc.CHECKSUMS, new ZoneRpc.ChecksumsRequest(ZoneRpc.BucketName.of(bucket), ranges))
                .thenAcceptBoth(read(new StoredDataReader(zones.storage(), bucket), ranges), (answer, own) -> {
                    for (int i = 0; i < batch.size(); i++) {
                        if (continues(
                                ranges.get(i), own.get(i), answer.outcomes().get(i))) {
                            pending.add(new PendingRange(ranges.get(i).next(), batch.get(i).size));
                        }
                    }
                });
    }

    /** Reports a difference in a range. Returns whether the comparison goes on with the version's next range. */
    private boolean continues(Range range, Outcome here, Outcome there) {
        boolean bothExist = here.exists() && there.exists();
        if (here.problem().isEmpty() && there.problem().isEmpty() && (!bothExist || here.equals(there))) {
            return bothExist && here.more();
        }
        differences.accept(new SyncVerifier.DataDifference(range.key(), range.id(), here.problem(), there.problem()));
        return false;
    }
}
