package io.spirula.osd.daemon;

import io.spirula.common.deployment.S3Pools;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.osd.OsdFailure;
import io.spirula.osd.heartbeat.HeartbeatSettings;
import io.spirula.osd.heartbeat.MarkedDownCounter;
import io.spirula.osd.pg.PgRegistry;
import java.util.ArrayDeque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has an OSD whose disk hangs marked down, if the other members of its PGs can serve. The OSD reports its own failure.
 * Like any that was marked down, it boots again when its disk and its peers answer.
 */
final class HangingDiskReporter {
    private static final Logger LOG = LoggerFactory.getLogger(HangingDiskReporter.class);

    private final OsdCore core;
    private final PgRegistry pgs;

    /** The times at which the last reported hangs began. A disk that often stalls must not make its OSD stop. */
    private final ArrayDeque<Long> recentNanos = new ArrayDeque<>();

    private boolean isReporting;

    HangingDiskReporter(OsdCore core, PgRegistry pgs) {
        this.core = core;
        this.pgs = pgs;
    }

    /**
     * Called every second. It repeats the report, because a monitor may be on the same disk.
     *
     * @param isSilent whether the disk has hung for so long that this OSD answers no heartbeats
     */
    void tick(boolean hangs, boolean isSilent) {
        boolean isDue = hangs && canOthersServe();
        isReporting = hangs && (isReporting || isDue && begin());
        if (isReporting && isDue || isSilent && wouldPassForBusy()) {
            OsdMap map = core.map();
            core.monitors.send(new OsdFailure(
                    map.epoch(),
                    map.fsid(),
                    core.whoami,
                    core.network.clients().addrs(),
                    map.epoch(),
                    OsdFailure.FLAG_FAILED,
                    0));
        }
    }

    /** Returns whether peers could report this OSD, but would first give it the busy grace. */
    private boolean wouldPassForBusy() {
        HeartbeatSettings settings = core.tuning.get().heartbeat();
        return settings.busyGrace().isPositive() && core.map().numUpOsds() > settings.minReporters();
    }

    private boolean begin() {
        long now = core.reactor.clock().nanoTime();
        MarkedDownCounter.Limit limit = core.tuning.get().markdowns();
        recentNanos.removeIf(then -> now - then > limit.period().toNanos());
        if (recentNanos.size() >= limit.most() / 2) {
            return false;
        }
        recentNanos.add(now);
        LOG.warn("osd.{}: the disk hangs, so this OSD asks to be marked down", core.whoami);
        return true;
    }

    private boolean canOthersServe() {
        return pgs.all().stream().allMatch(pg -> {
            PgPool pool = pg.pool();
            List<Integer> acting = pg.map().acting();
            if (pool == null || !acting.contains(core.whoami)) {
                return true;
            }
            int needed = S3Pools.hasHandoff(core.map(), pg.id().pg().pool()) ? pg.dataShards() : pool.minSize();
            return acting.stream().filter(osd -> osd != UpActing.NONE).count() > needed;
        });
    }
}
