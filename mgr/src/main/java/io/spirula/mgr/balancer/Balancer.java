package io.spirula.mgr.balancer;

import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.config.MgrConf.MGR_BALANCER_ACTIVE;
import static io.spirula.common.config.MgrConf.MGR_BALANCER_BEGIN_TIME;
import static io.spirula.common.config.MgrConf.MGR_BALANCER_BEGIN_WEEKDAY;
import static io.spirula.common.config.MgrConf.MGR_BALANCER_END_TIME;
import static io.spirula.common.config.MgrConf.MGR_BALANCER_END_WEEKDAY;
import static io.spirula.common.config.MgrConf.MGR_BALANCER_MODE;
import static io.spirula.common.config.MgrConf.MGR_BALANCER_POOL_IDS;
import static io.spirula.common.config.MgrConf.MGR_BALANCER_SLEEP_INTERVAL;
import static io.spirula.common.config.MgrConf.MGR_BALANCER_UPMAP_MAX_DEVIATION;
import static io.spirula.common.config.MgrConf.MGR_BALANCER_UPMAP_MAX_OPTIMIZATIONS;
import static io.spirula.common.config.MgrConf.TARGET_MAX_MISPLACED_RATIO;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.CephRelease;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpmapItem;
import io.spirula.common.maps.lookup.PoolLookup;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgState;
import io.spirula.common.timer.PeriodicTrigger;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.plan.MediaPlan;
import io.spirula.mgr.stats.PgMap;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Distributes placement groups evenly over OSDs by upmaps. Runs automatically every minute, with few changes at a time
 * and only if the cluster is healthy. Operators can also create plans and execute them. Source: the manager's module
 * balancer.
 */
public final class Balancer {
    private static final int PLANS_MAX = 100;
    private static final String DONE = "Optimization plan created successfully";
    private static final String NOTHING = "Unable to find further optimization, or pool(s) pg_num is decreasing, or"
            + " distribution is already perfect";

    private final ClusterView cluster;
    private final PgMap pgMap;
    private final LocalMonitorClient monitor;
    private final Config config;
    private final Reactor reactor;
    private final ZoneId zone;
    private final Map<String, Plan> plans = new LinkedHashMap<>();
    private final PeriodicTrigger interval;
    private int balancedEpoch;
    private @Nullable Optimization work;
    private String lastStarted = "";
    private String lastDuration = "";
    private String result = "";
    private boolean noOptimizationNeeded;

    /** A set of upmap changes that can be executed. */
    record Plan(OsdMap map, List<Long> pools, NavigableMap<PgId, List<UpmapItem>> changes) {}

    /** An upmap optimization in progress. Each step optimizes one pool. */
    private final class Optimization {
        private final OsdMap map = cluster.osdMap();
        private final List<Long> pools;
        private final ArrayDeque<Long> remaining;
        private final long startedNanos = clock().nanoTime();
        private final TreeMap<PgId, List<UpmapItem>> changes = new TreeMap<>();
        private long left = config.get(MGR_BALANCER_UPMAP_MAX_OPTIMIZATIONS);

        Optimization(Collection<Long> pools) {
            this.pools = List.copyOf(pools);
            List<Long> order = new ArrayList<>(pools.isEmpty() ? map.pools().keySet() : pools);
            if (!order.isEmpty()) {
                // Start with a different pool in each epoch, so that all pools are optimized.
                Collections.rotate(order, map.epoch() % order.size());
            }
            remaining = new ArrayDeque<>(order);
            lastStarted = TimeFormats.calendar(clock().now(), zone);
            result = "in progress";
        }

        boolean isDone() {
            return remaining.isEmpty() || left <= 0;
        }

        void step() {
            long id = remaining.remove();
            PgPool pool = map.pool(id);
            if (pool == null || pool.pgNum() > pool.pgNumTarget() || MediaPlan.prefersSsds(cluster.state(), id)) {
                return;
            }
            long clean = pgMap.statsOfPool(id).stream()
                    .filter(stats -> stats.state() == (PgState.ACTIVE | PgState.CLEAN))
                    .count();
            int deviation = config.get(MGR_BALANCER_UPMAP_MAX_DEVIATION).intValue();
            var found = UpmapOptimizer.optimize(map, id, deviation, (int) Math.min(left, clean));
            changes.putAll(found);
            left -= found.size();
        }

        Plan finish() {
            long micros = (clock().nanoTime() - startedNanos) / 1000;
            lastDuration = String.format(
                    Locale.ROOT,
                    "%d:%02d:%02d.%06d",
                    micros / 3_600_000_000L,
                    micros / 60_000_000 % 60,
                    micros / 1_000_000 % 60,
                    micros % 1_000_000);
            noOptimizationNeeded = changes.isEmpty();
            result = changes.isEmpty() ? NOTHING : DONE;
            return new Plan(map, pools, changes);
        }
    }

    public Balancer(
            ClusterView cluster, PgMap pgMap, LocalMonitorClient monitor, Config config, Reactor reactor, ZoneId zone) {
        this.cluster = cluster;
        this.pgMap = pgMap;
        this.monitor = monitor;
        this.config = config;
        this.reactor = reactor;
        this.zone = zone;
        interval = new PeriodicTrigger(reactor.clock());
    }

    private Clock clock() {
        return reactor.clock();
    }

    private ZonedDateTime now() {
        return clock().now().atZone(zone);
    }

    boolean isActive() {
        return config.get(MGR_BALANCER_ACTIVE);
    }

    String mode() {
        return config.get(MGR_BALANCER_MODE);
    }

    Map<String, Plan> plans() {
        return Collections.unmodifiableMap(plans);
    }

    /** Returns the answer to {@code balancer status}. */
    Json status() {
        return Json.object()
                .put("active", isActive())
                .put("last_optimize_duration", lastDuration)
                .put("last_optimize_started", lastStarted)
                .put("mode", mode())
                .put("no_optimization_needed", noOptimizationNeeded)
                .put("optimize_result", result)
                .put("plans", plans.keySet());
    }
    /**
     * Starts an automatic upmap optimization if the balancer is on, its sleep interval has passed and PGs may be moved.
     */
    public void tick() {
        if (work != null || !interval.isDue(config.get(MGR_BALANCER_SLEEP_INTERVAL))) {
            return;
        }
        if (!isActive() || !mayRunNow() || cluster.osdMap().epoch() == balancedEpoch) {
            return;
        }
        CommandHandlerResult obstacle = obstacle();
        if (obstacle != null) {
            result = obstacle.text();
            return;
        }
        Optimization begun = new Optimization(poolIds());
        work = begun;
        reactor.execute(() -> proceed(begun));
    }

    /**
     * Continues an automatic upmap optimization, and executes its plan at the end. Each pool is optimized in a separate
     * reactor task, so that the manager can handle other work in between.
     */
    private void proceed(Optimization now) {
        if (work != now) {
            return;
        }
        if (!now.isDone()) {
            now.step();
            reactor.execute(() -> proceed(now));
            return;
        }
        work = null;
        Plan plan = now.finish();
        if (!plan.changes().isEmpty() && isActive()) {
            execute(plan);
        } else {
            balancedEpoch = now.map.epoch();
        }
    }

    private List<Long> poolIds() {
        List<Long> ids = new ArrayList<>();
        for (String id : config.get(MGR_BALANCER_POOL_IDS).split(",")) {
            if (id.matches("[0-9]{1,18}") && cluster.osdMap().pool(Long.parseLong(id)) != null) {
                ids.add(Long.parseLong(id));
            }
        }
        return ids;
    }

    private boolean mayRunNow() {
        ZonedDateTime now = now();
        String time = DateTimeFormatter.ofPattern("HHmm", Locale.ROOT).format(now);
        int day = now.getDayOfWeek().getValue() % 7; // Sunday is 0.
        return isWithin(time, config.get(MGR_BALANCER_BEGIN_TIME), config.get(MGR_BALANCER_END_TIME))
                && isWithin(
                        Integer.toString(day),
                        Long.toString(config.get(MGR_BALANCER_BEGIN_WEEKDAY)),
                        Long.toString(config.get(MGR_BALANCER_END_WEEKDAY)));
    }

    private static boolean isWithin(String value, String begin, String end) {
        return begin.compareTo(end) <= 0
                ? begin.compareTo(value) <= 0 && value.compareTo(end) < 0
                : value.compareTo(begin) >= 0 || value.compareTo(end) < 0;
    }

    /**
     * Runs a whole upmap optimization synchronously and stores the plan under {@code name}, for {@code balancer
     * optimize}.
     */
    CommandHandlerResult optimize(String name, List<Long> pools) {
        monitor.throwIfReadOnly();
        CommandHandlerResult obstacle = obstacle();
        if (obstacle != null) {
            result = obstacle.text();
            return obstacle;
        }
        Optimization now = new Optimization(pools);
        while (!now.isDone()) {
            now.step();
        }
        Plan plan = now.finish();
        refuseIf(plan.changes().isEmpty(), Errno.EALREADY, NOTHING);
        refuseIf(plans.size() >= PLANS_MAX, Errno.ENOSPC, "there are too many plans: remove some");
        plans.put(name, plan);
        return CommandHandlerResult.text("");
    }

    /** Returns the reason why no placement groups may be moved now, or null if they may. */
    private @Nullable CommandHandlerResult obstacle() {
        int pgCount = Math.max(1, pgMap.pgStats().size());
        double unknown = (double) pgMap.count(state -> state == 0) / pgCount;
        double inactive = (double) pgMap.count(state -> (state & PgState.ACTIVE) == 0) / pgCount;
        ObjectStats total = pgMap.total();
        double copies = Math.max(1, total.get(ObjectStats.Counter.OBJECT_COPIES));
        double degraded = total.get(ObjectStats.Counter.OBJECTS_DEGRADED) / copies;
        double misplaced = total.get(ObjectStats.Counter.OBJECTS_MISPLACED) / copies;
        double most = config.get(TARGET_MAX_MISPLACED_RATIO);
        if (unknown > 0) {
            return later(String.format(Locale.ROOT, "Some PGs (%f) are unknown", unknown));
        } else if (degraded > 0) {
            return later(String.format(Locale.ROOT, "Some objects (%f) are degraded", degraded));
        } else if (inactive > 0) {
            return later(String.format(Locale.ROOT, "Some PGs (%f) are inactive", inactive));
        } else if (misplaced >= most) {
            return later(String.format(Locale.ROOT, "Too many objects (%f > %f) are misplaced", misplaced, most));
        }
        return switch (mode()) {
            case "upmap" ->
                cluster.osdMap().pools().isEmpty()
                        ? CommandHandlerResult.refused(Errno.ENOENT, "No pools available")
                        : null;
            case "none" ->
                CommandHandlerResult.refused(
                        Errno.ENOEXEC, "Please do \"ceph balancer mode\" to choose a valid mode first");
            case "crush-compat" ->
                CommandHandlerResult.refused(Errno.EOPNOTSUPP, "mode crush-compat is not supported: choose upmap");
            default -> CommandHandlerResult.refused(Errno.EINVAL, "Unrecognized mode " + mode());
        };
    }

    /**
     * Executes a balancer plan: queues its upmap changes for the next commit to the monitor. Skips PGs that no longer
     * exist.
     */
    void execute(Plan plan) {
        OsdMap map = cluster.osdMap();
        if (!map.requireMinCompatClient().atLeast(CephRelease.LUMINOUS)) {
            return;
        }
        plan.changes().forEach((pg, items) -> {
            boolean exists = PoolLookup.containsPg(map, pg);
            if (exists && items.isEmpty()) {
                monitor.stageCommand("osd rm-pg-upmap-items", Map.of("pgid", pg.toString()));
            } else if (exists && items.stream().allMatch(i -> map.exists(i.from()) && map.exists(i.to()))) {
                List<String> pairs = items.stream()
                        .flatMap(i -> Stream.of(i.from(), i.to()))
                        .map(String::valueOf)
                        .toList();
                monitor.stageCommand("osd pg-upmap-items", Map.of("pgid", pg.toString(), "id", pairs));
            }
        });
    }

    private static CommandHandlerResult later(String reason) {
        return CommandHandlerResult.refused(Errno.EAGAIN, reason + "; try again later");
    }

    void remove(String plan) {
        monitor.throwIfReadOnly();
        plans.remove(plan);
    }

    /** Aborts the automatic optimization in progress without executing its plan. */
    void cancel() {
        work = null;
    }

    void reset() {
        plans.clear();
    }
}
