package io.spirula.mon.api;

import static io.spirula.mon.api.Parameter.Type.ARRAY;
import static io.spirula.mon.api.Parameter.Type.BOOLEAN;
import static io.spirula.mon.api.Parameter.Type.INTEGER;
import static io.spirula.mon.api.Parameter.Type.NUMBER;
import static io.spirula.mon.api.Parameter.Type.STRING;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.common.command.Json;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.PgId;
import io.spirula.mon.api.account.Role.Scope;
import io.spirula.mon.cluster.Services;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The routes for OSDs and placement groups. Source: dashboard/controllers/osd.py. */
record OsdRoutes(MonitorAccess monitor, Services services) {
    private static final Set<String> MARKS = Set.of("out", "in", "down", "lost");
    private static final int MAX_GROUPS = 1000;
    private static final Parameter ID = Parameter.required("svc_id", INTEGER, "the number of an OSD");

    void register(Routes routes) {
        String one = "/api/osd/{svc_id}";
        Routes osd = routes.in(Scope.OSD);
        osd.get("/api/osd", "Lists the OSDs with their place and their use", c -> list());
        osd.get("/api/osd/tree", "Returns the CRUSH tree with the use of each OSD", c -> tree());
        osd.get("/api/osd/settings", "Returns the limits for full OSDs", c -> limits());
        osd.get("/api/osd/flags", "Lists the flags that apply to all OSDs", c -> flags());
        osd.put("/api/osd/flags", "Sets the given flags, and clears all others", this::setFlags)
                .required("flags", ARRAY, "names such as noout");
        osd.get("/api/osd/safe_to_destroy", "Tells whether OSDs can be destroyed without losing data", this::isSafe)
                .required("ids", STRING, "a number, or a list such as [1,2]");
        osd.get(one, "Returns one OSD", this::one, ID);
        osd.put(one, "Changes the device class of an OSD", this::setClass, ID)
                .required("device_class", STRING, "such as hdd or ssd");
        osd.put(one + "/mark", "Marks an OSD out, in, down or lost", this::mark, ID)
                .required("action", STRING, "out, in, down or lost");
        osd.post(one + "/scrub", "Compares the copies of an OSD's data", this::scrub, ID)
                .optional("deep", BOOLEAN, "whether to read the data, too");
        osd.post(one + "/reweight", "Changes an OSD's share of the data for a time", this::reweight, ID)
                .required("weight", NUMBER, "from 0 to 1");
        osd.get(
                one + "/devices",
                "Lists the devices of an OSD",
                c -> monitor.ask("device ls-by-daemon", "who", "osd." + c.integer("svc_id", -1)),
                ID);
        osd.get(one + "/smart", "Returns an OSD's SMART data, which Spirula does not read", c -> Json.object(), ID);
        osd.get("/api/pg", "Lists placement groups", this::groups)
                .optional("state", STRING, "only groups whose state contains this word; !clean for those without it")
                .optional("offset", INTEGER, "the number of groups to skip")
                .optional("limit", INTEGER, "the highest number of groups; 100 by default");
    }

    private Object list() {
        Map<Integer, JsonNode> use = new HashMap<>();
        monitor.ask("osd df")
                .path("nodes")
                .forEach(node -> use.put(node.path("id").asInt(), node));
        Map<Integer, JsonNode> places = new HashMap<>();
        Map<Integer, JsonNode> hosts = new HashMap<>();
        for (JsonNode node : monitor.ask("osd tree").path("nodes")) {
            if (node.path("type").asText().equals("osd")) {
                places.put(node.path("id").asInt(), node);
            } else if (node.path("type").asText().equals("host")) {
                node.path("children").forEach(child -> hosts.put(child.asInt(), node));
            }
        }
        ArrayNode osds = (ArrayNode) monitor.ask("osd dump").path("osds");
        for (JsonNode node : osds) {
            ObjectNode osd = (ObjectNode) node;
            int id = osd.path("osd").asInt();
            JsonNode used = use.getOrDefault(id, osd.objectNode());
            osd.put("id", id);
            osd.set("tree", places.getOrDefault(id, osd.objectNode()));
            osd.set("host", hosts.getOrDefault(id, osd.objectNode()));
            osd.putObject("stats")
                    .put("op_w", 0)
                    .put("op_in_bytes", 0)
                    .put("op_r", 0)
                    .put("op_out_bytes", 0)
                    .put("numpg", used.path("pgs").asLong())
                    .put("stat_bytes", used.path("kb").asLong() << 10)
                    .put("stat_bytes_used", used.path("kb_used").asLong() << 10);
            ObjectNode past = osd.putObject("stats_history");
            List.of("op_w", "op_in_bytes", "op_r", "op_out_bytes").forEach(past::putArray);
            osd.put("operational_status", "unmanaged");
        }
        return osds;
    }

    /** Returns {@code osd df tree} with the latency of each OSD. */
    private Object tree() {
        JsonNode tree = monitor.ask("osd df", "output_method", "tree");
        Map<Integer, OsdStat> stats =
                monitor.read(() -> Map.copyOf(services.pgMap().osds()));
        for (JsonNode node : tree.path("nodes")) {
            OsdStat stat = stats.get(node.path("id").asInt());
            if (stat != null) {
                ((ObjectNode) node).put("commit_latency_ms", stat.commitLatencyMs());
            }
        }
        return tree;
    }

    private Object limits() {
        ObjectNode dump = (ObjectNode) monitor.ask("osd dump");
        ObjectNode limits = dump.objectNode();
        limits.set("nearfull_ratio", dump.path("nearfull_ratio"));
        limits.set("full_ratio", dump.path("full_ratio"));
        return limits;
    }

    private Set<String> flags() {
        Set<String> flags = new TreeSet<>();
        monitor.ask("osd dump").path("flags_set").forEach(flag -> flags.add(flag.asText()));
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
                monitor.change(call, "osd set", "key", flag);
            }
        }
        for (String flag : before) {
            if (!wanted.contains(flag)) {
                monitor.change(call, "osd unset", "key", flag);
            }
        }
        return flags();
    }

    private Object isSafe(ApiCall call) {
        List<String> ids =
                List.of(call.text("ids").replaceAll("[\\[\\]\" ]", "").split(","));
        try {
            ObjectNode safe = (ObjectNode) monitor.ask("osd safe-to-destroy", "ids", ids);
            return safe.put("is_safe_to_destroy", safe.path("safe_to_destroy").size() == ids.size());
        } catch (ApiError e) {
            return Json.object().put("message", e.getMessage()).put("is_safe_to_destroy", false);
        }
    }

    private Object one(ApiCall call) {
        long id = call.integer("svc_id", -1);
        for (JsonNode osd : monitor.ask("osd dump").path("osds")) {
            if (osd.path("osd").asLong() == id) {
                ((ObjectNode) osd).put("id", id);
                return Json.object()
                        .put("osd_map", Json.raw(osd.toString()))
                        .put(
                                "osd_metadata",
                                Json.raw(monitor.ask("osd metadata", "id", id).toString()))
                        .put("operational_status", "unmanaged");
            }
        }
        throw ApiError.notFound("there is no osd." + id);
    }

    private @Nullable Object setClass(ApiCall call) {
        List<String> ids = List.of(Long.toString(call.integer("svc_id", -1)));
        monitor.change(call, "osd crush rm-device-class", "ids", ids);
        return monitor.change(call, "osd crush set-device-class", "class", call.text("device_class"), "ids", ids);
    }

    private @Nullable Object mark(ApiCall call) {
        String action = call.text("action");
        long id = call.integer("svc_id", -1);
        if (!MARKS.contains(action)) {
            throw ApiError.badRequest("'action' must be out, in, down or lost");
        }
        return action.equals("lost")
                ? monitor.change(call, "osd lost", "id", id, "yes_i_really_mean_it", true)
                : monitor.change(call, "osd " + action, "ids", List.of(Long.toString(id)));
    }

    private @Nullable Object scrub(ApiCall call) {
        String command = call.flag("deep") ? "osd deep-scrub" : "osd scrub";
        return monitor.change(call, command, "who", Long.toString(call.integer("svc_id", -1)));
    }

    private @Nullable Object reweight(ApiCall call) {
        double weight = call.get("weight").asDouble();
        return monitor.change(call, "osd reweight", "id", call.integer("svc_id", -1), "weight", weight);
    }

    private Object groups(ApiCall call) {
        String state = call.text("state");
        boolean without = state.startsWith("!");
        long mask = state.isEmpty() ? 0 : PgState.of(without ? state.substring(1) : state);
        if (!state.isEmpty() && mask == 0) {
            throw ApiError.badRequest("there is no state " + state + "; there are " + PgState.choices());
        }
        long offset = call.integer("offset", 0);
        long limit = call.integer("limit", 100);
        if (offset < 0 || limit < 1 || limit > MAX_GROUPS) {
            throw ApiError.badRequest("'offset' must not be negative, and 'limit' from 1 to " + MAX_GROUPS);
        }
        return monitor.read(() -> {
            List<Object> page = new ArrayList<>();
            long found = 0;
            for (Map.Entry<PgId, PgStats> e : services.pgMap().pgs().entrySet()) {
                if (mask == 0 || (e.getValue().state() & mask) != 0 != without) {
                    if (found >= offset && page.size() < limit) {
                        page.add(group(e.getKey(), e.getValue()));
                    }
                    found++;
                }
            }
            return Json.object().put("total", found).put("pgs", page);
        });
    }

    private static Json group(PgId pg, PgStats stats) {
        return Json.object()
                .put("pgid", pg.toString())
                .put("state", PgState.names(stats.state()))
                .put("up", stats.mapping().up())
                .put("acting", stats.mapping().acting())
                .put("objects", stats.stats().get(Counter.OBJECTS))
                .put("bytes", stats.stats().get(Counter.BYTES));
    }
}
