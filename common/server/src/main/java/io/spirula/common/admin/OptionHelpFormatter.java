package io.spirula.common.admin;

import io.spirula.common.command.Json;
import io.spirula.common.config.Option;
import io.spirula.common.config.OptionType;
import java.util.List;

/** Formats the description of an option, as text or as JSON. Ceph: Option::print and Option::dump. */
public final class OptionHelpFormatter {
    private OptionHelpFormatter() {}

    public static String text(Option o) {
        StringBuilder out = new StringBuilder();
        out.append(o.name() + " - " + description(o) + "\n");
        out.append("  (" + o.type().label() + ", " + o.level() + ")\n");
        if (o.daemonDefault().isEmpty()) {
            line(out, "Default", o.defaultFor(false));
        } else {
            line(out, "Default (non-daemon)", o.defaultFor(false));
            line(out, "Default (daemon)", o.defaultFor(true));
        }
        if (!o.permitted().isEmpty()) {
            line(out, "Possible values", " " + String.join(" ", o.permitted()));
        }
        if (!o.min().isEmpty() || !o.max().isEmpty()) {
            line(out, "Minimum", bound(o, o.min()));
            line(out, "Maximum", bound(o, o.max()));
        }
        line(out, "Can update at runtime", Boolean.toString(o.canUpdateAtRuntime()));
        list(out, "Services", o.services());
        list(out, "See also", o.seeAlso());
        return out.toString();
    }

    private static void line(StringBuilder out, String what, String value) {
        out.append("  ").append(what).append(": ").append(value).append('\n');
    }

    private static void list(StringBuilder out, String what, List<String> values) {
        if (!values.isEmpty()) {
            line(out, what, "[" + String.join(",", values) + "]");
        }
    }

    private static String bound(Option o, String text) {
        return text.isEmpty() ? "" : o.normalizedBound(text);
    }

    public static Json json(Option o) {
        Json json = Json.object()
                .put("name", o.name())
                .put("type", o.type().label())
                .put("level", o.level())
                .put("desc", description(o))
                .put("long_desc", "")
                .put("default", json(o.type(), o.defaultValue()))
                .put("daemon_default", json(o.type(), o.daemonDefault()))
                .put("tags", List.of())
                .put("services", o.services())
                .put("see_also", o.seeAlso());
        if (o.type().label().equals("str")) {
            json.put("enum_values", o.permitted());
        }
        return json.put("min", json(o.type(), o.min()))
                .put("max", json(o.type(), o.max()))
                .put("can_update_at_runtime", o.canUpdateAtRuntime())
                .put("flags", o.flags());
    }

    /** Converts a normalized value to JSON. Numbers become JSON numbers; sizes and time spans become strings. */
    public static Object json(OptionType type, String value) {
        if (value.isEmpty()) {
            return value;
        }
        return switch (type) {
            case BOOL -> value.equals("true");
            case INT, UINT -> Json.raw(value);
            case FLOAT -> Double.valueOf(value);
            case STR, SIZE, SECS, MILLISECS, ADDR, ADDRVEC, UUID, NETWORKS, LEVELS -> value;
        };
    }

    private static String description(Option o) {
        return switch (o.effect()) {
            case LIVE, AT_START, LOCAL -> o.description();
            case TUNING -> "has no effect on Spirula's programs";
            case CLIENT -> "an option of upstream Ceph's clients";
            case PROMISE -> "Spirula refuses the values that differ from what it does";
        };
    }
}
