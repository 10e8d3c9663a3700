package io.spirula.mgr.dashboard;

import static io.spirula.common.admin.http.CallEffect.CHANGE;
import static io.spirula.common.admin.http.CallEffect.READ;
import static io.spirula.mgr.dashboard.RouteParameter.Type.ARRAY;
import static io.spirula.mgr.dashboard.RouteParameter.Type.BOOLEAN;
import static io.spirula.mgr.dashboard.RouteParameter.Type.STRING;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.admin.OptionHelpFormatter;
import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.admin.http.ApiError;
import io.spirula.common.command.Json;
import io.spirula.common.config.InvalidOptionValue;
import io.spirula.common.config.Option;
import io.spirula.common.config.OptionTable;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.mgr.dashboard.account.Role.SecurityScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The REST endpoints for hosts and configuration options. Sources: dashboard/controllers/host.py,
 * cluster_configuration.py.
 */
record HostAndConfigRoutes(HttpToManagerBridge manager, HostInventory hosts) {
    private static final List<String> SECTIONS = List.of("global", "mon", "mgr", "osd", "mds", "client");
    private static final RouteParameter HOST = RouteParameter.required("hostname", STRING, "the name of a host");
    private static final RouteParameter NAME = RouteParameter.required("name", STRING, "the name of an option");

    void register(RouteTable routes) {
        RouteTable.Section ofHosts = routes.in(SecurityScope.HOSTS);
        RouteTable.Section options = routes.in(SecurityScope.CONFIG_OPT);
        ofHosts.get(READ, "/api/host", "Lists the hosts with their daemons", c -> manager.read(this::list))
                .optional("sources", STRING, "ignored")
                .optional("facts", BOOLEAN, "ignored");
        ofHosts.get(
                READ,
                "/api/host/{hostname}",
                "Returns one host",
                c -> manager.read(() -> host(c.text("hostname"))),
                HOST);
        ofHosts.get(READ, "/api/host/{hostname}/devices", "Lists the devices of a host", c -> List.of(), HOST);
        options.get(READ, "/api/cluster_conf", "Lists all options with their values", this::allOptions)
                .optional("used", BOOLEAN, "true for only the options that Spirula reads");
        options.get(READ, "/api/cluster_conf/filter", "Lists some options with their values", this::filter)
                .required("names", STRING, "names of options, separated by commas");
        options.get(
                READ,
                "/api/cluster_conf/{name}",
                "Returns one option",
                c -> options(List.of(option(c.text("name")))).getFirst(),
                NAME);
        options.post(
                        CHANGE,
                        "/api/cluster_conf",
                        "Sets an option in the given sections, and removes it from all others",
                        this::set,
                        NAME)
                .required("value", ARRAY, "objects with section and value");
        options.delete(CHANGE, "/api/cluster_conf/{name}", "Removes an option from a section", this::remove, NAME)
                .required("section", STRING, "such as global or osd.3");
    }

    private List<Object> list() {
        return Json.list(hosts.daemons().keySet(), this::host);
    }

    private Json host(String name) {
        List<HostInventory.Daemon> daemons = hosts.daemons().get(name);
        if (daemons == null) {
            throw ApiError.notFound("there is no host " + name);
        }
        List<Object> services =
                Json.list(daemons, d -> Json.object().put("type", d.type()).put("id", d.id()));
        return Json.object()
                .put("hostname", name)
                .put("ceph_version", ReportedCephVersion.LONG)
                .put("services", services)
                .put("addr", "")
                .put("labels", List.of())
                .put("sources", Json.object().put("ceph", true).put("orchestrator", false))
                .put("status", "");
    }

    private static Option option(String name) {
        Option option = OptionTable.find(name);
        if (option == null) {
            throw ApiError.notFound("there is no option " + name);
        }
        return option;
    }

    private List<Json> allOptions(ApiCall call) {
        return options(OptionTable.sorted().stream()
                .filter(option -> !call.flag("used") || !option.description().isEmpty())
                .toList());
    }

    private List<Json> options(Iterable<Option> wanted) {
        Map<String, List<Object>> values = new HashMap<>();
        for (MonitorStateSnapshot.CentralConfigValue set : manager.state().options()) {
            values.computeIfAbsent(set.name(), n -> new ArrayList<>())
                    .add(Json.object().put("section", set.section()).put("value", set.value()));
        }
        String fsid = manager.state().monMap().fsid().toString();
        values.put("fsid", List.of(Json.object().put("section", "mgr").put("value", fsid)));
        List<Json> all = new ArrayList<>();
        for (Option option : wanted) {
            Json json = OptionHelpFormatter.json(option);
            List<Object> set = values.get(option.name());
            all.add(set == null ? json : json.put("value", set).put("source", "mon"));
        }
        return all;
    }

    private Object filter(ApiCall call) {
        List<Option> found = Stream.of(call.text("names").split(","))
                .map(OptionTable::find)
                .filter(Objects::nonNull)
                .toList();
        if (found.isEmpty()) {
            throw ApiError.notFound("there is none of the options " + call.text("names"));
        }
        return options(found);
    }

    private @Nullable Object set(ApiCall call) {
        Option option = option(call.text("name"));
        String name = option.name();
        Map<String, String> values = new HashMap<>();
        for (JsonNode one : call.get("value")) {
            if (!SECTIONS.contains(one.path("section").asText())) {
                throw ApiError.badRequest("'section' must be one of " + String.join(", ", SECTIONS));
            }
            if (one.hasNonNull("value")) {
                values.put(
                        one.path("section").asText(),
                        checked(option, one.path("value").asText()));
            }
        }
        for (String section : SECTIONS) {
            if (values.containsKey(section)) {
                manager.change(call, "config set", "who", section, "name", name, "value", values.get(section));
            } else {
                manager.change(call, "config rm", "who", section, "name", name);
            }
        }
        return null;
    }

    private static String checked(Option option, String value) {
        try {
            option.normalized(value);
            return value;
        } catch (InvalidOptionValue e) {
            throw ApiError.badRequest(option.name() + ": " + e.text());
        }
    }

    private @Nullable Object remove(ApiCall call) {
        String name = option(call.text("name")).name();
        return manager.change(call, "config rm", "who", call.text("section"), "name", name);
    }
}
