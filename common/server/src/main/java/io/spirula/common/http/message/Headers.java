package io.spirula.common.http.message;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The headers of a request or a response. Names are compared without case and kept in lower case, sorted. Values have
 * one character for each byte.
 */
public final class Headers {
    /** The estimated memory of a parsed header or query parameter in addition to its characters. */
    public static final int FIELD_BYTES = 200;

    private final Map<String, List<String>> values = new TreeMap<>();

    /** A bit for the length of each name, modulo 64. It answers most lookups, because most headers are absent. */
    private long nameLengths;

    /** Adds a value beside those that the header has. */
    public Headers add(String name, String value) {
        values.computeIfAbsent(added(name), n -> new ArrayList<>(1)).add(value);
        return this;
    }

    /** Replaces all values of a header. */
    public Headers set(String name, String value) {
        List<String> one = new ArrayList<>(1);
        one.add(value);
        values.put(added(name), one);
        return this;
    }

    public Headers remove(String name) {
        values.remove(lower(name));
        return this;
    }

    /** Returns the first value of a header, or null if there is none. */
    public @Nullable String get(String name) {
        List<String> all = all(name);
        return all.isEmpty() ? null : all.getFirst();
    }

    /** Returns the first value of a header, or {@code otherwise} if there is none. */
    public String get(String name, String otherwise) {
        String value = get(name);
        return value == null ? otherwise : value;
    }

    /** Returns all values of a header in the order in which they arrived. */
    public List<String> all(String name) {
        return (nameLengths & 1L << name.length()) == 0 ? List.of() : values.getOrDefault(lower(name), List.of());
    }

    public boolean has(String name) {
        return !all(name).isEmpty();
    }

    /** Returns the names of all headers, in lower case and sorted. */
    public Set<String> names() {
        return Collections.unmodifiableSet(values.keySet());
    }

    /** Passes each name with each of its values, in the order of the names. */
    public void forEach(BiConsumer<String, String> action) {
        values.forEach((name, all) -> all.forEach(value -> action.accept(name, value)));
    }

    /** Encodes a string as a header value: its UTF-8 bytes, one per character. */
    public static String encode(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /** Decodes a header value whose characters are UTF-8 bytes. Returns it unchanged if it is not valid UTF-8. */
    public static String decode(String value) {
        String text = new String(value.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        return encode(text).equals(value) ? text : value;
    }

    /** Removes aws-chunked from a content encoding: it is how the body was sent, and not how it is stored. */
    public static String withoutAwsChunked(String encoding) {
        return Arrays.stream(encoding.split(","))
                .map(String::strip)
                .filter(e -> !e.equalsIgnoreCase("aws-chunked"))
                .collect(Collectors.joining(", "));
    }

    private String added(String name) {
        String lower = lower(name);
        nameLengths |= 1L << name.length() | 1L << lower.length();
        return lower;
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    @Override
    public String toString() {
        return values.toString();
    }
}
