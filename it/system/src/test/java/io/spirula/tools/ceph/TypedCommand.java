package io.spirula.tools.ceph;

import io.spirula.common.command.CommandSpec;
import io.spirula.mgr.plan.ClusterCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;

/**
 * A command line that the parser of the {@code ceph} command has read, for tests in other packages.
 *
 * @param json the command in the JSON that daemons expect, without a format
 * @param forManager whether the manager handles the command, and not the monitors
 * @param changes whether the command may change the cluster
 */
public record TypedCommand(String json, boolean forManager, boolean changes) {
    /** Splits a line into words as a shell does, with quotes and backslashes. */
    public static List<String> words(String line) {
        return InteractiveShell.words(line);
    }

    /**
     * Returns a parser for command lines. If no command matches, it throws IllegalArgumentException with the message
     * that {@code ceph} prints.
     *
     * @param descriptions the answer to {@code get_command_descriptions}
     */
    public static Function<List<String>, TypedCommand> fitting(byte[] descriptions) throws IOException {
        List<CommandSignature> signatures = CommandDescriptions.parse(descriptions);
        return words -> of(signatures, words);
    }

    private static TypedCommand of(List<CommandSignature> signatures, List<String> words) {
        ByteArrayOutputStream complaints = new ByteArrayOutputStream();
        PrintStream err = new PrintStream(complaints, true, StandardCharsets.UTF_8);
        TypedCommandResolver.MatchedCommand found = new TypedCommandResolver(signatures, err).find(words);
        if (found == null) {
            throw new IllegalArgumentException(complaints.toString(StandardCharsets.UTF_8));
        }
        return new TypedCommand(
                ClusterCommand.json(found.arguments()),
                found.signature().has(CommandSpec.MGR),
                found.signature().permission().contains("w"));
    }
}
