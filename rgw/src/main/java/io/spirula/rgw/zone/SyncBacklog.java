package io.spirula.rgw.zone;

import java.util.List;

/**
 * The changes that one zone has not yet replicated to a peer zone. The peer keeps a copy of the backlog, so that it can
 * tell what it lacks if the source zone is destroyed. Times are milliseconds since 1970 by the source zone's clock.
 *
 * @param countedMs the time at which the counting began. All changes that were acknowledged before have arrived or are
 *     counted. It is 0 before the first count.
 * @param oldestMs the time of the oldest change; {@code countedMs} if there is none
 * @param uncompared the number of buckets whose full sync has not scanned all objects yet
 * @param buckets the buckets that are furthest behind
 * @param listed the first of the changes
 */
public record SyncBacklog(
        long countedMs,
        long changes,
        long bytes,
        long oldestMs,
        long uncompared,
        List<BucketBacklog> buckets,
        List<PendingChange> listed) {
    public static final SyncBacklog UNKNOWN = new SyncBacklog(0, 0, 0, 0, 0, List.of(), List.of());

    /**
     * One bucket's share of a sync backlog.
     *
     * @param problem the last reason why one of its changes could not be sent; empty if there is none
     */
    public record BucketBacklog(String bucket, long changes, long oldestMs, String problem) {}

    /**
     * A change of one object version that has not been replicated yet.
     *
     * @param change written, edited or removed
     */
    public record PendingChange(
            String tenant, String bucket, String key, String versionId, String order, String change, long sinceMs) {}

    /** Returns the age that the oldest change had when it was counted, in seconds. */
    public long behindSeconds() {
        return Math.max(0, countedMs - oldestMs) / 1000;
    }

    /**
     * Returns a time such that all earlier changes have reached the peer zone. Returns 0, for unknown, during a full
     * sync or if the peer is more than a minute behind. The backlog may then contain entries from a full sync, which
     * are recent but refer to object versions of any age.
     */
    public long arrivedUntilMs() {
        return uncompared > 0 || behindSeconds() > 60 ? 0 : oldestMs;
    }

    public SyncBacklog withList(List<PendingChange> other) {
        return new SyncBacklog(countedMs, changes, bytes, oldestMs, uncompared, buckets, other);
    }
}
