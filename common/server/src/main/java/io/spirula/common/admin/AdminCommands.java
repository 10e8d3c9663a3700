package io.spirula.common.admin;

import static io.spirula.common.command.Json.answer;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.config.InvalidOptionValue;
import io.spirula.common.config.Option;
import io.spirula.common.config.OptionSupportCheck;
import io.spirula.common.config.OptionTable;
import io.spirula.common.config.OptionType;
import io.spirula.common.metrics.PerfRegistry;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.types.Errno;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The administration commands that every daemon has: options, performance counters, version. Their answers follow
 * Ceph's common/ceph_context.cc and common/admin_socket.cc.
 */
public record AdminCommands(Config config, PerfRegistry counters, ThrottleLedger tenants) {

    public void register(CommandTable table) {
        about(table);
        options(table);
        String names = " name=logger,type=CephString,req=false name=counter,type=CephString,req=false";
        table.add("perf dump" + names, "dump perfcounters value", "", "r", this::perfDump);
        table.add("perf schema", "dump perfcounters schema", "", "r", c -> answer(c, Json.written(counters::schema)));
        // The former names of these commands, which old tools still use.
        table.add("perfcounters_dump", "", "", "r", this::perfDump);
        table.add("1", "", "", "r", this::perfDump);
        table.add("perfcounters_schema", "", "", "r", c -> answer(c, Json.written(counters::schema)));
        table.add("2", "", "", "r", c -> answer(c, Json.written(counters::schema)));
        table.add("dump_tenants", "show which tenants were throttled, and why", "", "r", this::dumpTenants);
        table.add("dump_mempools", "get mempool stats", "", "r", c -> answer(c, MempoolDump.dump()));
        table.add(
                "perf reset name=var,type=CephString",
                "perf reset <name>: perf reset all or one perfcounter name",
                "",
                "rw",
                this::perfReset);
    }

    private static void about(CommandTable table) {
        table.add(
                "0", "", "", "r", c -> CommandHandlerResult.output("2")); // The version of the admin socket's protocol.
        table.add("version", "get ceph version", "", "r", c -> answer(c, version()));
        table.add(
                "git_version",
                "get git sha1",
                "",
                "r",
                c -> answer(c, Json.object().put("git_version", ReportedCephVersion.COMMIT)));
        table.add("help", "list available commands", "", "r", c -> {
            Json all = Json.object();
            table.all().stream()
                    .map(CommandTable.Command::spec)
                    .filter(spec -> !spec.help().isEmpty())
                    .sorted(Comparator.comparing(CommandSpec::prefix))
                    .forEach(spec -> all.put(spec.prefix(), spec.help()));
            return answer(c, all);
        });
    }

    public static Json version() {
        return Json.object()
                .put("version", ReportedCephVersion.VERSION)
                .put("release", ReportedCephVersion.NAME)
                .put("release_type", "stable");
    }

    private void options(CommandTable table) {
        String option = " name=var,type=CephString";
        table.add("config show", "dump current config settings", "", "r", this::show);
        table.add(
                "config help name=var,type=CephString,req=false",
                "get config setting schema and descriptions",
                "",
                "r",
                this::help);
        table.add(
                "config set" + option + " name=val,type=CephString,n=N",
                "config set <field> <val> [<val> ...]: set a config variable",
                "",
                "rw",
                this::set);
        table.add("config unset" + option, "config unset <field>: unset a config variable", "", "rw", this::unset);
        table.add("config get" + option, "config get <field>: get the config value", "", "r", this::get);
        table.add("config diff", "dump diff of current config and default config", "", "r", c -> diff(c, ""));
        table.add(
                "config diff get" + option,
                "dump diff get <field>: dump diff of current and default config setting <field>",
                "",
                "r",
                c -> diff(c, known(c).name()));
        table.add(
                "injectargs name=injected_args,type=CephString,n=N",
                "inject configuration arguments into running daemon",
                "",
                "rw",
                this::inject);
    }

    /** Handles {@code config show}: lists all options with their current values. Ceph: md_config_t::show_config. */
    private CommandHandlerResult show(CommandInvocation call) {
        Json all = Json.object().put("name", config.name().toString()).put("cluster", config.cluster());
        OptionTable.sorted().forEach(option -> all.put(option.name(), config.value(option)));
        return answer(call, all);
    }

    /**
     * Handles {@code config diff}: lists an option's value in each configuration source. Covers the option
     * {@code only}, or, if that is empty, all options that any source sets.
     */
    private CommandHandlerResult diff(CommandInvocation call, String only) {
        Json diff = Json.object();
        for (Option option : OptionTable.sorted()) {
            Map<Config.Source, String> sources = config.sources(option);
            if (only.isEmpty() ? sources.size() > 1 : only.equals(option.name())) {
                OptionType type = option.type();
                Json one = Json.object();
                sources.forEach((source, value) -> one.put(source.toString(), OptionHelpFormatter.json(type, value)));
                diff.put(option.name(), one.put("final", OptionHelpFormatter.json(type, config.value(option))));
            }
        }
        return answer(call, Json.object().put("diff", diff));
    }

    private static Option known(CommandInvocation call) {
        return known(call, Errno.ENOENT, "error getting '" + call.string("var") + "'");
    }

    private static Option known(CommandInvocation call, int errno, String complaint) {
        Option option = OptionTable.find(call.string("var").replace('-', '_').replace(' ', '_'));
        if (option == null) {
            throw new CommandException(errno, because(complaint, errno));
        }
        return option;
    }

    private static String because(String complaint, int errno) {
        return complaint + ": (" + errno + ") " + Errno.textOf(errno);
    }

    private CommandHandlerResult get(CommandInvocation call) {
        int errno = call.string("var").isEmpty() ? Errno.EINVAL : Errno.ENOENT;
        Option option = known(call, errno, "error getting '" + call.string("var") + "'");
        return answer(call, Json.object().put(option.name(), config.value(option)));
    }

    private CommandHandlerResult help(CommandInvocation call) {
        if (!call.has("var")) {
            return answer(call, Json.object().put("options", Json.list(OptionTable.all(), OptionHelpFormatter::json)));
        }
        return answer(call, Json.object().put("option", OptionHelpFormatter.json(known(call))));
    }

    private CommandHandlerResult set(CommandInvocation call) {
        String value = String.join(" ", call.strings("val"));
        String what = "error setting '" + call.string("var") + "' to '" + value + "'";
        Option option = known(call, Errno.ENOENT, what);
        try {
            String text = apply(option, value);
            return answer(call, Json.object().put("success", text));
        } catch (InvalidOptionValue e) {
            return CommandHandlerResult.refused(
                    e.errno(), e.errno() == Errno.EOPNOTSUPP ? e.text() : because(what, e.errno()));
        }
    }

    /**
     * Sets a config option at run time, and returns the confirmation text for the reply, such as {@code name =
     * 'value'}.
     */
    private String apply(Option option, String value) {
        String normalized = config.settable(option, value);
        config.set(option.name(), normalized);
        String remark = OptionSupportCheck.remarkAtRuntime(option);
        return option.name() + " = '" + normalized + "' " + (remark.isEmpty() ? "" : "(" + remark + ") ");
    }

    private CommandHandlerResult unset(CommandInvocation call) {
        String what = "error unsetting '" + call.string("var") + "'";
        Option option = known(call, Errno.EINVAL, what);
        boolean was = config.sources(option).containsKey(Config.Source.OVERRIDE);
        config.set(option.name(), null);
        CommandHandlerResult done = answer(call, Json.object());
        return was ? done.withText(option.name() + " = '" + config.value(option) + "' ") : done;
    }

    /**
     * Handles {@code injectargs}: sets options that are written as on a command line, in one or several arguments. If
     * one is invalid, sets none.
     */
    private CommandHandlerResult inject(CommandInvocation call) {
        List<String> words = new ArrayList<>();
        call.strings("injected_args")
                .forEach(a -> words.addAll(List.of(a.strip().split("\\s+"))));
        List<Runnable> changes = new ArrayList<>();
        StringBuilder said = new StringBuilder();
        List<String> unknown = new ArrayList<>();
        for (int i = 0; i < words.size(); i++) {
            String word = withSwitchValue(
                    words.get(i), i + 1 == words.size() || words.get(i + 1).startsWith("-"));
            int equals = word.indexOf('=');
            String name = (equals < 0 ? word : word.substring(0, equals))
                    .replaceFirst("^--?", "")
                    .replace('-', '_');
            Option option = word.startsWith("-") ? OptionTable.find(name) : null;
            if (option == null || equals < 0 && i + 1 == words.size()) {
                unknown.add(word);
                continue;
            }
            String value = equals < 0 ? words.get(++i) : word.substring(equals + 1);
            try {
                config.settable(option, value);
            } catch (InvalidOptionValue e) {
                return CommandHandlerResult.refused(
                        e.errno(),
                        e.errno() == Errno.EOPNOTSUPP
                                ? e.text()
                                : "Parse error setting " + option.name() + " to '" + value + "' using injectargs ("
                                        + e.text() + ").\n");
            }
            changes.add(() -> said.append(apply(option, value)));
        }
        if (!unknown.isEmpty()) {
            return CommandHandlerResult.refused(
                    Errno.EINVAL, " failed to parse arguments: " + String.join(",", unknown) + "\n");
        }
        changes.forEach(Runnable::run);
        return answer(call, Json.object()).withText(said.toString());
    }

    /**
     * Rewrites {@code --name} to {@code --name=true} and {@code --no-name} to {@code --name=false} if it is a boolean
     * option without a value. Returns other words unchanged.
     */
    private static String withSwitchValue(String word, boolean noValueFollows) {
        String name = word.replaceFirst("^--(no[-_])?", "");
        Option option = word.startsWith("--") && noValueFollows ? OptionTable.find(name.replace('-', '_')) : null;
        return option != null && option.type() == OptionType.BOOL ? "--" + name + "=" + word.equals("--" + name) : word;
    }

    private CommandHandlerResult perfDump(CommandInvocation call) {
        return answer(
                call, Json.written(out -> counters.dump(call.string("logger", ""), call.string("counter", ""), out)));
    }

    private CommandHandlerResult perfReset(CommandInvocation call) {
        String name = call.string("var");
        return answer(
                call,
                counters.reset(name)
                        ? Json.object().put("success", "perf reset " + name)
                        : Json.object().put("error", "Not find: " + name));
    }

    private CommandHandlerResult dumpTenants(CommandInvocation call) {
        List<Object> rows = Json.list(
                tenants.recent(),
                row -> Json.object()
                        .put("tenant", row.tenant())
                        .put("reason", row.reason())
                        .put("effect", row.effect().label())
                        .put("count", row.count())
                        .put("paused_ms", row.paused().toMillis())
                        .put("seconds_ago", row.age().toSeconds()));
        return answer(call, Json.object().put("throttled", rows));
    }
}
