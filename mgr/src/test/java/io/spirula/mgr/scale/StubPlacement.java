package io.spirula.mgr.scale;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.UpmapItem;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.types.PgId;
import io.spirula.crush.CrushEditor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The PGs of the stub OSDs, which follow the OSD maps once for all stubs. They begin to peer when all OSDs are up. */
final class StubPlacement {
    static final int POOLS = 16;

    /**
     * The map with which the cluster begins, if all OSDs were up. Its replicas are in different racks, and 2 % of its
     * PGs have an upmap.
     */
    final OsdMap first;

    private final List<StubOsd> osds;
    private final List<StubPg> pgs = new ArrayList<>();
    private final Set<StubPg> disturbed = new LinkedHashSet<>();
    private final int pgNum;
    private @Nullable OsdMap followed;

    StubPlacement(OsdMap racks, int pgCount, List<StubOsd> osds) {
        this.osds = osds;
        pgNum = pgCount / POOLS;
        first = withPools(racks);
        for (StubOsd osd : osds) { // Like a real OSD, it watches some of other hosts, whatever its PGs are.
            for (int third = 1; third <= 2; third++) {
                osd.peers.set((osd.id + third * osds.size() / 3) % osds.size());
            }
        }
        OsdMap map = first.toBuilder().build(); // This copy takes the cache of mappings with it.
        for (int i = 0; i < pgNum * POOLS; i++) {
            StubPg pg = new StubPg(id(i), map.pgToUpActing(id(i)));
            pgs.add(pg);
            primary(pg).led.add(pg);
            for (int osd : pg.members.up()) {
                osds.get(osd).home.add(pg);
                pg.members.up().forEach(osds.get(osd).peers::set);
            }
        }
    }

    private PgId id(int index) {
        return new PgId(index / pgNum + 1L, index % pgNum);
    }

    private StubOsd primary(StubPg pg) {
        return osds.get(pg.members.actingPrimary());
    }

    private OsdMap withPools(OsdMap racks) {
        CrushEditor crush = new CrushEditor(racks.crushMap());
        int rule = crush.addSimpleRule("racks", "default", "rack", "", "firstn", 1);
        PgPool pool = PgPool.builder()
                .type(PgPool.REPLICATED)
                .size(3)
                .minSize(2)
                .crushRule(rule)
                .flag(PoolFlag.HASHPSPOOL, true)
                .flag(PoolFlag.BULK, true)
                .autoscaleMode(PgPool.AUTOSCALE_MODES.indexOf("on"))
                .pgNum(pgNum)
                .pgNumPending(pgNum)
                .pgpNum(pgNum)
                .pgNumTarget(pgNum)
                .pgpNumTarget(pgNum)
                .build();
        OsdMapIncremental.Builder changes = OsdMapIncremental.after(racks).crush(crush.build());
        for (long id = 1; id <= POOLS; id++) {
            changes.createPool(id, "pool" + id, pool);
        }
        OsdMap map = racks.apply(changes.build());
        TreeMap<PgId, List<UpmapItem>> upmaps = new TreeMap<>();
        for (int i = 0; i < pgNum * POOLS; i += 50) {
            int from = map.pgToRawOsds(id(i)).getLast();
            upmaps.put(id(i), List.of(new UpmapItem(from, from ^ 1)));
        }
        return map.toBuilder().pgUpmapItems(upmaps).build();
    }

    void follow(OsdMap committed) {
        OsdMap before = followed;
        if (before == null) {
            if (committed.numUpOsds() == osds.size()) {
                followed = committed;
                pgs.forEach(pg -> pg.beginInterval(pg.members, committed.epoch()));
                osds.forEach(osd -> osd.busy.addAll(osd.led));
            }
            return;
        }
        followed = committed;
        OsdMap map = committed.toBuilder().build(); // The stubs must not fill the daemons' cache of mappings.
        osds.stream()
                .filter(osd -> before.isIn(osd.id) != map.isIn(osd.id)
                        || map.isIn(osd.id) && before.isUp(osd.id) != map.isUp(osd.id))
                .forEach(osd -> osd.home.forEach(pg -> remap(pg, map)));
        changed(before.pgTemp(), map.pgTemp()).forEach(pg -> remap(pg, map));
        for (StubPg pg : changed(before.pgUpmapItems(), map.pgUpmapItems())) {
            remap(pg, map);
            pg.members.up().stream()
                    .map(osd -> osds.get(osd).home)
                    .filter(home -> !home.contains(pg))
                    .forEach(home -> home.add(pg));
        }
    }

    private List<StubPg> changed(Map<PgId, ?> before, Map<PgId, ?> after) {
        Map<PgId, Object> rest = new HashMap<>(before);
        List<PgId> ids = new ArrayList<>();
        after.forEach((id, value) -> {
            if (!value.equals(rest.remove(id))) {
                ids.add(id);
            }
        });
        ids.addAll(rest.keySet());
        return ids.stream()
                .map(id -> pgs.get((int) (id.pool() - 1) * pgNum + id.seed()))
                .toList();
    }

    private void remap(StubPg pg, OsdMap map) {
        UpActing next = map.pgToUpActing(pg.id);
        // A PG whose OSDs are all down stays with its last members.
        if (!next.up().isEmpty() && !next.equals(pg.members)) {
            disturbed.add(pg);
            primary(pg).led.remove(pg);
            primary(pg).busy.remove(pg);
            pg.beginInterval(next, map.epoch());
            primary(pg).led.add(pg);
            primary(pg).busy.add(pg);
        }
    }

    /** Ends the backfill of one in {@code parts} of the PGs that backfill. */
    void backfill(int parts) {
        int count = 0;
        for (StubPg pg : disturbed) {
            if (pg.isSettled && pg.needsBackfill() && count++ % parts == 0) {
                pg.endBackfill();
                primary(pg).busy.remove(pg);
                primary(pg).busy.add(pg);
            }
        }
    }

    /** Returns whether all PGs are active, and the manager knows that. */
    boolean isSettled() {
        return followed != null && osds.stream().allMatch(osd -> osd.busy.isEmpty());
    }
}
