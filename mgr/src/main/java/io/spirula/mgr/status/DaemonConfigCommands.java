package io.spirula.mgr.status;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.admission.ConfigAccessPolicy;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.config.Option;
import io.spirula.common.config.OptionTable;
import io.spirula.common.format.TextTable;
import io.spirula.common.mgrlink.ReportedDaemonConfigs;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.ClusterView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The commands that show the configuration of running daemons ({@code ceph config show}). Daemons report it to the
 * manager. Source: mgr/DaemonServer.cc.
 *
 * @param here the configurations of the daemons in this process, which do not report them
 */
public record DaemonConfigCommands(ClusterView cluster, ReportedDaemonConfigs daemons, List<Config> here) {
    private static final int DEFAULT = 0;
    private static final List<String> SOURCES =
            List.of("default", "mon", "file", "env", "cmdline", "override", "final");

    public void register(CommandCatalog commands) {
        commands.on("config show", this::show);
        commands.on("config show-with-defaults", c -> table(c, withDefaults(state(c))));
    }

    private ReportedDaemonConfigs.ReportedConfig state(CommandInvocation call) {
        ReportedDaemonConfigs.ReportedConfig state = withSecrets(call);
        TreeMap<String, NavigableMap<Integer, String>> values = new TreeMap<>(state.values());
        values.replaceAll((option, levels) -> {
            TreeMap<Integer, String> shown = new TreeMap<>(levels);
            shown.replaceAll((level, value) -> ConfigAccessPolicy.shown(option, call, value));
            return shown;
        });
        TreeMap<String, String> ignored = new TreeMap<>(state.ignored());
        ignored.replaceAll((option, value) -> ConfigAccessPolicy.shown(option, call, value));
        return new ReportedDaemonConfigs.ReportedConfig(values, ignored);
    }

    private ReportedDaemonConfigs.ReportedConfig withSecrets(CommandInvocation call) {
        String who = call.string("who");
        for (Config config : here) {
            if (config.name().toString().equals(who)) {
                return withIgnored(
                        new ReportedDaemonConfigs.ReportedConfig(config.levels(), new TreeMap<>(config.ignored())));
            }
        }
        invalidIf(!isDaemonName(who), "invalid daemon name: use <type>.<id>");
        ReportedDaemonConfigs.ReportedConfig ofMonitor =
                cluster.state().monitorConfigs().get(who);
        ReportedDaemonConfigs.ReportedConfig state =
                orMissing(ofMonitor == null ? daemons.of(who) : ofMonitor, "no config state for daemon " + who);
        return withIgnored(state);
    }

    /** Returns whether a text has the form of a daemon's name, with any type. */
    public static boolean isDaemonName(String who) {
        return who.indexOf('.') > 0;
    }

    /**
     * Returns a daemon's reported configuration, extended by the options that the monitors have set but the daemon
     * ignores. Each of these is shown with the value that the daemon actually uses.
     */
    private static ReportedDaemonConfigs.ReportedConfig withIgnored(ReportedDaemonConfigs.ReportedConfig state) {
        TreeMap<String, NavigableMap<Integer, String>> all = new TreeMap<>(state.values());
        for (String name : state.ignored().keySet()) {
            Option option = OptionTable.find(name);
            if (option != null) {
                all.putIfAbsent(name, new TreeMap<>(Map.of(DEFAULT, option.defaultFor(true))));
            }
        }
        return new ReportedDaemonConfigs.ReportedConfig(all, state.ignored());
    }

    private CommandHandlerResult show(CommandInvocation call) {
        ReportedDaemonConfigs.ReportedConfig state = state(call);
        if (!call.has("key")) {
            return table(call, state);
        }
        String key = call.string("key");
        Option option = OptionTable.find(key);
        NavigableMap<Integer, String> levels = state.values().get(key);
        if (levels != null && !levels.isEmpty()) {
            return CommandHandlerResult.output(levels.lastEntry().getValue() + "\n");
        }
        refuseIf(levels == null && option == null, Errno.ENOENT, "");
        return CommandHandlerResult.output(
                (option != null && option.name().equals(key) ? option.defaultFor(true) : "") + "\n");
    }

    private static ReportedDaemonConfigs.ReportedConfig withDefaults(ReportedDaemonConfigs.ReportedConfig state) {
        TreeMap<String, NavigableMap<Integer, String>> all = new TreeMap<>();
        for (Option option : OptionTable.all()) {
            all.put(option.name(), new TreeMap<>(Map.of(DEFAULT, option.defaultFor(true))));
        }
        state.values().forEach((option, levels) -> {
            TreeMap<Integer, String> merged = new TreeMap<>(all.getOrDefault(option, Collections.emptyNavigableMap()));
            merged.putAll(levels);
            all.put(option, merged);
        });
        return new ReportedDaemonConfigs.ReportedConfig(all, state.ignored());
    }

    private static String source(int level) {
        return level >= 0 && level < SOURCES.size() ? SOURCES.get(level) : Integer.toString(level);
    }

    private static CommandHandlerResult table(CommandInvocation call, ReportedDaemonConfigs.ReportedConfig state) {

        TextTable table = new TextTable("NAME", "VALUE", "SOURCE", "OVERRIDES", "IGNORES");
        List<Object> rows = new ArrayList<>();
        state.values().forEach((option, levels) -> {
            if (levels.isEmpty()) {
                return;
            }
            Map.Entry<Integer, String> value = levels.lastEntry();
            TreeMap<Integer, String> weaker = new TreeMap<>(levels.headMap(value.getKey(), false));
            weaker.remove(DEFAULT);
            Set<Map.Entry<Integer, String>> overridden = weaker.descendingMap().entrySet();
            String ignored = state.ignored().get(option);
            String overrides = CommandOutputFormats.joined(
                    Json.list(overridden, e -> source(e.getKey()) + "[" + e.getValue() + "]"));
            table.row(
                    option,
                    value.getValue(),
                    source(value.getKey()),
                    overrides,
                    ignored == null ? "" : "mon[" + ignored + "]");
            Json row = Json.object()
                    .put("name", option)
                    .put("value", value.getValue())
                    .put("source", source(value.getKey()));
            if (!overridden.isEmpty()) {
                row.put("overrides", Json.list(overridden, e -> sourced(source(e.getKey()), e.getValue())));
            }
            if (ignored != null) {
                row.put("ignores", List.of(sourced("mon", ignored)));
            }
            rows.add(row);
        });
        return CommandOutputFormats.of(call, table::toString, () -> rows);
    }

    private static Json sourced(String source, String value) {
        return Json.object().put("source", source).put("value", value);
    }
}
