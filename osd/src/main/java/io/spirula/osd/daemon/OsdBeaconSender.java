package io.spirula.osd.daemon;

import io.spirula.common.env.Reactor;
import io.spirula.common.message.osd.OsdBeacon;
import io.spirula.osd.pg.PgRegistry;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Sends the monitors a beacon at intervals, which says that this OSD is alive and which old maps it needs. Ceph:
 * OSD::send_beacon.
 */
final class OsdBeaconSender {
    private final OsdCore core;
    private final PgRegistry pgs;
    private final OsdBootSequence boot;
    private Reactor.@Nullable Timer next;

    OsdBeaconSender(OsdCore core, PgRegistry pgs, OsdBootSequence boot) {
        this.core = core;
        this.pgs = pgs;
        this.boot = boot;
    }

    /** Sends a beacon and schedules the next ones at the currently configured interval. */
    void start() {
        if (next != null) {
            next.cancel();
        }
        if (boot.isStopping()) {
            return;
        }
        send();
        next = core.reactor.schedule(core.tuning.get().beaconInterval(), this::start);
    }

    /** Sends a beacon if this OSD is up. */
    void send() {
        if (boot.isActive()) {
            core.monitors.send(new OsdBeacon(
                    core.map().epoch(),
                    pgs.byId().keySet().stream().map(id -> id.pg()).toList(),
                    core.meta.oldest(),
                    Instant.EPOCH,
                    (int) core.tuning.get().beaconInterval().toSeconds()));
        }
    }
}
