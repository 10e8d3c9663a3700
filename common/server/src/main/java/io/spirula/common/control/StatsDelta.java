package io.spirula.common.control;

import io.spirula.common.pg.ObjectStats;

/** The clients' operations in the last seconds, and the length of that period. Both are zero if unknown. */
public record StatsDelta(ObjectStats stats, double seconds) {
    public static final StatsDelta ZERO = new StatsDelta(ObjectStats.ZERO, 0);

    /** Returns a counter's increase per second. The counters of KiB give bytes. */
    public long rate(ObjectStats.Counter counter) {
        boolean inKib = counter == ObjectStats.Counter.READ_KIB || counter == ObjectStats.Counter.WRITE_KIB;
        long count = stats.get(counter) << (inKib ? 10 : 0);
        return seconds <= 0 || count <= 0 ? 0 : Math.round(count / seconds);
    }
}
