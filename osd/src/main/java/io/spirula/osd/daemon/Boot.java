package io.spirula.osd.daemon;

import io.spirula.common.admin.CephRelease;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdState;
import io.spirula.common.message.osd.OsdBoot;
import io.spirula.common.message.osd.OsdMarkMeDead;
import io.spirula.common.monclient.MonClient;
import io.spirula.osd.heartbeat.Markdowns;
import io.spirula.osd.location.LocationHook;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.Transaction;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings an OSD into the cluster. The OSD waits for the newest map, makes sure that it is in the OSD map and the CRUSH
 * map, and asks the monitors to mark it up until they have done so. Ceph: OSD::start_boot, _preboot, _send_boot.
 */
final class Boot {
    private static final Logger LOG = LoggerFactory.getLogger(Boot.class);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration AGAIN = Duration.ofSeconds(5);
    private static final Duration HEALTH_CHECK = Duration.ofSeconds(1);
    /** Every feature bit of pacific. Ceph: CEPH_FEATURES_ALL. */
    private static final long FEATURES = 0x3f01cfbffffdffffL;

    /** Handles the results of booting. */
    interface Owner {
        /** Called when this OSD is up since an epoch. */
        void active(int epoch);

        /**
         * Called when this OSD was marked down while running. Before it boots again, it must show that it can reach its
         * peers.
         */
        void markedDown();

        /** Returns whether enough peers answer this OSD. */
        boolean isHealthy();

        /** Stops the OSD, because it cannot continue. */
        void giveUp(String why);

        /** Stops the OSD, because its store was restored from a backup and must not be used. */
        void storeIsOld(String why);
    }

    /** The phases of booting. */
    enum Phase {
        /** The OSD was wrongly marked down, and waits until it can reach its peers again. */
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

    private final OsdSettings settings;
    private final Supplier<OsdTuning> tuning;
    private final Reactor reactor;
    private final MonClient monitors;
    private final OsdNetwork network;
    private final MetaStore meta;
    private final ObjectStore store;
    private final MapFeed maps;
    private final Markdowns markdowns;
    private final Owner owner;
    private final CrushPlacement placement;
    private Phase phase = Phase.PREBOOT;
    private boolean placed;
    private int bootEpoch;

    Boot(
            OsdSettings settings,
            Supplier<OsdTuning> tuning,
            Reactor reactor,
            ClusterAccess access,
            MetaStore meta,
            ObjectStore store,
            MapFeed maps,
            LocationHook hook,
            Owner owner) {
        this.settings = settings;
        this.tuning = tuning;
        this.reactor = reactor;
        monitors = access.monitors();
        network = access.network();
        this.meta = meta;
        this.store = store;
        this.maps = maps;
        this.owner = owner;
        placement = new CrushPlacement(settings, reactor, monitors, hook, owner::giveUp);
        markdowns = new Markdowns(() -> tuning.get().markdowns());
    }

    Phase phase() {
        return phase;
    }

    boolean isActive() {
        return phase == Phase.ACTIVE;
    }

    boolean isStopping() {
        return phase == Phase.STOPPING;
    }

    /** Starts booting, at the start of the daemon or after the OSD was marked down. */
    void start() {
        if (phase == Phase.STOPPING) {
            return;
        }
        phase = Phase.PREBOOT;
        monitors.versions("osdmap", COMMAND_TIMEOUT).whenComplete((versions, failure) -> {
            if (phase != Phase.PREBOOT) {
                return;
            }
            if (failure != null) {
                LOG.warn("can't get the newest OSD map's epoch from the monitors: {}", failure.getMessage());
                reactor.schedule(AGAIN, this::startIfWaiting);
            } else if (maps.current().epoch() == 0
                    || Integer.compareUnsigned(maps.current().epoch(), (int) versions.newest()) < 0) {
                monitors.subscribe("osdmap", maps.wanted());
                reactor.schedule(AGAIN, this::startIfWaiting);
            } else {
                place();
            }
        });
    }

    private void startIfWaiting() {
        if (phase == Phase.PREBOOT) {
            start();
        }
    }

    /** Handles a newer map. */
    void mapChanged(OsdMap now) {
        boolean up = now.exists(settings.whoami())
                && now.isUp(settings.whoami())
                && network.isAt(now.osd(settings.whoami()));
        switch (phase) {
            case PREBOOT -> start();
            case PLACING, STOPPING, WAITING_FOR_HEALTHY -> {}
            case BOOTING -> {
                if (up) {
                    phase = Phase.ACTIVE;
                    bootEpoch = bootEpoch == 0 ? now.epoch() : bootEpoch;
                    LOG.info("osd.{} is up in epoch {}", settings.whoami(), now.epoch());
                    owner.active(now.epoch());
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
        if (!now.exists(settings.whoami())) {
            owner.giveUp("osdmap says I do not exist.  shutting down.");
        } else if (now.osd(settings.whoami()).has(OsdState.STOP)) {
            owner.giveUp("osdmap says I am stopped by admin.  shutting down.");
        } else if (markdowns.again(reactor.clock().nanoTime())) {
            owner.giveUp("marked down " + markdowns.count() + " > osd_max_markdown_count "
                    + tuning.get().markdowns().most()
                    + " in last " + tuning.get().markdowns().period().toSeconds() + " seconds, shutting down");
        } else {
            if (now.isDown(settings.whoami())) {
                store.submit(
                        new Transaction(), // sent once the store has the map: see isRestored
                        () -> monitors.send(
                                new OsdMarkMeDead(now.epoch(), now.fsid(), settings.whoami(), now.epoch())));
            }
            phase = Phase.WAITING_FOR_HEALTHY;
            owner.markedDown();
            startOnceHealthy();
        }
    }

    private void startOnceHealthy() {
        if (phase != Phase.WAITING_FOR_HEALTHY) {
            return;
        }
        if (owner.isHealthy()) {
            start();
        } else {
            reactor.schedule(HEALTH_CHECK, this::startOnceHealthy);
        }
    }

    /**
     * Returns whether the store was restored from a backup. Such a store has fewer maps than this OSD had when it last
     * reported to the monitors, and lacks the writes acknowledged since. An empty store cannot be an old copy.
     */
    private boolean isRestored(OsdMap now) {
        return meta.found() > 0
                && now.exists(settings.whoami())
                && Integer.compareUnsigned(now.osd(settings.whoami()).info().upThru(), meta.found()) > 0;
    }

    private void place() {
        if (!placed && isRestored(maps.current())) {
            phase = Phase.STOPPING;
            owner.storeIsOld("the store is as of epoch " + meta.found() + ", but osd." + settings.whoami()
                    + " was alive in epoch "
                    + maps.current().osd(settings.whoami()).info().upThru()
                    + ": it was restored from an old backup and lacks the writes acknowledged since; replace it with"
                    + " 'ceph osd destroy' and --mkfs, see docs/repair.md");
            return;
        }
        phase = Phase.PLACING;
        if (placed) {
            send();
        } else if (!maps.current().exists(settings.whoami())) {
            placement.enter(meta.superblock().osdFsid().toString(), this::placeInCrush);
        } else {
            placeInCrush();
        }
    }

    private void placeInCrush() {
        placement.place(store.usage().totalBytes(), () -> {
            placed = true;
            send();
        });
    }

    private void send() {
        if (phase == Phase.STOPPING) {
            return;
        }
        phase = Phase.BOOTING;
        mapChanged(maps.current());
        if (phase != Phase.BOOTING) {
            return;
        }
        LOG.info(
                "osd.{} asks to be marked up, at {}",
                settings.whoami(),
                network.clients().addrs());
        monitors.subscribe("osdmap", maps.wanted());
        monitors.send(new OsdBoot(
                maps.current().epoch(),
                meta.superblock(),
                network.heartbeatBack().addrs(),
                network.cluster().addrs(),
                bootEpoch,
                network.heartbeatFront().addrs(),
                metadata(),
                FEATURES));
        reactor.schedule(AGAIN, () -> {
            if (phase == Phase.BOOTING) {
                send();
            }
        });
    }

    private Map<String, String> metadata() {
        SortedMap<String, String> m = new TreeMap<>(settings.metadata());
        m.put("front_addr", network.clients().addrs().toString());
        m.put("back_addr", network.cluster().addrs().toString());
        m.put("hb_front_addr", network.heartbeatFront().addrs().toString());
        m.put("hb_back_addr", network.heartbeatBack().addrs().toString());
        m.put("osd_objectstore", settings.objectStore());
        m.put("ceph_release", CephRelease.NAME);
        m.put("ceph_version", CephRelease.LONG);
        m.put("ceph_version_short", CephRelease.VERSION);
        m.put("default_device_class", settings.deviceClass());
        String rotational = settings.isRotating() ? "1" : "0";
        m.put("rotational", rotational);
        m.put("journal_rotational", rotational);
        return m;
    }

    void stopping() {
        phase = Phase.STOPPING;
    }
}
