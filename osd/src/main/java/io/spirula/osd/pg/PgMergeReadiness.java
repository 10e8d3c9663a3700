package io.spirula.osd.pg;

import io.spirula.common.maps.PgSplitMerge;
import io.spirula.common.message.osd.OsdPgReadyToMerge;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.peering.PeeringState;
import io.spirula.osd.peering.PgOsdMapView;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports to the monitors whether PGs are ready to merge: either both are clean, with their versions, or one of them is
 * undersized, so that the merge has to wait. Each report is sent once, and again after a new session with a monitor,
 * because the last one may have been lost. Ceph: OSDService::set_ready_to_merge_source, set_not_ready_to_merge_source
 * and so on.
 */
public final class PgMergeReadiness {
    private final PgRegistry pgs;
    private final Consumer<OsdPgReadyToMerge> monitors;
    private final Map<PgId, OsdPgReadyToMerge> reported = new TreeMap<>();

    public PgMergeReadiness(PgRegistry pgs, Consumer<OsdPgReadyToMerge> monitors) {
        this.pgs = pgs;
        this.monitors = monitors;
    }

    /**
     * Reports a PG's readiness for a pending merge to the monitors, if it has changed. Called after each change of the
     * PG's state.
     */
    public void pgChanged(PlacementGroup pg) {
        if (!pg.map().isPendingMerge() || !pg.isPrimary()) {
            return;
        }
        PgId source = sourceOf(pg);
        OsdPgReadyToMerge news = currentReport(source, pg);
        if (news != null && !news.equals(reported.put(source, news))) {
            monitors.accept(news);
        }
    }

    /** Resends all ready-to-merge reports, because the monitors may not have received them. */
    public void resendAll() {
        reported.clear();
        pgs.all().forEach(this::pgChanged);
    }

    /** Returns the source of the pending merge, which is always the pool's last PG. */
    private static PgId sourceOf(PlacementGroup pg) {
        return new PgId(pg.id().pg().pool(), pg.map().pgNumPending());
    }

    private @Nullable OsdPgReadyToMerge currentReport(PgId source, PlacementGroup pg) {
        if (pg.state() instanceof PeeringState.Active && lacksMembers(pg.map())) {
            return new OsdPgReadyToMerge(pg.interval(), source, EVersion.ZERO, EVersion.ZERO, 0, 0, false);
        }
        int shard = pg.id().shard();
        PlacementGroup from = pgs.byId().get(new ShardPgId(source, shard));
        PgId targetId = new PgId(source.pool(), PgSplitMerge.parent(source.seed(), source.seed()));
        PlacementGroup to = pgs.byId().get(new ShardPgId(targetId, shard));
        if (from == null || to == null || !isReady(from) || !isReady(to)) {
            return null;
        }
        PgInfo target = to.members().info();
        return new OsdPgReadyToMerge(
                Math.max(from.interval(), to.interval()),
                source,
                from.members().info().lastUpdate(),
                target.lastUpdate(),
                target.history().lastEpochStarted(),
                target.history().lastEpochClean(),
                true);
    }

    private static boolean isReady(PlacementGroup pg) {
        return pg.isPrimary()
                && pg.map().isPendingMerge()
                && pg.state() instanceof PeeringState.Clean
                && !lacksMembers(pg.map());
    }

    private static boolean lacksMembers(PgOsdMapView map) {
        return map.acting().stream().filter(osd -> osd != PgOsdMapView.NONE).count() < map.size();
    }
}
