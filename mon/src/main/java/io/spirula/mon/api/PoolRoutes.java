package io.spirula.mon.api;

import static io.spirula.mon.api.Parameter.Type.BOOLEAN;
import static io.spirula.mon.api.Parameter.Type.INTEGER;
import static io.spirula.mon.api.Parameter.Type.STRING;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.common.pg.PgState;
import io.spirula.mon.api.account.Role.Scope;
import io.spirula.mon.mgr.PgMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The routes for pools, CRUSH rules and erasure code profiles. Sources: dashboard/controllers/pool.py, crush_rule.py,
 * erasure_code_profile.py.
 */
record PoolRoutes(MonitorAccess monitor, PgMap pgMap) {
    private static final Parameter NAME = Parameter.required("name", STRING, "a name");
    private static final Parameter POOL = Parameter.required("pool_name", STRING, "the name of a pool");
    private static final Parameter ATTRS =
            Parameter.optional("attrs", STRING, "the members to return, separated by commas");
    private static final Parameter STATS = Parameter.optional("stats", BOOLEAN, "whether to add statistics");
    /** Members of a request that are not settings of a pool. */
    private static final Set<String> NO_SETTINGS = Set.of(
            "pool",
            "pool_name",
            "pg_num",
            "pool_type",
            "erasure_code_profile",
            "rule_name",
            "application_metadata",
            "configuration",
            "flags",
            "quota_max_bytes",
            "quota_max_objects");

    /** Statistics of pools in the output of {@code df detail}. */
    private static final List<String> STATISTICS = List.of(
            "stored",
            "objects",
            "bytes_used",
            "percent_used",
            "max_avail",
            "avail_raw",
            "rd",
            "rd_bytes",
            "wr",
            "wr_bytes");

    /** The rates in the output of {@code osd pool stats} that belong to these statistics. */
    private static final Map<String, String> RATES = Map.of(
            "rd", "read_op_per_sec",
            "rd_bytes", "read_bytes_sec",
            "wr", "write_op_per_sec",
            "wr_bytes", "write_bytes_sec");

    void register(Routes routes) {
        Routes pool = routes.in(Scope.POOL);
        pool.get("/api/pool", "Lists the pools", this::list, ATTRS, STATS);
        pool.post("/api/pool", "Creates a pool", this::create)
                .required("pool", STRING, "the name of the new pool")
                .required("pg_num", INTEGER, "the number of placement groups")
                .required("pool_type", STRING, "replicated or erasure")
                .optional("erasure_code_profile", STRING, "the profile of an erasure-coded pool")
                .optional("rule_name", STRING, "the CRUSH rule")
                .optional("application_metadata", Parameter.Type.ARRAY, "applications, such as rbd")
                .optional(Parameter.OTHERS, STRING, "settings as for `ceph osd pool set`");
        pool.get("/api/pool/{pool_name}", "Returns one pool", c -> find(c.text("pool_name"), c), POOL, ATTRS, STATS);
        pool.put("/api/pool/{pool_name}", "Changes settings of a pool, or its name", this::edit, POOL)
                .optional("pool", STRING, "the new name")
                .optional(Parameter.OTHERS, STRING, "settings as for `ceph osd pool set`");
        pool.delete("/api/pool/{pool_name}", "Deletes a pool with its data", this::delete, POOL);
        pool.get(
                "/api/pool/{pool_name}/configuration",
                "Lists a pool's settings for RBD, which Spirula does not have",
                c -> List.of(),
                POOL);
        rules(routes);
        profiles(routes);
    }

    private void rules(Routes routes) {
        Routes pool = routes.in(Scope.POOL);
        pool.get("/api/crush_rule", "Lists the CRUSH rules", c -> monitor.ask("osd crush rule dump"));
        pool.get(
                "/api/crush_rule/{name}",
                "Returns one CRUSH rule",
                c -> monitor.ask("osd crush rule dump", "name", c.text("name")),
                NAME);
        pool.post("/api/crush_rule", "Creates a CRUSH rule for replicated pools", this::createRule, NAME)
                .required("root", STRING, "the root of the tree, such as default")
                .required("failure_domain", STRING, "the type of bucket that has one copy, such as host")
                .optional("device_class", STRING, "the class of the devices, such as ssd");
        pool.delete(
                "/api/crush_rule/{name}",
                "Deletes a CRUSH rule",
                c -> monitor.change(c, "osd crush rule rm", "name", c.text("name")),
                NAME);
    }

    private void profiles(Routes routes) {
        Routes pool = routes.in(Scope.POOL);
        pool.get("/api/erasure_code_profile", "Lists the erasure code profiles", c -> allProfiles());
        pool.get("/api/erasure_code_profile/{name}", "Returns one erasure code profile", this::profile, NAME);
        pool.post("/api/erasure_code_profile", "Creates an erasure code profile", this::createProfile, NAME)
                .optional(Parameter.OTHERS, STRING, "the profile's settings, such as k and m");
        pool.delete(
                "/api/erasure_code_profile/{name}",
                "Deletes an erasure code profile",
                c -> monitor.change(c, "osd erasure-code-profile rm", "name", c.text("name")),
                NAME);
    }

    /** Returns the pools as the dashboard shows them: with names instead of numbers. */
    ArrayNode pools(boolean stats) {
        Map<Integer, String> rules = new HashMap<>();
        monitor.ask("osd crush rule dump")
                .forEach(rule -> rules.put(
                        rule.path("rule_id").asInt(), rule.path("rule_name").asText()));
        ArrayNode pools = (ArrayNode) monitor.ask("osd dump").path("pools");
        for (JsonNode node : pools) {
            ObjectNode pool = (ObjectNode) node;
            pool.put("type", pool.path("type").asInt() == 3 ? "erasure" : "replicated");
            pool.put("crush_rule", rules.getOrDefault(pool.path("crush_rule").asInt(), ""));
            ArrayNode applications = pool.arrayNode();
            pool.path("application_metadata").fieldNames().forEachRemaining(applications::add);
            pool.set("application_metadata", applications);
        }
        if (stats) {
            addStats(pools);
        }
        return pools;
    }

    private void addStats(ArrayNode pools) {
        Map<Integer, JsonNode> use = new HashMap<>();
        monitor.ask("df", "detail", "detail")
                .path("pools")
                .forEach(pool -> use.put(pool.path("id").asInt(), pool.path("stats")));
        Map<Integer, JsonNode> rates = new HashMap<>();
        monitor.ask("osd pool stats")
                .forEach(pool -> rates.put(pool.path("pool_id").asInt(), pool.path("client_io_rate")));
        Map<Long, SortedMap<Long, Integer>> states = monitor.read(pgMap::statesByPool);
        for (JsonNode node : pools) {
            int id = node.path("pool").asInt();
            ObjectNode status = ((ObjectNode) node).putObject("pg_status");
            states.getOrDefault((long) id, Collections.emptySortedMap())
                    .forEach((state, count) -> status.put(PgState.names(state), count));
            ObjectNode stats = ((ObjectNode) node).putObject("stats");
            JsonNode used = use.getOrDefault(id, stats);
            JsonNode rate = rates.getOrDefault(id, stats);
            for (String name : STATISTICS) {
                ObjectNode statistic = stats.putObject(name);
                statistic.set("latest", used.has(name) ? used.path(name) : IntNode.valueOf(0));
                statistic.put("rate", rate.path(RATES.getOrDefault(name, "")).asDouble());
                statistic.putArray("rates");
            }
        }
    }

    private Object list(ApiCall call) {
        ArrayNode pools = pools(call.flag("stats"));
        if (call.text("attrs").isEmpty()) {
            return pools;
        }
        List<String> attributes = new ArrayList<>(List.of(call.text("attrs").split(",")));
        attributes.add("pool_name");
        pools.forEach(pool -> ((ObjectNode) pool).retain(attributes));
        return pools;
    }

    private Object find(String name, ApiCall call) {
        for (JsonNode pool : (ArrayNode) list(call)) {
            if (pool.path("pool_name").asText().equals(name)) {
                ((ObjectNode) pool).putArray("configuration");
                return pool;
            }
        }
        throw ApiError.notFound("there is no pool " + name);
    }

    private @Nullable Object create(ApiCall call) {
        Map<String, Object> arguments = new TreeMap<>(Map.of(
                "pool", call.text("pool"),
                "pg_num", call.integer("pg_num", 0),
                "pgp_num", call.integer("pg_num", 0),
                "pool_type", call.text("pool_type")));
        arguments.compute("erasure_code_profile", (name, none) -> call.find(name));
        arguments.compute("rule", (name, none) -> call.find("rule_name"));
        List<Object> flat = new ArrayList<>();
        arguments.forEach((name, value) -> flat.addAll(List.of(name, value)));
        monitor.change(call, "osd pool create", flat.toArray());
        try {
            set(call, call.text("pool"));
        } catch (ApiError e) {
            throw ApiError.badRequest("the pool was created, but one of its settings is wrong: " + e.getMessage());
        }
        return null;
    }

    private @Nullable Object edit(ApiCall call) {
        String name = call.text("pool_name");
        set(call, name);
        if (call.has("pg_num")) {
            setOne(call, name, "pg_num");
        }
        if (call.has("pool") && !call.text("pool").equals(name)) {
            monitor.change(call, "osd pool rename", "srcpool", name, "destpool", call.text("pool"));
        }
        return null;
    }

    /** Applies the settings in a request to a pool. */
    private void set(ApiCall call, String pool) {
        for (JsonNode flag : call.get("flags")) {
            if (flag.asText().equals("ec_overwrites")) {
                monitor.change(call, "osd pool set", "pool", pool, "var", "allow_ec_overwrites", "val", "true");
            }
        }
        for (JsonNode application : call.get("application_metadata")) {
            String app = application.asText();
            monitor.change(call, "osd pool application enable", "pool", pool, "app", app, "yes_i_really_mean_it", true);
        }
        for (String quota : List.of("max_bytes", "max_objects")) {
            String value = call.find("quota_" + quota);
            if (value != null) {
                monitor.change(call, "osd pool set-quota", "pool", pool, "field", quota, "val", value);
            }
        }
        for (String setting : call.arguments().keySet()) {
            if (!NO_SETTINGS.contains(setting)) {
                setOne(call, pool, setting);
            }
        }
    }

    private void setOne(ApiCall call, String pool, String setting) {
        monitor.change(call, "osd pool set", "pool", pool, "var", setting, "val", call.text(setting));
    }

    private @Nullable Object delete(ApiCall call) {
        String name = call.text("pool_name");
        return monitor.change(
                call, "osd pool delete", "pool", name, "pool2", name, "yes_i_really_really_mean_it", true);
    }

    private @Nullable Object createRule(ApiCall call) {
        String name = call.text("name");
        String root = call.text("root");
        String type = call.text("failure_domain");
        String prefix = "osd crush rule create-replicated";
        return monitor.change(
                call, prefix, "name", name, "root", root, "type", type, "class", call.find("device_class"));
    }

    ArrayNode allProfiles() {
        ArrayNode profiles = JsonNodeFactory.instance.arrayNode();
        monitor.ask("osd dump").path("erasure_code_profiles").properties().forEach(e -> {
            ObjectNode profile = (ObjectNode) e.getValue();
            profile.put("name", e.getKey());
            for (String number : List.of("k", "m")) {
                if (profile.has(number)) {
                    profile.put(number, profile.path(number).asInt());
                }
            }
            profiles.add(profile);
        });
        return profiles;
    }

    private Object profile(ApiCall call) {
        for (JsonNode profile : allProfiles()) {
            if (profile.path("name").asText().equals(call.text("name"))) {
                return profile;
            }
        }
        throw ApiError.notFound("there is no erasure code profile " + call.text("name"));
    }

    private @Nullable Object createProfile(ApiCall call) {
        List<String> settings = new ArrayList<>();
        call.arguments().forEach((name, value) -> {
            if (!name.equals("name")) {
                settings.add(name + "=" + value.asText());
            }
        });
        return monitor.change(call, "osd erasure-code-profile set", "name", call.text("name"), "profile", settings);
    }
}
