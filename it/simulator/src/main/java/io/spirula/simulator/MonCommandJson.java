package io.spirula.simulator;

import io.spirula.common.command.Json;

/** Builds the JSON of the monitor commands that simulated operators send. */
public final class MonCommandJson {
    private MonCommandJson() {}

    /**
     * Returns the JSON of the monitor command with this prefix and these arguments.
     *
     * @param arguments alternating names and values; the values are those of {@link Json#put}
     */
    public static String json(String prefix, Object... arguments) {
        Json command = Json.object().put("prefix", prefix);
        for (int i = 0; i < arguments.length; i += 2) {
            command.put((String) arguments[i], arguments[i + 1]);
        }
        return Json.render(command, "json").utf8();
    }
}
