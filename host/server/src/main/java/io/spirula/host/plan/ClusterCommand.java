package io.spirula.host.plan;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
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

    /** Returns the command as the monitors take it. It asks for an answer in JSON. */
    public String json() {
        Json json = Json.object().put("prefix", prefix).put("format", "json");
        // The monitors refuse a CephFloat without a point, which is how Json writes whole numbers.
        arguments.forEach(
                (name, value) -> json.put(name, value instanceof Double real ? Json.raw(real.toString()) : value));
        return Json.render(json, "json").utf8();
    }

    /** Leaves out the input, which may be secret. */
    @Override
    public String toString() {
        return arguments.values().stream().map(value -> " " + value).collect(Collectors.joining("", prefix, ""));
    }
}
