package io.spirula.mgr.dashboard;

import static io.spirula.common.admin.http.CallEffect.CHANGE;
import static io.spirula.common.admin.http.CallEffect.READ;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.mgr.dashboard.RouteParameter.Type.BOOLEAN;
import static io.spirula.mgr.dashboard.RouteParameter.Type.INTEGER;
import static io.spirula.mgr.dashboard.RouteParameter.Type.STRING;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.admin.http.ApiError;
import io.spirula.common.clusterstats.PgStatsDelta;
import io.spirula.common.clusterstats.PoolSpaceUsage;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.IgnoredCommandArguments;
import io.spirula.common.command.Json;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.balance.ReadBalanceScore;
import io.spirula.common.maps.dump.ClusterMapJson;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgState;
import io.spirula.common.types.Errno;
import io.spirula.crush.CrushDump;
import io.spirula.crush.CrushMap;
import io.spirula.mgr.advice.PoolLayouts;
import io.spirula.mgr.dashboard.account.Role.SecurityScope;
import io.spirula.mgr.stats.PgMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The REST endpoints for pools, CRUSH rules and erasure code profiles. Sources: dashboard/controllers/pool.py,
 * crush_rule.py, erasure_code_profile.py.
 */
record PoolRoutes(HttpToManagerBridge manager, PgMap pgMap, ReadBalanceScore balance) {
    private static final RouteParameter NAME = RouteParameter.required("name", STRING, "a name");
    private static final RouteParameter POOL = RouteParameter.required("pool_name", STRING, "the name of a pool");
    private static final RouteParameter ATTRS =
            RouteParameter.optional("attrs", STRING, "the members to return, separated by commas");
    private static final RouteParameter STATS = RouteParameter.optional("stats", BOOLEAN, "whether to add statistics");
    /**
     * The fields of a REST request to create or edit a pool that are handled specially. Every other field is passed to
     * {@code osd pool set} as a variable.
     */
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

    void register(RouteTable routes) {
        RouteTable.Section pool = routes.in(SecurityScope.POOL);
        pool.get(READ, "/api/pool", "Lists the pools", this::list, ATTRS, STATS);
        pool.post(CHANGE, "/api/pool", "Creates a pool", this::create)
                .required("pool", STRING, "the name of the new pool")
                .required("pg_num", INTEGER, "the number of placement groups")
                .required("pool_type", STRING, "replicated or erasure")
                .optional("erasure_code_profile", STRING, "the profile of an erasure-coded pool")
                .optional("rule_name", STRING, "the CRUSH rule")
                .optional("application_metadata", RouteParameter.Type.ARRAY, "applications, such as rbd")
                .optional(RouteParameter.OTHERS, STRING, "settings as for `ceph osd pool set`");
        pool.get(
                READ,
                "/api/pool/{pool_name}",
                "Returns one pool",
                c -> find(c.text("pool_name"), c),
                POOL,
                ATTRS,
                STATS);
        pool.put(CHANGE, "/api/pool/{pool_name}", "Changes settings of a pool, or its name", this::edit, POOL)
                .optional("pool", STRING, "the new name")
                .optional(RouteParameter.OTHERS, STRING, "settings as for `ceph osd pool set`");
        pool.delete(CHANGE, "/api/pool/{pool_name}", "Deletes a pool with its data", this::delete, POOL);
        pool.get(
                READ,
                "/api/pool/{pool_name}/configuration",
                "Lists a pool's settings for RBD, which Spirula does not have",
                c -> List.of(),
                POOL);
        rules(routes);
        profileRoutes(routes);
    }

    private void rules(RouteTable routes) {
        RouteTable.Section pool = routes.in(SecurityScope.POOL);
        pool.get(READ, "/api/crush_rule", "Lists the CRUSH rules", c -> allRules());
        pool.get(READ, "/api/crush_rule/{name}", "Returns one CRUSH rule", this::rule, NAME);
        pool.post(CHANGE, "/api/crush_rule", "Creates a CRUSH rule for replicated pools", this::createRule, NAME)
                .required("root", STRING, "the root of the tree, such as default")
                .required("failure_domain", STRING, "the type of bucket that has one copy, such as host")
                .optional("device_class", STRING, "the class of the devices, such as ssd");
        pool.delete(
                CHANGE,
                "/api/crush_rule/{name}",
                "Deletes a CRUSH rule",
                c -> manager.change(c, "osd crush rule rm", "name", c.text("name")),
                NAME);
    }

    private void profileRoutes(RouteTable routes) {
        RouteTable.Section pool = routes.in(SecurityScope.POOL);
        pool.get(READ, "/api/erasure_code_profile", "Lists the erasure code profiles", c -> profiles(map()));
        pool.get(READ, "/api/erasure_code_profile/{name}", "Returns one erasure code profile", this::profile, NAME);
        pool.post(CHANGE, "/api/erasure_code_profile", "Creates an erasure code profile", this::createProfile, NAME)
                .optional(RouteParameter.OTHERS, STRING, "the profile's settings, such as k and m");
        pool.delete(
                CHANGE,
                "/api/erasure_code_profile/{name}",
                "Deletes an erasure code profile",
                c -> manager.change(c, "osd erasure-code-profile rm", "name", c.text("name")),
                NAME);
    }

    private OsdMap map() {
        return manager.state().osdMap();
    }

    /** Returns the JSON fields that {@code osd dump} has for a pool. Called on the reactor. */
    static Map<String, Object> dump(OsdMap map, long id, ReadBalanceScore balance) {
        PgPool pool = Objects.requireNonNull(map.pool(id));
        return JsonTreeFormatter.members(f -> {
            f.put("pool", id).put("pool_name", String.valueOf(map.poolName(id)));
            pool.dump(f);
            ClusterMapJson.newerPoolMembers(pool, f);
            balance.dump(map, id, f);
        });
    }

    /**
     * Returns a pool as the dashboard shows it: with names instead of ids for its type and CRUSH rule. Called on the
     * reactor.
     */
    private Json pool(OsdMap map, long id, ApiCall call) {
        PgPool pool = Objects.requireNonNull(map.pool(id));
        Map<String, Object> members = dump(map, id, balance);
        members.put("type", pool.isErasure() ? "erasure" : "replicated");
        members.put("crush_rule", ruleName(map, pool));
        members.put("application_metadata", pool.applications().keySet());
        if (call.flag("stats")) {
            Json states = Json.object();
            pgMap.statesByPool()
                    .getOrDefault(id, Collections.emptySortedMap())
                    .forEach((state, count) -> states.put(PgState.names(state), count));
            members.put("pg_status", states);
            members.put("stats", statistics(map, id));
        }
        if (!call.text("attrs").isEmpty()) {
            members.keySet().retainAll(List.of((call.text("attrs") + ",pool_name").split(",")));
        }
        return CommandOutputFormats.object(members);
    }

    static String ruleName(OsdMap map, PgPool pool) {
        return map.crushMap().ruleNames().getOrDefault(pool.crushRule(), "");
    }

    private Json statistics(OsdMap map, long id) {
        PoolSpaceUsage space = PoolSpaceUsage.of(map, pgMap.digest(), id);
        ObjectStats stats = pgMap.pool(id);
        PgStatsDelta delta = pgMap.delta(id);
        return Json.object()
                .put("stored", statistic(space.stored(), 0))
                .put("objects", statistic(stats.get(Counter.OBJECTS), 0))
                .put("bytes_used", statistic(space.used(), 0))
                .put("percent_used", statistic(space.percent(), 0))
                .put("max_avail", statistic(space.available(), 0))
                .put("avail_raw", statistic((long) (space.available() * space.rate()), 0))
                .put("rd", statistic(stats.get(Counter.READS), delta.rate(Counter.READS)))
                .put("rd_bytes", statistic(stats.get(Counter.READ_KIB) << 10, delta.rate(Counter.READ_KIB)))
                .put("wr", statistic(stats.get(Counter.WRITES), delta.rate(Counter.WRITES)))
                .put("wr_bytes", statistic(stats.get(Counter.WRITE_KIB) << 10, delta.rate(Counter.WRITE_KIB)));
    }

    private static Json statistic(Number latest, long rate) {
        return Json.object().put("latest", latest).put("rate", rate).put("rates", List.of());
    }

    private Object list(ApiCall call) {
        OsdMap map = map();
        return manager.read(() -> Json.list(map.pools().keySet(), id -> pool(map, id, call)));
    }

    private Object find(String name, ApiCall call) {
        OsdMap map = map();
        long id = map.poolId(name);
        if (id < 0) {
            throw ApiError.notFound("there is no pool " + name);
        }
        return manager.read(() -> {
            Json pool = pool(map, id, call).put("configuration", List.of());
            return call.flag("stats") && call.text("attrs").isEmpty()
                    ? pool.put("placed_size", new PoolLayouts(map, false).placed(Objects.requireNonNull(map.pool(id))))
                    : pool;
        });
    }

    /** Returns a rule as {@code osd crush rule dump} prints it. */
    static Object rule(CrushMap crush, int number) {
        return Json.written(f -> new CrushDump(crush, f).rule(number));
    }

    private Object rule(ApiCall call) {
        CrushMap crush = map().crushMap();
        int number = crush.ruleId(call.text("name"));
        refuseIf(number < 0, Errno.ENOENT, "unknown crush rule '" + call.text("name") + "'");
        return rule(crush, number);
    }

    private Object allRules() {
        CrushMap crush = map().crushMap();
        return Json.list(crush.ruleNames().keySet(), number -> rule(crush, number));
    }

    private @Nullable Object create(ApiCall call) {
        // The command accepts an existing pool, whose settings this request would then replace.
        refuseIf(map().poolId(call.text("pool")) >= 0, Errno.EEXIST, "the pool exists already");
        refuseUnknownSettings(call);
        Map<String, Object> arguments = new TreeMap<>(Map.of(
                "pool", call.text("pool"),
                "pg_num", call.integer("pg_num", 0),
                "pgp_num", call.integer("pg_num", 0),
                "pool_type", call.text("pool_type")));
        arguments.compute("erasure_code_profile", (name, none) -> call.find(name));
        arguments.compute("rule", (name, none) -> call.find("rule_name"));
        List<Object> flat = new ArrayList<>();
        arguments.forEach((name, value) -> flat.addAll(List.of(name, value)));
        manager.change(call, "osd pool create", flat.toArray());
        try {
            set(call, call.text("pool"));
        } catch (ApiError e) {
            throw ApiError.badRequest("the pool was created, but one of its settings is wrong: " + e.getMessage());
        }
        return null;
    }

    private @Nullable Object edit(ApiCall call) {
        String name = call.text("pool_name");
        refuseUnknownSettings(call);
        PgPool pool = map().pool(map().poolId(name));
        if (pool == null) {
            throw ApiError.notFound("there is no pool " + name);
        }
        refuseFixedSettings(call, pool);
        if (call.has("rule_name")) {
            manager.change(call, "osd pool set", "pool", name, "var", "crush_rule", "val", call.text("rule_name"));
        }
        set(call, name);
        if (call.has("pg_num")) {
            setOne(call, name, "pg_num");
        }
        if (call.has("pool") && !call.text("pool").equals(name)) {
            manager.change(call, "osd pool rename", "srcpool", name, "destpool", call.text("pool"));
        }
        return null;
    }

    private static void refuseUnknownSettings(ApiCall call) {
        // Ceph's dashboard sends 0 for a setting that the user has left empty.
        call.arguments()
                .keySet()
                .forEach(name -> ApiError.require(
                        !IgnoredCommandArguments.isListed("osd pool set", name)
                                || call.text(name).equals("0"),
                        "'" + name + "' would have no effect in Spirula"));
        JsonNode flags = call.get("flags");
        ApiError.require(
                !flags.isValueNode()
                        && flags.valueStream().allMatch(flag -> flag.asText().equals("ec_overwrites")),
                "'flags' is a list that can only have ec_overwrites; other flags are settings of their own");
        ApiError.require(
                call.get("configuration").valueStream().allMatch(JsonNode::isNull),
                "'configuration' cannot be set here: use `rbd config pool set`");
    }

    private static void refuseFixedSettings(ApiCall call, PgPool pool) {
        String type = pool.isErasure() ? "erasure" : "replicated";
        ApiError.require(
                List.of("", type).contains(call.text("pool_type"))
                        && List.of("", pool.erasureCodeProfile()).contains(call.text("erasure_code_profile")),
                "a pool keeps its type and its erasure code profile");
        List<String> wanted = call.get("application_metadata")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
        ApiError.require(
                !call.has("application_metadata")
                        || wanted.containsAll(pool.applications().keySet()),
                "'application_metadata' can only add applications: use `ceph osd pool application disable`");
    }

    /**
     * Applies the flags, applications, quotas and other pool settings in a REST request, by running the matching
     * {@code osd pool} commands.
     */
    private void set(ApiCall call, String pool) {
        for (JsonNode flag : call.get("flags")) {
            if (flag.asText().equals("ec_overwrites")) {
                manager.change(call, "osd pool set", "pool", pool, "var", "allow_ec_overwrites", "val", "true");
            }
        }
        for (JsonNode application : call.get("application_metadata")) {
            String app = application.asText();
            manager.change(call, "osd pool application enable", "pool", pool, "app", app, "yes_i_really_mean_it", true);
        }
        for (String quota : List.of("max_bytes", "max_objects")) {
            String value = call.find("quota_" + quota);
            if (value != null) {
                manager.change(call, "osd pool set-quota", "pool", pool, "field", quota, "val", value);
            }
        }
        for (String setting : call.arguments().keySet()) {
            if (!NO_SETTINGS.contains(setting)) {
                setOne(call, pool, setting);
            }
        }
    }

    private void setOne(ApiCall call, String pool, String setting) {
        manager.change(call, "osd pool set", "pool", pool, "var", setting, "val", call.text(setting));
    }

    private @Nullable Object delete(ApiCall call) {
        String name = call.text("pool_name");
        return manager.change(
                call, "osd pool delete", "pool", name, "pool2", name, "yes_i_really_really_mean_it", true);
    }

    private @Nullable Object createRule(ApiCall call) {
        String name = call.text("name");
        refuseIf(map().crushMap().ruleId(name) >= 0, Errno.EEXIST, "the rule exists already");
        String root = call.text("root");
        String type = call.text("failure_domain");
        String prefix = "osd crush rule create-replicated";
        return manager.change(
                call, prefix, "name", name, "root", root, "type", type, "class", call.find("device_class"));
    }

    /** Returns all erasure code profiles. */
    static List<Object> profiles(OsdMap map) {
        return Json.list(map.erasureCodeProfiles().entrySet(), e -> profile(e.getKey(), e.getValue()));
    }

    private static Json profile(String name, Map<String, String> settings) {
        Json profile = CommandOutputFormats.object(settings).put("name", name);
        for (String number : List.of("k", "m")) {
            String value = settings.get(number);
            if (value != null) {
                profile.put(number, value.matches("\\d{1,9}") ? Integer.parseInt(value) : 0);
            }
        }
        return profile;
    }

    private Object profile(ApiCall call) {
        Map<String, String> settings = map().erasureCodeProfiles().get(call.text("name"));
        if (settings == null) {
            throw ApiError.notFound("there is no erasure code profile " + call.text("name"));
        }
        return profile(call.text("name"), settings);
    }

    private @Nullable Object createProfile(ApiCall call) {
        List<String> settings = new ArrayList<>();
        call.arguments().forEach((name, value) -> {
            if (!name.equals("name")) {
                settings.add(name + "=" + value.asText());
            }
        });
        return manager.change(call, "osd erasure-code-profile set", "name", call.text("name"), "profile", settings);
    }
}
