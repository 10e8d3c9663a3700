package io.spirula.mgr.osd;

import io.spirula.common.deployment.S3Pools;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.common.types.PgId;
import io.spirula.crush.CrushEditor;
import io.spirula.mgr.stats.PgMap;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds out whether the other OSDs can take the data of some. */
public final class DrainForecast {
    private final OsdMap map;
    private final Collection<Integer> osds;
    private final PlacementForecast forecast;

    public DrainForecast(OsdMap map, Collection<Integer> osds, PgMap pgMap) {
        this.map = map;
        this.osds = osds;
        CrushEditor crush = new CrushEditor(map.crushMap());
        osds.stream()
                .filter(osd -> map.crushMap().parent(osd) != null)
                .forEach(osd -> crush.adjustItemWeight(osd, 0, true));
        OsdMapIncremental change =
                OsdMapIncremental.after(map).crush(crush.build()).build();
        forecast = new PlacementForecast(map, map.apply(change), pgMap);
    }

    /** Computes a further slice. Returns false at the end. */
    public boolean advance() {
        return forecast.advance();
    }

    /** Returns whether a PG has yet to report its size, so that the other answers are not final. */
    public boolean isUncertain() {
        return !forecast.unknown.isEmpty();
    }

    /** Returns why the drain could not end or would stop clients, and what to do, or nothing. */
    public Optional<String> refusal() {
        if (!forecast.unplaced.isEmpty()) {
            return Optional.of("too few OSDs or hosts would remain for all copies or shards of "
                    + pools(forecast.unplaced) + ". Add a disk or a host first"
                    + (pools(forecast.unplaced).contains(S3Pools.DATA)
                            ? ", or choose a narrower layout with 'spirula change-layout'"
                            : ""));
        }
        // The removal of a stopped OSD makes nothing worse, and may be what lets such PGs recover.
        if (osds.stream().anyMatch(map::isUp) && !forecast.inactive.isEmpty()) {
            return Optional.of("PGs of " + pools(forecast.inactive)
                    + " would have too few running OSDs to serve clients. Start the OSDs that are down first");
        }
        return forecast.fills().stream()
                .filter(fill -> fill.then() >= map.backfillfullRatio() && fill.then() > fill.now())
                .findFirst()
                .map(fill -> String.format(
                        Locale.ROOT,
                        "the data would fill osd.%d to %.0f %%, and backfill stops at %.0f %%. Add a disk first, or delete data",
                        fill.osd(),
                        100 * fill.then(),
                        100 * map.backfillfullRatio()));
    }

    private String pools(Collection<PgId> pgs) {
        List<Long> ids = pgs.stream().map(PgId::pool).distinct().toList();
        return ids.stream()
                .map(id -> map.poolName(id) + " (size "
                        + Objects.requireNonNull(map.pool(id)).size() + ")")
                .collect(Collectors.joining(", ", ids.size() == 1 ? "the pool " : "the pools ", ""));
    }

    /** Returns a sentence about the data that has to move. */
    public String movement() {
        return NumberFormats.bytes(forecast.movedBytes) + " in " + forecast.movedPgs + " PGs have to move";
    }
}
