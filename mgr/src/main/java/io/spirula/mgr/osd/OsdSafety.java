package io.spirula.mgr.osd;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.mgr.stats.PgMap;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The answers of {@link OsdSafetyCommands}, for the manager's own decisions. */
public record OsdSafety(OsdMap map, PgMap pgMap) {
    /**
     * Returns whether all PGs are complete without an OSD. Unlike {@code osd safe-to-destroy}, it accepts PGs that have
     * all copies in other places than CRUSH wants, which may last for ever.
     */
    public boolean isDrained(int osd) {
        return !map.isUp(osd) && map.osd(osd).info().upFrom() == 0
                || pgMap.count(state -> state == 0) == 0
                        && OsdSafetyCommands.sorted(new TreeSet<>(List.of(osd)), map, pgMap, PgState.REMAPPED, "")
                                .areAllSafe();
    }

    /** Returns why a PG may need the disks of some OSDs, or nothing. */
    public Optional<String> risk(Collection<Integer> osds) {
        PgsAtRisk risk = PgsAtRisk.of(new TreeSet<>(osds), map, pgMap);
        return risk.isEmpty() ? Optional.empty() : Optional.of(risk.describe() + OsdSafetyCommands.SAFE_STEPS);
    }

    /** Returns whether each PG of some OSDs has reported since its members last changed or started. */
    public boolean areReportsCurrent(Set<Integer> osds) {
        return pgMap.pgStats().entrySet().stream().allMatch(entry -> {
            PgStats stats = entry.getValue();
            List<Integer> acting = stats.mapping().acting();
            return stats.state() != 0
                    && (Collections.disjoint(osds, acting)
                            || (stats.state() & (PgState.PEERING | PgState.ACTIVATING)) == 0
                                    && acting.equals(
                                            map.pgToUpActing(entry.getKey()).acting())
                                    && acting.stream()
                                            .allMatch(osd -> map.osd(osd).info().upFrom() <= stats.reportedEpoch()));
        });
    }

    /** Returns the number of PGs that have an OSD among their members. */
    public long pgsOn(int osd) {
        return pgMap.pgStats().values().stream()
                .filter(stats -> PgMap.isMappedTo(stats, osd))
                .count();
    }
}
