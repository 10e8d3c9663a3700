package io.spirula.osd.daemon;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.osd.OsdFull;
import io.spirula.common.msgr.Connection;
import io.spirula.osd.pg.PlacementGroups;
import io.spirula.osd.pgcore.Fullness;
import io.spirula.osd.store.ObjectStore;
import java.util.LinkedHashSet;

/**
 * The fullness of this OSD's store, and the clients whose writes were dropped for lack of space. Source:
 * OSDService::recalc_full_state, OSD::send_full_update (osd/OSD.cc).
 */
final class StoreCapacity {
    private final OsdCore core;
    private final Boot boot;
    private final PlacementGroups groups;
    private Fullness fullness = Fullness.NONE;
    /** The clients whose writes were dropped for lack of space. */
    private final LinkedHashSet<Connection> droppedClients = new LinkedHashSet<>();

    StoreCapacity(OsdCore core, Boot boot, PlacementGroups groups) {
        this.core = core;
        this.boot = boot;
        this.groups = groups;
    }

    Fullness fullness() {
        return fullness;
    }

    void writeDropped(Connection client) {
        if (droppedClients.add(client)) {
            droppedClients.removeIf(Connection::isClosed);
        }
    }

    /** Checks the store's usage, and reports it to the monitors if the map has another state. */
    void check() {
        OsdMap map = core.map();
        ObjectStore.Usage usage = core.store.usage();
        long total = usage.totalBytes();
        double used = total == 0 ? 0 : (double) (total - usage.availableBytes()) / total;
        Fullness before = fullness;
        fullness = Fullness.of(map, used, core.tuning.get().failsafeFullRatio());
        if (before != fullness && (before == Fullness.FAILSAFE || fullness == Fullness.FAILSAFE)) {
            core.clusterLog.error("full status failsafe "
                    + (fullness == Fullness.FAILSAFE
                            ? "engaged, dropping updates, now "
                            : "disengaged, no longer dropping updates, now ")
                    + Math.round(used * 100) + "% full");
        }
        while (fullness != Fullness.FAILSAFE && !droppedClients.isEmpty()) {
            Connection client = droppedClients.removeFirst();
            client.close(); // the store has space again, and the client resends its unanswered requests
            groups.closed(client);
        }
        if (!fullness.isIn(map.osd(core.whoami)) && boot.isActive()) {
            core.monitors.send(new OsdFull(map.epoch(), map.epoch(), fullness.state()));
        }
    }
}
