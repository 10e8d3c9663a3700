package io.spirula.mgr.orch;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.command.UnsupportedFeatureCommands;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.format.TextTable;
import io.spirula.common.types.Errno;
import io.spirula.mgr.device.Device;
import io.spirula.mgr.plan.DiskRemoval;
import io.spirula.mgr.plan.HostRecord;
import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.Overview;
import io.spirula.mgr.plan.RecordJson;
import io.spirula.mgr.plan.Upgrade;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * The commands of {@code ceph orch} that only read. Their JSON has the fields of Ceph's that apply without containers.
 */
record OrchListings(
        Supplier<Inventory> inventories, Supplier<List<Device>> devices, Function<Inventory, Overview> overviews) {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    void register(CommandCatalog commands) {
        commands.on(
                "orch describe",
                _ -> CommandHandlerResult.output(RecordJson.encode(overviews.apply(inventories.get())) + "\n"));
        commands.on("orch host ok-to-stop", this::okToStop);
        commands.on("orch device ls", this::disks);
        commands.on(
                "orch unsupported",
                _ -> inventories.get().servers().isEmpty()
                        ? CommandHandlerResult.refused(Errno.ENOENT, UnsupportedFeatureCommands.NO_ORCHESTRATOR)
                        : CommandHandlerResult.refused(
                                Errno.EOPNOTSUPP, "Spirula's orchestrator lacks this command: see 'spirula --help'"));
        Map<String, BiFunction<Inventory, CommandInvocation, CommandHandlerResult>> listings = new TreeMap<>();
        listings.put(
                "orch status",
                (now, call) -> CommandOutputFormats.of(
                        call,
                        () -> "Backend: spirula\nAvailable: Yes\nPaused: No\n",
                        () -> Json.object()
                                .put("available", true)
                                .put("backend", "spirula")
                                .put("paused", false)));
        listings.put("orch host ls", this::hosts);
        listings.put("orch ps", this::daemons);
        listings.put("orch osd rm status", this::removals);
        listings.put("orch upgrade status", (now, _) -> upgrade(now));
        listings.forEach((prefix, listing) -> commands.on(prefix, call -> listing.apply(inventoryFor(call), call)));
    }

    private Inventory inventoryFor(CommandInvocation call) {
        Inventory now = inventories.get();
        refuseIf(now.servers().isEmpty(), Errno.ENOENT, UnsupportedFeatureCommands.NO_ORCHESTRATOR);
        invalidIf(
                !call.string("format", "plain").matches("plain|json(-pretty)?"),
                "the formats are plain, json and json-pretty");
        return now;
    }

    /** Returns the hosts whose devices a call of {@code orch device ls} lists. */
    static List<String> hostsOf(Inventory now, CommandInvocation call) {
        return now.servers().stream()
                .filter(host ->
                        !call.has("hostname") || call.strings("hostname").contains(host))
                .toList();
    }

    private CommandHandlerResult okToStop(CommandInvocation call) {
        Inventory now = inventories.get();
        String host = OrchOrders.host(now, call);
        new StopGate(now).ofRestart(now.daemonsOf(host)).ifPresent(refusal -> {
            throw refusal.asError("It is NOT safe to stop host " + host + ": ", "");
        });
        return CommandHandlerResult.output("It is presumed safe to stop host " + host + "\n");
    }

    private static boolean matches(CommandInvocation call, String argument, String value) {
        return !call.has(argument) || call.string(argument).equalsIgnoreCase(value);
    }

    private static String status(Inventory now, String host) {
        return now.state().maintenances().containsKey(host)
                ? "maintenance"
                : now.isOffline(host) && now.runningOn(host).isEmpty() ? "Offline" : "";
    }

    private static List<String> labels(Inventory now, String host) {
        return now.state().host(host).state() == HostRecord.State.SERVING ? List.of() : List.of(OrchOrders.NO_SCHEDULE);
    }

    private CommandHandlerResult hosts(Inventory now, CommandInvocation call) {
        String pattern = call.string("host_pattern", "*");
        invalidIf(
                !pattern.matches("[\\w.?\\[\\]!-]*+(\\*[\\w.?\\[\\]!-]*+){0,3}"),
                "host_pattern needs a name with up to three *");
        PathMatcher glob = glob(pattern);
        List<String> hosts = now.servers().stream()
                .filter(host -> glob.matches(Path.of(host)))
                .filter(host -> !call.has("label") || labels(now, host).contains(call.string("label")))
                .filter(host -> matches(call, "host_status", status(now, host)))
                .toList();
        TextTable table = new TextTable("HOST", "ADDR", "LABELS", "STATUS");
        hosts.forEach(host -> table.row(
                host, now.state().host(host).address(), String.join(" ", labels(now, host)), status(now, host)));
        return CommandOutputFormats.of(
                call,
                () -> table + (hosts.size() + " hosts in cluster\n"),
                () -> Json.list(
                        hosts,
                        host -> Json.object()
                                .put("addr", now.state().host(host).address())
                                .put("hostname", host)
                                .put("labels", labels(now, host))
                                .put("status", status(now, host))));
    }

    private static PathMatcher glob(String pattern) {
        try {
            return FileSystems.getDefault().getPathMatcher("glob:" + pattern);
        } catch (PatternSyntaxException e) {
            throw new CommandException(Errno.EINVAL, "host_pattern is malformed: " + e.getDescription());
        }
    }

    private CommandHandlerResult daemons(Inventory now, CommandInvocation call) {
        TextTable table = new TextTable("NAME", "HOST", "STATUS", "VERSION", "PROBLEM");
        List<Object> all = new ArrayList<>();
        for (String host : now.servers()) {
            HostRecord record = now.state().host(host);
            for (String daemon : now.daemonsOf(host)) {
                String type = daemon.substring(0, daemon.indexOf('.'));
                String id = daemon.substring(type.length() + 1);
                if (!(matches(call, "hostname", host)
                        && matches(call, "service_name", type)
                        && matches(call, "daemon_type", type)
                        && matches(call, "daemon_id", id))) {
                    continue;
                }
                String problem = now.report(host)
                        .map(report -> report.daemons().getOrDefault(daemon, ""))
                        .orElse("");
                boolean isHeld = record.stopped().contains(daemon)
                        || now.state().isInMaintenance(host)
                        || Inventory.osdsAmong(List.of(daemon)).stream().anyMatch(now.state()::isDestroyed);
                int status = now.isRunning(daemon)
                        ? 1
                        : isHeld ? 0 : now.report(host).isPresent() ? -1 : -2;
                String word = List.of("unknown", "error", "stopped", "running").get(status + 2);
                boolean isRunByHand = status == 1
                        && now.report(host)
                                .filter(report -> !report.daemons().containsKey(daemon))
                                .isPresent();
                String version = isRunByHand ? "<unknown>" : record.version();
                table.row(daemon, host, word, version, status == -1 ? CommandInvocation.shown(problem) : "");
                Json json = Json.object()
                        .put("daemon_id", id)
                        .put("daemon_name", daemon)
                        .put("daemon_type", type);
                Optional<String> refreshed =
                        Optional.ofNullable(now.received().get(host)).map(last -> TIME.format(last.time()));
                if (status == -1 && !problem.isEmpty()) {
                    json.put(
                            "events",
                            List.of("%s daemon:%s [ERROR] \"%s\"".formatted(refreshed.orElseThrow(), daemon, problem)));
                }
                json.put("hostname", host).put("is_active", false);
                refreshed.ifPresent(time -> json.put("last_refresh", time));
                all.add(json.put("ports", List.of())
                        .put("service_name", type)
                        .put("status", status)
                        .put("status_desc", word)
                        .put("version", version));
            }
        }
        return CommandOutputFormats.of(
                call, () -> table.isEmpty() ? "No daemons reported\n" : table.toString(), () -> all);
    }

    CommandHandlerResult disks(CommandInvocation call) {
        Inventory now = inventoryFor(call);
        TextTable table = new TextTable("HOST", "DEVICE", "SIZE", "MODEL", "SERIAL", "USE", "HEALTH");
        List<Object> all = new ArrayList<>();
        List<Device> inUse = devices.get();
        for (String host : hostsOf(now, call)) {
            List<HostReport.Device> disks = new HostDisks(now, host).list(inUse);
            disks.forEach(disk -> table.row(Stream.of(
                            host,
                            disk.name(),
                            disk.bytes() > 0 ? NumberFormats.bytes(disk.bytes()) : "",
                            disk.model(),
                            disk.serial(),
                            disk.use(),
                            disk.health())
                    .map(cell -> cell.isBlank() ? "-" : CommandInvocation.shown(cell.strip()))
                    .toList()));
            all.add(Json.object()
                    .put("addr", now.state().host(host).address())
                    .put("devices", Json.list(disks, OrchListings::json))
                    .put("labels", labels(now, host))
                    .put("name", host));
        }
        return CommandOutputFormats.of(call, table::toString, () -> all);
    }

    private static Json json(HostReport.Device disk) {
        boolean isFree = disk.use().equals(HostReport.Device.FREE);
        return Json.object()
                .put("available", isFree)
                .put("device_id", disk.serial().isEmpty() ? "" : (disk.model() + "_" + disk.serial()).replace(' ', '_'))
                .put("human_readable_type", disk.isRotational() ? "hdd" : "ssd")
                .put("lsm_data", Json.object())
                .put("lvs", List.of())
                .put("path", "/dev/" + disk.name())
                .put("rejected_reasons", isFree ? List.of() : List.of(disk.use()))
                .put(
                        "sys_api",
                        Json.object()
                                .put("human_readable_size", NumberFormats.bytes(disk.bytes()))
                                .put("model", disk.model())
                                .put("path", "/dev/" + disk.name())
                                .put("rotational", disk.isRotational() ? "1" : "0")
                                .put("size", disk.bytes()));
    }

    private CommandHandlerResult removals(Inventory now, CommandInvocation call) {
        List<DiskRemoval> removals = now.state().removals();
        if (removals.isEmpty()) {
            return CommandHandlerResult.output(
                    call.format().equals("plain") ? "No OSD remove/replace operations reported\n" : "[]\n");
        }
        Map<Integer, String> progress = overviews.apply(now).removals();
        TextTable table = new TextTable("OSD", "HOST", "PGS", "REPLACE", "ZAP", "STATE");
        removals.forEach(one -> table.row(
                one.osd(),
                one.host(),
                now.safety().pgsOn(one.osd()),
                one.keepsId(),
                one.zaps(),
                progress.getOrDefault(one.osd(), "")));
        return CommandOutputFormats.of(
                call,
                table::toString,
                () -> Json.list(
                        removals,
                        one -> Json.object()
                                .put("drain_done_at", null)
                                .put("drain_started_at", null)
                                .put("drain_stopped_at", null)
                                .put(
                                        "draining",
                                        one.successor().isEmpty()
                                                && now.safety().pgsOn(one.osd()) > 0)
                                .put("force", false)
                                .put("hostname", one.host())
                                .put("original_weight", Math.max(0, one.weight()) / (double) 0x10000)
                                .put("osd_id", one.osd())
                                .put("process_started_at", null)
                                .put("replace", one.keepsId())
                                .put("started", one.successor().isEmpty())
                                .put("stopped", false)
                                .put("zap", one.zaps())));
    }

    private CommandHandlerResult upgrade(Inventory now) {
        Overview overview = overviews.apply(now);
        Upgrade upgrade = overview.upgrade();
        Upgrade.Turn turn = upgrade.turn();
        SortedSet<String> left = new TreeSet<>(overview.upgradeProgress().pending());
        Optional<String> target = turn != null
                ? Optional.of(turn.release())
                : left.stream()
                        .findFirst()
                        .flatMap(now::report)
                        .map(report -> report.release().installed());
        if (turn != null) {
            left.add(turn.host());
        }
        long done = overview.hosts().stream()
                .filter(host -> !left.contains(host.name()))
                .filter(host -> target.map(HostReport.Release::version)
                        .equals(Optional.of(host.record().version())))
                .count();
        return CommandOutputFormats.indented(Json.object()
                .put("target_image", target.map(HostReport.Release::version).orElse(null))
                .put("in_progress", target.isPresent())
                .put("which", target.isPresent() ? "Upgrading all daemon types on all hosts" : "<unknown>")
                .put("services_complete", List.of())
                .put(
                        "progress",
                        target.map(_ -> done + "/" + overview.hosts().size() + " hosts upgraded")
                                .orElse(null))
                .put(
                        "message",
                        upgrade.failure().isEmpty()
                                ? overview.upgradeProgress().waitsFor()
                                : "Error: " + upgrade.failure())
                .put("is_paused", upgrade.isPaused()));
    }
}
