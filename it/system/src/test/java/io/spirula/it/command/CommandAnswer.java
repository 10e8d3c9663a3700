package io.spirula.it.command;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * A cluster's reply to one command of a {@link CommandTable}.
 *
 * @param line the number of the line in the table's file
 * @param target mon, mgr, osd.N or pg.N.N
 * @param json the command with its format
 * @param output the output as text, or as {@code base64:} followed by bytes that are not text
 */
record CommandAnswer(
        int line, String command, String target, String json, String format, int result, String status, String output) {
    private static final ObjectMapper MAPPER = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

    /** Returns upstream Ceph's recorded answers to the lines of a table. */
    static List<CommandAnswer> recorded(String name) {
        try {
            return List.of(MAPPER.readValue(CommandTable.resource(name + ".answers.json"), CommandAnswer[].class));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static byte[] print(List<CommandAnswer> answers) {
        try {
            return MAPPER.writeValueAsBytes(answers);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return line + ": " + command + (format.equals("plain") ? "" : " -f " + format);
    }
}
