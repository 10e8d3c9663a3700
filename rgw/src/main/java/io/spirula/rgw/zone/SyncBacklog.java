package io.spirula.rgw.zone;

import java.util.List;

/**
 * The changes of one zone that have not arrived in another one. The other zone keeps a copy, so that it can tell what
 * it lacks if the first one is destroyed. Times are milliseconds since 1970 by the first zone's clock.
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
     * Returns a time before which all changes have arrived, or 0 if none is known. The sync log entries of a full sync
     * are younger than their versions, so a zone that is a minute behind may lack versions of any age.
     */
    public long arrivedUntilMs() {
        return uncompared > 0 || behindSeconds() > 60 ? 0 : oldestMs;
    }

    public SyncBacklog withList(List<PendingChange> other) {
        return new SyncBacklog(countedMs, changes, bytes, oldestMs, uncompared, buckets, other);
    }
}
