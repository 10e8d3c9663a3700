package io.spirula.mgr.dashboard;

import static io.spirula.common.admin.http.CallEffect.READ;

import io.spirula.common.admin.OptionHelpFormatter;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.config.Option;
import io.spirula.common.config.OptionTable;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdTree;
import io.spirula.common.mgrlink.MgrModuleNames;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.crush.Bucket;
import io.spirula.crush.CrushMap;
import io.spirula.crush.CrushTree;
import io.spirula.crush.Rule;
import io.spirula.mgr.dashboard.account.Role.SecurityScope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The extra REST endpoints that the web UI of upstream Ceph's dashboard needs to run on this API. Most report that a
 * feature is absent. Sources: dashboard/controllers, dashboard/plugins.
 */
record UpstreamUiRoutes(HttpToManagerBridge manager) {
    void register(RouteTable routes) {
        Json features = Json.object();
        List.of("rbd", "mirroring", "iscsi", "cephfs", "rgw", "nfs").forEach(f -> features.put(f, false));
        Json passwords = Json.object()
                .put("user_pwd_expiration_span", 0)
                .put("user_pwd_expiration_warning_1", 10)
                .put("user_pwd_expiration_warning_2", 5)
                .put("pwd_policy_enabled", true)
                .put("pwd_policy_min_length", 8);
        // With an orchestrator, Ceph's dashboard would ask for the routes of cephadm's services and inventory.
        Json noOrchestrator = Json.object()
                .put("available", false)
                .put("message", "this dashboard cannot use Spirula's orchestrator: use the console, or 'ceph orch'")
                .put("features", Json.object());
        RouteParameter name =
                RouteParameter.required("name", RouteParameter.Type.STRING, "the name of a setting or a module");
        RouteTable.Section forUsers = routes.forUsers();
        RouteTable.Section options = routes.in(SecurityScope.CONFIG_OPT);
        RouteTable.Section pool = routes.in(SecurityScope.POOL);
        forUsers.get(
                READ,
                "/api/settings/{name}",
                "Returns the address of another program that Ceph's dashboard shows; there is none",
                c -> Json.object()
                        .put("name", c.text("name"))
                        .put("default", "")
                        .put("type", "str")
                        .put("value", ""),
                name);
        forUsers.get(
                        READ,
                        "/api/prometheus/notifications",
                        "Lists alerts; Prometheus sends none to this API",
                        c -> List.of())
                .optional("from", RouteParameter.Type.STRING, "ignored");
        options.get(READ, "/api/mgr/module", "Lists the manager's modules", c -> modules());
        options.get(
                READ,
                "/api/mgr/module/{name}",
                "Returns the options of a module of the manager",
                this::moduleOptions,
                name);
        routes.withoutLogin()
                .post(READ, "/ui-api/logging/js-error", "Takes an error of the front end, which is not kept", c -> null)
                .optional(RouteParameter.OTHERS, RouteParameter.Type.STRING, "the error");
        forUsers.get(READ, "/api/feature_toggles", "Lists the optional parts of Ceph's dashboard", c -> features);
        forUsers.get(READ, "/ui-api/standard_settings", "Returns the rules for passwords", c -> passwords);
        forUsers.get(READ, "/ui-api/orchestrator/status", "Returns the state of the orchestrator", c -> noOrchestrator);
        routes.withoutLogin().get(READ, "/ui-api/motd", "Returns the message of the day", c -> null);
        routes.withoutLogin().get(READ, "/ui-api/login/custom_banner", "Returns the text of the login page", c -> "");
        routes.withoutLogin().get(READ, "/ui-api/langs", "Lists the languages", c -> List.of("en-US"));
        routes.in(SecurityScope.HOSTS).get(READ, "/ui-api/host/labels", "Lists the labels of hosts", c -> List.of());
        pool.get(READ, "/ui-api/pool/info", "Returns what is needed to create a pool", c -> poolInfo());
        pool.get(READ, "/ui-api/crush_rule/info", "Returns what is needed to create a CRUSH rule", c -> ruleInfo());
        pool.get(
                READ,
                "/ui-api/erasure_code_profile/info",
                "Returns what is needed to create a profile",
                c -> profileInfo());
    }

    private Object modules() {
        Set<String> enabled = manager.state().mgrMap().modules();
        List<Object> all = new ArrayList<>();
        MgrModuleNames.ALWAYS_ON.forEach(m -> all.add(module(m, true, true)));
        enabled.forEach(m -> all.add(module(m, true, false)));
        MgrModuleNames.OPTIONAL.stream()
                .filter(m -> !enabled.contains(m))
                .forEach(m -> all.add(module(m, false, false)));
        return all;
    }

    private static Json module(String name, boolean enabled, boolean alwaysOn) {
        return Json.object()
                .put("name", name)
                .put("enabled", enabled)
                .put("always_on", alwaysOn)
                .put("options", Json.object());
    }

    /** Returns the options that are set for a module, and the defaults of all others. */
    private Object moduleOptions(ApiCall call) {
        String start = "mgr/" + call.text("name") + "/";
        Json values = Json.object();
        for (Option option : OptionTable.sorted()) {
            if (option.name().startsWith(start)) {
                values.put(
                        option.name().substring(start.length()),
                        OptionHelpFormatter.json(option.type(), option.defaultValue()));
            }
        }
        for (MonitorStateSnapshot.CentralConfigValue set : manager.state().options()) {
            String name = set.name();
            if (name.startsWith(start)) {
                values.put(name.substring(start.length()), set.value());
            }
        }
        return values;
    }

    /** Returns the nodes of {@code osd tree}. */
    private static List<Object> nodes(OsdMap map) {
        OsdTree tree = new OsdTree(map, null, null);
        return Json.list(tree.nodes(), node -> Json.written(f -> tree.dump(node, f)));
    }

    private Json poolInfo() {
        OsdMap map = manager.state().osdMap();
        CrushMap crush = map.crushMap();
        Map<String, List<String>> byRule = new LinkedHashMap<>();
        Map<String, List<String>> byProfile = new LinkedHashMap<>();
        map.pools().forEach((id, pool) -> {
            String name = String.valueOf(map.poolName(id));
            byRule.computeIfAbsent(PoolRoutes.ruleName(map, pool), r -> new ArrayList<>())
                    .add(name);
            byProfile
                    .computeIfAbsent(pool.erasureCodeProfile(), p -> new ArrayList<>())
                    .add(name);
        });
        List<Object> replicated = new ArrayList<>();
        List<Object> erasure = new ArrayList<>();
        for (int number : crush.ruleNames().keySet()) {
            Rule rule = crush.rule(number);
            (rule != null && rule.type() == Rule.ERASURE ? erasure : replicated).add(PoolRoutes.rule(crush, number));
        }
        return Json.object()
                .put("pool_names", map.poolNames().values())
                .put("used_rules", CommandOutputFormats.object(byRule))
                .put("used_profiles", CommandOutputFormats.object(byProfile))
                .put("crush_rules_replicated", replicated)
                .put("crush_rules_erasure", erasure)
                .put("is_all_bluestore", false)
                .put("osd_count", map.numOsds())
                .put("bluestore_compression_algorithm", "snappy")
                .put("compression_algorithms", List.of("snappy", "zlib", "zstd", "lz4"))
                .put("compression_modes", List.of("none", "passive", "aggressive", "force"))
                .put("pg_autoscale_default_mode", "on")
                .put("pg_autoscale_modes", List.of("off", "warn", "on"))
                .put("erasure_code_profiles", PoolRoutes.profiles(map))
                .put("nodes", nodes(map));
    }

    private Json ruleInfo() {
        OsdMap map = manager.state().osdMap();
        CrushMap crush = map.crushMap();
        List<Integer> roots = new ArrayList<>();
        for (CrushTree.Node node : new OsdTree(map, null, null).nodes()) {
            Bucket bucket = node.isBucket() ? crush.bucket(node.id()) : null;
            if (bucket != null && "root".equals(crush.typeName(bucket.type()))) {
                roots.add(node.id());
            }
        }
        return Json.object()
                .put("names", crush.ruleNames().values())
                .put("nodes", nodes(map))
                .put("roots", roots);
    }

    private Json profileInfo() {
        OsdMap map = manager.state().osdMap();
        return Json.object()
                .put("plugins", List.of("jerasure", "isa", "lrc", "shec", "clay"))
                .put("directory", "")
                .put("nodes", nodes(map))
                .put("names", map.erasureCodeProfiles().keySet());
    }
}
