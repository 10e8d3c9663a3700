package io.spirula.mgr.dashboard;

import io.spirula.common.command.Json;
import io.spirula.common.format.Formatter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A {@link Formatter} that collects a dump, such as that of the OSD map, as JSON values instead of text, so that a REST
 * endpoint can add or replace fields.
 */
final class JsonTreeFormatter implements Formatter {
    /** The stack of open JSON objects and arrays, innermost first. Each element adds a named value to its container. */
    private final ArrayDeque<BiConsumer<String, Object>> open = new ArrayDeque<>();

    private JsonTreeFormatter(BiConsumer<String, Object> outermost) {
        open.push(outermost);
    }

    /** Runs {@code dump} and returns the top-level JSON fields that it writes, in order. */
    static Map<String, Object> members(Consumer<Formatter> dump) {
        Map<String, Object> members = new LinkedHashMap<>();
        dump.accept(new JsonTreeFormatter(members::put));
        return members;
    }

    /** Runs {@code dump}, which must write exactly one top-level JSON object, and returns that object. */
    static Json single(Consumer<Formatter> dump) {
        return (Json) members(dump).values().iterator().next();
    }

    private Formatter add(String name, Object value) {
        open.element().accept(name, value);
        return this;
    }

    @Override
    public Formatter openObject(String name) {
        Json object = Json.object();
        add(name, object);
        open.push(object::put);
        return this;
    }

    @Override
    public Formatter openArray(String name) {
        List<Object> array = new ArrayList<>();
        add(name, array);
        open.push((_, value) -> array.add(value));
        return this;
    }

    @Override
    public Formatter close() {
        open.pop();
        return this;
    }

    @Override
    public Formatter put(String name, String value) {
        return add(name, value);
    }

    @Override
    public Formatter put(String name, long value) {
        return add(name, value);
    }

    @Override
    public Formatter put(String name, boolean value) {
        return add(name, value);
    }

    @Override
    public Formatter put(String name, double value) {
        return add(name, value);
    }

    @Override
    public Formatter putUnsigned(String name, long value) {
        return putRaw(name, Long.toUnsignedString(value));
    }

    @Override
    public Formatter putRaw(String name, String text) {
        return add(name, Json.raw(text));
    }
}
