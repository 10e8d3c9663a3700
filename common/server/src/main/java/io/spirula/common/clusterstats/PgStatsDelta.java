package io.spirula.common.clusterstats;

import io.spirula.common.pg.ObjectStats;

/**
 * The change of the PG statistics over the last few seconds, from which I/O and recovery rates are computed. Both
 * components are zero if unknown.
 */
public record PgStatsDelta(ObjectStats stats, double seconds) {
    public static final PgStatsDelta ZERO = new PgStatsDelta(ObjectStats.ZERO, 0);

    /** Returns a counter's increase per second. For counters in KiB, the result is in bytes per second. */
    public long rate(ObjectStats.Counter counter) {
        boolean inKib = counter == ObjectStats.Counter.READ_KIB || counter == ObjectStats.Counter.WRITE_KIB;
        long count = stats.get(counter) << (inKib ? 10 : 0);
        return seconds <= 0 || count <= 0 ? 0 : Math.round(count / seconds);
    }
}
