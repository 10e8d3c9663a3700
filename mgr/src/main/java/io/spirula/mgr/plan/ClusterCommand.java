package io.spirula.mgr.plan;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A command for the monitors, with its arguments by name. */
public record ClusterCommand(String prefix, Map<String, Object> arguments, Bytes input) {
    /** Returns a command without input. Names and values of its arguments alternate. */
    public static ClusterCommand of(String prefix, Object... namesAndValues) {
        Map<String, Object> arguments = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            arguments.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return new ClusterCommand(prefix, arguments, Bytes.EMPTY);
    }

    /** Returns a command such as {@code osd out} for one OSD. */
    public static ClusterCommand forOsd(String prefix, int osd) {
        return of(prefix, "ids", List.of(Integer.toString(osd)));
    }

    /** Returns the command that sets an OSD's CRUSH weight, in which 0x10000 is one TiB. */
    public static ClusterCommand reweight(int osd, long weight) {
        return of("osd crush reweight", "name", "osd." + osd, "weight", weight / (double) 0x10000);
    }

    /** Returns the command that stores one of the {@linkplain ClusterState#records servers' records}. */
    public static ClusterCommand putRecord(String key, Object value) {
        return of("config-key set", "key", ClusterState.RECORDS + key, "val", value.toString());
    }

    public static ClusterCommand removeRecord(String key) {
        return of("config-key rm", "key", ClusterState.RECORDS + key);
    }

    static ClusterCommand setPool(String pool, String name, Object value) {
        return of("osd pool set", "pool", pool, "var", name, "val", value.toString());
    }

    static ClusterCommand setOption(String name, Object value) {
        return of("config set", "who", "global", "name", name, "value", value.toString());
    }

    public ClusterCommand withInput(Bytes bytes) {
        return new ClusterCommand(prefix, arguments, bytes);
    }

    /** Returns the command as the monitors take it. It asks for an answer in JSON, unless it names another format. */
    public String json() {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("prefix", prefix);
        all.put("format", "json");
        all.putAll(arguments);
        return json(all);
    }

    /** Converts a command's prefix and arguments to the JSON object that daemons expect. Loads no mapper. */
    public static String json(Map<String, Object> members) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = Jackson.factory().createGenerator(text)) {
            out.writeStartObject();
            for (Map.Entry<String, Object> member : members.entrySet()) {
                out.writeFieldName(member.getKey());
                write(out, member.getValue());
            }
            out.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private static void write(JsonGenerator out, Object value) throws IOException {
        if (value instanceof Collection<?> list) {
            out.writeStartArray();
            for (Object element : list) {
                write(out, element);
            }
            out.writeEndArray();
        } else {
            out.writeObject(value instanceof Number || value instanceof Boolean ? value : value.toString());
        }
    }

    /** Sends the command to the monitors, and waits for the result. */
    public CommandResult send(Rados rados) {
        return rados.monCommand(json(), input);
    }

    /** Runs the command, and returns its parsed output. Throws {@link RadosException} if it fails. */
    public JsonNode ask(Rados rados) {
        return ClusterState.parse(send(rados));
    }

    /** Leaves out the input, which may be secret. */
    @Override
    public String toString() {
        return arguments.values().stream().map(value -> " " + value).collect(Collectors.joining("", prefix, ""));
    }
}
