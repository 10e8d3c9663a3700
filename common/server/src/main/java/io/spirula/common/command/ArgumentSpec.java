package io.spirula.common.command;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An argument in a command's signature.
 *
 * @param type Ceph's name of the type, such as {@code CephPoolname}
 * @param many whether the argument may occur several times
 * @param attributes all declared attributes by name, in order, as the description shows them
 */
public record ArgumentSpec(String name, String type, boolean required, boolean many, Map<String, String> attributes) {

    /** Parses a declaration such as {@code name=pool,type=CephPoolname,req=false}. */
    static ArgumentSpec parse(String declaration) {
        Map<String, String> attributes = new LinkedHashMap<>();
        for (String part : declaration.split(",")) {
            int equals = part.indexOf('=');
            attributes.put(part.substring(0, equals), part.substring(equals + 1));
        }
        String required = attributes.getOrDefault("req", "true");
        attributes.putIfAbsent("type", "CephString");
        return new ArgumentSpec(
                attributes.getOrDefault("name", ""),
                attributes.getOrDefault("type", ""),
                required.equalsIgnoreCase("true"),
                attributes.containsKey("n"),
                new TreeMap<>(attributes));
    }

    List<String> choices() {
        String strings = attributes.get("strings");
        return strings == null ? List.of() : List.of(strings.split("\\|"));
    }

    /** Returns the bounds of a number: the lowest and, if there is one, the highest. */
    List<String> range() {
        String range = attributes.get("range");
        return range == null ? List.of() : List.of(range.split("\\|"));
    }

    /** Returns the allowed characters, such as {@code [A-Za-z0-9-_.]}, or null for any. */
    @Nullable
    String goodCharacters() {
        return attributes.get("goodchars");
    }
}
