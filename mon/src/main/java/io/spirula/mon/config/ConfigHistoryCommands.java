package io.spirula.mon.config;

import static io.spirula.common.command.CommandPreconditions.invalidIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.InvalidOptionValue;
import io.spirula.common.config.Option;
import io.spirula.common.config.OptionSupportCheck;
import io.spirula.common.config.OptionTable;
import io.spirula.common.env.TextFile;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.types.Errno;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The commands that show the history of the central configuration, restore an earlier version, or import a
 * configuration file. Replies follow Ceph's mon/ConfigMonitor.cc.
 */
public record ConfigHistoryCommands(ConfigService config) {
    private static final int SHOWN = 10;
    private static final String NO_VERSION = "must specify a valid historical version to revert to; see 'ceph config"
            + " log' for a list of avialable configuration historical versions";

    public void register(CommandCatalog commands) {
        commands.on("config log", this::log);
        commands.on("config reset", this::reset);
        commands.on("config assimilate-conf", this::assimilate);
    }

    private CommandHandlerResult log(CommandInvocation call) {
        List<ConfigService.Revision> shown = new ArrayList<>();
        long count = call.integer("num", SHOWN);
        for (long v = config.version(); v > 0 && shown.size() < count; v--) {
            ConfigService.Revision revision = config.revision(v);
            if (revision != null) {
                shown.add(revision.shownTo(call));
            }
        }
        if (!call.format().equals("plain")) {
            return Json.answer(call, Json.list(shown, ConfigHistoryCommands::json));
        }
        StringBuilder out = new StringBuilder();
        for (ConfigService.Revision r : shown) {
            out.append("--- ").append(r.version()).append(" --- ").append(TimeFormats.iso(r.stamp()));
            out.append(" ---").append(r.description().isEmpty() ? "" : " " + r.description() + " ---");
            out.append('\n');
            for (ConfigService.OptionChange c : r.changes()) {
                line(out, "- ", c.key(), c.before());
                line(out, "+ ", c.key(), c.after());
            }
        }
        return CommandHandlerResult.output(out.toString());
    }

    private static void line(StringBuilder out, String sign, String key, @Nullable String value) {
        if (value != null) {
            out.append(sign).append(key).append(" = ").append(value).append('\n');
        }
    }

    private static Json json(ConfigService.Revision r) {
        return Json.object()
                .put("version", r.version())
                .put("timestamp", TimeFormats.iso(r.stamp()))
                .put("name", r.description())
                .put("changes", Json.list(r.changes(), c -> {
                    Json json = Json.object().put("name", c.key());
                    if (c.before() != null) {
                        json.put("previous_value", c.before());
                    }
                    if (c.after() != null) {
                        json.put("new_value", c.after());
                    }
                    return json;
                }));
    }

    private CommandHandlerResult reset(CommandInvocation call) {
        long to = call.integer("num", -1);
        invalidIf(to < 0 || to > config.version(), NO_VERSION);
        Map<String, Optional<String>> undone = new TreeMap<>();
        for (long v = config.version(); v > to; v--) {
            ConfigService.Revision revision = config.revision(v);
            if (revision != null) {
                revision.changes().forEach(c -> undone.put(c.key(), Optional.ofNullable(c.before())));
            }
        }
        if (undone.isEmpty()) {
            return CommandHandlerResult.text("");
        }
        config.describe("reset to " + to);
        undone.forEach((key, value) -> value.ifPresentOrElse(v -> config.put(key, v), () -> config.remove(key)));
        return CommandHandlerResult.committed("");
    }

    private CommandHandlerResult assimilate(CommandInvocation call) {
        CephConf file;
        try {
            file = CephConf.parse(call.inputText(TextFile.BYTES_MAX), "input");
        } catch (ConfigException e) {
            return CommandHandlerResult.refused(Errno.EINVAL, "can't parse the configuration: " + e.getMessage());
        }
        StringBuilder left = new StringBuilder();
        Set<String> remarks = new TreeSet<>();
        boolean changed = false;
        for (String section : file.sectionNames().stream().sorted().toList()) {
            ConfigSectionAndMask target = ConfigSectionAndMask.parse(section);
            boolean named = false;
            for (Map.Entry<String, String> e : new TreeMap<>(file.section(section)).entrySet()) {
                String refusal = OptionSupportCheck.refusal(e.getKey(), e.getValue());
                if (refusal != null) {
                    remarks.add(refusal);
                }
                String value = target == null || refusal != null ? null : storableValue(e.getKey(), e.getValue());
                String key = target == null ? "" : ConfigService.key(target, e.getKey());
                ConfigService.OptionEntry before = config.entries().get(key);
                if (value == null || before != null && !before.value().equals(value)) {
                    left.append(named ? "" : "\n[" + section + "]\n");
                    left.append("\t" + e.getKey() + " = " + e.getValue() + "\n");
                    named = true;
                } else if (before == null) {
                    config.put(key, value);
                    remarks.add(OptionSupportCheck.remark(e.getKey()));
                    changed = true;
                }
            }
        }
        remarks.remove("");
        String text = String.join("\n", remarks);
        return changed
                ? CommandHandlerResult.committed(text, io.spirula.common.encoding.Bytes.of(left.toString()))
                : CommandHandlerResult.output(left.toString()).withText(text);
    }

    /**
     * Returns the value of a file's option as the central configuration stores it, or null if the option must stay in
     * the file.
     */
    private static @Nullable String storableValue(String name, String value) {
        Option option = OptionTable.find(name);
        if (option == null || option.isLocal() || option.flags().contains("cluster_create")) {
            return null;
        }
        try {
            return option.normalized(value);
        } catch (InvalidOptionValue e) {
            return null;
        }
    }
}
