package io.spirula.mgr.pg;

import io.spirula.common.command.TableColumns;
import io.spirula.common.format.TextTable;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.PgId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A placement group as a row of the text tables of {@code pg dump} and {@code pg ls}. */
record PgTableRow(PgId id, PgStats stats) {
    /** Returns the table of {@code pg dump pgs}. */
    static TextTable dump(Map<PgId, PgStats> pgs) {
        PgListingLimit.TABLE.check(pgs.size());
        return columns("PG_STAT")
                .right("OBJECTS", count(Counter.OBJECTS))
                .right("MISSING_ON_PRIMARY", count(Counter.OBJECTS_MISSING_ON_PRIMARY))
                .right("DEGRADED", count(Counter.OBJECTS_DEGRADED))
                .right("MISPLACED", count(Counter.OBJECTS_MISPLACED))
                .right("UNFOUND", count(Counter.OBJECTS_UNFOUND))
                .right("BYTES", count(Counter.BYTES))
                .right("OMAP_BYTES*", count(Counter.OMAP_BYTES))
                .right("OMAP_KEYS*", count(Counter.OMAP_KEYS))
                .right("LOG", r -> r.stats.logSize())
                .right("DISK_LOG", r -> r.stats.ondiskLogSize())
                .right("STATE", r -> PgState.names(r.stats.state()))
                .right("STATE_STAMP", r -> TimeFormats.iso(r.stats.stamps().change()))
                .right("VERSION", r -> r.stats.version())
                .right("REPORTED", r -> r.stats.reportedEpoch() + ":" + r.stats.reportedSequence())
                .right("UP", PgTableRow::up)
                .right("UP_PRIMARY", r -> r.stats.mapping().upPrimary())
                .right("ACTING", PgTableRow::acting)
                .right("ACTING_PRIMARY", r -> r.stats.mapping().actingPrimary())
                .right("LAST_SCRUB", r -> r.stats.scrub().lastScrub())
                .right("SCRUB_STAMP", r -> TimeFormats.iso(r.stats.scrub().lastScrubStamp()))
                .right("LAST_DEEP_SCRUB", r -> r.stats.scrub().lastDeepScrub())
                .right("DEEP_SCRUB_STAMP", r -> TimeFormats.iso(r.stats.scrub().lastDeepScrubStamp()))
                .right("SNAPTRIMQ_LEN", r -> r.stats.snapTrimQueueLength())
                .fill(rows(pgs));
    }

    /** Returns the table of {@code pg dump pgs_brief} and {@code pg dump_stuck}. */
    static TextTable brief(Map<PgId, PgStats> pgs) {
        return columns("PG_STAT")
                .right("STATE", r -> PgState.names(r.stats.state()))
                .right("UP", PgTableRow::up)
                .right("UP_PRIMARY", r -> r.stats.mapping().upPrimary())
                .right("ACTING", PgTableRow::acting)
                .right("ACTING_PRIMARY", r -> r.stats.mapping().actingPrimary())
                .fill(rows(pgs));
    }

    /** Returns the table of {@code pg ls}. */
    static TextTable list(Map<PgId, PgStats> pgs, Instant now) {
        PgListingLimit.TABLE.check(pgs.size());
        return columns("PG")
                .right("OBJECTS", count(Counter.OBJECTS))
                .right("DEGRADED", count(Counter.OBJECTS_DEGRADED))
                .right("MISPLACED", count(Counter.OBJECTS_MISPLACED))
                .right("UNFOUND", count(Counter.OBJECTS_UNFOUND))
                .right("BYTES", count(Counter.BYTES))
                .right("OMAP_BYTES*", count(Counter.OMAP_BYTES))
                .right("OMAP_KEYS*", count(Counter.OMAP_KEYS))
                .right("LOG", r -> r.stats.logSize())
                .right("STATE", r -> PgState.names(r.stats.state()))
                .right(
                        "SINCE",
                        r -> TimeFormats.span(Duration.between(r.stats.stamps().change(), now)))
                .right("VERSION", r -> r.stats.version())
                .right("REPORTED", r -> r.stats.reportedEpoch() + ":" + r.stats.reportedSequence())
                .right("UP", r -> r.up() + "p" + r.stats.mapping().upPrimary())
                .right("ACTING", r -> r.acting() + "p" + r.stats.mapping().actingPrimary())
                .right("SCRUB_STAMP", r -> TimeFormats.iso(r.stats.scrub().lastScrubStamp()))
                .right("DEEP_SCRUB_STAMP", r -> TimeFormats.iso(r.stats.scrub().lastDeepScrubStamp()))
                .fill(rows(pgs));
    }

    private static TableColumns<PgTableRow> columns(String first) {
        return new TableColumns<PgTableRow>(TextTable.Align.LEFT).left(first, PgTableRow::id);
    }

    private static List<PgTableRow> rows(Map<PgId, PgStats> pgs) {
        return pgs.entrySet().stream()
                .map(e -> new PgTableRow(e.getKey(), e.getValue()))
                .toList();
    }

    private static Function<PgTableRow, Object> count(Counter counter) {
        return r -> r.stats.stats().get(counter);
    }

    private String up() {
        return OsdIdParser.members(stats.mapping().up());
    }

    private String acting() {
        return OsdIdParser.members(stats.mapping().acting());
    }
}
