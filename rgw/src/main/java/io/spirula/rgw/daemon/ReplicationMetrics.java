package io.spirula.rgw.daemon;

import io.spirula.common.metrics.text.Labels;
import io.spirula.common.metrics.text.MetricType;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.rgw.replication.ReplicationStatus;
import java.time.Instant;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The replication of buckets to their targets as metrics. The values come from the stored state, so all gateways show
 * the same ones, and the age of a backlog also grows while no gateway sends.
 */
record ReplicationMetrics(PrometheusTextWriter out, List<ReplicationStatus> shown, String instance) {
    /** The most buckets that have series of their own. The most urgent ones have precedence. */
    static final int MAX_BUCKETS = 1000;

    private static final String PREFIX = "ceph_rgw_replication_";

    /** Writes the metrics to a Prometheus response. Writes nothing if no bucket is replicated. */
    static PrometheusTextWriter add(
            PrometheusTextWriter out, List<ReplicationStatus> all, Instant now, String instance) {
        if (all.isEmpty()) {
            return out;
        }
        out.family(PREFIX + "buckets", MetricType.GAUGE, "Replicated buckets in each state");
        for (String state : ReplicationStatus.SUMMARIES) {
            out.sample(
                    Labels.of("instance_id", instance, "state", state),
                    all.stream().filter(one -> one.summary().equals(state)).count());
        }
        new ReplicationMetrics(out, ReplicationStatus.mostUrgent(all, MAX_BUCKETS), instance).addBuckets(now);
        return out;
    }

    private void addBuckets(Instant now) {
        gauge(
                "pending_changes",
                "Changes that the target lacks",
                one -> one.backlog().changes());
        gauge(
                "pending_bytes",
                "Bytes of the changes that the target lacks",
                one -> one.backlog().bytes());
        gauge("behind_seconds", "Age of the oldest change that the target lacks", one -> one.behindSeconds(now));
        gauge(
                "failed_changes",
                "Pending changes whose last attempt has failed",
                one -> one.backlog().failed());
        gauge(
                "stopped",
                "Whether nothing can be sent to the target",
                one -> one.problem().isEmpty() ? 0 : 1);
        gauge("comparing", "Whether the search for existing objects is running", one -> one.isComparing() ? 1 : 0);
    }

    private void gauge(String name, String help, ToLongFunction<ReplicationStatus> value) {
        out.family(PREFIX + name, MetricType.GAUGE, help);
        for (ReplicationStatus status : shown) {
            out.sample(
                    Labels.of("instance_id", instance, "bucket", status.bucket(), "target", status.target()),
                    value.applyAsLong(status));
        }
    }
}
