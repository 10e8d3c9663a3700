package io.spirula.tools.rgwadmin;

import io.spirula.tools.CommandFailed;
import io.spirula.tools.cli.CephStyleParser;
import io.spirula.tools.cli.HelpTable;
import io.spirula.tools.cli.SpellingSuggestions;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The commands of {@code radosgw-admin}, with the parsing, help and shell completion that follow from their
 * declarations. They are not picocli's subcommands, because their options may precede their words, and because the
 * models of all of them would take longer to build than a command runs.
 */
final class AdminCommands {

    /** {@link io.spirula.common.config.CommonOptions} takes most of these from a command line before it is parsed. */
    private static final String OF_ALL = "--conf --mon-host --name --id --keyring --cluster --connect-timeout "
            + AdminCommand.OF_ALL + " " + AdminCommand.OF_ZONE + " --version --help";

    /** Matches Ceph's commands for the logs and markers of its multisite replication, which Spirula does not have. */
    private static final Pattern OF_SYNC_LOGS = Pattern.compile(
            "(data sync|metadata sync|sync error|bilog|datalog|mdlog|bucket sync (init|run|markers))( .*)?");

    /** A command line whose options are told apart from its other words, among which are the unknown options. */
    private record Line(List<String> words, Map<AdminOption, String> options) {
        static Line of(List<String> args) {
            CommandSpec spec = CommandSpec.create().interpolateVariables(false);
            spec.parser().unmatchedArgumentsAllowed(true);
            Map<AdminOption, OptionSpec> mentioned = new EnumMap<>(AdminOption.class);
            for (String word : args) {
                AdminOption option = AdminOption.in(word);
                if (option != null) {
                    mentioned.computeIfAbsent(option, AdminOption::spec);
                }
            }
            mentioned.values().forEach(spec::addOption);
            List<String> words;
            try {
                words = new CephStyleParser(spec).greedy().parse(args).unmatched();
            } catch (CommandFailed e) { // Unlike Ceph's map tools, this program prints no empty line after the message.
                throw new CommandFailed(String.valueOf(e.getMessage()).strip());
            }
            Map<AdminOption, String> options = new EnumMap<>(AdminOption.class);
            mentioned.forEach((option, model) -> {
                if (model.getValue() instanceof String value) {
                    options.put(option, value);
                }
            });
            return new Line(words, options);
        }
    }

    private final SortedMap<String, AdminCommand> byName = new TreeMap<>();

    /** Declares a command by an example, which consists of its name and of options that it takes. */
    AdminCommand add(String example, String summary) {
        AdminCommand command = new AdminCommand(example, summary);
        byName.put(command.name(), command);
        return command;
    }

    /** Returns the commands whose names begin with some words, and have more. */
    Collection<AdminCommand> below(List<String> words) {
        String prefix = words.isEmpty() ? "" : String.join(" ", words) + " ";
        return byName.subMap(prefix, prefix + Character.MAX_VALUE).values();
    }

    /** Returns the command with whose name some words begin. No name is the beginning of another. */
    private Optional<AdminCommand> named(List<String> words) {
        return byName.values().stream()
                .filter(command ->
                        Collections.indexOfSubList(words, List.of(command.name().split(" "))) == 0)
                .findAny();
    }

    /** Parses the arguments that are left after Ceph's common options. */
    AdminArguments parse(List<String> args) {
        Line line = Line.of(args);
        for (String word : line.words) {
            if (word.startsWith("-")) {
                throw CommandFailed.invalid("ERROR: invalid flag " + word.split("=", 2)[0]);
            }
        }
        Map<AdminOption, String> given = new EnumMap<>(line.options);
        given.replaceAll(AdminOption::canonical);
        if ("".equals(given.get(AdminOption.UID))) {
            throw new CommandFailed("no value for uid");
        }
        if (given.containsKey(AdminOption.ACCESS_KEY) && "true".equals(given.get(AdminOption.GEN_ACCESS_KEY))) {
            throw CommandFailed.invalid("ERROR: key parameter conflict, --access-key & --gen-access-key");
        }
        if (given.containsKey(AdminOption.SECRET_KEY) && "true".equals(given.get(AdminOption.GEN_SECRET))) {
            throw CommandFailed.invalid("ERROR: key parameter conflict, --secret & --gen-secret");
        }
        if (!List.of("", "json", "xml").contains(given.getOrDefault(AdminOption.FORMAT, ""))) {
            throw new CommandFailed("unrecognized format: " + given.get(AdminOption.FORMAT));
        }
        AdminCommand command = named(line.words).orElseThrow(() -> new CommandFailed(unknown(line.words)));
        List<String> rest = line.words.subList(command.name().split(" ").length, line.words.size());
        return new AdminArguments(command, command.accept(rest, given));
    }

    private String unknown(List<String> words) {
        if (OF_SYNC_LOGS.matcher(String.join(" ", words)).matches()) {
            return "ERROR: the replication has nothing to start or trim here: 'sync status' shows what waits and why,"
                    + " and 'sync verify BUCKET' compares the zones";
        }
        Optional<String> suggestion = SpellingSuggestions.suggestion(words, byName.keySet());
        if (suggestion.isPresent()) {
            return "ERROR: no command '" + String.join(" ", words) + "'; " + suggestion.get();
        }
        int known = 0;
        while (known < words.size() && !below(words.subList(0, known + 1)).isEmpty()) {
            known++;
        }
        int depth = known;
        List<String> next = below(words.subList(0, depth)).stream()
                .map(command -> command.name().split(" ")[depth])
                .distinct()
                .toList();
        String problem = known < words.size() ? "Unrecognized argument: '" + words.get(known) + "'" : "Unknown command";
        return "ERROR: " + problem + "\nExpected one of the following:\n  " + String.join("\n  ", next);
    }

    /** Returns the table from which the help and the shell's completion follow. */
    HelpTable table() {
        HelpTable table = new HelpTable("radosgw-admin", "usage: radosgw-admin COMMAND [OPTION...]\n\nCommands:");
        byName.values().forEach(command -> table.add(command.help()));
        List<AdminOption> common = AdminOption.allIn(OF_ALL);
        for (AdminOption option : AdminOption.values()) {
            table.add(option.help(), common.contains(option));
        }
        return table;
    }
}
