package io.spirula.common.command;

import io.spirula.common.env.ClasspathResources;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The commands of the monitors or of the manager. A table {@code commands.tsv} declares each with its signature and its
 * permission, and the code registers the handlers by the commands' words. Ceph: MonCommands.h, MgrCommands.h.
 */
public final class CommandCatalog {

    /**
     * A row of {@code commands.tsv}: a command's declaration and how it is answered. {@code answer} is a keyword such
     * as {@code unsupported}, and {@code detail} is the text that follows the keyword, such as an error message.
     */
    private record TsvRow(CommandSpec spec, String answer, String detail) {
        static TsvRow parse(String text) {
            String[] columns = text.split("\t", -1);
            String[] answer = columns[3].split(" ", 2);
            int flags = Integer.parseInt(columns[2]);
            CommandSpec spec = CommandSpec.parse(columns[4], columns[5], columns[0], columns[1], flags);
            return new TsvRow(spec, answer[0], answer.length > 1 ? answer[1] : "");
        }
    }

    /** The parsed tables, which all daemons of one JVM share. */
    private static final ClassValue<List<TsvRow>> TABLES = new ClassValue<>() {
        @Override
        protected List<TsvRow> computeValue(Class<?> owner) {
            return read(owner);
        }
    };

    private final List<TsvRow> lines;

    private final Map<String, CommandHandler> handlers = new TreeMap<>();

    /** Reads the table {@code commands.tsv} in the package of a class. */
    public CommandCatalog(Class<?> owner) {
        lines = TABLES.get(owner);
    }

    private static List<TsvRow> read(Class<?> owner) {
        return ClasspathResources.text(owner, "commands.tsv")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(TsvRow::parse)
                .toList();
    }

    public Stream<CommandSpec> specs() {
        return lines.stream().map(TsvRow::spec);
    }

    /** Registers the handler of the command with the given words, such as {@code osd pool create}. */
    public void on(String prefix, CommandHandler handler) {
        handlers.put(prefix, handler);
    }

    /** Registers a command that has no plain format. {@code value} returns what it prints as JSON. */
    public void json(String prefix, Function<CommandInvocation, Object> value) {
        on(prefix, call -> Json.answer(call, value.apply(call)));
    }

    /**
     * Adds all commands to a table.
     *
     * @throws IllegalStateException if a registered handler has no row in {@code commands.tsv}
     * @throws NullPointerException if a row has no registered handler
     */
    public void addTo(CommandTable table) {
        Set<String> unused = new TreeSet<>(handlers.keySet());
        for (TsvRow line : lines) {
            if (line.answer.equals("handler")) {
                String name = line.detail.isEmpty() ? line.spec.prefix() : line.detail;
                table.add(line.spec, Objects.requireNonNull(handlers.get(name), () -> "no handler for " + name));
                unused.remove(name);
            } else {
                table.add(line.spec, UnsupportedFeatureCommands.handler(line.answer, line.detail));
            }
        }
        if (!unused.isEmpty()) {
            throw new IllegalStateException("commands.tsv has no line for the handlers " + unused);
        }
    }
}
