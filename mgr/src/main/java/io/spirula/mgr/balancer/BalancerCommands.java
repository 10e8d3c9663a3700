package io.spirula.mgr.balancer;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.config.MgrConf.MGR_BALANCER_CRUSH_COMPAT_METRICS;
import static io.spirula.common.config.MgrConf.MGR_BALANCER_POOL_IDS;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.maps.CephRelease;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpmapItem;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.stats.PgMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The commands of {@code ceph balancer}. Source of the answers: the manager's module balancer.
 *
 * @param config the manager's configuration
 */
public record BalancerCommands(
        Balancer balancer, ClusterView cluster, PgMap pgMap, LocalMonitorClient monitor, Config config) {
    private static final String OPTION = "mgr/balancer/";

    public void register(CommandCatalog commands) {
        commands.on("balancer mode", this::mode);
        commands.on("balancer on", c -> activate(true));
        commands.on("balancer off", c -> activate(false));
        commands.on("balancer pool add", this::addPools);
        commands.on("balancer pool rm", this::removePools);
        commands.on("balancer optimize", this::optimize);
        commands.on("balancer rm", c -> {
            balancer.remove(c.text("plan"));
            return CommandHandlerResult.text("");
        });
        commands.on("balancer reset", c -> {
            balancer.reset();
            return CommandHandlerResult.text("");
        });
        commands.on("balancer execute", this::execute);
        commands.on("balancer status", c -> CommandOutputFormats.indented(balancer.status()));
        commands.on("balancer pool ls", c -> listPools());
        commands.on("balancer eval", this::evaluate);
        // Ceph prints the details of the score in Python's notation. This prints only the score.
        commands.on("balancer eval-verbose", this::evaluate);
        commands.on("balancer show", c -> {
            plan(c);
            return CommandHandlerResult.output("upmap plan"); // Upstream Ceph prints no more for a single plan.
        });
        commands.on("balancer dump", this::dump);
        commands.on(
                "balancer ls",
                c -> CommandOutputFormats.indented(balancer.plans().keySet()));
    }

    private CommandHandlerResult setOption(String name, String value) {
        monitor.setOption("mgr", OPTION + name, value);
        return CommandHandlerResult.committed("");
    }

    private CommandHandlerResult mode(CommandInvocation call) {
        CephRelease oldest = cluster.osdMap().requireMinCompatClient();
        refuseIf(
                call.string("mode").equals("upmap") && !oldest.atLeast(CephRelease.LUMINOUS),
                Errno.EPERM,
                "min_compat_client \"" + oldest + "\" < \"luminous\", which is required for pg-upmap. Try \"ceph"
                        + " osd set-require-min-compat-client luminous\" before enabling this mode");
        return setOption("mode", call.string("mode"));
    }

    private CommandHandlerResult activate(boolean on) {
        return balancer.isActive() == on ? CommandHandlerResult.text("") : setOption("active", Boolean.toString(on));
    }

    private List<String> poolIds() {
        String ids = config.get(MGR_BALANCER_POOL_IDS);
        return ids.isEmpty() ? List.of() : List.of(ids.split(","));
    }

    private CommandHandlerResult listPools() {
        if (poolIds().isEmpty()) {
            return CommandHandlerResult.output("");
        }
        Map<Long, String> names = new TreeMap<>(cluster.osdMap().poolNames());
        names.keySet().removeIf(id -> !poolIds().contains(id.toString()));
        return CommandOutputFormats.indented(new TreeSet<>(names.values()));
    }

    private List<Long> ids(Collection<String> names, String refusal) {
        List<Long> ids = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (String name : names) {
            long id = cluster.osdMap().poolId(name);
            if (id < 0) {
                unknown.add("'" + name + "'");
            } else {
                ids.add(id);
            }
        }
        invalidIf(
                !unknown.isEmpty() && !refusal.isEmpty(),
                refusal.replace("%s", "[" + String.join(", ", unknown) + "]"));
        return ids;
    }

    private CommandHandlerResult addPools(CommandInvocation call) {
        TreeSet<String> all = new TreeSet<>(poolIds());
        ids(call.strings("pools"), "pool(s) %s not found").forEach(id -> all.add(id.toString()));
        return setOption("pool_ids", String.join(",", all));
    }

    private CommandHandlerResult removePools(CommandInvocation call) {
        TreeSet<String> all = new TreeSet<>(poolIds());
        ids(call.strings("pools"), "").forEach(id -> all.remove(id.toString()));
        return setOption("pool_ids", String.join(",", all));
    }

    private CommandHandlerResult evaluate(CommandInvocation call) {
        OsdMap map = cluster.osdMap();
        Collection<Long> pools = map.pools().keySet();
        String what = "current cluster";
        if (call.has("option")) {
            String option = call.string("option");
            Balancer.Plan plan = balancer.plans().get(option);
            long pool = map.poolId(option);
            if (plan != null) {
                what = "plan \"" + option + "\"";
                map = plan.map();
                pools = plan.pools().isEmpty() ? map.pools().keySet() : plan.pools();
            } else if (pool >= 0) {
                what = "pool \"" + option + "\"";
                pools = List.of(pool);
            } else {
                return CommandHandlerResult.refused(Errno.EINVAL, "option \"" + option + "\" not a plan or a pool");
            }
        }
        List<String> metrics =
                List.of(config.get(MGR_BALANCER_CRUSH_COMPAT_METRICS).split(","));
        double score = BalanceScore.of(map, pgMap, pools, metrics);
        return CommandHandlerResult.output(String.format(Locale.ROOT, "%s score %f (lower is better)\n", what, score));
    }

    private CommandHandlerResult optimize(CommandInvocation call) {
        invalidIf(balancer.isActive(), "Balancer enabled, disable to optimize manually");
        List<Long> pools = ids(call.strings("pools"), "pools %s not found");
        return balancer.optimize(call.string("plan"), pools);
    }

    private Balancer.Plan plan(CommandInvocation call) {
        call.require("plan");
        return orMissing(balancer.plans().get(call.text("plan")), "plan " + call.text("plan") + " not found");
    }

    private CommandHandlerResult execute(CommandInvocation call) {
        invalidIf(balancer.isActive(), "Balancer enabled, disable to execute a plan");
        balancer.execute(plan(call));
        balancer.remove(call.string("plan"));
        return CommandHandlerResult.committed("");
    }

    /** Shows a plan's changes in the form of an incremental OSD map. */
    private CommandHandlerResult dump(CommandInvocation call) {
        Balancer.Plan plan = plan(call);
        List<Object> removed = new ArrayList<>();
        List<Object> added = new ArrayList<>();
        plan.changes().forEach((pg, items) -> {
            if (items.isEmpty()) {
                removed.add(pg.toString());
            } else {
                added.add(entry(pg, items));
            }
        });
        return CommandOutputFormats.indented(Json.object()
                .put("epoch", plan.map().epoch() + 1)
                .put("new_pg_upmap_items", added)
                .put("old_pg_upmap_items", removed));
    }

    private static Json entry(PgId pg, List<UpmapItem> items) {
        List<Object> mappings =
                Json.list(items, i -> Json.object().put("from", i.from()).put("to", i.to()));
        return Json.object().put("mappings", mappings).put("pgid", pg.toString());
    }
}
