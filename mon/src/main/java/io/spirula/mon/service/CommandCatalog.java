package io.spirula.mon.service;

import io.spirula.common.command.CommandCall;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Handler;
import io.spirula.common.command.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The commands of the monitors and the manager. The table {@code commands.tsv} declares each with its signature and its
 * permission, and the code registers the handlers by the commands' words. Ceph: MonCommands.h.
 */
public final class CommandCatalog {

    /** A line of the table. {@code answer} is the first word of that column, and {@code detail} the rest. */
    private record Line(CommandSpec spec, String answer, String detail) {
        static Line parse(String text) {
            String[] columns = text.split("\t", -1);
            String[] answer = columns[3].split(" ", 2);
            int flags = Integer.parseInt(columns[2]);
            CommandSpec spec = CommandSpec.parse(columns[4], columns[5], columns[0], columns[1], flags);
            return new Line(spec, answer[0], answer.length > 1 ? answer[1] : "");
        }
    }

    private static final List<Line> LINES = read();

    private final Map<String, Handler> handlers = new TreeMap<>();

    private static List<Line> read() {
        try (InputStream in = CommandCatalog.class.getResourceAsStream("commands.tsv")) {
            String text = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
            return text.lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(Line::parse)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Stream<CommandSpec> specs() {
        return LINES.stream().map(Line::spec);
    }

    /** Registers the handler of the command with the given words, such as {@code osd pool create}. */
    public void on(String prefix, Handler handler) {
        handlers.put(prefix, handler);
    }

    /** Registers a command that has no plain format. {@code value} returns what it prints as JSON. */
    public void json(String prefix, Function<CommandCall, Object> value) {
        on(prefix, call -> Json.answer(call, value.apply(call)));
    }

    /**
     * Adds all commands to a table. Fails if a line lacks its handler, or a handler its line.
     *
     * @param fixed returns the handler for the answer and the detail of a line that needs no registered handler
     */
    public void addTo(CommandTable table, BiFunction<String, String, Handler> fixed) {
        Set<String> unused = new TreeSet<>(handlers.keySet());
        for (Line line : LINES) {
            if (line.answer.equals("handler")) {
                String name = line.detail.isEmpty() ? line.spec.prefix() : line.detail;
                table.add(line.spec, Objects.requireNonNull(handlers.get(name), () -> "no handler for " + name));
                unused.remove(name);
            } else {
                table.add(line.spec, fixed.apply(line.answer, line.detail));
            }
        }
        if (!unused.isEmpty()) {
            throw new IllegalStateException("commands.tsv has no line for the handlers " + unused);
        }
    }
}
