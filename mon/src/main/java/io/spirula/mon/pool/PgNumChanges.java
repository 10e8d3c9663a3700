package io.spirula.mon.pool;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.config.MonConf.MON_MAX_PG_PER_OSD;
import static io.spirula.common.config.MonConf.MON_MAX_POOL_PG_NUM;

import io.spirula.common.command.CommandException;
import io.spirula.common.config.Config;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.types.Errno;
import io.spirula.mon.service.StrictNumberParser;
import java.util.Map;

/**
 * Changes and checks the numbers of placement groups of pools. Operators set the targets ({@code pg_num},
 * {@code pgp_num}), and the manager sets the actual numbers ({@code pg_num_actual}, {@code pgp_num_actual}) step by
 * step. Source: mon/OSDMonitor.cc, check_pg_num and prepare_command_pool_set.
 */
record PgNumChanges(Config config) {

    /**
     * Returns a changed copy of the pool in which {@code variable} is set: pg_num, pgp_num, pg_num_actual or
     * pgp_num_actual.
     *
     * @param epoch the OSD map epoch that will contain the change
     * @throws CommandException if the value is not allowed
     */
    PgPool.Builder set(OsdMap map, long id, PgPool pool, String variable, String value, int epoch) {
        boolean placement = variable.startsWith("pgp");
        refuseIf(
                pool.has(PoolFlag.NOPGCHANGE) && !variable.equals("pg_num_actual"),
                Errno.EPERM,
                "pool " + (placement ? "pgp_num" : "pg_num")
                        + " change is disabled; you must unset nopgchange flag for the pool first");
        long wanted = StrictNumberParser.integer(value);
        return switch (variable) {
            case "pg_num" -> target(map, id, pool, wanted);
            case "pg_num_actual" -> actual(pool, wanted, epoch);
            case "pgp_num" -> {
                checkPlacement(wanted, pool.pgNumTarget());
                yield pool.toBuilder().pgpNumTarget((int) wanted);
            }
            default -> {
                checkPlacement(wanted, pool.pgNum());
                yield pool.toBuilder().pgpNum((int) wanted);
            }
        };
    }

    private PgPool.Builder target(OsdMap map, long id, PgPool pool, long wanted) {
        if (wanted == pool.pgNumTarget()) {
            return pool.toBuilder();
        }
        checkRange("pg_num", wanted);
        if (wanted > pool.pgNumTarget()) {
            checkPgsPerOsd(map, id, (int) wanted, pool.size());
        }
        long least = option(pool, "pg_num_min");
        long most = option(pool, "pg_num_max");
        invalidIf(least != 0 && wanted < least, "specified pg_num " + wanted + " < pg_num_min " + least);
        invalidIf(most != 0 && wanted > most, "specified pg_num " + wanted + " < pg_num_max " + most);
        // pgp_num follows pg_num, unless it was set to another value.
        boolean together = pool.pgpNumTarget() == pool.pgNumTarget();
        return pool.toBuilder().pgNumTarget((int) wanted).pgpNumTarget(together ? (int) wanted : pool.pgpNumTarget());
    }

    private static long option(PgPool pool, String name) {
        return pool.options().value(name) instanceof Number n ? n.longValue() : 0;
    }

    void checkRange(String name, long wanted) {
        long max = Math.min(config.get(MON_MAX_POOL_PG_NUM), PgPool.PG_NUM_MAX);
        refuseIf(
                wanted <= 0 || wanted > max,
                Errno.ERANGE,
                "'" + name + "' must be greater than 0 and less than or equal to " + max
                        + " (you may adjust 'mon max pool pg num' for higher values)");
    }

    /** Sets the actual pg_num. A decrease by one takes effect when the last PG is ready to merge. */
    private PgPool.Builder actual(PgPool pool, long wanted, int epoch) {
        if (wanted == pool.pgNum()) {
            return pool.toBuilder();
        }
        checkRange("pg_num", wanted);
        refuseIf(pool.has(PoolFlag.CREATING), Errno.EBUSY, "cannot adjust pg_num while initial PGs are being created");
        // Old clients must resend their operations: those before luminous do not detect a split, and those before
        // nautilus do not detect a pending merge.
        PgPool.Builder b = pool.toBuilder().lastForceOpResendPreluminous(epoch);
        if (wanted > pool.pgNum()) {
            int since = pool.pgNum() == pool.pgNumPending() ? pool.lastForceOpResendPrenautilus() : epoch;
            return b.pgNum((int) wanted).pgNumPending((int) wanted).lastForceOpResendPrenautilus(since);
        }
        invalidIf(wanted < pool.pgpNum(), "specified pg_num " + wanted + " < pgp_num " + pool.pgpNum());
        invalidIf(
                wanted < pool.pgNum() - 1,
                "specified pg_num " + wanted + " < pg_num (" + pool.pgNum()
                        + ") - 1; only single pg decrease is currently supported");
        return b.pgNumPending((int) wanted).lastForceOpResendPrenautilus(epoch);
    }

    private static void checkPlacement(long wanted, int pgNum) {
        invalidIf(wanted <= 0, "specified pgp_num must > 0, but you set to " + wanted);
        invalidIf(wanted > pgNum, "specified pgp_num " + wanted + " > pg_num " + pgNum);
    }

    /**
     * Checks that a pool with the given pg_num and size would not give the OSDs too many PGs.
     *
     * @param id the pool's id, or -1 for a new pool
     * @throws CommandException if it would
     */
    void checkPgsPerOsd(OsdMap map, long id, int pgNum, int size) {
        long projected = (long) pgNum * size;
        for (Map.Entry<Long, PgPool> e : map.pools().entrySet()) {
            if (e.getKey() != id) {
                projected += (long) e.getValue().pgNumTarget() * e.getValue().size();
            }
        }
        long perOsd = config.get(MON_MAX_PG_PER_OSD);
        int osds = Math.max(map.numInOsds(), 3);
        refuseIf(
                projected > perOsd * osds,
                Errno.ERANGE,
                (id < 0 ? "" : "pool id " + id) + " pg_num " + pgNum + " size " + size + " would mean " + projected
                        + " total pgs, which exceeds max " + perOsd * osds + " (mon_max_pg_per_osd " + perOsd
                        + " * num_in_osds " + osds + ")");
    }
}
