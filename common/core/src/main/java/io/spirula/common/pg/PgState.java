package io.spirula.common.pg;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.ObjLongConsumer;

/**
 * The bits of a placement group's state, and Ceph's names for them. Source: osd/osd_types.h, PG_STATE_*; osd_types.cc,
 * pg_state_string.
 */
public final class PgState {
    /** The PG state bits by name, in the order in which Ceph prints them. */
    private static final Map<String, Long> BITS = new LinkedHashMap<>();

    public static final long STALE = bit(17, "stale");
    public static final long CREATING = bit(0, "creating");
    public static final long ACTIVE = bit(1, "active");
    public static final long ACTIVATING = bit(24, "activating");
    public static final long CLEAN = bit(2, "clean");
    public static final long RECOVERY_WAIT = bit(22, "recovery_wait");
    public static final long RECOVERY_TOOFULL = bit(28, "recovery_toofull");
    public static final long RECOVERING = bit(14, "recovering");
    public static final long FORCED_RECOVERY = bit(30, "forced_recovery");
    public static final long DOWN = bit(4, "down");
    public static final long RECOVERY_UNFOUND = bit(5, "recovery_unfound");
    public static final long BACKFILL_UNFOUND = bit(6, "backfill_unfound");
    public static final long UNDERSIZED = bit(23, "undersized");
    public static final long DEGRADED = bit(10, "degraded");
    public static final long REMAPPED = bit(18, "remapped");
    public static final long PREMERGE = bit(7, "premerge");
    public static final long SCRUBBING = bit(8, "scrubbing");
    public static final long DEEP_SCRUB = bit(19, "deep");
    public static final long INCONSISTENT = bit(11, "inconsistent");
    public static final long PEERING = bit(12, "peering");
    public static final long REPAIR = bit(13, "repair");
    public static final long BACKFILL_WAIT = bit(15, "backfill_wait");
    public static final long BACKFILLING = bit(20, "backfilling");
    public static final long FORCED_BACKFILL = bit(31, "forced_backfill");
    public static final long BACKFILL_TOOFULL = bit(21, "backfill_toofull");
    public static final long INCOMPLETE = bit(16, "incomplete");
    public static final long PEERED = bit(25, "peered");
    public static final long SNAPTRIM = bit(26, "snaptrim");
    public static final long SNAPTRIM_WAIT = bit(27, "snaptrim_wait");
    public static final long SNAPTRIM_ERROR = bit(29, "snaptrim_error");
    public static final long FAILED_REPAIR = bit(32, "failed_repair");
    public static final long LAGGY = bit(33, "laggy");
    public static final long WAIT = bit(34, "wait");

    private PgState() {}

    private static long bit(int number, String name) {
        BITS.put(name, 1L << number);
        return 1L << number;
    }

    /** Returns the names of the state's bits, such as {@code active+clean}, or {@code unknown} if no bit is set. */
    public static String names(long state) {
        if (state == 0) {
            return "unknown";
        }
        StringJoiner out = new StringJoiner("+");
        BITS.forEach((name, bit) -> {
            if ((state & bit) != 0) {
                out.add(name);
            }
        });
        return out.toString();
    }

    /** Calls {@code visitor} with the name and the bit of each state. */
    public static void each(ObjLongConsumer<String> visitor) {
        BITS.forEach(visitor::accept);
    }

    /**
     * Returns the PG state names that commands accept, for an error message. They exclude the lease states laggy and
     * wait.
     */
    public static String choices() {
        return names((1L << 30) - 1 | FORCED_RECOVERY | FORCED_BACKFILL);
    }

    /** Returns the bit of the state with a name, or 0 if there is none. */
    public static long of(String text) {
        return BITS.getOrDefault(text, 0L);
    }
}
