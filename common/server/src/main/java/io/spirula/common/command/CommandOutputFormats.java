package io.spirula.common.command;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Formats the output of monitor and manager commands as plain text or JSON. */
public final class CommandOutputFormats {
    private CommandOutputFormats() {}

    /** Returns a text or a JSON value, whichever format the call requests. Only that one is computed. */
    public static CommandHandlerResult of(CommandInvocation call, Supplier<String> text, Supplier<Object> json) {
        return call.format().equals("plain") ? CommandHandlerResult.output(text.get()) : Json.answer(call, json.get());
    }

    /** Returns a list: one element in each line, or a JSON array. */
    public static CommandHandlerResult lines(CommandInvocation call, Collection<?> all) {
        return of(call, () -> all.stream().map(one -> one + "\n").collect(Collectors.joining()), () -> all);
    }

    /** Returns indented JSON, as the manager's modules do whatever format is requested. */
    public static CommandHandlerResult indented(Object value) {
        return CommandHandlerResult.output(Json.render(value, "json-pretty"));
    }

    /** Returns a JSON object with the entries of a map, in their order. */
    public static Json object(Map<String, ?> members) {
        Json json = Json.object();
        members.forEach(json::put);
        return json;
    }

    /** Returns a JSON array with an object for each entry of a map. The key and the value get the given names. */
    public static List<Object> pairs(Map<?, ?> entries, String key, String value) {
        return Json.list(
                entries.entrySet(), e -> Json.object().put(key, e.getKey()).put(value, e.getValue()));
    }

    /** Joins values with commas. */
    public static String joined(Collection<?> values) {
        return values.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    /** Returns a map as C++ prints it: {@code {host=a,root=default}}. */
    public static String braced(Map<?, ?> values) {
        return "{"
                + joined(values.entrySet().stream()
                        .map(e -> e.getKey() + "=" + e.getValue())
                        .toList()) + "}";
    }
}
