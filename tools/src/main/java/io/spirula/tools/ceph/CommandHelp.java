package io.spirula.tools.ceph;

import static java.util.stream.Collectors.joining;

import io.spirula.common.command.CommandSpec;
import io.spirula.common.types.Errno;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.cli.BestEffortClusterClient;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Prints the help for the monitors' commands: a single command with an example, or a list of commands. */
final class CommandHelp {
    /** Matches a line that is long enough to be broken, up to the next word or alternative. */
    private static final String FULL_LINE = ".{72,}?[ |]";

    /** The arguments of common commands whose signatures do not suggest a useful example. */
    private static final Map<String, String> EXAMPLES = Map.of(
            "auth caps", "client.anna mon 'allow r'",
            "config get", "osd osd_max_backfills",
            "config rm", "osd osd_max_backfills",
            "config set", "osd osd_max_backfills 2",
            "health mute", "OSD_DOWN 1h",
            "osd pool application enable", "mypool rbd",
            "osd pool create", "mypool 32",
            "osd set", "noout",
            "osd unset", "noout",
            "tell", "osd.0 version");

    private CommandHelp() {}

    /**
     * Prints the help for the commands that begin with the given words. A list of commands is fetched from the cluster
     * if it answers, because the cluster may know more commands than this tool.
     */
    static void print(List<String> words, BestEffortClusterClient cluster, PrintStream out) {
        if (words.isEmpty()) {
            CephHelp.basic(out);
        } else if (describe(BuiltInCommands.ALL, words, out)) {
            return;
        }
        List<CommandSignature> commands = cluster.ask((rados, config) ->
                        CephCommand.descriptions(new CommandRouter(rados, config), CommandTarget.MONITORS))
                .orElseGet(() -> BuiltInCommands.ALL);
        Optional<String> suggestion = TypedCommandResolver.suggestion(commands, words);
        if (suggestion.isPresent()) {
            throw new CommandFailed(Errno.EINVAL, suggestion.get());
        }
        if (!describe(commands, words, out)) {
            CephHelp.heading("Monitor commands:", out);
            CephHelp.extended(commands, words, out);
        }
    }

    /**
     * Prints the help for the command whose name is the longest prefix of the typed words. Returns false if no command
     * matches.
     */
    private static boolean describe(List<CommandSignature> commands, List<String> words, PrintStream out) {
        for (int count = words.size(); count > 0; count--) {
            String name = String.join(" ", words.subList(0, count));
            List<CommandSignature> named = commands.stream()
                    .filter(c -> !c.has(CommandSpec.OBSOLETE) && c.name().equals(name))
                    .toList();
            List<CommandSignature> below = commands.stream()
                    .filter(c -> c.isShown() && c.name().startsWith(name + " "))
                    .toList();
            if (!named.isEmpty()) {
                named.stream().map(CommandHelp::text).distinct().forEach(out::print);
                out.print(below.isEmpty() ? "" : "\nSee also:\n");
                below.forEach(c -> out.println("  ceph " + c.name()));
                return true;
            }
            if (!below.isEmpty()) {
                return false;
            }
        }
        return false;
    }

    private static String text(CommandSignature command) {
        String usage = command.arguments().stream()
                .filter(ArgumentDescriptor::required)
                .map(ArgumentDescriptor::usage)
                .collect(joining(" "));
        String options = command.arguments().stream()
                .filter(argument -> !argument.required())
                .map(a -> "  " + a.option()
                        + (a.type() == ArgumentType.BOOL ? "" : " " + a.type().describe(a)) + "\n")
                .collect(joining());
        return ("usage: ceph " + usage).replaceAll(FULL_LINE, "$0\n    ")
                + (options.isEmpty() ? "\n" : " [OPTION...]\n") + command.help() + "\n"
                + (options.isEmpty() ? "" : "\nOptions:\n" + options)
                + "\nExample:\n  ceph " + String.join(" ", example(command)) + "\n";
    }

    /** Returns the words of a command, with a sample value for each required argument. */
    static List<String> example(CommandSignature command) {
        if (EXAMPLES.containsKey(command.name())) {
            return List.of((command.name() + " " + EXAMPLES.get(command.name())).split(" "));
        }
        List<String> words = new ArrayList<>();
        for (ArgumentDescriptor argument : command.arguments()) {
            if (argument.required()) {
                words.addAll(Collections.nCopies(argument.count(), sample(argument)));
            }
        }
        return words;
    }

    private static String sample(ArgumentDescriptor argument) {
        return switch (argument.type()) {
            case PREFIX -> argument.literal();
            case CHOICES -> argument.choices().getFirst();
            case INT, FLOAT ->
                argument.range().stream()
                        .limit(1)
                        .filter(least -> Double.parseDouble(least) > 1)
                        .findAny()
                        .orElse("1");
            case BOOL -> "true";
            case NAME, OSD_NAME -> "osd.0";
            case PG_ID -> "1.0";
            case IP_ADDRESS, ENTITY_ADDRESS -> "192.0.2.1";
            case FRAGMENT -> "0x0/0";
            case UUID_TEXT -> "5f0c1a52-7d3e-4b86-9a41-2c6e8b7d9f10";
            case STRING, POOL_NAME, OBJECT_NAME, FILE_PATH, SOCKET_PATH ->
                switch (argument.name()) {
                    case "daemon", "ids", "who" -> argument.type() == ArgumentType.POOL_NAME ? "mypool" : "osd.0";
                    case "command" -> "version";
                    case "entity" -> "client.anna";
                    case "image_spec" -> "mypool/myimage";
                    case "path" -> "/projects";
                    case "val", "value" -> "3";
                    default -> "my" + argument.name().replaceAll("_name|_", "");
                };
        };
    }
}
