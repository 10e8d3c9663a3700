package io.spirula.osd.daemon;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.osd.OsdFull;
import io.spirula.common.message.osd.OsdSpace;
import io.spirula.osd.pgcore.Fullness;
import io.spirula.osd.pgcore.SpaceLedger;
import io.spirula.osd.store.ObjectStore;

/**
 * The fullness of this OSD's store, which it tells the monitors and its peers. Source: OSDService::recalc_full_state,
 * OSD::send_full_update (osd/OSD.cc).
 */
final class StoreCapacity {
    /** The smallest change of the free space that peers are told. */
    private static final long STEP_BYTES_MIN = 64 << 10;

    /** Peers are told when the space up to the next limit has changed by one of so many parts. */
    private static final int STEPS = 8;

    final SpaceLedger ledger;
    private final OsdCore core;
    private final Boot boot;
    private Fullness fullness = Fullness.NONE;
    private OsdSpace announced = new OsdSpace(0, 0, 0, 0, 0, false);

    StoreCapacity(OsdCore core, Boot boot) {
        this.core = core;
        this.boot = boot;
        ledger = new SpaceLedger(this::measure, osd -> core.map().isUp(osd), core.reactor);
    }

    Fullness fullness() {
        return fullness;
    }

    /** Returns the present space. Tells peers of a large change, and the monitors of a worse state. */
    OsdSpace measure() {
        ObjectStore.Usage usage = core.store.usage();
        OsdMap map = core.map();
        double failsafe = core.tuning.get().failsafeFullRatio();
        long total = map.epoch() == 0 ? 0 : usage.totalBytes();
        OsdSpace now = new OsdSpace(
                usage.availableBytes(),
                (long) (total * (1.0 - Fullness.fullRatio(map))),
                (long) (total * Math.max(0, 1.0 - Fullness.failsafeRatio(map, failsafe))),
                core.peers.count() + 1,
                usage.databaseRoomBytes(),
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

    /** Runs once a second. Only here the state improves, so that it does not flap with each write. */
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

    private static double usedRatio(ObjectStore.Usage usage) {
        long total = usage.totalBytes();
        return total == 0 ? 0 : (double) (total - usage.availableBytes()) / total;
    }

    private Fullness fullnessOf(ObjectStore.Usage usage) {
        return Fullness.of(core.map(), usedRatio(usage), core.tuning.get().failsafeFullRatio());
    }

    /** Updates the state, and reports it to the monitors if the map has another one. */
    private void report(ObjectStore.Usage usage) {
        OsdMap map = core.map();
        Fullness before = fullness;
        fullness = fullnessOf(usage);
        if (before != fullness && (before == Fullness.FAILSAFE || fullness == Fullness.FAILSAFE)) {
            core.clusterLog.error("full status failsafe "
                    + (fullness == Fullness.FAILSAFE
                            ? "engaged, dropping updates, now "
                            : "disengaged, no longer dropping updates, now ")
                    + Math.round(usedRatio(usage) * 100) + "% full");
        }
        if (!fullness.isIn(map.osd(core.whoami)) && boot.isActive()) {
            core.monitors.send(new OsdFull(map.epoch(), map.epoch(), fullness.state()));
        }
    }
}
