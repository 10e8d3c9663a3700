package io.spirula.osd.pgcore;

import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.Message;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.osd.queue.HedgedReadPolicy;
import io.spirula.osd.queue.OpQueue;
import io.spirula.osd.store.ObjectStore;
import org.jspecify.annotations.Nullable;

/** The services of an OSD that all parts of its placement groups use. All are called on the OSD's reactor. */
public interface OsdServices {
    int whoami();

    Reactor reactor();

    default Clock clock() {
        return reactor().clock();
    }

    /**
     * Returns the OSD's configuration. Use {@link io.spirula.common.config.ConfigDerivedValue} to follow an option's
     * changes at run time.
     */
    Config config();

    /** Returns the log that operators read with {@code ceph log last}. */
    ClusterLog clusterLog();

    ObjectStore store();

    /** Returns the op queue, in which work waits while the store is busy. */
    OpQueue queue();

    /** Returns the newest OSD map that the placement groups follow. */
    OsdMap map();

    /** Returns an older map, or null if it is not kept any more. */
    @Nullable
    OsdMap map(int epoch);

    /**
     * Returns the policy for hedged reads, which decides when an erasure-coded read tries other shards instead of a
     * slow one.
     */
    HedgedReadPolicy hedging();

    /** Returns how full this OSD's store is. */
    OsdFullState fullness();

    /** Returns the free space of this OSD and of its peers. */
    FreeSpaceLedger space();

    /**
     * Sends a message over the cluster network. Does nothing if the OSD is down in the newest map, or if this one has
     * not booted yet.
     */
    void sendToOsd(int osd, Message message);

    /** Counts a replicated write (subop) that this OSD has committed, with its size and latency. */
    void replicated(long bytes, long nanos);
}
