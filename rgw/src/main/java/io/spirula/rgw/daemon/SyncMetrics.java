package io.spirula.rgw.daemon;

import io.spirula.common.metrics.text.Labels;
import io.spirula.common.metrics.text.MetricType;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.rgw.sync.MultisiteAgent;
import io.spirula.rgw.zone.SyncBacklog;
import io.spirula.rgw.zone.SyncStatus;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The status of the replication between zones as metrics. All gateways of a zone show the same values. */
record SyncMetrics(PrometheusTextWriter out, MultisiteAgent site, SyncStatus status, String instance) {
    /**
     * Writes the multisite sync metrics to a Prometheus response. Writes nothing if the zone has no sync status, as
     * outside a realm.
     */
    static PrometheusTextWriter add(PrometheusTextWriter out, MultisiteAgent site, String instance) {
        SyncStatus status = site.status();
        if (status != null) {
            new SyncMetrics(out, site, status, instance).add();
        }
        return out;
    }

    private void add() {
        long now = site.clock().now().toEpochMilli();
        ofZone(
                "status_age_seconds",
                "Time since a gateway of this zone wrote the status",
                (now - status.writtenMs()) / 1e3);
        ofZone(
                "failing_tasks",
                "Background tasks that have failed",
                status.problems().size());
        if (status.metadataMs() > 0) {
            ofZone(
                    "metadata_behind_seconds",
                    "Time since this zone had all of the master's metadata",
                    (now - status.metadataMs()) / 1e3);
        }
        ofPeers(
                "reachable",
                "Whether calls of the zone succeed",
                peer -> peer.problem().isEmpty() ? 1 : 0);
        ofPeers(
                "period_conflict",
                "Whether the zone has a period that has diverged from this zone's",
                peer -> peer.periodProblem().isEmpty() ? 0 : 1);
        ofBacklogs("behind_seconds", "Age of the oldest change that the zone lacks", SyncBacklog::behindSeconds);
        ofBacklogs("pending_changes", "Changes that the zone lacks", SyncBacklog::changes);
        ofBacklogs("pending_bytes", "Bytes of the changes that the zone lacks", SyncBacklog::bytes);
        ofBacklogs("full_sync_buckets", "Buckets whose full sync has not scanned all objects", SyncBacklog::uncompared);
        ofPeers(
                "repaired_versions",
                "Versions that comparisons have found missing in the zone",
                SyncStatus.PeerZoneSyncStatus::repaired);
        ofPeers("clock_ahead_seconds", "Time by which the zone's clock is ahead", peer -> peer.clockAheadMs() / 1e3);
    }

    private void ofZone(String name, String help, double value) {
        out.family("ceph_rgw_sync_" + name, MetricType.GAUGE, help).sample(Labels.of("instance_id", instance), value);
    }

    /**
     * Adds a gauge with a value of each peer zone's sync backlog. Omits zones whose backlog has not been counted yet,
     * because a zero would mean that they are caught up.
     */
    private void ofBacklogs(String name, String help, ToDoubleFunction<SyncBacklog> value) {
        List<SyncStatus.PeerZoneSyncStatus> counted = status.peers().stream()
                .filter(peer -> peer.backlog().countedMs() != 0)
                .toList();
        ofPeers(counted, name, help, peer -> value.applyAsDouble(peer.backlog()));
    }

    private void ofPeers(String name, String help, ToDoubleFunction<SyncStatus.PeerZoneSyncStatus> value) {
        ofPeers(status.peers(), name, help, value);
    }

    private void ofPeers(
            List<SyncStatus.PeerZoneSyncStatus> peers,
            String name,
            String help,
            ToDoubleFunction<SyncStatus.PeerZoneSyncStatus> value) {
        out.family("ceph_rgw_sync_" + name, MetricType.GAUGE, help);
        for (SyncStatus.PeerZoneSyncStatus peer : peers) {
            String zone = site.membership().period().nameOf(peer.zone());
            out.sample(Labels.of("instance_id", instance, "dest_zone", zone), value.applyAsDouble(peer));
        }
    }
}
