package io.spirula.mgr.osd;

import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.maps.OsdInfo;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.PgId;
import io.spirula.erasure.ErasureCode;
import io.spirula.mgr.stats.PgMap;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The PGs that may need the disks of some OSDs. A PG does not need them only if its primary has reported, for the
 * present OSD map, that other running OSDs have all its objects. Any disk may have the last copy of a PG that has not
 * peered, because its statistics do not name its former members.
 *
 * @param osds the OSDs in question, without those that never ran or were declared lost
 * @param reasons the state of each PG at risk, in words
 */
record PgsAtRisk(List<Integer> osds, SortedMap<PgId, String> reasons) {
    private static final int MOST_NAMED = 10;

    static PgsAtRisk of(Set<Integer> candidates, OsdMap map, PgMap pgMap) {
        List<Integer> osds =
                candidates.stream().filter(osd -> mayHaveData(map, osd)).toList();
        PgsAtRisk risk = new PgsAtRisk(osds, new TreeMap<>());
        if (!osds.isEmpty()) {
            map.pools().forEach((id, pool) -> {
                ErasureCode code = pool.isErasure() ? ErasureCode.of(map.erasureCodeProfile(pool)) : null;
                for (int seed = 0; seed < pool.pgNum(); seed++) {
                    risk.reasons.computeIfAbsent(
                            new PgId(id, seed),
                            pg -> risk.reason(pg, pgMap.pgStats().getOrDefault(pg, PgStats.EMPTY), map, code));
                }
            });
        }
        return risk;
    }

    private static boolean mayHaveData(OsdMap map, int osd) {
        OsdInfo info = map.osd(osd).info();
        return map.isUp(osd) || info.upFrom() != 0 && info.lostAt() <= info.upFrom();
    }

    /** Returns why a PG may need the disks, or null if it does not. */
    private @Nullable String reason(PgId pg, PgStats stats, OsdMap map, @Nullable ErasureCode code) {
        long state = stats.state();
        boolean isClean = (state & PgState.CLEAN) != 0;
        List<Integer> acting = stats.mapping().acting();
        if ((state & (PgState.ACTIVE | PgState.PEERED)) == 0
                || (state & PgState.STALE) != 0
                || (state & PgState.INCONSISTENT) != 0 && !(isClean && Collections.disjoint(osds, acting))) {
            return "is " + PgState.names(state);
        }
        if (stats.stats().get(ObjectStats.Counter.OBJECTS_UNFOUND) > 0) {
            return "has unfound objects";
        }
        if (!acting.equals(map.pgToUpActing(pg).acting())
                || acting.stream().anyMatch(osd -> map.osd(osd).info().upFrom() > stats.reportedEpoch())) {
            return "has not reported since its OSDs changed";
        }
        List<PgShard> complete = isClean ? OkToStopReport.acting(stats, code != null) : stats.availNoMissing();
        List<PgShard> left = complete.stream()
                .filter(member -> !osds.contains(member.osd()) && map.isUp(member.osd()))
                .toList();
        if (code == null) {
            return left.isEmpty() ? "has no other complete copy" : null;
        }
        return OkToStopReport.isDecodable(left.stream(), code) ? null : "has too few other complete shards";
    }

    boolean isEmpty() {
        return reasons.isEmpty();
    }

    /** Returns a sentence that names the first PGs. */
    String describe() {
        return reasons.size() + " PG(s) may need the data of OSD(s) " + CommandOutputFormats.joined(osds) + ": "
                + reasons.entrySet().stream()
                        .limit(MOST_NAMED)
                        .map(pg -> pg.getKey() + " " + pg.getValue())
                        .collect(Collectors.joining(", "))
                + (reasons.size() > MOST_NAMED ? ", and more." : ".");
    }
}
