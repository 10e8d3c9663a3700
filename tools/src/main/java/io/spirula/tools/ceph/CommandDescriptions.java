package io.spirula.tools.ceph;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.spirula.common.json.Jackson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses the answer to {@code get_command_descriptions}. Reads it as a stream, because building a tree would delay
 * every command.
 */
final class CommandDescriptions {
    private CommandDescriptions() {}

    /**
     * Parses the descriptions.
     *
     * @throws IOException if they are invalid
     */
    static List<CommandSignature> parse(byte[] json) throws IOException {
        List<CommandSignature> all = new ArrayList<>();
        try (JsonParser in = Jackson.factory().createParser(json)) {
            expect(in.nextToken(), JsonToken.START_OBJECT);
            while (in.nextToken() == JsonToken.FIELD_NAME) {
                in.nextToken();
                all.add(signature(in));
            }
        }
        return all;
    }

    private static CommandSignature signature(JsonParser in) throws IOException {
        List<ArgumentDescriptor> arguments = new ArrayList<>();
        Map<String, String> fields = fields(in, arguments);
        return new CommandSignature(
                arguments,
                fields.getOrDefault("help", ""),
                fields.getOrDefault("perm", ""),
                Integer.parseInt(fields.getOrDefault("flags", "0")));
    }

    /** Returns the members of an object as texts. Adds the elements of its member {@code sig} to {@code arguments}. */
    private static Map<String, String> fields(JsonParser in, List<ArgumentDescriptor> arguments) throws IOException {
        expect(in.currentToken(), JsonToken.START_OBJECT);
        Map<String, String> fields = new HashMap<>();
        while (in.nextToken() == JsonToken.FIELD_NAME) {
            String field = in.currentName();
            if (in.nextToken() == JsonToken.START_ARRAY && field.equals("sig")) {
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    boolean isWord = in.hasToken(JsonToken.VALUE_STRING);
                    arguments.add(isWord ? ArgumentDescriptor.prefix(in.getText()) : argument(fields(in, arguments)));
                }
            } else {
                fields.put(field, in.skipChildren().getText());
            }
        }
        return fields;
    }

    private static ArgumentDescriptor argument(Map<String, String> fields) throws IOException {
        String n = fields.getOrDefault("n", "1");
        boolean many = n.equalsIgnoreCase("n");
        try {
            return new ArgumentDescriptor(
                    ArgumentType.of(fields.getOrDefault("type", "")),
                    fields.getOrDefault("name", ""),
                    fields.getOrDefault("prefix", ""),
                    many ? 1 : Integer.parseInt(n),
                    many,
                    fields.getOrDefault("req", "true").equalsIgnoreCase("true"),
                    ArgumentType.split(fields.getOrDefault("range", "")),
                    ArgumentType.split(fields.getOrDefault("strings", "")),
                    fields.getOrDefault("goodchars", ""));
        } catch (IllegalArgumentException e) {
            throw new IOException("the cluster describes an argument that this program does not know: " + fields, e);
        }
    }

    private static void expect(JsonToken is, JsonToken expected) throws IOException {
        if (is != expected) {
            throw new IOException("not a description of commands: " + is + " where " + expected + " belongs");
        }
    }
}
