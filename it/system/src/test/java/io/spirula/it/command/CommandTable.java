package io.spirula.it.command;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Command lines, which are run in order, once on upstream Ceph and in each test on Spirula. The notation of the lines
 * in the file:
 *
 * <ul>
 *   <li>{@code osd tree} a command as a user types it, with words quoted as in a shell; commands that only read are run
 *       for plain text and for JSON
 *   <li>{@code {"prefix":"osd tree"}} a command as daemons receive it, which may be invalid; {@code mgr {...}} for the
 *       manager, {@code raw ...} for text that is not a JSON object
 *   <li>{@code tell osd.0 ...}, {@code tell mon.0 ...}, {@code pg 1.0 query}: for an OSD, or a monitor by its rank;
 *       {@code tell osd.0 {"prefix":"bench"}} with arguments
 *   <li>{@code | osd setcrushmap} a command whose input is the output of the previous command
 *   <li>{@code @input TEXT} the input of the next piped command, with Java's escapes; each character is one byte
 *   <li>{@code @crush FOUND => INSTEAD} changes the CRUSH map that the previous command has printed, for the next piped
 *       command: replaces the first match of a regular expression in its text form
 *   <li>{@code ! balancer off} a command that is run but not compared
 *   <li>{@code @settle} waits until every placement group is active and clean
 *   <li>{@code @until WHAT COMMAND} repeats a command, as JSON, until its output contains a text (written without
 *       spaces), or no longer contains it for {@code !WHAT}, or any of several for {@code !ONE|OTHER}
 *   <li>{@code # ...} a comment
 * </ul>
 */
record CommandTable(List<Line> lines) {
    enum Kind {
        TYPED,
        RAW,
        INPUT,
        CRUSH,
        SETTLE,
        UNTIL
    }

    /**
     * One line of the table.
     *
     * @param number the number of the line in the file, starting at 1
     * @param text the command without the notation around it
     * @param awaited the text that {@code @until} waits for
     */
    record Line(int number, Kind kind, String text, boolean piped, boolean compared, String awaited) {}

    static CommandTable read(String name) {
        List<Line> lines = new ArrayList<>();
        int number = 0;
        for (String raw : resource(name + ".table").split("\n", -1)) {
            number++;
            String text = raw.strip();
            if (text.isEmpty() || text.startsWith("#")) {
                continue;
            }
            boolean piped = text.startsWith("| ");
            boolean compared = !text.startsWith("! ");
            String command = piped || !compared ? text.substring(2).strip() : text;
            if (command.equals("@settle")) {
                lines.add(new Line(number, Kind.SETTLE, command, false, false, ""));
            } else if (command.startsWith("@input ")) {
                String input = command.substring("@input ".length()).translateEscapes();
                lines.add(new Line(number, Kind.INPUT, input, false, false, ""));
            } else if (command.startsWith("@crush ")) {
                lines.add(new Line(number, Kind.CRUSH, command.substring("@crush ".length()), false, false, ""));
            } else if (command.startsWith("@until ")) {
                String[] words = command.split(" ", 3);
                lines.add(new Line(number, Kind.UNTIL, words[2], false, false, words[1]));
            } else {
                boolean isRaw = command.startsWith("{") || command.startsWith("raw ") || command.startsWith("mgr {");
                lines.add(new Line(number, isRaw ? Kind.RAW : Kind.TYPED, command, piped, compared, ""));
            }
        }
        return new CommandTable(lines);
    }

    static String resource(String name) {
        try (InputStream in = CommandTable.class.getResourceAsStream("/commands/" + name)) {
            if (in == null) {
                throw new AssertionError("no resource commands/" + name);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
