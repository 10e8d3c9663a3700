package io.spirula.mon.failure;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.crush.CrushMap;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Determines the full, backfillfull and nearfull flags of pools. A pool gets a flag if its CRUSH rule can choose an OSD
 * in that state. A pool that has reached its quota stays full regardless of its OSDs. Source:
 * OSDMonitor::encode_pending, OSDMap::get_full_pools.
 */
public final class PoolFullFlagsCalculator {
    private static final int[] WORST_FIRST = {OsdState.FULL, OsdState.BACKFILLFULL, OsdState.NEARFULL};

    private final OsdMap map;

    /** The OSDs that are up, in and short of space, by their worst state. */
    private final TreeMap<Integer, List<Integer>> osdsByState = new TreeMap<>();

    private final TreeMap<Integer, Integer> stateByRule = new TreeMap<>();

    private PoolFullFlagsCalculator(OsdMap map) {
        this.map = map;
        for (int osd = 0; osd < map.maxOsd(); osd++) {
            OsdMapEntry row = map.osd(osd);
            for (int state : WORST_FIRST) {
                if (row.isUp() && row.isIn() && row.has(state)) {
                    osdsByState.computeIfAbsent(state, s -> new ArrayList<>()).add(osd);
                    break;
                }
            }
        }
    }

    /** Returns the pools whose flags must change, with the corrected flags. */
    public static NavigableMap<Long, PgPool> corrections(OsdMap map) {
        PoolFullFlagsCalculator fullness = new PoolFullFlagsCalculator(map);
        TreeMap<Long, PgPool> corrections = new TreeMap<>();
        map.pools().forEach((id, pool) -> {
            int state = fullness.state(pool);
            boolean isFull = state == OsdState.FULL || pool.has(PoolFlag.FULL_QUOTA);
            boolean isBackfillfull = !isFull && state == OsdState.BACKFILLFULL;
            boolean isNearfull = !isFull && state == OsdState.NEARFULL;
            if (pool.has(PoolFlag.FULL) != isFull
                    || pool.has(PoolFlag.BACKFILLFULL) != isBackfillfull
                    || pool.has(PoolFlag.NEARFULL) != isNearfull) {
                corrections.put(
                        id,
                        pool.toBuilder()
                                .flag(PoolFlag.FULL, isFull)
                                .flag(PoolFlag.BACKFILLFULL, isBackfillfull)
                                .flag(PoolFlag.NEARFULL, isNearfull)
                                .build());
            }
        });
        return corrections;
    }

    /**
     * Returns the worst fullness flag (full, backfillfull, nearfull) among the OSDs that the pool's CRUSH rule may
     * choose, or 0.
     */
    private int state(PgPool pool) {
        return osdsByState.isEmpty() ? 0 : stateByRule.computeIfAbsent(pool.crushRule(), this::stateOfRule);
    }

    private int stateOfRule(int rule) {
        for (int state : WORST_FIRST) {
            if (map.crushMap().rule(rule) != null && reaches(rule, osdsByState.getOrDefault(state, List.of()))) {
                return state;
            }
        }
        return 0;
    }

    private boolean reaches(int rule, List<Integer> osds) {
        CrushMap crush = map.crushMap();
        return crush.takes(rule).stream()
                .flatMap(root -> crush.leaves(root).stream())
                .anyMatch(Set.copyOf(osds)::contains);
    }
}
