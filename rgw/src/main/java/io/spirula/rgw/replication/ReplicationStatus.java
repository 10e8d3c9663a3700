package io.spirula.rgw.replication;

import static java.util.Objects.requireNonNull;

import io.spirula.common.format.Formatter;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.storage.ObjectStorage;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The replication of one bucket, as operators see it.
 *
 * @param bucket the bucket's name, with its tenant
 * @param target the name of the target
 * @param isComparing whether the search for existing objects has not ended, so that the backlog is incomplete
 * @param problem the reason why nothing can be sent; empty if there is none
 */
public record ReplicationStatus(
        String bucket,
        String target,
        String targetBucket,
        boolean isComparing,
        ReplicationState.Backlog backlog,
        String problem,
        ReplicationState.Trouble trouble) {
    /** The results of {@link #summary}, the most urgent one first. */
    public static final List<String> SUMMARIES = List.of("stopped", "failing", "behind", "comparing", "current");

    /**
     * Returns the status of a bucket that has a configuration.
     *
     * @param target the stored target of the configuration's name, or null
     */
    public static ReplicationStatus of(
            Bucket bucket,
            ReplicationConfiguration configuration,
            @Nullable ReplicationTarget target,
            ReplicationState state) {
        ReplicationState.Comparison comparison = state.comparison();
        boolean isUsable = target != null && target.owners().contains(bucket.owner());
        boolean isCompared = target != null
                && comparison.configuration().equals(ReplicationConfiguration.fingerprint(bucket, target))
                && (comparison.after() == null || !comparison.isFirst());
        return new ReplicationStatus(
                bucket.qualifiedName(),
                configuration.target(),
                configuration.bucket(),
                !isCompared,
                state.backlog(),
                !isUsable
                        ? missingTarget(configuration)
                        : configuration.rules().isEmpty() ? "all rules are disabled" : state.problem(),
                state.trouble());
    }

    /** Returns the problem of a bucket that may not use the target of its configuration. */
    public static String missingTarget(ReplicationConfiguration configuration) {
        return "the bucket's owner has no replication target " + configuration.target();
    }

    /** Reads the status of a bucket that has a configuration, with the backlog that the sender has counted last. */
    public static CompletableFuture<ReplicationStatus> read(
            NamedDocumentStore settings, ObjectStorage storage, Bucket bucket) {
        ReplicationConfiguration configuration = requireNonNull(ReplicationConfiguration.of(bucket));
        return ReplicationTarget.find(settings, configuration.target())
                .thenCompose(target -> ReplicationState.read(storage.settings(bucket))
                        .thenApply(state -> of(bucket, configuration, target, state)));
    }

    /** Reads the status of a bucket that has a configuration, and counts its backlog anew. */
    public static CompletableFuture<ReplicationStatus> count(
            GatewayMetadata metadata, ObjectStorage storage, IdGenerator ids, Bucket bucket) {
        return read(metadata.settings(), storage, bucket)
                .thenCompose(status -> new ReplicationLog(metadata, storage.store(), ids, bucket)
                        .exactBacklog()
                        .thenApply(status::with));
    }

    /** Returns up to {@code max} statuses in the order of {@link #SUMMARIES}, and then of their oldest changes. */
    public static List<ReplicationStatus> mostUrgent(List<ReplicationStatus> all, long max) {
        return all.stream()
                .sorted(Comparator.comparingInt((ReplicationStatus one) -> SUMMARIES.indexOf(one.summary()))
                        .thenComparingLong(one -> one.backlog.changes() == 0 ? Long.MAX_VALUE : one.backlog.oldestMs()))
                .limit(max)
                .toList();
    }

    private ReplicationStatus with(ReplicationState.Backlog other) {
        return new ReplicationStatus(bucket, target, targetBucket, isComparing, other, problem, trouble);
    }

    /** Returns this status with a problem that has kept the gateway from storing a newer one. */
    public ReplicationStatus stopped(String reason, long sinceMs) {
        return new ReplicationStatus(
                bucket, target, targetBucket, isComparing, backlog, reason, trouble.next(reason, backlog, sinceMs));
    }

    /** Returns this status without the names of objects. */
    public ReplicationStatus withoutKeys() {
        return with(new ReplicationState.Backlog(
                backlog.changes(), backlog.bytes(), backlog.oldestMs(), backlog.failed(), List.of()));
    }

    /** Returns one of the words stopped, failing, comparing, behind and current. */
    public String summary() {
        if (!problem.isEmpty()) {
            return "stopped";
        }
        return backlog.failed() > 0
                ? "failing"
                : isComparing ? "comparing" : backlog.changes() > 0 ? "behind" : "current";
    }

    /** Returns the age of the oldest change that the target lacks, in seconds. */
    public long behindSeconds(Instant now) {
        return backlog.changes() == 0 ? 0 : Math.max(0, now.toEpochMilli() - backlog.oldestMs()) / 1000;
    }

    /** Writes the members of the document that {@code radosgw-admin} shows. */
    public void write(Formatter out, Instant now) {
        out.put("bucket", bucket)
                .put("target", target)
                .put("target_bucket", targetBucket)
                .put("state", summary())
                .put("problem", problem)
                .put("pending_changes", backlog.changes())
                .put("pending_bytes", backlog.bytes())
                .put("behind_seconds", behindSeconds(now))
                .put("failed_changes", backlog.failed())
                .objects(
                        "failures",
                        "failure",
                        backlog.failures(),
                        failure -> out.put("key", failure.key()).put("reason", failure.reason()));
    }
}
