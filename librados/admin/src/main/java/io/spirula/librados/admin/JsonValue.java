package io.spirula.librados.admin;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.librados.RadosException;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A value in the answer to a command: an object with members, an array with elements, or a scalar with its text. An
 * answer of another shape than expected causes a RadosException with EIO.
 */
record JsonValue(Map<String, JsonValue> members, List<JsonValue> elements, String text) {
    /** Ceph prints ratios that it cannot compute as NaN. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();

    /** Encodes a command that asks for JSON. Its arguments are strings, booleans and lists of strings. */
    static String command(String prefix, Map<String, ?> arguments) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(text)) {
            out.writeStartObject();
            out.writeStringField("prefix", prefix);
            out.writeStringField("format", "json");
            for (Map.Entry<String, ?> argument : new TreeMap<>(arguments).entrySet()) {
                out.writeFieldName(argument.getKey());
                if (argument.getValue() instanceof List<?> words) {
                    out.writeArray(words.toArray(String[]::new), 0, words.size());
                } else {
                    out.writeObject(argument.getValue());
                }
            }
            out.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    static JsonValue parse(Bytes answer) {
        try (JsonParser in = JSON.createParser(answer.utf8())) {
            if (in.nextToken() == null) {
                throw unexpected("is empty");
            }
            return read(in);
        } catch (IOException e) {
            throw unexpected("is not JSON"); // The parser's message could quote a key.
        }
    }

    private static JsonValue read(JsonParser in) throws IOException {
        if (in.isExpectedStartObjectToken()) {
            Map<String, JsonValue> members = new LinkedHashMap<>();
            for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                in.nextToken();
                members.put(name, read(in));
            }
            return new JsonValue(members, List.of(), "");
        }
        if (in.isExpectedStartArrayToken()) {
            List<JsonValue> elements = new ArrayList<>();
            while (in.nextToken() != JsonToken.END_ARRAY) {
                elements.add(read(in));
            }
            return new JsonValue(Map.of(), elements, "");
        }
        return new JsonValue(Map.of(), List.of(), in.getText());
    }

    JsonValue get(String name) {
        JsonValue member = members.get(name);
        if (member == null) {
            throw unexpected("lacks '" + name + "'");
        }
        return member;
    }

    String text(String name) {
        return get(name).text;
    }

    long number(String name) {
        try {
            return Long.parseLong(text(name));
        } catch (NumberFormatException e) {
            throw unexpected("has no integer in '" + name + "'");
        }
    }

    int count(String name) {
        return Math.clamp(number(name), 0, Integer.MAX_VALUE);
    }

    /** Returns the elements of an array. Ceph leaves some empty arrays out. */
    List<JsonValue> list(String name) {
        return members.containsKey(name) ? get(name).elements : List.of();
    }

    static RadosException unexpected(String complaint) {
        return RadosException.of(Errno.EIO, "the answer to a command " + complaint);
    }
}
