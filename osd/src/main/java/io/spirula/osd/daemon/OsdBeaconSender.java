package io.spirula.osd.daemon;

import io.spirula.common.env.Reactor;
import io.spirula.common.message.osd.OsdBeacon;
import io.spirula.common.message.osd.UnreachablePort;
import io.spirula.osd.pg.PgRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the monitors a beacon at intervals, which says that this OSD is alive and which old maps it needs. Ceph:
 * OSD::send_beacon.
 */
final class OsdBeaconSender {
    /** The interval at which unreachable ports are reported again. The monitors forget them otherwise. */
    private static final Duration AGAIN = Duration.ofSeconds(10);

    private final OsdCore core;
    private final PgRegistry pgs;
    private final OsdBootSequence boot;
    private final ReachabilityService reachability;
    private Reactor.@Nullable Timer next;
    private List<UnreachablePort> reported = List.of();
    private long reportedNanos;

    OsdBeaconSender(OsdCore core, PgRegistry pgs, OsdBootSequence boot, ReachabilityService reachability) {
        this.core = core;
        this.pgs = pgs;
        this.boot = boot;
        this.reachability = reachability;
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
            send(reachability.unreachablePorts());
        }
    }

    /** Sends a beacon, even if this OSD is down, if the unreachable ports have changed or must be reported again. */
    void reportUnreachablePorts() {
        List<UnreachablePort> ports = reachability.unreachablePorts();
        boolean isDue = !ports.isEmpty() && core.reactor.clock().nanoTime() - reportedNanos >= AGAIN.toNanos();
        if ((isDue || !ports.equals(reported)) && core.monitors.hasSession()) {
            send(ports);
        }
    }

    private void send(List<UnreachablePort> ports) {
        reported = ports;
        reportedNanos = core.reactor.clock().nanoTime();
        core.monitors.send(new OsdBeacon(
                core.map().epoch(),
                pgs.byId().keySet().stream().map(id -> id.pg()).toList(),
                core.meta.oldest(),
                Instant.EPOCH,
                (int) core.tuning.get().beaconInterval().toSeconds(),
                ports));
    }
}
