package io.spirula.rgw.replication;

import static java.util.Objects.requireNonNull;

import io.spirula.common.format.Formatter;
import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.gateway.GatewayStorageLayer;
import java.time.Instant;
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
        String problem) {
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
                isUsable ? state.problem() : "the bucket's owner has no replication target " + configuration.target());
    }

    /** Reads the status of a bucket that has a configuration, and counts its backlog anew. */
    public static CompletableFuture<ReplicationStatus> count(GatewayStorageLayer gateway, Bucket bucket) {
        ReplicationConfiguration configuration = requireNonNull(ReplicationConfiguration.of(bucket));
        return ReplicationTarget.find(gateway.settings(), configuration.target())
                .thenCompose(target -> ReplicationState.read(gateway.settings(bucket))
                        .thenCompose(state -> new ReplicationLog(gateway, bucket)
                                .exactBacklog()
                                .thenApply(backlog -> of(bucket, configuration, target, state.with(backlog)))));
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
