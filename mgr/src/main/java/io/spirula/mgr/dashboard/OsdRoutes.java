package io.spirula.mgr.dashboard;

import static io.spirula.common.admin.http.CallEffect.CHANGE;
import static io.spirula.common.admin.http.CallEffect.READ;
import static io.spirula.mgr.dashboard.RouteParameter.Type.ARRAY;
import static io.spirula.mgr.dashboard.RouteParameter.Type.BOOLEAN;
import static io.spirula.mgr.dashboard.RouteParameter.Type.INTEGER;
import static io.spirula.mgr.dashboard.RouteParameter.Type.NUMBER;
import static io.spirula.mgr.dashboard.RouteParameter.Type.STRING;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.admin.http.ApiError;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.device.SmartReport;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.OsdTree;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.dump.ClusterMapJson;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.common.types.PgId;
import io.spirula.crush.Bucket;
import io.spirula.crush.CrushTree;
import io.spirula.mgr.dashboard.account.Role.SecurityScope;
import io.spirula.mgr.device.Device;
import io.spirula.mgr.device.DeviceInventory;
import io.spirula.mgr.osd.OsdDf;
import io.spirula.mgr.osd.OsdSafetyCommands;
import io.spirula.mgr.stats.PgMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The REST endpoints for OSDs and placement groups. Source: dashboard/controllers/osd.py. */
record OsdRoutes(HttpToManagerBridge manager, PgMap pgMap, DeviceInventory devices) {
    private static final Set<String> MARKS = Set.of("out", "in", "down", "lost");
    private static final int MAX_PGS = 1000;
    private static final RouteParameter ID = RouteParameter.required("svc_id", INTEGER, "the number of an OSD");

    void register(RouteTable routes) {
        String one = "/api/osd/{svc_id}";
        RouteTable.Section osd = routes.in(SecurityScope.OSD);
        osd.get(
                READ,
                "/api/osd",
                "Lists the OSDs with their CRUSH location and utilization",
                c -> manager.read(this::list));
        osd.get(
                READ,
                "/api/osd/tree",
                "Returns the CRUSH tree with the use of each OSD",
                c -> manager.read(this::tree));
        osd.get(READ, "/api/osd/settings", "Returns the limits for full OSDs", c -> limits());
        osd.get(READ, "/api/osd/flags", "Lists the flags that apply to all OSDs", c -> flags());
        osd.put(CHANGE, "/api/osd/flags", "Sets the given flags, and clears all others", this::setFlags)
                .required("flags", ARRAY, "names such as noout");
        osd.get(
                        READ,
                        "/api/osd/safe_to_destroy",
                        "Tells whether OSDs can be destroyed without losing data",
                        this::isSafe)
                .required("ids", STRING, "a number, or a list such as [1,2]");
        osd.get(READ, one, "Returns one OSD", this::one, ID);
        osd.put(CHANGE, one, "Changes the device class of an OSD", this::setClass, ID)
                .required("device_class", STRING, "such as hdd or ssd");
        osd.put(CHANGE, one + "/mark", "Marks an OSD out, in, down or lost", this::mark, ID)
                .required("action", STRING, "out, in, down or lost");
        osd.post(CHANGE, one + "/scrub", "Scrubs an OSD's PGs", this::scrub, ID)
                .optional("deep", BOOLEAN, "whether to read the data, too");
        osd.post(CHANGE, one + "/reweight", "Changes an OSD's share of the data for a time", this::reweight, ID)
                .required("weight", NUMBER, "from 0 to 1");
        osd.put(CHANGE, one + "/crush_weight", "Changes an OSD's weight in the CRUSH map", this::setCrushWeight, ID)
                .required("weight", NUMBER, "usually the size of the disk in TiB");
        osd.get(READ, one + "/devices", "Lists the devices of an OSD", c -> Json.list(devicesOf(c), Device::json), ID);
        osd.get(READ, one + "/smart", "Returns smartctl's output for each device of an OSD", this::smart, ID);
        osd.get(
                READ,
                "/api/device",
                "Lists the OSDs' disks with their health",
                _ -> Json.list(manager.read(devices::list), Device::json));
        osd.get(READ, "/api/pg", "Lists placement groups", this::listPgs)
                .optional("state", STRING, "only PGs whose state contains this word; !clean for those without it")
                .optional("pool", INTEGER, "only PGs of the pool with this id")
                .optional(
                        "osd", INTEGER, "only PGs whose acting set has this OSD, or would have it if it were up and in")
                .optional("offset", INTEGER, "the number of PGs to skip")
                .optional("limit", INTEGER, "the highest number of PGs; 100 by default");
    }

    private Object list() {
        OsdMap map = manager.state().osdMap();
        OsdDf usage = new OsdDf(map, pgMap, "", false);
        OsdTree tree = new OsdTree(map, null, null);
        Map<Integer, Json> crushNodes = new HashMap<>();
        Map<Integer, Json> hosts = new HashMap<>();
        for (CrushTree.Node node : tree.nodes()) {
            Json dumped = JsonTreeFormatter.single(f -> tree.dump(node, f));
            Bucket bucket = node.isBucket() ? map.crushMap().bucket(node.id()) : null;
            if (bucket == null) {
                crushNodes.put(node.id(), dumped);
            } else if ("host".equals(map.crushMap().typeName(bucket.type()))) {
                map.crushMap().leaves(node.id()).forEach(osd -> hosts.put(osd, dumped));
            }
        }
        return Json.list(OsdIdParser.existing(map), osd -> {
            Json stats = Json.object();
            Json history = Json.object();
            for (String rate : List.of("op_w", "op_in_bytes", "op_r", "op_out_bytes")) {
                stats.put(rate, 0);
                history.put(rate, List.of());
            }
            StoreStatfs space = usage.space(osd);
            stats.put("numpg", pgMap.pgsByOsd().getOrDefault(osd, 0))
                    .put("stat_bytes", space.total())
                    .put("stat_bytes_used", space.usedRaw());
            return dump(map, osd)
                    .put("tree", crushNodes.getOrDefault(osd, Json.object()))
                    .put("host", hosts.getOrDefault(osd, Json.object()))
                    .put("stats", stats)
                    .put("stats_history", history)
                    .put("operational_status", "unmanaged");
        });
    }

    private static Json dump(OsdMap map, int osd) {
        return JsonTreeFormatter.single(f -> map.dumpOsd(osd, f)).put("id", osd);
    }

    /** Returns {@code osd df tree} with the latency of each OSD. */
    private Object tree() {
        OsdDf usage = new OsdDf(manager.state().osdMap(), pgMap, "", false);
        return ClusterMapJson.dumped(f -> usage.dump(true, f, id -> {
            OsdStat stat = pgMap.osds().get(id);
            if (stat != null) {
                f.put("commit_latency_ms", stat.commitLatencyMs());
            }
        }));
    }

    private Json limits() {
        OsdMap map = manager.state().osdMap();
        return Json.object()
                .put("nearfull_ratio", map.nearfullRatio())
                .put("backfillfull_ratio", map.backfillfullRatio())
                .put("full_ratio", map.fullRatio());
    }

    private Set<String> flags() {
        Set<String> flags =
                new TreeSet<>(OsdMapFlag.names(manager.state().osdMap().flags()));
        if (flags.removeAll(Set.of("pauserd", "pausewr"))) {
            flags.add("pause");
        }
        return flags;
    }

    private Object setFlags(ApiCall call) {
        Set<String> wanted = new TreeSet<>();
        for (JsonNode flag : call.get("flags")) {
            if (!flag.isTextual()) {
                throw ApiError.badRequest("'flags' must contain names, not " + flag);
            }
            if (!flag.asText().equals("pause") && OsdMapFlag.of(flag.asText()) == null) {
                throw ApiError.badRequest("there is no flag " + flag);
            }
            wanted.add(flag.asText());
        }
        Set<String> before = flags();
        for (String flag : wanted) {
            if (!before.contains(flag)) {
                manager.change(call, "osd set", "key", flag);
            }
        }
        for (String flag : before) {
            if (!wanted.contains(flag)) {
                manager.change(call, "osd unset", "key", flag);
            }
        }
        return flags();
    }

    private Object isSafe(ApiCall call) {
        List<String> ids =
                List.of(call.text("ids").replaceAll("[\\[\\]\" ]", "").split(","));
        try {
            OsdSafetyCommands safety = new OsdSafetyCommands(manager.cluster(), manager.monitor(), pgMap);
            OsdSafetyCommands.SafeToDestroyReport verdict = manager.read(() -> safety.verdict(ids));
            return verdict.json().put("is_safe_to_destroy", verdict.areAllSafe());
        } catch (CommandException e) {
            return Json.object().put("message", e.text()).put("is_safe_to_destroy", false);
        }
    }

    private Object one(ApiCall call) {
        long id = call.integer("svc_id", -1);
        MonitorStateSnapshot state = manager.state();
        int osd = (int) id;
        if (osd != id || !state.osdMap().exists(osd)) {
            throw ApiError.notFound("there is no osd." + id);
        }
        return Json.object()
                .put("osd_map", dump(state.osdMap(), osd))
                .put(
                        "osd_metadata",
                        Json.object()
                                .put("id", osd)
                                .putAll(CommandOutputFormats.object(
                                        state.metadata().ofOsd(osd))))
                .put("operational_status", "unmanaged");
    }

    private List<Device> devicesOf(ApiCall call) {
        String name = "osd." + call.integer("svc_id", -1);
        return manager.read(devices::list).stream()
                .filter(device -> device.daemons().contains(name))
                .toList();
    }

    private Json smart(ApiCall call) {
        Json all = Json.object();
        devicesOf(call).stream()
                .filter(device -> !device.output().isEmpty())
                .forEach(device -> all.put(device.id(), SmartReport.tree(device.output())));
        return all;
    }

    private @Nullable Object setClass(ApiCall call) {
        List<String> ids = List.of(Long.toString(call.integer("svc_id", -1)));
        manager.change(call, "osd crush rm-device-class", "ids", ids);
        return manager.change(call, "osd crush set-device-class", "class", call.text("device_class"), "ids", ids);
    }

    private @Nullable Object mark(ApiCall call) {
        String action = call.text("action");
        long id = call.integer("svc_id", -1);
        if (!MARKS.contains(action)) {
            throw ApiError.badRequest("'action' must be out, in, down or lost");
        }
        return action.equals("lost")
                ? manager.change(call, "osd lost", "id", id, "yes_i_really_mean_it", true)
                : manager.change(call, "osd " + action, "ids", List.of(Long.toString(id)));
    }

    private @Nullable Object scrub(ApiCall call) {
        String command = call.flag("deep") ? "osd deep-scrub" : "osd scrub";
        return manager.change(call, command, "who", Long.toString(call.integer("svc_id", -1)));
    }

    private @Nullable Object reweight(ApiCall call) {
        double weight = call.get("weight").asDouble();
        return manager.change(call, "osd reweight", "id", call.integer("svc_id", -1), "weight", weight);
    }

    private @Nullable Object setCrushWeight(ApiCall call) {
        double weight = call.get("weight").asDouble();
        return manager.change(call, "osd crush reweight", "name", "osd." + call.text("svc_id"), "weight", weight);
    }

    private Object listPgs(ApiCall call) {
        String state = call.text("state");
        boolean without = state.startsWith("!");
        long mask = state.isEmpty() ? 0 : PgState.of(without ? state.substring(1) : state);
        if (!state.isEmpty() && mask == 0) {
            throw ApiError.badRequest("there is no state " + state + "; there are " + PgState.choices());
        }
        long offset = call.integer("offset", 0);
        long limit = call.integer("limit", 100);
        if (offset < 0 || limit < 1 || limit > MAX_PGS) {
            throw ApiError.badRequest("'offset' must not be negative, and 'limit' from 1 to " + MAX_PGS);
        }
        Set<PgId> ofDownOsd = pgsIfDown(manager.state().osdMap(), call.integer("osd", -1));
        return manager.read(() -> {
            List<Object> page = new ArrayList<>();
            long found = 0;
            for (Map.Entry<PgId, PgStats> e : pgMap.pgStats().entrySet()) {
                if ((mask == 0 || (e.getValue().state() & mask) != 0 != without)
                        && isSelected(call, e.getKey(), e.getValue(), ofDownOsd)) {
                    if (found >= offset && page.size() < limit) {
                        page.add(pgJson(e.getKey(), e.getValue()));
                    }
                    found++;
                }
            }
            return Json.object().put("total", found).put("pgs", page);
        });
    }

    /** Returns the PGs that CRUSH places on an OSD that is down, as if it were in. No acting set names such an OSD. */
    private static Set<PgId> pgsIfDown(OsdMap map, long number) {
        int osd = (int) number;
        if (osd != number || !map.exists(osd) || map.isUp(osd)) {
            return Set.of();
        }
        List<OsdMapEntry> rows = new ArrayList<>(map.osds());
        rows.set(osd, map.isIn(osd) ? map.osd(osd) : map.osd(osd).withWeight(OsdMapEntry.IN));
        rows.set(osd, rows.get(osd).withState(map.osd(osd).state() | OsdState.UP));
        OsdMap restored = map.toBuilder().osds(rows).build();
        Set<PgId> pgs = new HashSet<>();
        for (long pool : map.pools().keySet()) {
            List<UpActing> mappings = restored.poolToUpActing(pool);
            IntStream.range(0, mappings.size())
                    .filter(seed -> mappings.get(seed).up().contains(osd))
                    .forEach(seed -> pgs.add(new PgId(pool, seed)));
        }
        return pgs;
    }

    private static boolean isSelected(ApiCall call, PgId pg, PgStats stats, Set<PgId> ofDownOsd) {
        return call.integer("pool", pg.pool()) == pg.pool()
                && (!call.has("osd")
                        || ofDownOsd.contains(pg)
                        || stats.mapping().acting().stream().anyMatch(osd -> osd == call.integer("osd", -1)));
    }

    private static Json pgJson(PgId pg, PgStats stats) {
        return Json.object()
                .put("pgid", pg.toString())
                .put("state", PgState.names(stats.state()))
                .put("up", stats.mapping().up())
                .put("acting", stats.mapping().acting())
                .put("objects", stats.stats().get(Counter.OBJECTS))
                .put("bytes", stats.stats().get(Counter.BYTES));
    }
}
