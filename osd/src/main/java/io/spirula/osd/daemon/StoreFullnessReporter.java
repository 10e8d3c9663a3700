package io.spirula.osd.daemon;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.osd.OsdFull;
import io.spirula.common.message.osd.OsdSpace;
import io.spirula.osd.pgcore.FreeSpaceLedger;
import io.spirula.osd.pgcore.OsdFullState;
import io.spirula.osd.store.ObjectStore;

/**
 * Measures the free space of this OSD's store, and reports its fullness to the monitors and its free space to the
 * peers. Source: OSDService::recalc_full_state, OSD::send_full_update (osd/OSD.cc).
 */
final class StoreFullnessReporter {
    /** The smallest change of the free space, in bytes, that is announced to peers. */
    private static final long STEP_BYTES_MIN = 64 << 10;

    /** Free space is announced to peers when it has changed by 1/STEPS of the distance to the next limit. */
    private static final int STEPS = 8;

    final FreeSpaceLedger ledger;
    private final OsdCore core;
    private final OsdBootSequence boot;
    private OsdFullState fullness = OsdFullState.NONE;
    private OsdSpace announced = new OsdSpace(0, 0, 0, 0, 0, false);

    StoreFullnessReporter(OsdCore core, OsdBootSequence boot) {
        this.core = core;
        this.boot = boot;
        ledger = new FreeSpaceLedger(this::measure, osd -> core.map().isUp(osd), core.reactor);
    }

    OsdFullState fullness() {
        return fullness;
    }

    /**
     * Returns the store's current free space. Announces a large change to the peers, and reports a worse fullness state
     * to the monitors.
     */
    OsdSpace measure() {
        ObjectStore.DiskSpaceUsage usage = core.store.usage();
        OsdMap map = core.map();
        double failsafe = core.tuning.get().failsafeFullRatio();
        long total = map.epoch() == 0 ? 0 : usage.totalBytes();
        OsdSpace now = new OsdSpace(
                usage.availableBytes(),
                (long) (total * (1.0 - OsdFullState.fullRatio(map))),
                (long) (total * Math.max(0, 1.0 - OsdFullState.failsafeRatio(map, failsafe))),
                core.peers.count() + 1,
                usage.databaseAvailableBytes(),
                usage.compressedBytes() > 0);
        if (isNews(now)) {
            announce(now);
        }
        if (fullnessOf(usage).compareTo(fullness) > 0) {
            report(usage);
        }
        return now;
    }

    private boolean isNews(OsdSpace now) {
        long available = announced.availableBytes();
        long distance = Math.min(available, Math.abs(available - announced.failsafeBytes()));
        long database = announced.databaseBytes();
        return Math.abs(now.availableBytes() - available) > Math.max(STEP_BYTES_MIN, distance / STEPS)
                || Math.abs(now.databaseBytes() - database) > Math.max(STEP_BYTES_MIN, database / STEPS)
                || now.hasCompressed() != announced.hasCompressed()
                || now.isFull() != announced.isFull()
                || now.senders() > announced.senders() * 3L / 2;
    }

    private void announce(OsdSpace now) {
        announced = now;
        core.peers.announce(now);
    }

    /**
     * Updates the fullness state and the announced free space, once a second. The state improves only here, so that it
     * does not flap with each write.
     */
    void check() {
        OsdSpace now = measure();
        boolean isTight = now.availableBytes() < 2 * now.fullBytes() || announced.isFull();
        boolean hasOtherLimits = Math.abs(now.failsafeBytes() - announced.failsafeBytes()) > STEP_BYTES_MIN;
        if (!now.equals(announced) && (isTight || hasOtherLimits || now.senders() != announced.senders())) {
            announce(now);
        }
        report(core.store.usage());
        ledger.renew();
    }

    private static double usedRatio(ObjectStore.DiskSpaceUsage usage) {
        long total = usage.totalBytes();
        return total == 0 ? 0 : (double) (total - usage.availableBytes()) / total;
    }

    private OsdFullState fullnessOf(ObjectStore.DiskSpaceUsage usage) {
        return OsdFullState.of(core.map(), usedRatio(usage), core.tuning.get().failsafeFullRatio());
    }

    /** Updates the fullness state, and reports it to the monitors if the OSD map shows another one. */
    private void report(ObjectStore.DiskSpaceUsage usage) {
        OsdMap map = core.map();
        OsdFullState before = fullness;
        fullness = fullnessOf(usage);
        if (before != fullness && (before == OsdFullState.FAILSAFE || fullness == OsdFullState.FAILSAFE)) {
            core.clusterLog.error("full status failsafe "
                    + (fullness == OsdFullState.FAILSAFE
                            ? "engaged, dropping updates, now "
                            : "disengaged, no longer dropping updates, now ")
                    + Math.round(usedRatio(usage) * 100) + "% full");
        }
        if (!fullness.isIn(map.osd(core.whoami)) && boot.isActive()) {
            core.monitors.send(new OsdFull(map.epoch(), map.epoch(), fullness.state()));
        }
    }
}
