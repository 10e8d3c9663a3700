package io.spirula.osd.daemon;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.osd.OsdFull;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.common.msgr.Connection;
import io.spirula.osd.pgcore.Fullness;
import io.spirula.osd.store.ObjectStore;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The fullness of this OSD's store, and the clients whose writes were dropped for lack of space. Source:
 * OSDService::recalc_full_state, OSD::send_full_update (osd/OSD.cc).
 */
final class StoreCapacity {
    private final int whoami;
    private final ClusterLog clusterLog;
    private Fullness fullness = Fullness.NONE;
    /** The clients whose writes were dropped for lack of space. */
    private final LinkedHashSet<Connection> droppedClients = new LinkedHashSet<>();

    StoreCapacity(int whoami, ClusterLog clusterLog) {
        this.whoami = whoami;
        this.clusterLog = clusterLog;
    }

    Fullness fullness() {
        return fullness;
    }

    void writeDropped(Connection client) {
        if (droppedClients.add(client)) {
            droppedClients.removeIf(Connection::isClosed);
        }
    }

    /** Checks the store's usage. Returns a message for the monitors if the map has another state, otherwise null. */
    @Nullable
    OsdFull look(OsdMap map, ObjectStore.Usage usage, double failsafeRatio) {
        long total = usage.totalBytes();
        double used = total == 0 ? 0 : (double) (total - usage.availableBytes()) / total;
        Fullness before = fullness;
        fullness = Fullness.of(map, used, failsafeRatio);
        if (before != fullness && (before == Fullness.FAILSAFE || fullness == Fullness.FAILSAFE)) {
            clusterLog.error("full status failsafe "
                    + (fullness == Fullness.FAILSAFE
                            ? "engaged, dropping updates, now "
                            : "disengaged, no longer dropping updates, now ")
                    + Math.round(used * 100) + "% full");
        }
        return fullness.isIn(map.osd(whoami)) ? null : new OsdFull(map.epoch(), map.epoch(), fullness.state());
    }

    /**
     * Once the store has space again, passes the clients whose writes were dropped to {@code reset}, which closes their
     * connections. The clients then resend their unanswered requests.
     */
    void resetDroppedClients(Consumer<Connection> reset) {
        if (fullness != Fullness.FAILSAFE && !droppedClients.isEmpty()) {
            List<Connection> clients = List.copyOf(droppedClients);
            droppedClients.clear();
            clients.forEach(reset);
        }
    }
}
