package io.spirula.mon.status;

import static io.spirula.common.command.CommandPreconditions.orInvalid;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.auth.caps.MgrCaps;
import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.clusterstats.ClusterUsageSummary;
import io.spirula.common.clusterstats.DfReport;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.env.Clock;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.dump.ClusterMapJson;
import io.spirula.common.maps.dump.FsMapJson;
import io.spirula.common.maps.dump.FsMapText;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.maps.mgr.MgrStandby;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.mgrlink.ManagerReport;
import io.spirula.common.types.Errno;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.cluster.FeatureMap;
import io.spirula.mon.cluster.ManagerRoster;
import io.spirula.mon.health.HealthCommands;
import io.spirula.mon.health.HealthService;
import io.spirula.mon.log.LogService;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.mgrmap.MgrmapService;
import io.spirula.mon.monitors.QuorumCommands;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osd.OsdQueryCommands;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.paxos.PaxosDriver;
import io.spirula.mon.quorum.QuorumStatus;
import io.spirula.mon.quorum.TimeCheck;
import io.spirula.mon.service.DaemonMetadata;
import io.spirula.mon.session.MonSessionMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The commands that show the state of the cluster, such as {@code ceph status}. Replies follow Ceph's mon/Monitor.cc
 * and mon/HealthMonitor.cc.
 */
public final class StatusCommands {
    private final MonmapService monmap;
    private final OsdmapService osdmap;
    private final MdsmapService mdsmap;
    private final MgrmapService mgrmap;
    private final AuthService auth;
    private final LogService log;
    private final HealthService health;
    private final ManagerReportCache reports;
    private final MonSessionMap sessions;
    private final PaxosDriver paxos;
    private final Supplier<QuorumStatus> quorum;
    private final Supplier<TimeCheck.SkewsAndLatencies> clocks;
    private final Clock clock;
    private final Map<String, String> metadata;
    private final HealthCommands healthCommands;

    public StatusCommands(
            MonmapService monmap,
            OsdmapService osdmap,
            MdsmapService mdsmap,
            MgrmapService mgrmap,
            AuthService auth,
            LogService log,
            HealthService health,
            ManagerReportCache reports,
            MonSessionMap sessions,
            PaxosDriver paxos,
            Supplier<QuorumStatus> quorum,
            Supplier<TimeCheck.SkewsAndLatencies> clocks,
            Clock clock,
            Map<String, String> metadata) {
        this.monmap = monmap;
        this.osdmap = osdmap;
        this.mdsmap = mdsmap;
        this.mgrmap = mgrmap;
        this.auth = auth;
        this.log = log;
        this.health = health;
        this.reports = reports;
        this.sessions = sessions;
        this.paxos = paxos;
        this.quorum = quorum;
        this.clocks = clocks;
        this.clock = clock;
        this.metadata = metadata;
        healthCommands = new HealthCommands(health, clock);
    }

    public void register(CommandCatalog commands) {
        healthCommands.register(commands);
        commands.on("log", this::log);
        commands.on("log last", this::logLast);
        String fsid = monmap.map().fsid().toString();
        commands.on(
                "fsid",
                c -> CommandOutputFormats.of(
                        c, () -> fsid + "\n", () -> Json.object().put("fsid", fsid)));
        commands.on("version", StatusCommands::version);
        commands.on("status", c -> CommandOutputFormats.of(c, () -> statusText(c), () -> statusJson(c)));
        commands.on("df", c -> new DfReport(osdmap.map(), reports.digest()).answer(c));
        commands.json("features", c -> FeatureMap.of(sessions, quorum));
        commands.json("versions", this::versions);
        commands.on(
                "report",
                new ReportCommand(monmap, osdmap, mdsmap, auth, reports, paxos, quorum, clock, healthCommands)::handle);
        commands.on("node ls", this::nodes);
    }

    /** Returns the version of the monitor that handles the command. */
    private static CommandHandlerResult version(CommandInvocation call) {
        String text = ReportedCephVersion.LONG;
        return CommandHandlerResult.output(
                (call.format().equals("plain") ? text : "{\"version\":\"" + text + "\"}") + "\n");
    }

    private CommandHandlerResult log(CommandInvocation call) {
        log.addClientEntry(call.sender(), String.join(" ", call.strings("logtext")));
        return CommandHandlerResult.committed("");
    }

    private CommandHandlerResult logLast(CommandInvocation call) {
        int count = Math.clamp(call.integer("num", 20), 1, 10_000);
        String severity = call.string("level", "info");
        LogEntry.Level level =
                orInvalid(LogService.level(severity), "Invalid severity '" + CommandInvocation.shown(severity) + "'");
        String channel = call.string("channel", "cluster");
        MonCaps caps = call.sender().caps();
        refuseIf(!LogService.isReadable(channel, caps), Errno.EACCES, "access denied: needs 'allow service log rx'");
        List<LogEntry> entries = log.last(count, level.code(), channel, caps);
        return CommandOutputFormats.lines(
                call,
                Json.list(entries, call.format().equals("plain") ? StatusCommands::line : ClusterMapJson::logEntry));
    }

    /** Formats an entry of the cluster log as Ceph does. */
    static String line(LogEntry e) {
        return TimeFormats.iso(e.stamp()) + " " + e.name() + " (" + e.rank() + ") " + e.sequence() + " : " + e.channel()
                + " [" + e.level() + "] " + e.text();
    }

    private Json statusJson(CommandInvocation call) {
        MonMap mons = monmap.map();
        var mgr = new ManagerRoster(monmap, mgrmap, quorum).map();
        QuorumStatus status = quorum.get();
        return Json.object()
                .put("fsid", mons.fsid().toString())
                .put("health", healthCommands.json(false))
                .put("election_epoch", status.electionEpoch())
                .put("quorum", List.copyOf(status.quorum()))
                .put("quorum_names", QuorumCommands.names(mons, status.quorum()))
                .put("quorum_age", status.age().toSeconds())
                .put(
                        "monmap",
                        Json.object()
                                .put("epoch", mons.epoch())
                                .put("min_mon_release_name", mons.minMonRelease())
                                .put("num_mons", mons.size()))
                .put("osdmap", OsdQueryCommands.statJson(osdmap.map(), usage().remapped()))
                .put("pgmap", usage().json())
                .put("fsmap", FsMapJson.summary(mdsmap.map()))
                .put(
                        "mgrmap",
                        Json.object()
                                .put("available", mgr.available())
                                .put("num_standbys", mgr.standbys().size())
                                .put("modules", List.copyOf(mgr.modules()))
                                .put("services", CommandOutputFormats.object(mgr.services())))
                .put("servicemap", reports.latest().serviceMap().dump())
                .put("progress_events", progressJson(visibleEvents(call)));
    }

    private String statusText(CommandInvocation call) {
        OsdMap map = osdmap.map();
        var mgr = new ManagerRoster(monmap, mgrmap, quorum).map();
        StringBuilder out =
                new StringBuilder("  cluster:\n    id:     ").append(map.fsid()).append('\n');
        out.append("    health: ").append(health.status()).append('\n');
        healthCommands
                .summaries()
                .forEach(s -> out.append("            ").append(s).append('\n'));
        out.append(" \n  services:\n    mon: " + QuorumCommands.summary(monmap, sessions, quorum, clocks) + "\n");
        out.append("    mgr: ");
        if (mgr.available()) {
            out.append(mgr.activeName() + "(active, since "
                    + TimeFormats.span(Duration.between(mgr.activeChange(), clock.steadyNow())) + ")");
            List<String> standbys =
                    mgr.standbys().values().stream().map(MgrStandby::name).toList();
            out.append(standbys.isEmpty() ? "\n" : ", standbys: " + String.join(", ", standbys) + "\n");
        } else {
            out.append("no daemons active\n");
        }
        out.append(FsMapText.daemonsLine(mdsmap.map()));
        out.append("    osd: ").append(OsdQueryCommands.statText(map, clock.steadyNow()));
        if (usage().remapped() > 0) {
            out.append("; ").append(usage().remapped()).append(" remapped pgs");
        }
        List<String> flags = OsdQueryCommands.shownFlags(map);
        if (!flags.isEmpty()) {
            out.append("\n         flags ").append(String.join(",", flags));
        }
        out.append(reports.latest().serviceMap().statusText());
        out.append("\n \n  data:\n" + FsMapText.volumesLine(mdsmap.map()) + usage().text()
                + progressText(visibleEvents(call)) + " \n");
        return out.toString();
    }

    private List<Map<String, String>> metadataOf(String kind) {
        OsdMap osds = osdmap.map();
        Set<Long> gids = mdsmap.map().daemons().keySet();
        Stream<Map<String, String>> all = switch (kind) {
            case "mon" ->
                monmap.map().ranks().stream().map(monmap::metadata).filter(m -> m.containsKey("ceph_version"));
            case "mgr" -> new ManagerRoster(monmap, mgrmap, quorum).metadata(metadata).values().stream();
            case "osd" -> OsdIdParser.existing(osds, osds::isUp).stream().map(osdmap::metadata);
            default -> gids.stream().map(mdsmap::metadata);
        };
        return all.toList();
    }

    private Object versions(CommandInvocation call) {
        Json all = Json.object();
        List<Map<String, String>> overall = new ArrayList<>();
        for (String kind : List.of("mon", "mgr", "osd", "mds")) {
            List<Map<String, String>> daemons = metadataOf(kind);
            all.put(kind, DaemonMetadata.count(daemons, "ceph_version"));
            overall.addAll(daemons);
        }
        return all.put("overall", DaemonMetadata.count(overall, "ceph_version"));
    }

    /**
     * Handles {@code node ls}: returns the hosts of all daemons or of one type. {@code node ls mds} has no output if
     * there are no metadata servers.
     */
    private CommandHandlerResult nodes(CommandInvocation call) {
        Json mons = byHost(monmap.map().ranks(), monmap::metadata, name -> name);
        Map<String, Map<String, String>> managers = new ManagerRoster(monmap, mgrmap, quorum).metadata(metadata);
        Json mgrs = byHost(managers.entrySet(), Map.Entry::getValue, Map.Entry::getKey);
        Collection<MdsInfo> servers = mdsmap.map().daemons().values();
        Json mdss = byHost(servers, d -> mdsmap.metadata(d.gid()), MdsInfo::name);
        return switch (call.string("type", "all")) {
            case "mon" -> Json.answer(call, mons);
            case "osd" -> Json.answer(call, osdsByHost());
            case "mgr" -> Json.answer(call, mgrs);
            case "mds" -> servers.isEmpty() ? CommandHandlerResult.text("") : Json.answer(call, mdss);
            default -> {
                Json all = Json.object().put("mon", mons).put("osd", osdsByHost());
                yield Json.answer(call, (servers.isEmpty() ? all : all.put("mds", mdss)).put("mgr", mgrs));
            }
        };
    }

    private static <T> Json byHost(
            Collection<T> daemons, Function<T, Map<String, String>> metadata, Function<T, String> name) {
        Map<String, List<String>> hosts = new TreeMap<>();
        for (T daemon : daemons) {
            String host = metadata.apply(daemon).getOrDefault("hostname", "unknown");
            hosts.computeIfAbsent(host, h -> new ArrayList<>()).add(name.apply(daemon));
        }
        return CommandOutputFormats.object(hosts);
    }

    private Json osdsByHost() {
        Map<String, List<Integer>> byHost = new TreeMap<>();
        OsdMap map = osdmap.map();
        for (int osd : OsdIdParser.existing(map)) {
            String h = osdmap.metadata(osd).getOrDefault("hostname", "");
            byHost.computeIfAbsent(h, k -> new ArrayList<>()).add(osd);
        }
        byHost.remove("");
        return CommandOutputFormats.object(byHost);
    }

    /**
     * Returns the progress events that the command's sender may see. Events of rbd tasks reveal image names, so they
     * are omitted unless the sender may list those tasks.
     */
    private List<ManagerReport.ProgressBar> visibleEvents(CommandInvocation call) {
        MgrCaps caps = call.sender().caps().managesKeys()
                ? MgrCaps.ALL
                : MgrCaps.of(auth.caps(call.sender().name(), "mgr"), null);
        return reports.latest().progress().stream()
                .filter(event -> event.refs().isEmpty() || mayList(caps, event.refs()))
                .toList();
    }

    private static boolean mayList(MgrCaps caps, Map<String, String> task) {
        Map<String, String> place = Map.of(
                "pool", task.getOrDefault("pool_name", ""), "namespace", task.getOrDefault("pool_namespace", ""));
        return caps.allows("", "rbd_support", "", place, "r");
    }

    private ClusterUsageSummary usage() {
        return new ClusterUsageSummary(osdmap.map(), reports.digest());
    }

    private static Json progressJson(List<ManagerReport.ProgressBar> events) {
        Json all = Json.object();
        events.forEach(e -> all.put(
                e.id(),
                Json.object().put("message", e.text()).put("progress", e.done()).put("add_to_ceph_s", e.isInStatus())));
        return all;
    }

    /** Returns the progress section of {@code ceph -s}, or an empty string if there are no events. */
    private static String progressText(List<ManagerReport.ProgressBar> events) {
        return events.isEmpty()
                ? ""
                : events.stream()
                        .filter(ManagerReport.ProgressBar::isInStatus)
                        .map(e -> "    " + e.text() + "\n")
                        .collect(Collectors.joining("", " \n  progress:\n", ""));
    }
}
