package io.spirula.mgr.autoscaler;

import static io.spirula.common.config.MgrConf.MGR_DEBUG_AGGRESSIVE_PG_NUM_CHANGES;
import static io.spirula.common.config.MgrConf.MGR_MAX_PG_CREATING;
import static io.spirula.common.config.MgrConf.MGR_MAX_PG_NUM_CHANGE;
import static io.spirula.common.config.MgrConf.MGR_TICK_PERIOD;
import static io.spirula.common.config.MgrConf.TARGET_MAX_MISPLACED_RATIO;

import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.timer.PeriodicTrigger;
import io.spirula.common.types.PgId;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.stats.PgMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Moves each pool's pg_num and pgp_num towards their targets in steps. A step splits several PGs if all PGs of the pool
 * are active. A step merges at most one PG, and only if both PGs of the merge are clean. Changes pgp_num so that only a
 * limited share of the data is misplaced at any time. Source: mgr/DaemonServer.cc, adjust_pgs.
 */
public final class PgNumAdjuster implements ManagerModule {
    /** The number of objects above which a PG counts as large: splitting it takes an OSD noticeable time. */
    private static final long LARGE_PG_OBJECTS = 1000;
    /** The maximum number of new PGs per OSD in one OSD map epoch, if the pool's PGs are large. */
    private static final long SPLITS_PER_OSD = 1;

    private final ClusterView cluster;
    private final PgMap pgMap;
    private final Config config;
    private final LocalMonitorClient monitor;
    private final PeriodicTrigger interval;

    public PgNumAdjuster(ClusterView cluster, PgMap pgMap, LocalMonitorClient monitor, Config config, Clock clock) {
        this.cluster = cluster;
        this.pgMap = pgMap;
        this.config = config;
        this.monitor = monitor;
        interval = new PeriodicTrigger(clock);
    }

    /** Requests the pg_num and pgp_num changes that are possible now, at most once per mgr_tick_period. */
    @Override
    public void tick() {
        if (!interval.isDue(config.get(MGR_TICK_PERIOD))) {
            return;
        }
        OsdMap map = cluster.osdMap();
        if (map.pools().values().stream().anyMatch(PgNumAdjuster::needsAdjustment)) {
            new AdjustmentPass(map).adjustPools();
        }
    }

    private static boolean needsAdjustment(PgPool pool) {
        return pool.pgNum() != pool.pgNumTarget()
                || pool.pgpNum() != Math.min(pool.pgNumPending(), pool.pgpNumTarget());
    }

    /** One pass over all pools that adjusts pg_num and pgp_num, based on one OSD map and the current PG statistics. */
    private final class AdjustmentPass {
        private final OsdMap map;
        private final double maxMisplaced = config.get(TARGET_MAX_MISPLACED_RATIO);
        private final boolean aggressive = config.get(MGR_DEBUG_AGGRESSIVE_PG_NUM_CHANGES);
        private final double misplaced;
        private final boolean isDegraded;
        private final Map<Long, Boolean> settled = new TreeMap<>();
        private long pgCreateBudget;

        AdjustmentPass(OsdMap map) {
            this.map = map;
            ObjectStats total = pgMap.total();
            double copies = Math.max(1, total.get(Counter.OBJECT_COPIES));
            misplaced = total.get(Counter.OBJECTS_MISPLACED) / copies;
            isDegraded = total.get(Counter.OBJECTS_DEGRADED) > 0 || pgMap.count(state -> !isActive(state)) > 0;
            long creating = pgMap.count(state -> state == 0 || (state & PgState.CREATING) != 0);
            pgCreateBudget = Math.max(1, config.get(MGR_MAX_PG_CREATING)) - creating;
            pgMap.pgStats()
                    .forEach((pg, stats) -> settled.merge(
                            pg.pool(), isActive(stats.state()) || isPeered(stats.state()), Boolean::logicalAnd));
        }

        private static boolean isActive(long state) {
            return (state & PgState.ACTIVE) != 0;
        }

        private static boolean isPeered(long state) {
            return (state & PgState.PEERED) != 0;
        }

        private void set(long pool, String setting, int value) {
            monitor.setPool(Objects.requireNonNull(map.poolName(pool)), setting, value);
        }

        void adjustPools() {
            map.pools().forEach((id, pool) -> {
                if (pgCreateBudget > 0) {
                    boolean merges = false;
                    if (pool.pgNumTarget() < pool.pgNum()) {
                        merges = !pool.has(PoolFlag.CREATING) && merge(id, pool);
                    } else if (pool.pgNumTarget() > pool.pgNum() && !pool.has(PoolFlag.CREATING)) {
                        split(id, pool);
                    }
                    if (!merges) {
                        adjustPgpNum(id, pool);
                    }
                }
            });
        }

        private void split(long id, PgPool pool) {
            long most = config.get(MGR_MAX_PG_NUM_CHANGE);
            long apart = (long) pool.pgNum() - pool.pgpNum();
            if (settled.getOrDefault(id, false) && apart < most) {
                long more = Math.min(Math.min(pgCreateBudget, most - apart), pool.pgNumTarget() - pool.pgNum());
                more = Math.min(more, maxNewPgsPerEpoch(id, pool));
                pgCreateBudget -= more;
                set(id, "pg_num_actual", (int) (pool.pgNum() + more));
            }
        }

        /**
         * Returns the maximum number of PGs that may be split off in a pool in one OSD map epoch. Only pools with large
         * PGs are limited: an OSD serves no clients until it has split all of its PGs in the pool, and splitting a long
         * PG log is slow. Upstream Ceph has only the limit mgr_max_pg_num_change.
         */
        private long maxNewPgsPerEpoch(long id, PgPool pool) {
            boolean isLarge = pgMap.objects(id) > LARGE_PG_OBJECTS * pool.pgNum();
            return isLarge ? Math.max(1, SPLITS_PER_OSD * map.numInOsds() / pool.size()) : Long.MAX_VALUE;
        }

        /** Requests the merge of a pool's last PG if it and its merge target are ready. Returns whether it did. */
        private boolean merge(long id, PgPool pool) {
            boolean waits = pool.pgNum() != pool.pgNumPending() || pool.pgNum() == pool.pgpNum();
            int last = pool.pgNum() - 1;
            PgId source = new PgId(id, last);
            PgId target = new PgId(id, last & ~Integer.highestOneBit(last));
            for (PgId pg : List.of(source, target)) {
                if (map.pgUpmap().containsKey(pg) || map.pgUpmapItems().containsKey(pg)) {
                    monitor.stageCommand("osd rm-pg-upmap", Map.of("pgid", pg.toString()));
                    monitor.stageCommand("osd rm-pg-upmap-items", Map.of("pgid", pg.toString()));
                    waits = true;
                }
            }
            PgStats ofSource = pgMap.pgStats().get(source);
            PgStats ofTarget = pgMap.pgStats().get(target);
            boolean ready = !waits
                    && ofSource != null
                    && ofTarget != null
                    && isClean(ofSource)
                    && isClean(ofTarget)
                    && ofSource.mapping().acting().equals(ofTarget.mapping().acting());
            if (ready) {
                set(id, "pg_num_actual", last);
            }
            return ready;
        }

        private static boolean isClean(PgStats stats) {
            long wanted = PgState.ACTIVE | PgState.CLEAN;
            return (stats.state() & wanted) == wanted;
        }

        private void adjustPgpNum(long id, PgPool pool) {
            int now = pool.pgpNum();
            int target = Math.min(pool.pgNumPending(), pool.pgpNumTarget());
            boolean blocked = target > now && now == pool.pgNum();
            if (target == now || blocked || !aggressive && (isDegraded || misplaced > maxMisplaced)) {
                return;
            }
            boolean isNearlyEmpty = pool.pgpNumTarget() > now && pgMap.objects(id) <= pool.pgpNumTarget();
            int next = aggressive || isNearlyEmpty ? target : step(pool, now, target);
            if (next != now) {
                set(id, "pgp_num_actual", next);
            }
        }

        /**
         * Returns the next pgp_num on the way from {@code now} to {@code target}. The step is small enough to misplace
         * at most half of the allowed ratio of misplaced objects, assuming that all PGs are equally large.
         */
        private int step(PgPool pool, int now, int target) {
            double misplacedBudget = Math.min(maxMisplaced - misplaced, maxMisplaced / 2);
            int most = Math.max((int) (pool.pgNum() * misplacedBudget), 1);
            int next = Math.clamp(target, Math.max(now - most, 0), now + most);
            if (pool.pgpNumTarget() == pool.pgNumTarget() && pool.pgpNumTarget() < pool.pgNum()) {
                // Do not get far ahead of the merges: the PGs that wait to merge would pile up on a few OSDs.
                int ahead = Math.max(8, (int) (pool.pgNum() * maxMisplaced));
                return Math.max(next, pool.pgNum() - ahead);
            }
            return next;
        }
    }
}
