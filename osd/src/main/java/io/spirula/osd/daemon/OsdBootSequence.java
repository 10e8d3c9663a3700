package io.spirula.osd.daemon;

import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.env.Futures;
import io.spirula.common.env.RetryBackoff;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdState;
import io.spirula.common.message.osd.OsdBoot;
import io.spirula.common.message.osd.OsdMarkMeDead;
import io.spirula.crush.Bucket;
import io.spirula.osd.OsdException;
import io.spirula.osd.heartbeat.MarkedDownCounter;
import io.spirula.osd.location.LocationHook;
import io.spirula.osd.store.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings an OSD into the cluster. The OSD waits for the newest map, makes sure that it is in the OSD map and the CRUSH
 * map, and asks the monitors to mark it up until they have done so. Ceph: OSD::start_boot, _preboot, _send_boot.
 */
final class OsdBootSequence {
    private static final Logger LOG = LoggerFactory.getLogger(OsdBootSequence.class);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);
    private static final RetryBackoff RETRY = RetryBackoff.constant(Duration.ofSeconds(5));
    private static final Duration HEALTH_CHECK = Duration.ofSeconds(1);
    /** Every feature bit of pacific. Ceph: CEPH_FEATURES_ALL. */
    private static final long FEATURES = 0x3f01cfbffffdffffL;

    /** Receives the state changes of an OSD's boot process, and supplies the health check before a reboot. */
    interface Listener {
        /** Called when this OSD is up. */
        void active();

        /** Called when this OSD was marked down while running. */
        void markedDown();

        /** Called when this OSD must find out whether it and its peers reach each other, before it boots. */
        void checkPeers();

        /** Returns whether the disk works and this OSD and its peers reach each other, so that it may boot. */
        boolean isHealthy();
    }

    /** The phases of booting. */
    enum Phase {
        /** The OSD was marked down while running, and waits until it and its peers reach each other again. */
        WAITING_FOR_HEALTHY,
        /** The OSD waits for the newest map. */
        PREBOOT,
        /** The monitors are entering the OSD into the OSD map and the CRUSH map. */
        PLACING,
        /** The OSD has asked to be marked up. */
        BOOTING,
        ACTIVE,
        STOPPING
    }

    private final OsdCore core;
    private final MarkedDownCounter markdowns;
    private final Listener owner;
    private final OsdCrushRegistration placement;
    private Phase phase = Phase.PREBOOT;
    private boolean placed;
    private boolean hasWaited;
    private int bootEpoch;

    /** The time of the first boot of this process, once it is known. */
    private @Nullable Long turnNanos;

    OsdBootSequence(OsdCore core, LocationHook hook, Listener owner) {
        this.core = core;
        this.owner = owner;
        placement = new OsdCrushRegistration(core, hook);
        markdowns = new MarkedDownCounter(() -> core.tuning.get().markdowns());
    }

    Phase phase() {
        return phase;
    }

    /** Returns the epoch in which this instance became part of the cluster, or 0 before that. */
    int bootEpoch() {
        return bootEpoch;
    }

    boolean isActive() {
        return phase == Phase.ACTIVE;
    }

    /**
     * Returns whether a map has shown this process as up. Until then, other OSDs would take its messages for those of
     * the OSD's former process, and would not know that its store may have lost writes meanwhile.
     */
    boolean hasBooted() {
        return bootEpoch != 0 || isUpIn(core.map());
    }

    private boolean isUpIn(OsdMap map) {
        return map.exists(core.whoami) && map.isUp(core.whoami) && core.network.isAt(map.osd(core.whoami));
    }

    boolean isStopping() {
        return phase == Phase.STOPPING;
    }

    /**
     * Starts booting: fetches the newest OSD map, then asks to be marked up. Called at daemon start and after the OSD
     * was marked down.
     */
    void start() {
        if (phase == Phase.STOPPING) {
            return;
        }
        phase = Phase.PREBOOT;
        Futures.whenDone(core.monitors.versions("osdmap", COMMAND_TIMEOUT), core.reactor, (versions, failure) -> {
            if (phase != Phase.PREBOOT) {
                return;
            }
            if (failure != null) {
                LOG.warn("can't get the newest OSD map's epoch from the monitors: {}", failure.getMessage());
                core.reactor.schedule(RETRY.jittered(core.random), this::startIfWaiting);
            } else if (core.map().epoch() == 0
                    || Integer.compareUnsigned(core.map().epoch(), (int) versions.newest()) < 0) {
                core.askForMaps();
                core.reactor.schedule(RETRY.jittered(core.random), this::startIfWaiting);
            } else if (core.meta.wasUnreachable() && !hasWaited) { // A restart does not open a firewall.
                waitForHealthy();
            } else if (untilTurn().isPositive()) {
                core.reactor.schedule(untilTurn(), this::startIfWaiting);
            } else {
                place();
            }
        });
    }

    /**
     * Returns the time until this OSD's turn. If all OSDs of a host booted together, the clients of the other hosts
     * would wait until one cold process has peered all their PGs.
     */
    private Duration untilTurn() {
        long now = core.reactor.clock().nanoTime();
        if (turnNanos == null) {
            turnNanos = now + (long) (core.tuning.get().bootStagger().toNanos() * stepsUntilTurn(core.map()));
        }
        return Duration.ofNanos(turnNanos - now);
    }

    /** Returns 1 for the first OSD, so that the process finishes its start, and at most 6 for the last of many. */
    private double stepsUntilTurn(OsdMap map) {
        Bucket host = map.crushMap().parent(core.whoami);
        IntPredicate isHere = osd -> Objects.equals(host, map.crushMap().parent(osd));
        List<Integer> absent = IntStream.range(0, map.maxOsd())
                .filter(osd ->
                        osd != core.whoami && map.exists(osd) && !map.isUp(osd) && map.isIn(osd) && isHere.test(osd))
                .boxed()
                .toList();
        if (host == null
                || core.meta.isNew()
                || absent.isEmpty()
                || IntStream.range(0, map.maxOsd()).filter(map::isUp).allMatch(isHere)) {
            return 0;
        }
        long earlier = absent.stream().filter(osd -> osd < core.whoami).count();
        return 1 + earlier * Math.min(1, 5.0 / absent.size());
    }

    private void startIfWaiting() {
        if (phase == Phase.PREBOOT) {
            start();
        }
    }

    /** Advances the boot process with a new OSD map: notices that this OSD was marked up or down. */
    void mapChanged(OsdMap now) {
        boolean up = isUpIn(now);
        switch (phase) {
            case PREBOOT -> start();
            case PLACING, STOPPING, WAITING_FOR_HEALTHY -> {}
            case BOOTING -> {
                if (up) {
                    phase = Phase.ACTIVE;
                    bootEpoch = bootEpoch == 0 ? now.epoch() : bootEpoch;
                    LOG.info("osd.{} is up in epoch {}", core.whoami, now.epoch());
                    core.meta.saveUnreachable(false);
                    owner.active();
                }
            }
            case ACTIVE -> {
                if (!up) {
                    lost(now);
                }
            }
        }
    }

    /**
     * Handles a map in which this OSD is down, does not exist, or has other addresses. Source:
     * OSD::_committed_osd_maps.
     */
    private void lost(OsdMap now) {
        if (!now.exists(core.whoami)) {
            core.abort("osdmap says I do not exist.  shutting down.");
        } else if (now.osd(core.whoami).has(OsdState.STOP)) {
            core.abort("osdmap says I am stopped by admin.  shutting down.");
        } else if (markdowns.recordMarkdown(core.reactor.clock().nanoTime())) {
            core.abort("marked down " + markdowns.count() + " > osd_max_markdown_count "
                    + core.tuning.get().markdowns().most()
                    + " in last " + core.tuning.get().markdowns().period().toSeconds() + " seconds, shutting down");
        } else {
            if (now.isDown(core.whoami)) {
                core.store.submit(
                        new Transaction(), // sent once the store has the map: see isRestored
                        () -> core.monitors.send(new OsdMarkMeDead(now.epoch(), now.fsid(), core.whoami, now.epoch())));
            }
            owner.markedDown();
            waitForHealthy();
        }
    }

    private void waitForHealthy() {
        phase = Phase.WAITING_FOR_HEALTHY;
        hasWaited = true;
        owner.checkPeers();
        startOnceHealthy();
    }

    private void startOnceHealthy() {
        if (phase != Phase.WAITING_FOR_HEALTHY) {
            return;
        }
        if (owner.isHealthy()) {
            start();
        } else {
            core.reactor.schedule(HEALTH_CHECK, this::startOnceHealthy);
        }
    }

    /**
     * Returns whether the store was restored from a backup, and so lacks acknowledged writes. That is the case if the
     * store's newest OSD map at startup was older than this OSD's up_thru in the current map. An empty store never
     * counts as restored.
     */
    private boolean isRestored(OsdMap now) {
        return core.meta.found() > 0
                && now.exists(core.whoami)
                && Integer.compareUnsigned(now.osd(core.whoami).info().upThru(), core.meta.found()) > 0;
    }

    private void place() {
        if (core.meta.isNew()) {
            core.meta.saveStoreEpoch(core.map().epoch());
        } else if (!placed && isRestored(core.map())) {
            phase = Phase.STOPPING;
            int alive = core.map().osd(core.whoami).info().upThru();
            boolean isReplaced = core.map().osd(core.whoami).info().formerStoreUntil() >= core.meta.found();
            String why = "the store is as of epoch " + core.meta.found() + ", but osd." + core.whoami
                    + " was alive in epoch " + alive
                    + (isReplaced
                            ? ": another store has replaced it; do not erase it while PGs are down or have unfound"
                                    + " objects, but export these PGs from it"
                            : ": it was restored from an old backup and lacks the writes acknowledged since; replace"
                                    + " it with 'ceph osd destroy' and --mkfs")
                    + ", see docs/operate/repair.md";
            core.failed.accept(OsdException.ofOldStore(why));
            return;
        }
        phase = Phase.PLACING;
        if (placed) {
            send();
        } else if (!core.map().exists(core.whoami)) {
            placement.enter(core.meta.superblock().osdFsid().toString(), this::placeInCrush);
        } else {
            placeInCrush();
        }
    }

    private void placeInCrush() {
        placement.place(core.store.usage().totalBytes(), () -> {
            placed = true;
            send();
        });
    }

    private void send() {
        if (phase == Phase.STOPPING) {
            return;
        }
        phase = Phase.BOOTING;
        mapChanged(core.map());
        if (phase != Phase.BOOTING) {
            return;
        }
        LOG.info(
                "osd.{} asks to be marked up, at {}",
                core.whoami,
                core.network.clients().addrs());
        core.askForMaps();
        core.monitors.send(new OsdBoot(
                core.map().epoch(),
                core.meta.superblock(),
                core.network.heartbeatBack().addrs(),
                core.network.cluster().addrs(),
                bootEpoch,
                core.network.heartbeatFront().addrs(),
                metadata(),
                FEATURES));
        core.reactor.schedule(RETRY.jittered(core.random), () -> {
            if (phase == Phase.BOOTING) {
                send();
            }
        });
    }

    private Map<String, String> metadata() {
        SortedMap<String, String> m = new TreeMap<>(core.settings.metadata());
        m.put("front_addr", core.network.clients().addrs().toString());
        m.put("back_addr", core.network.cluster().addrs().toString());
        m.put("hb_front_addr", core.network.heartbeatFront().addrs().toString());
        m.put("hb_back_addr", core.network.heartbeatBack().addrs().toString());
        m.put(OsdBoot.STORE_EPOCH, Integer.toString(core.meta.storeEpoch()));
        m.put("osd_objectstore", core.settings.objectStore());
        m.putAll(ReportedCephVersion.METADATA);
        m.put("default_device_class", core.settings.deviceClass());
        String rotational = core.settings.isRotating() ? "1" : "0";
        m.put("rotational", rotational);
        m.putIfAbsent("journal_rotational", rotational);
        return m;
    }

    void stopping() {
        phase = Phase.STOPPING;
    }
}
