package io.spirula.osd.pglog;

import io.spirula.common.encoding.Codec;
import io.spirula.common.pg.LastReport;
import io.spirula.common.pg.PgStats;

/**
 * The fields of the PG info that every write changes and that cannot be derived from its log entry. Ceph:
 * pg_fast_info_t.
 */
public record FastInfo(long lastUserVersion, PgCounters counters, LastReport report) {
    public static final Codec<FastInfo> CODEC = Codec.of(
            (i, out) ->
                    out.u64(i.lastUserVersion).put(PgCounters.CODEC, i.counters).put(LastReport.CODEC, i.report),
            in -> new FastInfo(in.u64(), in.get(PgCounters.CODEC), in.get(LastReport.CODEC)));

    /** Returns the given PG statistics, updated with the counters and the last report in this record. */
    public PgStats into(PgStats group) {
        return counters.into(report.into(group));
    }
}
