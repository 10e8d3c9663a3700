package io.spirula.rgw.sync;

/**
 * The limits on the replication traffic from one gateway to one peer zone.
 *
 * @param requests the maximum number of requests with objects in flight (rgw_sync_max_requests)
 * @param bytesPerSecond the maximum rate of object data; 0 for no limit (rgw_sync_max_bytes_per_sec)
 */
public record SyncLimits(int requests, long bytesPerSecond) {
    public static final SyncLimits DEFAULT = new SyncLimits(16, 0);
}
