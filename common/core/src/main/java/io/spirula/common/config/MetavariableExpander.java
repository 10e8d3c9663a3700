package io.spirula.common.config;

import io.spirula.common.types.EntityName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Replaces variables such as {@code $name} and <code>${name}</code> in the values of options. A variable is a property
 * of the process or the name of another option. Ceph: md_config_t::expand_meta.
 *
 * @param surroundings the values of {@code $pid}, {@code $home} and the like, and of {@code $host} if the option
 *     {@code host} is empty
 * @param options returns an option's value as written
 */
record MetavariableExpander(
        EntityName self, String cluster, Map<String, String> surroundings, Function<Option, String> options) {
    private static final Pattern NAME = Pattern.compile("\\$(?:([a-z_]+)|\\{([a-z_]+)})");

    /**
     * Replaces the variables in the value of an option. Unknown variables remain, and so do options that refer back to
     * themselves.
     */
    String expand(String value, String option) {
        return expand(value, List.of(option));
    }

    private String expand(String value, List<String> within) {
        if (value.indexOf('$') < 0) {
            return value;
        }
        return NAME.matcher(value).replaceAll(found -> {
            String meaning = meaning(found.group(1) == null ? found.group(2) : found.group(1), within);
            return Matcher.quoteReplacement(meaning == null ? found.group() : meaning);
        });
    }

    private @Nullable String meaning(String word, List<String> within) {
        return switch (word) {
            case "cluster" -> cluster;
            case "name" -> self.toString();
            case "type" -> self.type().toString();
            case "id", "num" -> self.id();
            case "host" -> {
                String set = ofOption(word, within);
                yield set == null || set.isEmpty() ? surroundings.get(word) : set;
            }
            default -> surroundings.containsKey(word) ? surroundings.get(word) : ofOption(word, within);
        };
    }

    private @Nullable String ofOption(String name, List<String> within) {
        Option option = within.contains(name) ? null : OptionTable.find(name);
        if (option == null) {
            return null;
        }
        List<String> deeper = new ArrayList<>(within);
        deeper.add(name);
        return expand(options.apply(option), deeper);
    }
}
