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

/** Collects the dump of a map as values instead of text, so that a route can add members to it or replace some. */
final class DumpBuilder implements Formatter {
    /** The open objects and arrays, the innermost first. Each takes the values that are written. */
    private final ArrayDeque<BiConsumer<String, Object>> open = new ArrayDeque<>();

    private DumpBuilder(BiConsumer<String, Object> outermost) {
        open.push(outermost);
    }

    /** Returns the members that a dump writes, in their order. */
    static Map<String, Object> members(Consumer<Formatter> dump) {
        Map<String, Object> members = new LinkedHashMap<>();
        dump.accept(new DumpBuilder(members::put));
        return members;
    }

    /** Returns the one object that a dump writes. */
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
