package io.spirula.mon.osd;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.clusterstats.ClusterUsageSummary;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.format.TextTable;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.OsdTree;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.balance.PgDistributionStats;
import io.spirula.common.maps.balance.ReadBalanceScore;
import io.spirula.common.maps.dump.ClusterMapJson;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.crush.AbstractCrushMap;
import io.spirula.crush.CrushMap;
import io.spirula.mon.health.HealthService;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.service.DaemonMetadata;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The commands that show the OSD map. Replies follow Ceph's mon/OSDMonitor.cc. */
public record OsdQueryCommands(
        OsdmapService osdmap, HealthService health, ManagerReportCache reports, ReadBalanceScore readBalance) {
    public void register(CommandCatalog commands) {
        commands.on("osd stat", this::stat);
        commands.on("osd dump", this::dump);
        commands.on("osd tree", this::tree);
        commands.on("osd ls", this::list);
        commands.on("osd getmap", this::getMap);
        commands.on("osd getcrushmap", this::getCrushMap);
        commands.on("osd getmaxosd", this::getMaxOsd);
        commands.json("osd find", this::find);
        commands.json("osd metadata", this::metadata);
        commands.json("osd count-metadata", c -> DaemonMetadata.count(allMetadata(), c.string("property")));
        commands.json("osd versions", c -> DaemonMetadata.count(allMetadata(), "ceph_version"));
        commands.on("osd numa-status", this::numa);
        commands.on("osd map", this::mapObject);
        commands.on("pg map", this::mapPg);
        commands.on("osd info", this::info);
        commands.on("osd tree-from", this::tree);
        commands.on("osd ls-tree", this::listTree);
        commands.on("osd utilization", this::utilization);
        commands.on("osd last-stat-seq", this::lastStatistics);
    }

    private OsdMap map() {
        return osdmap.map();
    }

    /**
     * Returns the map of the epoch that a command names, or the newest. Throws CommandException if the map does not
     * exist.
     */
    private OsdMap map(CommandInvocation call) {
        long epoch = ClusterMapJson.epoch(call, map().epoch());
        return orMissing(osdmap.mapOf(epoch), "there is no map for epoch " + epoch);
    }

    public static Json statJson(OsdMap map, int remapped) {
        return Json.object()
                .put("epoch", map.epoch())
                .put("num_osds", map.numOsds())
                .put("num_up_osds", map.numUpOsds())
                .put("osd_up_since", map.lastUpChange().getEpochSecond())
                .put("num_in_osds", map.numInOsds())
                .put("osd_in_since", map.lastInChange().getEpochSecond())
                .put("num_remapped_pgs", remapped);
    }

    /** Returns the line of {@code ceph osd stat}: {@code 3 osds: 3 up (since 26s), 3 in (since 33s)}. */
    public static String statText(OsdMap map, Instant now) {
        return map.numOsds() + " osds: " + map.numUpOsds() + " up" + since(map.lastUpChange(), now) + ", "
                + map.numInOsds() + " in" + since(map.lastInChange(), now);
    }

    /** Returns the flags of a map, without those that every cluster has. */
    public static List<String> shownFlags(OsdMap map) {
        List<String> flags = new ArrayList<>(OsdMapFlag.names(map.flags()));
        flags.removeAll(List.of("sortbitwise", "recovery_deletes", "purged_snapdirs", "pglog_hardlimit"));
        return flags;
    }

    private static String since(Instant then, Instant now) {
        return then.getEpochSecond() <= 0 ? "" : " (since " + TimeFormats.span(Duration.between(then, now)) + ")";
    }

    private CommandHandlerResult stat(CommandInvocation call) {
        OsdMap map = map();
        int remapped = new ClusterUsageSummary(map(), reports.digest()).remapped();
        if (!call.format().equals("plain")) {
            return Json.answer(call, statJson(map, remapped));
        }
        String flags = String.join(",", shownFlags(map));
        return CommandHandlerResult.output(statText(map, health.now()) + "; epoch: e" + map.epoch()
                + (remapped > 0 ? "; " + remapped + " remapped pgs" : "") + (flags.isEmpty() ? "" : "\nflags " + flags)
                + "\n");
    }

    private CommandHandlerResult dump(CommandInvocation call) {
        OsdMap map = map(call);
        return CommandOutputFormats.of(call, () -> map.print().replaceAll("\n+", "\n"), () -> json(map));
    }

    /**
     * Returns an OSD map as JSON. Only the current map includes read balance scores, because they require mapping all
     * PGs.
     */
    private Object json(OsdMap map) {
        ReadBalanceScore balance = map.epoch() == osdmap.map().epoch() ? readBalance : null;
        return ClusterMapJson.dumped(f -> ClusterMapJson.osdMap(map, balance, f));
    }

    private CommandHandlerResult tree(CommandInvocation call) {
        OsdMap map = map(call);
        String bucket = call.string("bucket", "");
        Integer root = bucket.isEmpty() && call.prefix().equals("osd tree")
                ? null
                : orMissing(map.crushMap().itemId(bucket), "bucket '" + bucket + "' does not exist");
        List<String> states = call.strings("states");
        long life = states.stream()
                .filter(st -> List.of("up", "down", "destroyed").contains(st))
                .count();
        Predicate<OsdMapEntry> kind = states.stream()
                .distinct()
                .map(OsdQueryCommands::inState)
                .reduce(Predicate::or)
                .orElse(null);
        invalidIf(states.contains("in") && states.contains("out"), "cannot specify both 'in' and 'out'");
        invalidIf(life > 1, "can specify only one of 'up', 'down' and 'destroyed'");
        OsdTree tree = new OsdTree(map, root, kind);
        return CommandOutputFormats.of(call, tree::print, () -> ClusterMapJson.dumped(tree::dump));
    }

    private static Predicate<OsdMapEntry> inState(String state) {
        return switch (state) {
            case "up" -> OsdMapEntry::isUp;
            case "down" -> osd -> osd.exists() && !osd.isUp();
            case "in" -> OsdMapEntry::isIn;
            case "out" -> osd -> osd.exists() && !osd.isIn();
            case "destroyed" -> osd -> osd.has(OsdState.DESTROYED);
            default ->
                throw new CommandException(Errno.EINVAL, "unrecognized state '" + CommandInvocation.shown(state) + "'");
        };
    }

    private CommandHandlerResult listTree(CommandInvocation call) {
        OsdMap map = map(call);
        CrushMap crush = map.crushMap();
        String name = call.string("name");
        int id = orMissing(crush.itemId(name), '"' + name + "\" does not exist");
        List<Integer> osds = crush.leaves(id).stream()
                .filter(map::exists)
                .sorted()
                .distinct()
                .toList();
        return CommandOutputFormats.lines(call, osds);
    }

    private CommandHandlerResult utilization(CommandInvocation call) {
        PgDistributionStats spread =
                new PgDistributionStats(map(), map(), map().pools().keySet());
        return spread.isEmpty()
                ? CommandHandlerResult.output("")
                : CommandOutputFormats.of(call, () -> spread.text(false), () -> spread.json(false));
    }

    private CommandHandlerResult lastStatistics(CommandInvocation call) {
        int osd = OsdIdParser.of(call);
        refuseIf(osd < 0, Errno.ENOENT, "osd." + osd + " does not exist");
        var stat = reports.digest().osds().get(osd);
        long sequence = stat == null ? 0 : stat.sequence();
        return call.format().equals("plain")
                ? CommandHandlerResult.output(sequence + "\n")
                : CommandHandlerResult.output("");
    }

    private static Object osdJson(OsdMap map, int osd) {
        return Json.written(f -> map.dumpOsd(osd, f));
    }

    private CommandHandlerResult info(CommandInvocation call) {
        OsdMap map = map();
        invalidIf(
                call.has("id") && !map.exists(OsdIdParser.of(call)), "osd." + OsdIdParser.of(call) + " does not exist");
        if (!call.format().equals("plain")) {
            return call.has("id")
                    ? Json.answer(call, osdJson(map, OsdIdParser.of(call)))
                    : Json.answer(call, Json.list(OsdIdParser.existing(map), osd -> osdJson(map, osd)));
        }
        List<Integer> osds = call.has("id") ? List.of(OsdIdParser.of(call)) : OsdIdParser.existing(map);
        return CommandOutputFormats.lines(call, Json.list(osds, map::printOsd));
    }

    private CommandHandlerResult list(CommandInvocation call) {
        map(call); // Pacific requires that the given epoch exists, but lists the current OSDs.
        return CommandOutputFormats.lines(call, OsdIdParser.existing(map()));
    }

    private CommandHandlerResult getMap(CommandInvocation call) {
        OsdMap map = map(call);
        return CommandHandlerResult.output(map.encoded()).withText("got osdmap epoch " + map.epoch());
    }

    private CommandHandlerResult getCrushMap(CommandInvocation call) {
        OsdMap map = map(call);
        return CommandHandlerResult.output(map.crush()).withText(Integer.toString(map.crushVersion()));
    }

    private CommandHandlerResult getMaxOsd(CommandInvocation call) {
        OsdMap map = map();
        return CommandOutputFormats.of(
                call,
                () -> "max_osd = " + map.maxOsd() + " in epoch " + map.epoch() + "\n",
                () -> Json.object().put("epoch", map.epoch()).put("max_osd", map.maxOsd()));
    }

    private int existing(CommandInvocation call) {
        int osd = OsdIdParser.of(call);
        refuseIf(!map().exists(osd), Errno.ENOENT, "osd." + osd + " does not exist");
        return osd;
    }

    private Object find(CommandInvocation call) {
        call.require("id");
        int osd = existing(call);
        OsdMapEntry row = map().osd(osd);
        Map<String, String> metadata = osdmap.metadata(osd);
        Json json = Json.object()
                .put("osd", osd)
                .put("addrs", ClusterMapJson.addrs(row.client()))
                .put("osd_fsid", row.uuid().toString());
        for (String key : List.of("hostname", "pod_name", "pod_namespace", "container_name")) {
            if (metadata.containsKey(key)) {
                json.put(key.equals("hostname") ? "host" : key, metadata.get(key));
            }
        }
        TreeMap<String, String> sorted = new TreeMap<>();
        for (AbstractCrushMap.AncestorBucket l : map().crushMap().fullLocation(osd)) {
            sorted.put(l.type(), l.name());
        }

        return json.put("crush_location", CommandOutputFormats.object(sorted));
    }

    /** Returns the id and the metadata of an OSD. */
    public static Json metadataJson(OsdmapService osdmap, int osd) {
        return Json.object().put("id", osd).putAll(CommandOutputFormats.object(osdmap.metadata(osd)));
    }

    private List<Map<String, String>> allMetadata() {
        return OsdIdParser.existing(map()).stream().map(osdmap::metadata).toList();
    }

    private Object metadata(CommandInvocation call) {
        if (OsdIdParser.of(call) != -1) {
            return metadataJson(osdmap, existing(call));
        }
        return Json.list(OsdIdParser.existing(map()), osd -> metadataJson(osdmap, osd));
    }

    private CommandHandlerResult numa(CommandInvocation call) {
        List<Object> all = new ArrayList<>();
        TextTable table = new TextTable("OSD", "HOST", "NETWORK", "STORAGE", "AFFINITY", "CPUS").right(0, 2, 3, 4);
        for (int osd : OsdIdParser.existing(map())) {
            String host = osdmap.metadata(osd).getOrDefault("hostname", "");
            all.add(Json.object().put("osd", osd).put("host", host));
            table.row(Integer.toString(osd), host, "-", "-", "-", "-");
        }
        return CommandOutputFormats.of(call, table::toString, () -> all);
    }

    private CommandHandlerResult mapObject(CommandInvocation call) {
        OsdMap map = map();
        String name = call.string("pool");
        String object = call.string("object");
        String namespace = call.string("nspace");
        long id = map.poolId(name);
        PgPool pool = orMissing(map.pool(id), "pool " + name + " does not exist");
        int hash = pool.hashKey(Bytes.of(object), Bytes.of(namespace));
        PgId raw = new PgId(id, hash);
        PgId pg = new PgId(id, pool.pgOf(hash));
        UpActing where = map.pgToUpActing(pg);
        if (call.format().equals("plain")) {
            String shown = namespace.isEmpty() ? object : namespace + "/" + object;
            return CommandHandlerResult.output("osdmap e" + map.epoch() + " pool '" + name + "' (" + id + ") object '"
                    + shown
                    + "' -> pg " + raw + " (" + pg + ") -> up (" + OsdIdParser.members(where.up()) + ", p"
                    + where.upPrimary()
                    + ") acting (" + OsdIdParser.members(where.acting()) + ", p" + where.actingPrimary() + ")\n");
        }
        return Json.answer(
                call,
                Json.object()
                        .put("epoch", map.epoch())
                        .put("pool", name)
                        .put("pool_id", id)
                        .put("objname", namespace.isEmpty() ? object : namespace + "/" + object)
                        .put("raw_pgid", raw.toString())
                        .put("pgid", pg.toString())
                        .put("up", where.up())
                        .put("up_primary", where.upPrimary())
                        .put("acting", where.acting())
                        .put("acting_primary", where.actingPrimary()));
    }

    private CommandHandlerResult mapPg(CommandInvocation call) {
        OsdMap map = map();
        PgId raw = PgId.parse(call.string("pgid"));
        refuseIf(map.pool(raw.pool()) == null, Errno.ENOENT, "pg '" + raw + "' does not exist");
        PgId pg = map.rawPgToPg(raw);
        UpActing where = map.pgToUpActing(pg);
        if (call.format().equals("plain")) {
            return CommandHandlerResult.output("osdmap e" + map.epoch() + " pg " + raw + " (" + pg + ") -> up "
                    + OsdIdParser.members(where.up()) + " acting " + OsdIdParser.members(where.acting()) + "\n");
        }
        return Json.answer(
                call,
                Json.object()
                        .put("epoch", map.epoch())
                        .put("raw_pgid", raw.toString())
                        .put("pgid", pg.toString())
                        .put("up", where.up())
                        .put("acting", where.acting()));
    }
}
