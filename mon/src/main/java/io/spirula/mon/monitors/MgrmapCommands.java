package io.spirula.mon.monitors;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.IgnoredCommandArguments;
import io.spirula.common.command.Json;
import io.spirula.common.maps.dump.ClusterMapJson;
import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.mgrlink.MgrModuleNames;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.Errno;
import io.spirula.mon.cluster.ManagerRoster;
import io.spirula.mon.mgrmap.MgrmapService;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.quorum.QuorumStatus;
import io.spirula.mon.service.DaemonMetadata;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The commands of {@code ceph mgr}, which show and change managers. Replies follow Ceph's mon/MgrMonitor.cc. */
public record MgrmapCommands(
        MonmapService monmap, MgrmapService mgrmap, Supplier<QuorumStatus> quorum, Map<String, String> metadata) {
    /** The metadata keys that only monitors report, because a manager has no store. */
    private static final List<String> OF_MONITORS =
            List.of("compression_algorithms", "device_ids", "device_paths", "devices");

    public void register(CommandCatalog commands) {
        commands.json("mgr stat", this::mgrStat);
        commands.on("mgr dump", this::mgrDump);
        commands.on("mgr fail", this::mgrFail);
        commands.on("mgr module enable", this::enable);
        commands.on("mgr module disable", this::disable);
        commands.json("mgr module ls", this::mgrModules);
        commands.json(
                "mgr services", c -> CommandOutputFormats.object(mgrmap.map().services()));
        commands.json("mgr metadata", this::mgrMetadata);
        commands.json(
                "mgr count-metadata", c -> DaemonMetadata.count(processes().values(), c.string("property")));
        commands.json("mgr versions", c -> DaemonMetadata.count(processes().values(), "ceph_version"));
    }

    private Map<String, Map<String, String>> processes() {
        return new ManagerRoster(monmap, mgrmap, quorum).metadata(metadata);
    }

    private Object mgrStat(CommandInvocation call) {
        MgrMap map = new ManagerRoster(monmap, mgrmap, quorum).map();
        return Json.object()
                .put("epoch", map.epoch())
                .put("available", map.available())
                .put("active_name", map.activeName())
                .put("num_standby", map.standbys().size());
    }

    private CommandHandlerResult mgrDump(CommandInvocation call) {
        long epoch = call.integer("epoch", 0);
        MgrMap map = epoch != 0 ? mgrmap.mapOf(epoch) : new ManagerRoster(monmap, mgrmap, quorum).map();
        return Json.answer(call, ClusterMapJson.dumped(orMissing(map, "there is no map for epoch " + epoch)::dump));
    }

    /**
     * Handles {@code mgr fail}. No failover is possible, because the active manager always runs in the leading
     * monitor's process. The same manager is only activated again.
     */
    private CommandHandlerResult mgrFail(CommandInvocation call) {
        MgrMap map = new ManagerRoster(monmap, mgrmap, quorum).map();
        String who = call.string("who", map.activeName());
        if (map.standbys().values().stream()
                .anyMatch(s -> who.equals(s.name()) || who.equals(Long.toString(s.gid())))) {
            return CommandHandlerResult.text(
                    "no effect in Spirula: mgr." + who + " is a standby while its monitor is in the quorum");
        }
        if (!who.equals(map.activeName()) && !who.equals(Long.toString(map.activeGid()))) {
            return CommandHandlerResult.text("Daemon not found '" + who + "', already failed?");
        }
        mgrmap.reactivate();
        return CommandHandlerResult.committed("");
    }

    private CommandHandlerResult enable(CommandInvocation call) {
        String module = module(call);
        MgrMap map = mgrmap.map();
        if (MgrModuleNames.ALWAYS_ON.contains(module)) {
            return CommandHandlerResult.text("module '" + module + "' is already enabled (always-on)");
        }
        if (map.modules().contains(module)) {
            return CommandHandlerResult.text("module '" + module + "' is already enabled");
        }
        boolean force = call.string("force").equals("--force");
        refuseIf(
                !MgrModuleNames.OPTIONAL.contains(module) && !force,
                Errno.ENOENT,
                "all mgr daemons do not support module '" + module + "', pass --force to force enablement");
        mgrmap.enable(module, true);
        boolean isIdle = !MgrModuleNames.OPTIONAL.contains(module) || MgrModuleNames.IDLE.contains(module);
        return IgnoredCommandArguments.withNotice(
                CommandHandlerResult.committed(""), isIdle ? List.of(module) : List.of());
    }

    private CommandHandlerResult disable(CommandInvocation call) {
        String module = module(call);
        invalidIf(MgrModuleNames.ALWAYS_ON.contains(module), "module '" + module + "' cannot be disabled (always-on)");
        if (!mgrmap.map().modules().contains(module)) {
            return CommandHandlerResult.text("module '" + module + "' is already disabled");
        }
        mgrmap.enable(module, false);
        return CommandHandlerResult.committed("");
    }

    private static String module(CommandInvocation call) {
        String module = call.string("module");
        invalidIf(module.isEmpty(), "a module has a name");
        return module;
    }

    private Object mgrModules(CommandInvocation call) {
        Set<String> enabled = mgrmap.map().modules();
        List<Json> disabled = MgrModuleNames.OPTIONAL.stream()
                .filter(m -> !enabled.contains(m))
                .map(m -> Json.object()
                        .put("name", m)
                        .put("can_run", true)
                        .put("error_string", "")
                        .put("module_options", Json.object()))
                .toList();
        return Json.object()
                .put("always_on_modules", MgrModuleNames.ALWAYS_ON)
                .put("enabled_modules", enabled)
                .put("disabled_modules", disabled);
    }

    private Object mgrMetadata(CommandInvocation call) {
        Map<String, Map<String, String>> all = processes();
        String who = call.string("who");
        return who.isEmpty()
                ? Json.list(all.entrySet(), one -> mgrMetadata(one.getKey(), one.getValue()))
                : mgrMetadata(who, orMissing(all.get(who), "mgr." + who + " does not exist"));
    }

    private Json mgrMetadata(String name, Map<String, String> ofProcess) {
        MgrMap map = mgrmap.map();
        MonMap monitors = monmap.map();
        Map<String, String> all = new TreeMap<>(ofProcess);
        all.keySet().removeAll(OF_MONITORS);
        EntityAddr addr = name.equals(map.activeName())
                ? map.activeAddrs().front()
                : monitors.monitor(monitors.ranks().indexOf(name)).addrs().front();
        all.put("addr", addr.host());
        all.put("addrs", addr.host() + ":0/" + Integer.toUnsignedString(addr.nonce()));
        return Json.object().put("name", name).putAll(CommandOutputFormats.object(all));
    }
}
