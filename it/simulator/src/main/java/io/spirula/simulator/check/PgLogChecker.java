package io.spirula.simulator.check;

import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.types.EVersion;
import io.spirula.osd.peering.PeeringState;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.osd.pglog.PgLog;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.SimulationFailure;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the PG logs within an interval: a primary has all entries of its replicas, and trims none that a replica
 * lacks.
 */
record PgLogChecker(SimCluster cluster) {
    /** Checks that the primary has all entries of an active replica's PG log after {@code since}. */
    void replicaHas(PlacementGroup replica, EVersion since) {
        int osd = replica.map().actingPrimary();
        PlacementGroup primary = osd < 0 ? null : member(replica, cluster.osds().get(osd));
        if (primary == null || !(primary.state() instanceof PeeringState.Active)) {
            return;
        }
        PgLog log = primary.members().log();
        EVersion from = since.compareTo(log.tail()) > 0 ? since : log.tail();
        List<PgLogEntry> known = log.after(from);
        int next = 0;
        for (PgLogEntry entry : replica.members().log().after(from)) {
            while (next < known.size() && known.get(next).version().compareTo(entry.version()) < 0) {
                next++;
            }
            if (next == known.size() || !isSame(entry, known.get(next))) {
                throw new SimulationFailure(replica + " has an entry at " + entry.version() + " about " + entry.object()
                        + " which its primary, osd." + osd + ", does not have");
            }
        }
    }

    private static boolean isSame(PgLogEntry a, PgLogEntry b) {
        return a.version().equals(b.version())
                && a.object().equals(b.object())
                && a.reqId().equals(b.reqId());
    }

    /** Checks that a primary has not trimmed its PG log beyond the head of an active replica's log. */
    void trimmed(PlacementGroup primary) {
        EVersion tail = primary.members().log().tail();
        for (int osd : primary.map().acting()) {
            PlacementGroup replica = osd < 0 || osd >= cluster.osds().size()
                    ? null
                    : member(primary, cluster.osds().get(osd));
            if (replica != null
                    && replica.state() instanceof PeeringState.ReplicaActive
                    && replica.members().log().head().compareTo(tail) < 0) {
                throw new SimulationFailure(primary + " has trimmed its log to " + tail + ", and osd." + osd
                        + " has only reached " + replica.members().log().head());
            }
        }
    }

    /** Returns the same PG on another OSD, or null if it is in another interval there. */
    private static @Nullable PlacementGroup member(PlacementGroup pg, SimOsd osd) {
        PlacementGroup other = osd.pg(pg.id());
        return other != null && other.interval() == pg.interval() ? other : null;
    }
}
