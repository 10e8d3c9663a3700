package io.spirula.mon.config;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orInvalid;
import static io.spirula.common.command.CommandPreconditions.orMissing;

import io.spirula.common.admin.OptionHelpFormatter;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.config.InvalidOptionValue;
import io.spirula.common.config.Option;
import io.spirula.common.config.OptionSupportCheck;
import io.spirula.common.config.OptionTable;
import io.spirula.common.config.OptionType;
import io.spirula.common.format.TextTable;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * The commands of {@code ceph config}, which manage the central configuration. Replies follow Ceph's
 * mon/ConfigMonitor.cc.
 */
public record ConfigCommands(ConfigService config, Supplier<MonMap> monMap) {
    public void register(CommandCatalog commands) {
        commands.on("config set", this::set);
        commands.on("config rm", this::remove);
        commands.on("config get", this::get);
        commands.on("config dump", this::dump);
        commands.on("config help", this::help);
        commands.on("config ls", this::list);
        commands.on("config generate-minimal-conf", this::minimalConf);
    }

    private static ConfigSectionAndMask target(CommandInvocation call) {
        String who = call.string("who");
        return orInvalid(ConfigSectionAndMask.parse(who), "unrecognized config target '" + who + "'");
    }

    private static String option(CommandInvocation call, String argument) {
        return call.string(argument).replace(' ', '_');
    }

    private CommandHandlerResult set(CommandInvocation call) {
        String name = option(call, "name");
        String value = call.string("value");
        String refusal = OptionSupportCheck.refusal(name, value);
        if (!call.flag("force")) {
            if (refusal != null) {
                return CommandHandlerResult.refused(
                        Errno.EOPNOTSUPP, refusal + " (--force stores it for upstream daemons)");
            }
            Option option = orInvalid(OptionTable.find(name), "unrecognized config option '" + name + "'");
            try {
                value = option.normalized(value);
            } catch (InvalidOptionValue e) {
                return CommandHandlerResult.refused(e.errno(), "error parsing value: " + e.text());
            }
            invalidIf(option.isNoMonUpdate(), name + " is special and cannot be stored by the mon");
        }
        ConfigSectionAndMask target = target(call);
        config.put(ConfigService.key(target, name), value);

        // Upstream Ceph silently accepts a target that matches no daemon, and scripts rely on that.
        ConfigSectionAndMask meant = target.corrected();
        String remark = refusal == null ? OptionSupportCheck.remark(name) : refusal;
        return CommandHandlerResult.committed(
                meant.equals(target) ? remark : target + " matches no daemon; did you mean " + meant + "?");
    }

    private CommandHandlerResult remove(CommandInvocation call) {
        config.remove(ConfigService.key(target(call), option(call, "name")));
        return CommandHandlerResult.committed("");
    }

    private static EntityName entity(CommandInvocation call) {
        String who = call.string("who");
        try {
            return EntityName.parse(who.contains(".") ? who : who + ".");
        } catch (IllegalArgumentException e) {
            throw new CommandException(Errno.EINVAL, "unrecognized entity '" + who + "'");
        }
    }

    private CommandHandlerResult get(CommandInvocation call) {
        EntityName name = entity(call);
        NavigableMap<String, ConfigService.OptionEntry> set = config.effective(name, "");
        set.replaceAll((option, entry) -> entry.shownTo(call));
        if (call.has("key")) {
            return CommandHandlerResult.output(value(name, option(call, "key"), set) + "\n");
        }
        if (call.format().equals("plain")) {
            TextTable table = table();
            set.forEach((option, e) -> table.row(row("", e)));
            return CommandHandlerResult.output(table.toString());
        }
        Json all = Json.object();
        set.forEach((option, e) -> all.put(
                option,
                Json.object()
                        .put("value", e.value())
                        .put("section", e.target().section())
                        .put("mask", mask(Json.object(), e.target()))
                        .put("can_update_at_runtime", isUpdatable(option))));
        return Json.answer(call, all);
    }

    private String value(EntityName name, String key, NavigableMap<String, ConfigService.OptionEntry> set) {
        if (key.equals("fsid")) {
            return monMap.get().fsid().toString();
        }
        ConfigService.OptionEntry entry = set.get(key);
        if (entry != null) {
            return entry.value();
        }
        Option option = orMissing(OptionTable.find(key), "unrecognized key '" + key + "'");
        return ClientOptions.defaultsFor(name).getOrDefault(key, option.defaultFor(name.type() != EntityType.CLIENT));
    }

    private static TextTable table() {
        return new TextTable("WHO", "MASK", "LEVEL", "OPTION", "VALUE", "RO");
    }

    private static List<String> row(String indent, ConfigService.OptionEntry e) {
        Option option = OptionTable.find(e.option());
        return List.of(
                indent + e.target().section(),
                e.target().mask(),
                option == null ? "unknown" : option.level(),
                e.option(),
                e.value(),
                isUpdatable(e.option()) ? "" : "*");
    }

    private static boolean isUpdatable(String name) {
        Option option = OptionTable.find(name);
        return option != null && option.canUpdateAtRuntime();
    }

    private static Json mask(Json json, ConfigSectionAndMask target) {
        if (!target.locationType().isEmpty()) {
            json.put("location_type", target.locationType()).put("location_value", target.locationValue());
        }
        if (!target.deviceClass().isEmpty()) {
            json.put("device_class", target.deviceClass());
        }
        return json;
    }

    /**
     * Returns all entries in the order of {@code config dump}: section global, then each type with its entities. Within
     * a section they are ordered by option.
     */
    private List<ConfigService.OptionEntry> inOrder(CommandInvocation call) {
        List<String> types = List.of("global", "mon", "mgr", "osd", "mds", "client");
        ToIntFunction<ConfigService.OptionEntry> type =
                e -> types.indexOf(e.target().section().split("\\.", 2)[0]);
        return config.entries().values().stream()
                .filter(e -> type.applyAsInt(e) >= 0)
                .map(e -> e.shownTo(call))
                .sorted(Comparator.comparingInt(type)
                        .thenComparing(e -> e.target().section())
                        .thenComparing(ConfigService.OptionEntry::option))
                .toList();
    }

    private CommandHandlerResult dump(CommandInvocation call) {
        if (!call.format().equals("plain")) {
            return Json.answer(call, Json.list(inOrder(call), ConfigCommands::dumped));
        }
        TextTable table = table();
        for (ConfigService.OptionEntry e : inOrder(call)) {
            String section = e.target().section();
            table.row(row(section.equals("global") ? "" : section.contains(".") ? "    " : "  ", e));
        }
        return CommandHandlerResult.output(table.toString());
    }

    private static Json dumped(ConfigService.OptionEntry e) {
        Option option = OptionTable.find(e.option());
        return mask(
                Json.object()
                        .put("section", e.target().section())
                        .put("name", e.option())
                        .put("value", e.value())
                        .put("level", option == null ? "unknown" : option.level())
                        .put("can_update_at_runtime", isUpdatable(e.option()))
                        .put("mask", e.target().mask()),
                e.target());
    }

    private CommandHandlerResult help(CommandInvocation call) {
        Option option = orMissing(OptionTable.find(option(call, "key")), "");
        return CommandOutputFormats.of(
                call, () -> OptionHelpFormatter.text(option), () -> OptionHelpFormatter.json(option));
    }

    private CommandHandlerResult list(CommandInvocation call) {
        List<String> names = OptionTable.all().stream()
                .filter(o -> o.type() != OptionType.LEVELS)
                .map(Option::name)
                .toList();
        return CommandOutputFormats.lines(call, names);
    }

    private CommandHandlerResult minimalConf(CommandInvocation call) {
        MonMap map = monMap.get();
        List<String> hosts = map.monitors().values().stream()
                .map(m -> "[" + CommandOutputFormats.joined(m.addrs().list()) + "]")
                .toList();
        return CommandHandlerResult.output("# minimal ceph.conf for " + map.fsid() + "\n[global]\n\tfsid = "
                + map.fsid() + "\n\tmon_host = " + String.join(" ", hosts) + "\n");
    }
}
