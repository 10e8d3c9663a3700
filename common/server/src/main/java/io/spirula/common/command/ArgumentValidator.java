package io.spirula.common.command;

import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the first mismatch between a call's arguments and the command's signature, as a line of text. */
final class ArgumentValidator {
    private static final Pattern OSD_NAME = Pattern.compile("(osd\\.)?\\d{1,9}|-\\d{1,9}|\\*|all|any");
    private static final Pattern UUID = Pattern.compile("[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}");
    private static final Pattern PGID = Pattern.compile("\\d{1,18}\\.[0-9a-fA-F]{1,8}");

    private ArgumentValidator() {}

    /** Returns a message about the first argument that does not match, or null. */
    static @Nullable String of(CommandSpec spec, Map<String, Object> arguments) {
        for (ArgumentSpec a : spec.arguments()) {
            Object value = arguments.get(a.name());
            if (value == null) {
                if (a.required()) {
                    return missing(a.name());
                }
                continue;
            }
            if (a.many() != value instanceof List) {
                return badField(a.name());
            }
            List<?> values = value instanceof List<?> list ? list : List.of(value);
            if (values.isEmpty() && a.required()) {
                return missing(a.name());
            }
            for (Object v : values) {
                String wrong = of(a, v);
                if (wrong != null) {
                    return wrong;
                }
            }
        }
        return null;
    }

    private static @Nullable String of(ArgumentSpec a, Object value) {
        String text = value.toString();
        boolean isText = value instanceof String;
        String badType = badField(a.name());
        return switch (a.type()) {
            case "CephInt" -> isNumber(a, value, Long.class, Long::parseLong) ? outOfRange(a, text) : badType;
            case "CephFloat" -> isNumber(a, value, Double.class, Double::parseDouble) ? outOfRange(a, text) : badType;
            case "CephChoices" ->
                isText
                        ? a.choices().contains(text)
                                ? null
                                : "'" + CommandInvocation.shown(text) + "' belongs to none of "
                                        + String.join("|", a.choices())
                        : badType;
            case "CephPgid" ->
                PGID.matcher(text).matches() ? null : "invalid pgid '" + CommandInvocation.shown(text) + "'";
            case "CephUUID" ->
                UUID.matcher(text).matches() ? null : "invalid UUID value '" + CommandInvocation.shown(text) + "'.";
            // A single id comes as a number, several as words.
            case "CephOsdName" -> OSD_NAME.matcher(text).matches() && isText == a.many() ? null : badType;
            case "CephBool" -> value instanceof Boolean || text.equals(switchOf(a.name())) ? null : badType;
            case "CephString" -> isText ? badCharacter(a, text) : badType;
            default -> isText ? null : badType;
        };
    }

    /**
     * Returns whether a value is a valid number for an argument. A single value must have exactly the given type. In a
     * list, numbers may come as text.
     */
    private static boolean isNumber(ArgumentSpec a, Object value, Class<?> type, ToDoubleFunction<String> parser) {
        try {
            return (type.isInstance(value) || a.many())
                    && Double.isFinite(parser.applyAsDouble(value.toString().strip()));
        } catch (NumberFormatException e) {
            return false;
        }
    }

    private static @Nullable String badCharacter(ArgumentSpec a, String text) {
        String good = a.goodCharacters();
        if (good == null || !good.startsWith("[") || good.equals("[range]")) {
            return null;
        }
        // In Ceph's notation, a dash between a digit and punctuation is a plain dash.
        Pattern allowed =
                Pattern.compile("[" + good.substring(1, good.length() - 1).replace("9-_", "9\\-_") + "]*");
        return allowed.matcher(text).matches()
                ? null
                : "invalid chars in '" + CommandInvocation.shown(text) + "': only " + good;
    }

    private static @Nullable String outOfRange(ArgumentSpec a, String text) {
        double number = Double.parseDouble(text.strip());
        List<String> range = a.range();
        boolean low = !range.isEmpty() && number < Double.parseDouble(range.get(0));
        boolean high = range.size() > 1 && number > Double.parseDouble(range.get(1));
        return low || high ? "'" + text + "' out of range: " + range : null;
    }

    static String missing(String name) {
        return "missing required parameter " + name;
    }

    static String badField(String name) {
        return "bad or missing field '" + name + "'";
    }

    static String switchOf(String name) {
        return "--" + name.replace('_', '-');
    }
}
