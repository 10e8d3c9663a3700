package io.spirula.rgw.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.sync.replica.ReplicatedVersionState;
import io.spirula.rgw.sync.replica.SyncLogEntry;
import io.spirula.rgw.zone.SyncBacklog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the objects that this zone or another one lacks, for the sync commands of {@code radosgw-admin}. */
public final class SyncVerifier {
    private static final int MAX_LISTED = 100;

    private final RealmView zones;

    /**
     * The result of comparing a bucket with one other zone.
     *
     * @param prefixes the prefixes of the keys that flow in either direction; only those were compared
     * @param versions the number of versions and delete markers in this zone
     * @param differences the number of version states that one of the zones lacks, and of versions whose data differs
     * @param listed the first of the former
     * @param damaged the first of the latter
     */
    public record Report(
            List<String> prefixes,
            long versions,
            long differences,
            List<MissingVersion> listed,
            List<DataDifference> damaged) {}

    /**
     * A version whose data cannot be read in a zone, or else differs between the two zones.
     *
     * @param problemHere the reason why this zone cannot read the data; empty if it can
     * @param problemThere the same for the other zone
     */
    public record DataDifference(Bytes key, String id, String problemHere, String problemThere) {}

    /**
     * An object version state that one of two zones lacks: the local zone if {@code here} is set, and otherwise the
     * peer.
     */
    public record MissingVersion(ReplicatedVersionState item, boolean here) {}

    private static final class Totals {
        final List<MissingVersion> listed = new ArrayList<>();
        final List<DataDifference> damaged = new ArrayList<>();
        long versions;
        long differences;
        boolean same = true;

        void add(DataDifference difference) {
            differences++;
            if (damaged.size() < MAX_LISTED) {
                damaged.add(difference);
            }
        }
    }

    SyncVerifier(RealmView zones) {
        this.zones = zones;
    }

    /** Compares all versions of a bucket, and their data, with those in another zone. Changes nothing. */
    public CompletableFuture<Report> verify(Bucket bucket, String zone) {
        return verify(bucket, zone, true);
    }

    /** Compares like {@link #verify(Bucket, String)}, and reads the data only if {@code readsData} is set. */
    public CompletableFuture<Report> verify(Bucket bucket, String zone, boolean readsData) {
        List<String> prefixes = Stream.concat(
                        zones.prefixes(bucket, zone).stream(),
                        zones.prefixes(bucket, zone, zones.membership().self().id()).stream())
                .distinct()
                .toList();
        CrossZoneBucketComparison comparison = new CrossZoneBucketComparison(zones, bucket, zone, prefixes);
        Totals sum = new Totals();
        return (prefixes.isEmpty() ? CompletableFuture.allOf() : walk(comparison::lackingThere, false, sum))
                .thenCompose(x -> sum.same ? CompletableFuture.allOf() : walk(comparison::lackingHere, true, sum))
                .thenCompose(x -> readsData && !prefixes.isEmpty()
                        ? new CrossZoneDataComparison(zones, bucket, zone, prefixes, sum::add).run()
                        : CompletableFuture.allOf())
                .thenApply(x -> new Report(prefixes, sum.versions, sum.differences, sum.listed, sum.damaged));
    }

    private static CompletableFuture<Void> walk(
            Function<ScanPosition, CompletableFuture<CrossZoneBucketComparison.PageResult>> compare,
            boolean here,
            Totals sum) {
        return AsyncLoop.follow(
                CrossZoneBucketComparison.START,
                from -> compare.apply(from).thenApply(step -> {
                    sum.same &= step.same();
                    sum.versions += here ? 0 : step.versions();
                    sum.differences += step.lacking().size();
                    step.lacking().stream()
                            .limit(MAX_LISTED - sum.listed.size())
                            .forEach(item -> sum.listed.add(new MissingVersion(item, here)));
                    return Optional.ofNullable(step.next());
                }));
    }

    /** Returns up to {@code max} entries of a bucket's sync log whose object keys start with {@code prefix}. */
    public CompletableFuture<List<SyncLogEntry>> waiting(Bucket bucket, Bytes prefix, int max) {
        List<SyncLogEntry> found = new ArrayList<>();
        ScanPosition start = new ScanPosition(TableSection.PENDING, prefix, Bytes.EMPTY);
        return AsyncLoop.follow(
                        start,
                        from -> zones.replica(bucket).marks(from).thenApply(page -> {
                            List<SyncLogEntry> wanted = page.entries().stream()
                                    .filter(mark -> mark.key().startsWith(prefix))
                                    .limit(max - found.size())
                                    .toList();
                            found.addAll(wanted);
                            return wanted.size() == page.entries().size()
                                    ? Optional.ofNullable(page.next())
                                    : Optional.empty();
                        }))
                .thenApply(x -> found);
    }

    /**
     * Waits until this zone has all object versions that another zone has in a bucket. Returns false on timeout. The
     * bucket is checked page by page, and a page that has caught up is not checked again. So the wait can end even
     * while clients keep writing.
     */
    public CompletableFuture<Boolean> catchUp(Bucket bucket, String zone, Duration pause, Duration timeout) {
        List<String> prefixes =
                zones.prefixes(bucket, zone, zones.membership().self().id());
        CrossZoneBucketComparison comparison = new CrossZoneBucketComparison(zones, bucket, zone, prefixes);
        long start = zones.nanoTime();
        if (prefixes.isEmpty()) {
            return completedFuture(true);
        }
        return AsyncLoop.iterate(
                CrossZoneBucketComparison.START,
                from -> comparison.lackingHere(from).thenCompose(page -> {
                    if (page.lacking().isEmpty()) {
                        ScanPosition next = page.next();
                        return completedFuture(next == null ? LoopStep.last(true) : LoopStep.next(next));
                    }
                    boolean isLate = zones.nanoTime() - start >= timeout.toNanos();
                    return isLate
                            ? completedFuture(LoopStep.last(false))
                            : zones.after(pause).thenApply(x -> LoopStep.next(from));
                }));
    }

    /**
     * Returns the changes listed in another zone's sync backlog, except those that have certainly been replicated to
     * this zone since.
     */
    public CompletableFuture<List<SyncBacklog.PendingChange>> missing(SyncBacklog backlog) {
        List<SyncBacklog.PendingChange> missing = new ArrayList<>();
        return AsyncLoop.each(
                        backlog.listed(),
                        change -> zones.buckets()
                                .find(change.tenant(), change.bucket())
                                .thenCompose(bucket -> bucket == null
                                        ? CompletableFuture.<@Nullable ReplicatedVersionState>completedFuture(null)
                                        : zones.replica(bucket).find(Bytes.of(change.key()), change.versionId()))
                                .thenApply(item -> hasArrived(change, item) || missing.add(change)))
                .thenApply(x -> missing);
    }

    private static boolean hasArrived(SyncBacklog.PendingChange change, @Nullable ReplicatedVersionState item) {
        if (item == null) {
            return false;
        }
        int age = item.order().compareTo(change.order());
        return age < 0 || age == 0 && (item.version() == null || change.change().equals("written"));
    }
}
