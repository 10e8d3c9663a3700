package io.spirula.mon.monitors;

import io.spirula.common.admin.AdminCommands;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.ReleaseFeatures;
import io.spirula.common.maps.dump.ClusterMapJson;
import io.spirula.common.metrics.Counter;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.PerfCounters.Description;
import io.spirula.common.metrics.PerfRegistry;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.types.Errno;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.session.MonOpTracker;
import io.spirula.mon.session.MonSession;
import io.spirula.mon.session.MonSessionMap;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The commands for this particular monitor, which arrive at its admin socket or by {@code ceph tell mon.X}. They work
 * without a quorum. Source: mon/Monitor.cc, AdminHook.
 */
public final class MonAdminSocketCommands {
    private final MonmapService monmap;
    private final OsdmapService osdmap;
    private final ManagerReportCache reports;
    private final MonSessionMap sessions;
    private final CommandTable cluster;
    private final PerfRegistry counters = new PerfRegistry();
    private final ElectionCounters elections;
    private final MonOpTracker ops;

    /**
     * Creates the admin socket commands of this monitor.
     *
     * @param cluster the cluster-wide monitor commands, some of which the admin socket also offers
     * @param more additional performance counters to expose
     */
    public MonAdminSocketCommands(
            MonmapService monmap,
            OsdmapService osdmap,
            ManagerReportCache reports,
            MonSessionMap sessions,
            CommandTable cluster,
            MonOpTracker ops,
            List<PerfCounters> more) {
        this.monmap = monmap;
        this.osdmap = osdmap;
        this.reports = reports;
        this.sessions = sessions;
        this.cluster = cluster;
        this.ops = ops;
        PerfCounters monitor = monitor();
        elections = new ElectionCounters(
                monitor.counter("num_elections", Description.shown("Elections participated in", "ecnt", 5)),
                monitor.counter("election_call", Description.shown("Elections started", "estt", 8)),
                monitor.counter("election_win", Description.shown("Elections won", "ewon", 8)),
                monitor.counter("election_lose", Description.shown("Elections lost", "elst", 8)));
        counters.add(monitor);
        counters.add(cluster());
        more.forEach(counters::add);
    }

    public void register(CommandTable table, Config config, ThrottleLedger tenants) {
        new AdminCommands(config, counters, tenants).register(table);
        table.add("sessions", "list existing sessions", "mon", "r", this::sessions);
        borrow(table, "mon_status", "report status of monitors");
        borrow(table, "quorum_status", "report status of monitor quorum");
        table.add("ops", "show the ops currently in flight", "mon", "r", c -> Json.answer(c, ops.inFlight()));
        table.add("dump_historic_ops", "show recent ops", "mon", "r", c -> Json.answer(c, ops.recent()));
        table.add("dump_historic_slow_ops", "show recent slow ops", "mon", "r", c -> Json.answer(c, ops.slow()));
        table.add(
                "heap name=heapcmd,type=CephChoices,strings=dump|start_profiler|stop_profiler|release|stats"
                        + " name=value,req=false",
                "show heap usage info (available only if compiled with tcmalloc)",
                "mon",
                "rw",
                c -> CommandHandlerResult.refused(
                        Errno.EOPNOTSUPP, "could not issue heap profiler command -- not using tcmalloc!"));
    }

    private void borrow(CommandTable table, String name, String help) {
        table.add(name, help, "mon", "r", c -> {
            CommandTable.Command command = cluster.find(c);
            return command == null
                    ? CommandHandlerResult.refused(Errno.EINVAL, "command not known")
                    : command.handler().handle(c);
        });
    }

    private CommandHandlerResult sessions(CommandInvocation call) {
        return Json.answer(call, Json.list(sessions.all(), MonAdminSocketCommands::session));
    }

    private static Json session(MonSession s) {
        long features = s.connection().peerFeatures();
        return Json.object()
                .put("name", s.connection().peerId().toString())
                .put("entity_name", s.name().toString())
                .put("addrs", ClusterMapJson.addrs(s.addrs()))
                .put("socket_addr", Json.address(s.connection().socketAddr()))
                .put("con_type", s.connection().peerId().type().toString())
                .put("con_features", features)
                .put("con_features_hex", Long.toHexString(features))
                .put("con_features_release", ReleaseFeatures.looksLike(features).toString())
                .put("open", !s.connection().isClosed())
                .put("caps", Json.object().put("text", s.caps().text()))
                .put("authenticated", true)
                .put("global_id", s.peer().globalId())
                .put("global_id_status", s.peer().claim().toString())
                .put("osd_epoch", s.osdEpoch())
                .put("remote_host", s.hostname());
    }

    /** Returns the monitor's performance counters, which are read on its reactor. */
    public PerfRegistry counters() {
        return counters;
    }

    /** The performance counters of elections. */
    public record ElectionCounters(Counter all, Counter called, Counter won, Counter lost) {}

    public ElectionCounters elections() {
        return elections;
    }

    private PerfCounters monitor() {
        PerfCounters group = new PerfCounters("mon");
        group.gauge(
                "num_sessions",
                Description.shown("Open sessions", "sess", PerfCounters.SHOWN),
                () -> sessions.all().size());
        group.total("session_add", Description.shown("Created sessions", "sadd", 8), () -> sessions.added());
        group.total(
                "session_rm",
                Description.shown("Removed sessions", "srm", 8),
                () -> sessions.added() - sessions.all().size());
        return group;
    }

    private OsdMap map() {
        return osdmap.map();
    }

    private PerfCounters cluster() {
        PerfCounters group = new PerfCounters("cluster");
        Supplier<StoreStatfs> space = () -> reports.digest().space(map());
        gauge(group, "num_mon", "Monitors", () -> monmap.map().size());
        gauge(group, "num_osd", "OSDs", () -> map().numOsds());
        gauge(group, "num_osd_up", "OSDs that are up", () -> map().numUpOsds());
        gauge(group, "num_osd_in", "OSD in state \"in\" (they are in cluster)", () -> map().numInOsds());
        gauge(group, "osd_epoch", "Current epoch of OSD map", () -> map().epoch());
        bytes(group, "osd_bytes", "Total capacity of cluster", () -> space.get().total());
        bytes(group, "osd_bytes_avail", "Available space", () -> space.get().available());
        gauge(group, "num_pool", "Pools", () -> map().pools().size());
        gauge(group, "num_pg", "Placement groups", () -> reports.digest().numPgs());
        gauge(
                group,
                "num_pg_active_clean",
                "Placement groups in active+clean state",
                () -> countPgs(PgState.ACTIVE | PgState.CLEAN));
        gauge(group, "num_pg_active", "Placement groups in active state", () -> countPgs(PgState.ACTIVE));
        gauge(group, "num_pg_peering", "Placement groups in peering state", () -> countPgs(PgState.PEERING));
        gauge(group, "num_object", "Objects", () -> total(ObjectStats.Counter.OBJECTS));
        gauge(
                group,
                "num_object_degraded",
                "Degraded (missing replicas) objects",
                () -> total(ObjectStats.Counter.OBJECTS_DEGRADED));
        bytes(group, "num_bytes", "Size of all objects", () -> total(ObjectStats.Counter.BYTES));
        return group;
    }

    private static void gauge(PerfCounters group, String name, String text, LongSupplier now) {
        group.gauge(name, Description.of(text), now);
    }

    private static void bytes(PerfCounters group, String name, String text, LongSupplier now) {
        group.gauge(name, Description.bytes(text), now);
    }

    private long countPgs(long states) {
        return reports.digest().count(state -> (state & states) == states);
    }

    private long total(ObjectStats.Counter counter) {
        return reports.digest().total().get(counter);
    }
}
