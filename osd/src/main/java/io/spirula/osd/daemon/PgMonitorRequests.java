package io.spirula.osd.daemon;

import io.spirula.common.message.Message;
import io.spirula.common.message.osd.OsdAlive;
import io.spirula.common.message.osd.OsdPgTemp;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.osd.store.Transaction;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The placement groups' requests to the monitors: to raise up_thru, and for temporary acting sets. They are repeated
 * until a map shows the result, because a monitor that is gone may not have received them. Source: OSDService's
 * queue_want_up_thru and queue_want_pg_temp.
 */
final class PgMonitorRequests {
    /** A request for an acting set, and the epoch of this OSD's map when it was last made. */
    private record Wanted(List<Integer> acting, int epoch) {}

    private final OsdCore core;
    private final Map<PlacementGroup, Wanted> wantedActing = new LinkedHashMap<>();
    private int wantedUpThru;
    private int askedUpThru;

    PgMonitorRequests(OsdCore core) {
        this.core = core;
    }

    /**
     * Records that a PG needs this OSD's up_thru raised to {@code epoch}. Returns whether a request has to be sent now.
     */
    boolean upThru(int epoch) {
        wantedUpThru = Math.max(wantedUpThru, epoch);
        return askedUpThru < wantedUpThru;
    }

    void acting(PlacementGroup pg, List<Integer> acting) {
        wantedActing.put(pg, new Wanted(acting, core.map().epoch()));
    }

    /** Drops a PG's pending pg_temp request, because a new interval has begun. */
    void settled(PlacementGroup pg) {
        wantedActing.remove(pg);
    }

    void mapChanged() {
        if (wantedUpThru > 0 && core.map().osd(core.whoami).info().upThru() >= wantedUpThru) {
            wantedUpThru = 0;
        }
    }

    /** Sends the monitors all up_thru and pg_temp requests that no OSD map has granted yet. */
    void ask() {
        if (wantedUpThru > 0) {
            askedUpThru = wantedUpThru;
            sendOnceMapsAreKept(new OsdAlive(core.map().epoch(), wantedUpThru));
        }
        wantedActing.forEach((pg, wanted) -> askActing(pg, wanted.acting()));
    }

    /**
     * Repeats the pg_temp requests that a newer OSD map has not granted. The monitors may have accepted one, and then
     * replaced it with an operator's command in the same epoch.
     */
    void askAgainIfPassedOver() {
        int epoch = core.map().epoch();
        wantedActing.replaceAll((pg, wanted) -> {
            if (wanted.epoch() < epoch) {
                askActing(pg, wanted.acting());
            }
            return new Wanted(wanted.acting(), epoch);
        });
    }

    void askActing(PlacementGroup pg, List<Integer> acting) {
        int epoch = core.map().epoch();
        sendOnceMapsAreKept(
                new OsdPgTemp(epoch, epoch, new TreeMap<>(Map.of(pg.id().pg(), acting)), false));
    }

    /**
     * Sends the monitors a request to raise this OSD's up_thru, but only after the OSD maps received so far are durable
     * in the store. This ensures that up_thru never exceeds the newest stored map, unless the store was restored from a
     * backup. The boot sequence relies on that to detect a restored store.
     */
    private void sendOnceMapsAreKept(Message message) {
        core.store.submit(new Transaction(), () -> core.monitors.send(message));
    }
}
