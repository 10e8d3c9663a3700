package io.spirula.rgw.store.rados;

import java.time.Duration;

/**
 * The settings of a {@link RadosStore}.
 *
 * @param timeout the deadline of each call of the store
 * @param shardBytes the size at which a shard is split, counting 512 bytes of overhead per entry. Two adjacent shards
 *     are merged when their total is below a quarter of it. An overloaded shard is split once it has that quarter.
 * @param takeover the time after which a gateway finishes or rolls back a stalled split or merge of another gateway
 * @param loadPeriod the time over which a gateway measures the load of a shard
 * @param reactors the number of the gateway's reactors, each of which has a driver that sees only its share of the load
 */
public record RadosStoreSettings(
        Duration timeout, long shardBytes, Duration takeover, Duration loadPeriod, int reactors) {
    /**
     * The default settings. A shard has up to about 50,000 entries; upstream Ceph warns of objects with more than
     * 200,000 keys.
     */
    public static final RadosStoreSettings DEFAULT =
            new RadosStoreSettings(Duration.ofSeconds(30), 32L << 20, Duration.ofSeconds(5), Duration.ofSeconds(5));

    /** Creates the settings for a gateway with one reactor. */
    public RadosStoreSettings(Duration timeout, long shardBytes, Duration takeover, Duration loadPeriod) {
        this(timeout, shardBytes, takeover, loadPeriod, 1);
    }

    public RadosStoreSettings withReactors(int count) {
        return new RadosStoreSettings(timeout, shardBytes, takeover, loadPeriod, count);
    }

    public RadosStoreSettings withShardBytes(long size) {
        return new RadosStoreSettings(timeout, size, takeover, loadPeriod, reactors);
    }

    public RadosStoreSettings withTakeover(Duration time) {
        return new RadosStoreSettings(timeout, shardBytes, time, loadPeriod, reactors);
    }
}
