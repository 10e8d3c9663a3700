package io.spirula.tools.ceph;

import com.fasterxml.jackson.core.JsonGenerator;
import io.spirula.common.json.Jackson;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/** Converts a command to the JSON object that daemons expect. */
final class CommandJson {
    private CommandJson() {}

    static String write(Map<String, Object> arguments) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = Jackson.factory().createGenerator(text)) {
            out.writeStartObject();
            for (Map.Entry<String, Object> argument : arguments.entrySet()) {
                out.writeFieldName(argument.getKey());
                write(out, argument.getValue());
            }
            out.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private static void write(JsonGenerator out, Object value) throws IOException {
        if (value instanceof List<?> list) {
            out.writeStartArray();
            for (Object element : list) {
                out.writeObject(element);
            }
            out.writeEndArray();
        } else {
            out.writeObject(value);
        }
    }
}
