package io.spirula.rgw.store.rados;

import java.time.Duration;

/**
 * The settings of a {@link RadosStore}.
 *
 * @param timeout the deadline of each call of the store
 * @param shardBytes the size from which a shard is split. Each entry counts 512 bytes more than its key and value. Two
 *     neighbours are merged when they have less than a quarter of that together. A busy shard is split from that
 *     quarter on.
 * @param takeover the time after which a gateway completes or cancels a split or merge that another one has begun
 * @param loadPeriod the time over which a gateway measures the load of a shard
 */
public record RadosStoreSettings(Duration timeout, long shardBytes, Duration takeover, Duration loadPeriod) {
    /**
     * The default settings. A shard has up to about 50,000 entries; stock Ceph warns of objects with more than 200,000
     * keys.
     */
    public static final RadosStoreSettings DEFAULT =
            new RadosStoreSettings(Duration.ofSeconds(30), 32L << 20, Duration.ofSeconds(5), Duration.ofSeconds(5));

    public RadosStoreSettings withShardBytes(long size) {
        return new RadosStoreSettings(timeout, size, takeover, loadPeriod);
    }

    public RadosStoreSettings withTakeover(Duration time) {
        return new RadosStoreSettings(timeout, shardBytes, time, loadPeriod);
    }
}
