package io.spirula.osd.pgcore;

import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.Message;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.osd.queue.Hedging;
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
     * Returns the configuration. A part that follows changes of an option reads it with
     * {@link io.spirula.common.config.Live}.
     */
    Config config();

    /** Returns the log that operators read with {@code ceph log last}. */
    ClusterLog clusterLog();

    ObjectStore store();

    /** Returns the queue for work that the store cannot take yet. */
    OpQueue queue();

    /** Returns the newest map that the placement groups follow. */
    OsdMap map();

    /** Returns an older map, or null if it is not kept any more. */
    @Nullable
    OsdMap map(int epoch);

    /** Returns what decides when reads of erasure-coded objects stop waiting for a member. */
    Hedging hedging();

    /** Returns how full this OSD's store is. */
    Fullness fullness();

    /** Returns the free space of this OSD and of its peers. */
    SpaceLedger space();

    /** Sends a message over the cluster network. Does nothing if the OSD is down in the newest map. */
    void sendToOsd(int osd, Message message);

    /** Counts a primary's write that has become durable here. */
    void replicated(long bytes, long nanos);
}
