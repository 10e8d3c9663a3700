package io.spirula.mgr.dashboard;

import static io.spirula.common.admin.http.CallEffect.READ;
import static io.spirula.mgr.dashboard.RouteParameter.Type.INTEGER;

import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.admin.http.ApiError;
import io.spirula.common.clusterstats.DfReport;
import io.spirula.common.clusterstats.PgStatsDelta;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.env.Clock;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.health.ClusterHealth;
import io.spirula.common.health.Runbook;
import io.spirula.common.kms.EncryptionAtRest;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.OsdTree;
import io.spirula.common.maps.balance.ReadBalanceScore;
import io.spirula.common.maps.dump.ClusterMapJson;
import io.spirula.common.maps.dump.FsMapJson;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.crush.CrushDump;
import io.spirula.mgr.dashboard.account.Role.SecurityScope;
import io.spirula.mgr.gateway.GatewaySnapshot;
import io.spirula.mgr.gateway.KnownGateway;
import io.spirula.mgr.progress.ProgressTracker;
import io.spirula.mgr.stats.PgMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The REST endpoints for the health and status of the cluster. The web UI polls them often, so they read precomputed
 * totals instead of adding up all PGs. Sources: dashboard/controllers/health.py, summary.py, task.py, logs.py,
 * monitor.py.
 */
record HealthRoutes(
        HttpToManagerBridge manager,
        PgMap pgMap,
        ProgressTracker progress,
        ReadBalanceScore balance,
        HostInventory hosts,
        MetricsHistory history,
        Supplier<GatewaySnapshot> gateways,
        Clock clock) {
    private static final int LOG_LINES = 30;
    private static final int MAX_LOG_LINES = 1000;
    private static final int MAX_POINTS = 1000;

    void register(RouteTable routes) {
        RouteTable.Section forUsers = routes.forUsers();
        RouteTable.Section cluster = routes.in(SecurityScope.MONITOR);
        forUsers.get(
                READ,
                "/api/summary",
                "Returns the health, the version and the running tasks",
                c -> manager.read(this::summary));
        cluster.get(
                READ,
                "/api/health/minimal",
                "Returns the health and the most important figures",
                c -> manager.read(this::minimal));
        cluster.get(READ, "/api/health/full", "Returns the health with all maps", c -> full());
        forUsers.get(
                        READ,
                        "/api/task",
                        "Lists running and finished tasks, such as recovery",
                        c -> manager.read(this::tasks))
                .optional("name", RouteParameter.Type.STRING, "ignored");
        routes.in(SecurityScope.LOG)
                .get(READ, "/api/logs/all", "Returns the last lines of the cluster log and the audit log", this::logs)
                .optional("lines", INTEGER, "the highest number of lines of each log; 30 by default")
                .optional(
                        "debug",
                        RouteParameter.Type.BOOLEAN,
                        "false to leave out debug lines, such as commands that only read");
        cluster.get(READ, "/api/monitor", "Returns the monitors and their quorum", c -> monitors());
        cluster.get(
                        READ,
                        "/api/history",
                        "Returns capacity, throughput and latency over time, as one list for each value",
                        this::history)
                .optional("seconds", INTEGER, "the length of the period; at most 14400, the default")
                .optional("points", INTEGER, "the highest number of points; 300 by default");
    }

    private Json summary() {
        return Json.object()
                .put("health_status", manager.state().health().status())
                .put("mgr_id", manager.state().mgrMap().activeName())
                .put("mgr_host", manager.state().mgrMap().services().getOrDefault("dashboard", ""))
                .put("have_mon_connection", true)
                .putAll(tasks())
                .put("version", ReportedCephVersion.LONG)
                .put("rbd_mirroring", Json.object().put("warnings", 0).put("errors", 0));
    }

    private Json tasks() {
        List<Object> running = Json.list(progress.events(), this::runningTask);
        List<Object> finished = new ArrayList<>();
        for (ProgressTracker.TrackedProgressEvent e : progress.completed()) {
            finished.add(task(e).put("end_time", TimeFormats.utc(e.finishedAt()))
                    .put(
                            "duration",
                            Duration.between(e.startedAt(), e.finishedAt()).toMillis() / 1000.0)
                    .put("progress", 100)
                    .put("success", e.failure() == null)
                    .put("ret_value", null)
                    .put("exception", null));
        }
        return Json.object().put("executing_tasks", running.reversed()).put("finished_tasks", finished.reversed());
    }

    private Json runningTask(ProgressTracker.TrackedProgressEvent e) {
        Duration remaining = e.remaining(clock.steadyNow());
        return task(e).put("progress", (int) (100 * e.done()))
                .put("remaining_seconds", remaining == null ? null : remaining.toSeconds());
    }

    private static Json task(ProgressTracker.TrackedProgressEvent e) {
        Json origin = e.osd() == null ? Json.object() : Json.object().put("osd", e.osd());
        return Json.object()
                .put("name", "progress/" + e.message())
                .put("metadata", origin)
                .put("begin_time", TimeFormats.utc(e.startedAt()));
    }

    /**
     * Returns the cluster's health in JSON, with the health checks as a list. They are at most one monitor tick old.
     */
    private Json health() {
        ClusterHealth health = manager.state().health();
        return health.json(true)
                .put(
                        "checks",
                        Json.list(
                                health.checks().values(),
                                check -> health.json(check, true)
                                        .put("type", check.code())
                                        .put("runbook", Runbook.anchor(check.code()))));
    }

    private Object minimal() {
        OsdMap map = manager.state().osdMap();
        List<Object> osds = new ArrayList<>();
        for (int osd : OsdIdParser.existing(map)) {
            osds.add(Json.object()
                    .put("in", map.isIn(osd) ? 1 : 0)
                    .put("up", map.isUp(osd) ? 1 : 0)
                    .put("state", List.of("exists", map.isUp(osd) ? "up" : "down")));
        }
        StoreStatfs space = pgMap.space(map);
        Json monmap = Json.object()
                .put("mons", Collections.nCopies(manager.state().monMap().size(), Json.object()));
        List<Integer> quorum = List.copyOf(manager.state().quorum());
        Json use = Json.object()
                .put("total_avail_bytes", space.available())
                .put("total_bytes", space.total())
                .put("total_used_raw_bytes", space.usedRaw());
        return Json.object()
                .put("health", health())
                .put("mon_status", Json.object().put("monmap", monmap).put("quorum", quorum))
                .put("osd_map", Json.object().put("osds", osds))
                .put("mgr_map", mgrMap())
                .put("pools", Collections.nCopies(map.pools().size(), Json.object()))
                .put("df", Json.object().put("stats", use))
                .putAll(shared());
    }

    private Json full() {
        Json monStatus = manager.await(manager.monitor()::readMonStatus);
        return manager.read(() -> {
            OsdMap map = manager.state().osdMap();
            Map<String, Object> osdMap = JsonTreeFormatter.members(f -> ClusterMapJson.osdMap(map, balance, f));
            osdMap.remove("pg_temp");
            osdMap.put("tree", ClusterMapJson.dumped(new OsdTree(map, null, null)::dump));
            osdMap.put("crush", ClusterMapJson.crushMap(map.crushMap(), CrushDump::all));
            DfReport space = new DfReport(map, pgMap.digest());
            return Json.object()
                    .put("health", health())
                    .put("mon_status", monStatus)
                    .put("osd_map", CommandOutputFormats.object(osdMap))
                    .put("mgr_map", ClusterMapJson.dumped(manager.state().mgrMap()::dump))
                    .put(
                            "pools",
                            Json.list(
                                    map.pools().keySet(),
                                    id -> CommandOutputFormats.object(PoolRoutes.dump(map, id, balance))))
                    .put("df", Json.object().put("stats", space.totals()).put("pools", space.pools(true)))
                    .putAll(shared());
        });
    }

    private Json mgrMap() {
        MgrMap map = manager.state().mgrMap();
        List<Object> standbys = Json.list(map.standbys().values(), s -> named(s.name()));
        return Json.object().put("active_name", map.activeName()).put("standbys", standbys);
    }

    private static Json named(String name) {
        return Json.object().put("name", name);
    }

    private Json fsMap() {
        FsMap map = manager.state().fsMap();
        return Json.object()
                .put("filesystems", Json.list(map.fileSystems().keySet(), id -> FsMapJson.of(map, id)))
                .put(
                        "standbys",
                        Json.list(map.standbys().values(), s -> named(s.info().name())));
    }

    /** Returns the JSON fields that {@code /api/health/minimal} and {@code /api/health/full} have in common. */
    private Json shared() {
        List<KnownGateway> known = gateways.get().gateways();
        long up = known.stream().filter(KnownGateway::up).count();
        return Json.object()
                .put("fs_map", fsMap())
                .put("scrub_status", scrubs())
                .put("pg_info", pgInfo())
                .put("client_perf", rates())
                .put("hosts", hosts.daemons().size())
                .put("rgw", up)
                .put("gateways", Json.object().put("up", up).put("total", known.size()))
                .put("iscsi_daemons", Json.object().put("up", 0).put("down", 0));
    }

    private String scrubs() {
        int off = OsdMapFlag.NOSCRUB.mask() | OsdMapFlag.NODEEP_SCRUB.mask();
        if ((manager.state().osdMap().flags() & off) != 0) {
            return "Disabled";
        }
        return pgMap.count(s -> (s & PgState.SCRUBBING) != 0) > 0 ? "Active" : "Inactive";
    }

    private Json pgInfo() {
        Json objects = Json.object();
        for (Counter counter : List.of(
                Counter.OBJECTS,
                Counter.OBJECT_COPIES,
                Counter.OBJECTS_DEGRADED,
                Counter.OBJECTS_MISPLACED,
                Counter.OBJECTS_UNFOUND)) {
            objects.put(counter.toString(), pgMap.total().get(counter));
        }
        double perOsd = pgMap.pgsByOsd().values().stream()
                .mapToInt(Integer::intValue)
                .average()
                .orElse(0);
        return Json.object()
                .put("object_stats", objects)
                .put("statuses", CommandOutputFormats.object(pgMap.states()))
                .put("pgs_per_osd", perOsd);
    }

    private Json rates() {
        PgStatsDelta delta = pgMap.delta(null);
        return Json.object()
                .put("read_bytes_sec", delta.rate(Counter.READ_KIB))
                .put("read_op_per_sec", delta.rate(Counter.READS))
                .put("write_bytes_sec", delta.rate(Counter.WRITE_KIB))
                .put("write_op_per_sec", delta.rate(Counter.WRITES))
                .put("recovering_bytes_per_sec", delta.rate(Counter.BYTES_RECOVERED));
    }

    private Object logs(ApiCall call) {
        long lines = call.integer("lines", LOG_LINES);
        if (lines < 1 || lines > MAX_LOG_LINES) {
            throw ApiError.badRequest("'lines' must be from 1 to " + MAX_LOG_LINES);
        }
        LogEntry.Level lowest = call.get("debug").asBoolean(true) ? LogEntry.Level.DEBUG : LogEntry.Level.INFO;
        return Json.object()
                .put("clog", log("cluster", lowest, (int) lines))
                .put("audit_log", log("audit", lowest, (int) lines));
    }

    private Object log(String channel, LogEntry.Level lowest, int lines) {
        List<LogEntry> entries = manager.await(done -> manager.monitor().readLog(channel, lowest, lines, done));
        return Json.list(entries, ClusterMapJson::logEntry).reversed();
    }

    private Json monitors() {
        Json status = manager.await(manager.monitor()::readMonStatus);
        MonitorStateSnapshot state = manager.state();
        MonMap map = state.monMap();
        List<Json> all = new ArrayList<>();
        List<Json> in = new ArrayList<>();
        List<Json> out = new ArrayList<>();
        IntStream.range(0, map.size()).forEach(rank -> {
            Json one = CommandOutputFormats.object(JsonTreeFormatter.members(f -> map.dumpMonitor(rank, f)))
                    .put("stats", Json.object().put("num_sessions", List.of()));
            all.add(one);
            (state.quorum().contains(rank) ? in : out).add(one);
        });
        Json monmap = CommandOutputFormats.object(JsonTreeFormatter.members(map::dumpWithNewerMembers))
                .put("mons", all);
        return Json.object()
                .put("mon_status", status.put("monmap", monmap))
                .put("in_quorum", in)
                .put("out_quorum", out)
                .put(
                        "encryption",
                        EncryptionAtRest.describe(
                                state.metadata().monitors(), state.metadata().osds()));
    }

    private Object history(ApiCall call) {
        long seconds = call.integer("seconds", MetricsHistory.KEPT.toSeconds());
        long points = call.integer("points", 300);
        if (seconds < 1 || points < 1 || points > MAX_POINTS) {
            throw ApiError.badRequest("'seconds' must be positive, and 'points' from 1 to " + MAX_POINTS);
        }
        return manager.read(
                () -> history.json(clock.now(), Math.min(seconds, MetricsHistory.KEPT.toSeconds()), (int) points));
    }
}
