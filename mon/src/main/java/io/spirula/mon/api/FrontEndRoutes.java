package io.spirula.mon.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.common.admin.OptionDescription;
import io.spirula.common.command.Json;
import io.spirula.common.config.Option;
import io.spirula.common.config.OptionTable;
import io.spirula.mon.api.account.Role.Scope;
import java.util.ArrayList;
import java.util.List;

/**
 * The routes that the front end of Ceph's dashboard needs in addition, so that it runs on this API. Most say that a
 * feature is absent. Sources: dashboard/controllers, dashboard/plugins.
 */
record FrontEndRoutes(MonitorAccess monitor, PoolRoutes pools) {
    void register(Routes routes) {
        Json features = Json.object();
        List.of("rbd", "mirroring", "iscsi", "cephfs", "rgw", "nfs").forEach(f -> features.put(f, false));
        Json passwords = Json.object()
                .put("user_pwd_expiration_span", 0)
                .put("user_pwd_expiration_warning_1", 10)
                .put("user_pwd_expiration_warning_2", 5)
                .put("pwd_policy_enabled", true)
                .put("pwd_policy_min_length", 8);
        Json noOrchestrator = Json.object()
                .put("available", false)
                .put("message", "there is no orchestrator")
                .put("features", Json.object());
        Parameter name = Parameter.required("name", Parameter.Type.STRING, "the name of a setting or a module");
        Routes forUsers = routes.forUsers();
        Routes options = routes.in(Scope.CONFIG_OPT);
        Routes pool = routes.in(Scope.POOL);
        forUsers.get(
                "/api/settings/{name}",
                "Returns the address of another program that Ceph's dashboard shows; there is none",
                c -> Json.object()
                        .put("name", c.text("name"))
                        .put("default", "")
                        .put("type", "str")
                        .put("value", ""),
                name);
        forUsers.get("/api/prometheus/notifications", "Lists alerts; Prometheus sends none to this API", c -> List.of())
                .optional("from", Parameter.Type.STRING, "ignored");
        options.get("/api/mgr/module", "Lists the manager's modules", c -> modules());
        options.get(
                "/api/mgr/module/{name}", "Returns the options of a module of the manager", this::moduleOptions, name);
        routes.post("/ui-api/logging/js-error", "Takes an error of the front end, which is not kept", c -> null)
                .optional(Parameter.OTHERS, Parameter.Type.STRING, "the error");
        forUsers.get("/api/feature_toggles", "Lists the optional parts of Ceph's dashboard", c -> features);
        forUsers.get("/ui-api/standard_settings", "Returns the rules for passwords", c -> passwords);
        forUsers.get("/ui-api/orchestrator/status", "Returns the state of the orchestrator", c -> noOrchestrator);
        routes.get("/ui-api/motd", "Returns the message of the day", c -> null);
        routes.get("/ui-api/login/custom_banner", "Returns the text of the login page", c -> "");
        routes.get("/ui-api/langs", "Lists the languages", c -> List.of("en-US"));
        routes.in(Scope.HOSTS).get("/ui-api/host/labels", "Lists the labels of hosts", c -> List.of());
        pool.get("/ui-api/pool/info", "Returns what is needed to create a pool", c -> poolInfo());
        pool.get("/ui-api/crush_rule/info", "Returns what is needed to create a CRUSH rule", c -> ruleInfo());
        pool.get("/ui-api/erasure_code_profile/info", "Returns what is needed to create a profile", c -> profileInfo());
    }

    private Object modules() {
        JsonNode modules = monitor.ask("mgr module ls");
        List<Object> all = new ArrayList<>();
        modules.path("always_on_modules").forEach(m -> all.add(module(m.asText(), true, true)));
        modules.path("enabled_modules").forEach(m -> all.add(module(m.asText(), true, false)));
        modules.path("disabled_modules")
                .forEach(m -> all.add(module(m.path("name").asText(), false, false)));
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
                        OptionDescription.json(option.type(), option.defaultValue()));
            }
        }
        for (JsonNode set : monitor.ask("config dump")) {
            String name = set.path("name").asText();
            if (name.startsWith(start)) {
                values.put(name.substring(start.length()), set.path("value").asText());
            }
        }
        return values;
    }

    private JsonNode nodes() {
        return monitor.ask("osd tree").path("nodes");
    }

    private Object poolInfo() {
        ObjectNode info = JsonNodeFactory.instance.objectNode();
        ArrayNode names = info.putArray("pool_names");
        ObjectNode usedRules = info.putObject("used_rules");
        ObjectNode usedProfiles = info.putObject("used_profiles");
        for (JsonNode pool : pools.pools(false)) {
            String name = pool.path("pool_name").asText();
            names.add(name);
            usedRules.withArray(pointer(pool.path("crush_rule").asText())).add(name);
            usedProfiles
                    .withArray(pointer(pool.path("erasure_code_profile").asText()))
                    .add(name);
        }
        ArrayNode replicated = info.putArray("crush_rules_replicated");
        ArrayNode erasure = info.putArray("crush_rules_erasure");
        monitor.ask("osd crush rule dump")
                .forEach(rule -> (rule.path("type").asInt() == 3 ? erasure : replicated).add(rule));
        info.put("is_all_bluestore", false);
        info.put("osd_count", monitor.ask("osd ls").size());
        info.put("bluestore_compression_algorithm", "snappy");
        info.putArray("compression_algorithms")
                .add("snappy")
                .add("zlib")
                .add("zstd")
                .add("lz4");
        info.putArray("compression_modes")
                .add("none")
                .add("passive")
                .add("aggressive")
                .add("force");
        info.put("pg_autoscale_default_mode", "on");
        info.putArray("pg_autoscale_modes").add("off").add("warn").add("on");
        info.set("erasure_code_profiles", pools.allProfiles());
        info.set("nodes", nodes());
        return info;
    }

    /** Returns the JSON pointer to a member. */
    private static String pointer(String name) {
        return "/" + name.replace("~", "~0").replace("/", "~1");
    }

    private Object ruleInfo() {
        List<Object> names = Json.list(monitor.ask("osd crush rule ls"), name -> name.asText());
        List<Object> roots = new ArrayList<>();
        JsonNode nodes = nodes();
        for (JsonNode node : nodes) {
            if (node.path("type").asText().equals("root")) {
                roots.add(node.path("id").asLong());
            }
        }
        return Json.object()
                .put("names", names)
                .put("nodes", Json.raw(nodes.toString()))
                .put("roots", roots);
    }

    private Object profileInfo() {
        List<Object> names =
                Json.list(pools.allProfiles(), profile -> profile.path("name").asText());
        return Json.object()
                .put("plugins", List.of("jerasure", "isa", "lrc", "shec", "clay"))
                .put("directory", "")
                .put("nodes", Json.raw(nodes().toString()))
                .put("names", names);
    }
}
