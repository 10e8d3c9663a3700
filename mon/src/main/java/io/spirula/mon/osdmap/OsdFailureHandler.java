package io.spirula.mon.osdmap;

import io.spirula.common.admin.GatedFormat;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.OsdXInfo;
import io.spirula.common.message.osd.OsdBeacon;
import io.spirula.common.message.osd.OsdFailure;
import io.spirula.common.message.osd.OsdMarkMeDead;
import io.spirula.common.message.osd.OsdMarkMeDown;
import io.spirula.common.types.EntityAddr;
import io.spirula.mon.failure.DownOutTracker;
import io.spirula.mon.failure.OsdBeaconTracker;
import io.spirula.mon.failure.OsdFailureReports;
import io.spirula.mon.failure.OsdFailureSettings;
import io.spirula.mon.failure.OsdMarkPolicy;
import io.spirula.mon.failure.UnreachableOsds;
import io.spirula.mon.failure.WallAndMonotonicTime;
import io.spirula.mon.log.LogService;
import io.spirula.mon.service.DaemonMetadata;
import io.spirula.mon.service.PaxosProposalQueue;
import io.spirula.mon.session.MonSession;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Marks OSDs down and out, as the classes of {@code mon.failure} decide. Ceph: OSDMonitor's prepare_failure,
 * prepare_mark_me_down, prepare_beacon, tick.
 */
final class OsdFailureHandler {
    private static final int DECISIONS_PER_TICK_MAX = 1_000;

    final UnreachableOsds unreachable = new UnreachableOsds();

    private final OsdmapService osdmap;
    private final PaxosProposalQueue proposals;
    private final LogService log;
    private final Clock clock;
    private final Config config;
    private final OsdFailureReports reports = new OsdFailureReports();
    private final DownOutTracker down = new DownOutTracker();
    private final OsdBeaconTracker beacons = new OsdBeaconTracker();
    private boolean hasCheckedReleases;

    OsdFailureHandler(OsdmapService osdmap, PaxosProposalQueue proposals, LogService log, Clock clock, Config config) {
        this.osdmap = osdmap;
        this.proposals = proposals;
        this.log = log;
        this.clock = clock;
        this.config = config;
        beacons.begin(clock.nanoTime());
        osdmap.listen(map -> {
            reports.follow(map);
            down.follow(map, clock.nanoTime());
        });
    }

    void begin() {
        hasCheckedReleases = false;
        reports.forgetAll();
        unreachable.begin(clock.nanoTime());
        beacons.begin(clock.nanoTime());
    }

    void booted(int osd) {
        reports.forget(osd);
        unreachable.reported(osd, List.of(), clock.nanoTime());
        beacons.heard(osd, clock.nanoTime(), Duration.ZERO);
    }

    void beacon(MonSession session, int osd, OsdBeacon m) {
        if (osdmap.map().exists(osd)) {
            unreachable.reported(osd, m.unreachable(), clock.nanoTime());
        }
        if (osdmap.isUpInstance(session, osd)) {
            beacons.heard(osd, clock.nanoTime(), Duration.ofSeconds(m.reportIntervalSeconds()));
            OsdXInfo known = osdmap.pendingMapFor(osd).osd(osd).xinfo();
            if (known.lastPurgedSnapsScrub().isBefore(m.lastPurgedSnapsScrub())) {
                osdmap.change(inc -> inc.putXinfo(osd, known.withLastPurgedSnapsScrub(m.lastPurgedSnapsScrub())));
            }
        } else {
            osdmap.sendNewerMaps(session, (int) m.version());
        }
    }

    void failure(MonSession session, int reporter, OsdFailure m) {
        OsdMap map = osdmap.pendingMapForPeering();
        int target = m.target();
        if (isOutdated(session, reporter, m, map)) {
            osdmap.sendNewerMaps(session, m.epoch());
            return;
        }
        if ((m.flags() & OsdFailure.FLAG_FAILED) == 0) {
            log.debug("osd." + target + " failure report canceled by osd." + reporter);
            reports.cancel(target, reporter);
            return;
        }
        OsdFailureSettings settings = OsdFailureSettings.of(config);
        if (!OsdMarkPolicy.mayMarkDown(map, target, settings)) {
            return;
        }
        if (target == reporter) {
            hung(target, m.epoch(), map);
            return;
        }
        boolean immediate = (m.flags() & OsdFailure.FLAG_IMMEDIATE) != 0;
        String how = immediate ? " reported immediately failed by osd." : " reported failed by osd.";
        log.debug("osd." + target + how + reporter);
        if (immediate) {
            refused(target, reporter, map);
            return;
        }
        WallAndMonotonicTime now = WallAndMonotonicTime.of(clock);
        Duration failedFor = Duration.ofSeconds(m.failedForSeconds());
        reports.add(target, reporter, now.nanos() - failedFor.toNanos());
        OsdFailureReports.MarkDownDecision verdict = reports.judge(map, target, now, settings);
        if (verdict != null) {
            failed(verdict, settings, map);
        }
    }

    /**
     * Returns whether a failure report is outdated, because the reporter or the reported OSD has been replaced or is
     * down.
     */
    private boolean isOutdated(MonSession session, int reporter, OsdFailure m, OsdMap map) {
        OsdMapEntry target = map.osd(m.target());
        boolean knownReporter =
                map.exists(reporter) && map.osd(reporter).client().equals(session.addrs());
        boolean fails = (m.flags() & OsdFailure.FLAG_FAILED) != 0;
        return !knownReporter
                || fails && map.isDown(reporter)
                || !target.isUp()
                || !target.client().equals(m.targetAddrs())
                || Integer.compareUnsigned(target.info().upFrom(), m.epoch()) > 0;
    }

    /**
     * Marks an OSD down and dead because a peer reports that its address refuses connections. The OSD's process has
     * then ended, so it cannot serve any more I/O.
     */
    private void refused(int target, int reporter, OsdMap map) {
        log.info("osd." + target + " failed (" + location(map, target) + ") (connection refused reported by osd."
                + reporter + ")");
        markDown(target, map, osdmap.map().epoch() + 1);
    }

    /**
     * Marks an OSD down that reports its own disk. It has checked in its map that the others can serve, which proves
     * nothing if one of them has gone down since.
     */
    private void hung(int osd, int epoch, OsdMap map) {
        OsdMap committed = osdmap.map();
        if (IntStream.range(0, committed.maxOsd())
                .noneMatch(other -> committed.isUp(other)
                        ? !map.isUp(other)
                        : Integer.compareUnsigned(committed.osd(other).info().downAt(), epoch) > 0)) {
            log.warn("osd." + osd + " failed (" + location(map, osd) + ") (its disk hangs)");
            markDown(osd, map, 0);
        }
    }

    private void failed(OsdFailureReports.MarkDownDecision v, OsdFailureSettings settings, OsdMap map) {
        log.info("osd." + v.osd() + " failed (" + location(map, v.osd()) + ") (" + v.subtrees()
                + " reporters from different " + settings.reporterSubtreeLevel() + " after "
                + seconds(v.failedFor()) + " >= grace " + seconds(v.grace()) + ")");
        markDown(v.osd(), map, 0);
    }

    /**
     * Marks an OSD down.
     *
     * @param deadEpoch the last epoch in which the OSD may have written, or 0 if unknown
     */
    private void markDown(int osd, OsdMap map, int deadEpoch) {
        osdmap.change(inc -> {
            inc.xorState(osd, OsdState.UP);
            if (deadEpoch != 0) {
                inc.putXinfo(osd, map.osd(osd).xinfo().withDeadEpoch(deadEpoch));
            }
        });
    }

    private static String seconds(Duration span) {
        return String.format(Locale.ROOT, "%d.%06d", span.toSeconds(), span.toNanosPart() / 1000);
    }

    private static String location(OsdMap map, int osd) {
        return CommandOutputFormats.joined(
                Json.list(map.crushMap().fullLocation(osd).reversed(), l -> l.type() + "=" + l.name()));
    }

    void markMeDown(MonSession session, int osd, OsdMarkMeDown m) {
        Runnable acknowledge = () -> {
            if (m.requestAck()) {
                session.send(new OsdMarkMeDown(
                        m.version(), m.fsid(), m.target(), m.targetAddrs(), m.epoch(), false, m.downAndDead()));
            }
        };
        OsdMap map = osdmap.pendingMapForPeering();
        boolean same =
                m.target() == osd && map.isUp(osd) && map.osd(osd).client().equals(m.targetAddrs());
        if (!same || !OsdMarkPolicy.mayMarkDown(map, osd, OsdFailureSettings.of(config))) {
            acknowledge.run();
            return;
        }
        log.info("osd." + osd + " marked itself down" + (m.downAndDead() ? " and dead" : ""));
        markDown(osd, map, m.downAndDead() ? m.epoch() : 0);
        proposals.whenCommitted(acknowledge);
    }

    void markMeDead(int osd, OsdMarkMeDead m) {
        OsdMap map = osdmap.pendingMapForPeering();
        if (m.target() == osd && map.exists(osd) && map.isDown(osd)) {
            log.info("osd." + osd + " marked itself dead as of e" + m.epoch());
            osdmap.change(inc -> inc.putXinfo(osd, map.osd(osd).xinfo().withDeadEpoch(m.epoch())));
        }
    }

    void tick() {
        if (!hasCheckedReleases) {
            hasCheckedReleases = true;
            markDownOldReleases();
        }
        enableReadOnlyPgs();
        OsdFailureSettings settings = OsdFailureSettings.of(config);
        WallAndMonotonicTime now = WallAndMonotonicTime.of(clock);
        for (OsdBeaconTracker.MarkDownDecision v :
                first(beacons.silent(osdmap.pendingMapForPeering(), now, settings))) {
            log.info("osd." + v.osd() + " marked down after no beacon for " + seconds(v.silent()) + " seconds");
            markDown(v.osd(), osdmap.pendingMapForPeering(), 0);
        }
        for (OsdFailureReports.MarkDownDecision v :
                first(reports.judge(osdmap.pendingMapForPeering(), now, settings))) {
            failed(v, settings, osdmap.pendingMapForPeering());
        }
        for (DownOutTracker.MarkOutDecision v : first(down.due(osdmap.pendingMapForPeering(), now, settings))) {
            markOut(v);
        }
        OsdMap map = osdmap.pendingMapForPeering();
        expire(map.blocklist(), OsdMapIncremental.Builder::unblock);
        expire(map.rangeBlocklist(), OsdMapIncremental.Builder::unblockRange);
    }

    /** Enables reads below min_size, once all OSDs that are up or in have a release that expects them. */
    private void enableReadOnlyPgs() {
        OsdMap map = osdmap.map();
        if ((map.flags() & OsdMapFlag.READ_ONLY_PGS) == 0
                && osdmap.pendingMap().osds().equals(map.osds())
                && IntStream.range(0, map.maxOsd())
                        .filter(osd -> map.exists(osd)
                                && !map.osd(osd).has(OsdState.DESTROYED)
                                && (map.isUp(osd) || map.isIn(osd)))
                        .noneMatch(
                                osd -> DaemonMetadata.lacks(GatedFormat.READ_ONLY_PGS, osdmap.storedMetadata(osd)))) {
            int flags = osdmap.pendingMap().flags();
            osdmap.change(inc -> inc.newFlags(flags | OsdMapFlag.READ_ONLY_PGS));
        }
    }

    /** Marks down the OSDs that a monitor of an earlier release has let boot, and that this one would refuse. */
    private void markDownOldReleases() {
        OsdMap map = osdmap.map();
        for (int osd = 0; osd < map.maxOsd(); osd++) {
            if (map.isUp(osd)
                    && DaemonMetadata.refusal(osdmap.storedMetadata(osd)) != null
                    && osdmap.pendingMapFor(osd).isUp(osd)) {
                log.info("osd." + osd + " marked down, because it has booted with release 0.1");
                markDown(osd, map, 0);
            }
        }
    }

    /** Returns the decisions that one tick carries out. The next tick makes the others again. */
    private static <T> List<T> first(List<T> decisions) {
        return decisions.subList(0, Math.min(decisions.size(), DECISIONS_PER_TICK_MAX));
    }

    private void markOut(DownOutTracker.MarkOutDecision v) {
        int osd = v.osd();
        OsdMapEntry row = osdmap.pendingMapForPeering().osd(osd);
        log.info("Marking osd." + osd + " out (has been down for " + v.down().toSeconds() + " seconds)");
        osdmap.change(inc -> {
            inc.putWeight(osd, OsdMapEntry.OUT);
            if (!row.has(OsdState.AUTOOUT)) {
                inc.xorState(osd, OsdState.AUTOOUT);
            }
            inc.putXinfo(osd, row.xinfo().withOldWeight(row.weight()));
        });
    }

    private void expire(Map<EntityAddr, Instant> blocked, BiConsumer<OsdMapIncremental.Builder, EntityAddr> unblock) {
        blocked.forEach((addr, until) -> {
            if (osdmap.blocklistExpiryTimes().of(addr, until).isBefore(clock.earliestNow())) {
                osdmap.change(inc -> unblock.accept(inc, addr));
            }
        });
    }
}
