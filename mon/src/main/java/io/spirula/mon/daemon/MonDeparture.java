package io.spirula.mon.daemon;

import io.spirula.common.env.Reactor;
import io.spirula.common.types.EntityAddrs;
import io.spirula.mon.monmap.MkfsStoreData;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.store.AsyncStoreCommitter;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Stops a monitor that the monitor map no longer contains, or lists with another address.
 *
 * @param whenOut stops the monitor, and receives the reason
 */
record MonDeparture(
        String name,
        EntityAddrs announced,
        MonmapService monmap,
        AsyncStoreCommitter committer,
        Reactor reactor,
        Consumer<String> whenOut) {
    private static final Duration SHUTDOWN_DELAY = Duration.ofSeconds(1);

    void removed() {
        String why = "not in monmap and have been in a quorum before; mon." + name + " must have been removed from"
                + " it: to add it again, remove its store and make a new one (--mkfs)";
        leave(why);
    }

    void moved(EntityAddrs there) {
        String why = "mon." + name + " listens at " + announced + " and the monitor map has it at " + there
                + " now: start it again, and it listens there";
        // The map may have come from another monitor. It must be in the store, because the next start may find no
        // other monitor.
        committer.commit(MkfsStoreData.seen(monmap.map()), () -> leave(why));
    }

    /**
     * Stops this monitor, which no longer belongs to the cluster, after a short delay. The delay lets the other
     * monitors receive the new monitor map, and lets the client that changed the map receive its reply.
     */
    private void leave(String why) {
        reactor.schedule(SHUTDOWN_DELAY, () -> whenOut.accept(why));
    }
}
