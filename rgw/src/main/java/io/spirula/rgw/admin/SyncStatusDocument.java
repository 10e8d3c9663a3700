package io.spirula.rgw.admin;

import io.spirula.common.format.Formatter;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.SyncBacklog;
import io.spirula.rgw.zone.SyncStatus;
import org.jspecify.annotations.Nullable;

/** Writes a zone's multisite sync status in machine-readable form. Times are milliseconds since 1970. */
public final class SyncStatusDocument {
    private SyncStatusDocument() {}

    /**
     * Writes the sync status of the local zone.
     *
     * @param status null if no gateway has stored a status yet
     */
    public static Formatter write(Formatter out, RealmMembership membership, @Nullable SyncStatus status) {
        Period period = membership.period();
        out.openObject("sync_status")
                .put("realm", period.realmName())
                .put("zone", period.nameOf(membership.self().id()))
                .put("master_zone", period.nameOf(period.master()));
        if (status == null) {
            return out.close();
        }
        out.put("written_ms", status.writtenMs())
                .put("metadata_complete_ms", status.metadataMs())
                .openArray("problems");
        status.problems().forEach((task, problem) -> out.put("problem", "cannot " + task + ": " + problem));
        out.close().objects("zones", "zone", status.peers(), peer -> {
            SyncBacklog backlog = peer.backlog();
            out.put("name", period.nameOf(peer.zone()))
                    .put("problem", peer.problem())
                    .put("period_problem", peer.periodProblem())
                    .put("delay", peer.delay())
                    .put("clock_ahead_ms", peer.clockAheadMs())
                    .put("repaired_versions", peer.repaired())
                    .put("counted_ms", backlog.countedMs())
                    .put("behind_seconds", backlog.behindSeconds())
                    .put("pending_changes", backlog.changes())
                    .put("pending_bytes", backlog.bytes())
                    .put("full_sync_buckets", backlog.uncompared());
            out.objects("buckets", "bucket", backlog.buckets(), bucket -> {
                out.put("bucket", bucket.bucket()).put("pending_changes", bucket.changes());
                out.put("oldest_ms", bucket.oldestMs()).put("problem", bucket.problem());
            });
        });
        return out.close();
    }
}
