package io.spirula.osd.pglog;

import io.spirula.common.encoding.Codec;
import io.spirula.common.pg.LastPgStatsReport;
import io.spirula.common.pg.PgStats;

/**
 * The fields of the PG info that every write changes and that cannot be derived from its log entry. Ceph:
 * pg_fast_info_t.
 */
public record PgFastInfo(long lastUserVersion, PgObjectStatSum counters, LastPgStatsReport report) {
    public static final Codec<PgFastInfo> CODEC = Codec.of(
            (i, out) -> out.u64(i.lastUserVersion)
                    .put(PgObjectStatSum.CODEC, i.counters)
                    .put(LastPgStatsReport.CODEC, i.report),
            in -> new PgFastInfo(in.u64(), in.get(PgObjectStatSum.CODEC), in.get(LastPgStatsReport.CODEC)));

    /** Returns the given PG statistics, updated with the counters and the last report in this record. */
    public PgStats into(PgStats pgStats) {
        return counters.into(report.into(pgStats));
    }
}
