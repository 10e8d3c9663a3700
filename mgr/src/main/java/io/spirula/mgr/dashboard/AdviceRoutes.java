package io.spirula.mgr.dashboard;

import static io.spirula.common.admin.http.CallEffect.READ;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_CRUSH_RULE;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_SIZE;

import io.spirula.common.admin.http.ApiError;
import io.spirula.common.clusterstats.PoolSpaceUsage;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.mgr.advice.Evidence;
import io.spirula.mgr.advice.PoolDependents;
import io.spirula.mgr.advice.PoolLayouts;
import io.spirula.mgr.advice.Problem;
import io.spirula.mgr.advice.Problems;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import io.spirula.mgr.crash.CrashModule;
import io.spirula.mgr.dashboard.account.Role.SecurityScope;
import io.spirula.mgr.gateway.GatewaySnapshot;
import io.spirula.mgr.stats.PgMap;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * The REST endpoints for the console's advice, which Ceph lacks. They collect the state on the reactor, and compute the
 * advice on the request's thread.
 */
record AdviceRoutes(
        HttpToManagerBridge manager,
        ModuleConfigKeyStore store,
        PgMap pgMap,
        Supplier<GatewaySnapshot> gateways,
        Config config) {
    private static final int LOG_LINES = 5000;
    private static final int PROBLEMS_MAX = 100;

    void register(RouteTable routes) {
        RouteTable.Section cluster = routes.in(SecurityScope.MONITOR);
        cluster.get(READ, "/api/health/problems", "Lists what is wrong, with reasons and next steps", this::problems)
                .optional("osd", RouteParameter.Type.INTEGER, "only the problems of this OSD");
        cluster.get(
                READ,
                "/api/health/usable_space",
                "Returns how much data still fits with each layout of the pools",
                _ -> manager.read(this::usableSpace));
        RouteTable.Section pool = routes.in(SecurityScope.POOL);
        pool.get(
                READ, "/api/pool_layout", "Lists the layouts for a new pool that the cluster can hold", _ -> layouts());
        pool.get(
                        READ,
                        "/api/pool/{pool_name}/dependents",
                        "Says what the deletion of a pool would break",
                        this::dependents)
                .required("pool_name", RouteParameter.Type.STRING, "the name of a pool");
        routes.in(SecurityScope.RGW)
                .get(
                        READ,
                        "/api/rgw/gateways",
                        "Lists the S3 gateways that the cluster expects",
                        _ -> manager.read(gateways).json());
    }

    Evidence evidence() {
        List<LogEntry> log = manager.await(
                done -> manager.monitor().readLog(LogEntry.CLUSTER, LogEntry.Level.DEBUG, LOG_LINES, done));
        return manager.read(() -> {
            MonitorStateSnapshot state = manager.state();
            Map<Long, Evidence.PoolUse> pools = new HashMap<>();
            state.osdMap()
                    .pools()
                    .keySet()
                    .forEach(id -> pools.put(id, new Evidence.PoolUse(pgMap.quotaBytes(id), pgMap.objects(id))));
            return new Evidence(
                    state, log, CrashModule.unarchived(store), gateways.get().gateways(), pools);
        });
    }

    private Json problems(ApiCall call) {
        Evidence cluster = evidence();
        List<Problem> all = call.has("osd") ? Problems.ofOsd(cluster, call.integer("osd", -1)) : Problems.of(cluster);
        return Json.object()
                .put("total", all.size())
                .put(
                        "problems",
                        Json.list(
                                all.subList(0, Math.min(all.size(), PROBLEMS_MAX)),
                                problem -> problem.json()
                                        .put(
                                                "muted",
                                                cluster.state().health().mutes().containsKey(problem.code()))));
    }

    /** Returns one entry for each layout, that of the pool with the most data first. All share the same disks. */
    private Object usableSpace() {
        OsdMap map = manager.state().osdMap();
        Map<String, Json> layouts = new LinkedHashMap<>();
        List<Long> ids = map.pools().keySet().stream()
                .sorted(Comparator.comparingLong(pgMap::quotaBytes).reversed())
                .toList();
        PoolLayouts placement = new PoolLayouts(map, false);
        for (long id : ids) {
            PgPool pool = Objects.requireNonNull(map.pool(id));
            int data = map.dataShards(pool);
            String layout = pool.isErasure()
                    ? "the code " + data + "+" + (pool.size() - data)
                    : pool.size() + (pool.size() == 1 ? " copy" : " copies");
            if (placement.placed(pool) >= pool.minSize()) {
                layouts.computeIfAbsent(
                        layout,
                        _ -> Json.object()
                                .put("layout", layout)
                                .put("pool", map.poolName(id))
                                .put(
                                        "bytes",
                                        PoolSpaceUsage.of(map, pool, pgMap.pool(id), null, pgMap.osds())
                                                .available()));
            }
        }
        return List.copyOf(layouts.values());
    }

    private Object layouts() {
        List<Long> defaults =
                manager.read(() -> List.of(config.get(OSD_POOL_DEFAULT_SIZE), config.get(OSD_POOL_DEFAULT_CRUSH_RULE)));
        PoolLayouts layouts = new PoolLayouts(manager.state().osdMap(), false);
        return Json.list(layouts.offers(defaults.getFirst().intValue(), defaults.getLast()), PoolLayouts.Layout::json);
    }

    private Object dependents(ApiCall call) {
        MonitorStateSnapshot state = manager.state();
        long id = state.osdMap().poolId(call.text("pool_name"));
        if (id < 0) {
            throw ApiError.notFound("there is no pool " + call.text("pool_name"));
        }
        return PoolDependents.of(state.osdMap(), state.fsMap(), id);
    }
}
