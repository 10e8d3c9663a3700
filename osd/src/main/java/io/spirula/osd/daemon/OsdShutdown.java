package io.spirula.osd.daemon;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes an OSD out of the cluster: it stops serving, tells the monitors, and ends when they have marked it down or do
 * not answer. Ceph: OSD::prepare_to_stop, shutdown.
 */
final class OsdShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(OsdShutdown.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final OsdCore core;
    private final MgrStatsReporter reports;
    private final OsdBootSequence boot;
    private int cleanThru;
    private @Nullable Runnable done;

    OsdShutdown(OsdCore core, MgrStatsReporter reports, OsdBootSequence boot) {
        this.core = core;
        this.reports = reports;
        this.boot = boot;
    }

    /**
     * Stops serving, and asks the monitors to mark this OSD down.
     *
     * @param whenDone runs when everything is closed
     */
    void begin(Runnable whenDone) {
        done = whenDone;
        boolean wasActive = boot.isActive();
        cleanThru = wasActive ? core.map().epoch() : 0;
        boot.stopping();
        reports.stop();
        core.clusterLog.flush(); // sent first, because the monitors' reply to the next message ends this OSD
        if (wasActive && core.monitors.hasSession()) {
            core.askToBeMarkedDown(true);
            core.reactor.schedule(TIMEOUT, this::end);
        } else {
            end();
        }
    }

    /** Ends the OSD after the monitors have marked it down, or have not answered in time. */
    void end() {
        Runnable then = done;
        if (then == null) {
            return;
        }
        done = null;
        if (cleanThru != 0) {
            core.meta.saveCleanStop(boot.bootEpoch(), cleanThru);
        }
        core.monitors.shutdown();
        core.network.shutdown();
        LOG.info("osd.{} stopped", core.whoami);
        then.run();
    }
}
