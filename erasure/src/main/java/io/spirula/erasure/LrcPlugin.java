package io.spirula.erasure;

import io.spirula.erasure.LrcCode.Layer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates locally repairable codes: from the numbers k, m and l, or from {@code mapping} and {@code layers}. Source:
 * ErasureCodeLrc.cc.
 */
final class LrcPlugin {
    /** Stands for the profile setting k, m or l if it is not set. */
    private static final int NONE = -1;

    private LrcPlugin() {}

    static ErasureCode create(ProfileParser profile) {
        int k = profile.number("k", NONE);
        int m = profile.number("m", NONE);
        int l = profile.number("l", NONE);
        if (k == NONE && m == NONE && l == NONE) {
            profile.check();
            profile.text("crush-root", "default");
            profile.text("crush-device-class", "");
            String steps = profile.get("crush-steps");
            if (steps != null) {
                LrcCrushStep.parse(steps);
            }
            String layers = profile.get("layers");
            if (layers == null) {
                throw LrcError.DESCRIPTION.refused("could not find 'layers' in " + profile);
            }
            return create(profile, layers, profile.get("mapping"));
        }
        if (k == NONE || m == NONE || l == NONE) {
            throw LrcError.ALL_OR_NOTHING.refused(
                    profile.errors() + "All of k, m, l must be set or none of them in " + profile);
        }
        for (String generated : List.of("mapping", "layers", "crush-steps")) {
            if (profile.get(generated) != null) {
                throw LrcError.GENERATED.refused(
                        "The " + generated + " parameter cannot be set when k, m, l are set in " + profile);
            }
        }
        if (l == 0 || (k + m) % l != 0) {
            throw LrcError.K_M_MODULO.refused("k + m must be a multiple of l in " + profile);
        }
        int groups = (k + m) / l;
        if (groups == 0 || k % groups != 0) {
            throw LrcError.K_MODULO.refused("k must be a multiple of (k + m) / l in " + profile);
        }
        if (m % groups != 0) {
            throw LrcError.M_MODULO.refused("m must be a multiple of (k + m) / l in " + profile);
        }
        if (k < 0 || m < 0 || l < 0) {
            throw new InvalidProfileException(ProfileParser.EINVAL, "k, m and l must be positive in " + profile);
        }
        String data = "D".repeat(k / groups);
        return create(profile, layers(data, m / groups, groups), (data + "_".repeat(m / groups + 1)).repeat(groups));
    }

    /**
     * Generates the {@code layers} setting for k, m and l: a global layer over all chunks but the local parities, and
     * one layer for each locality group.
     */
    private static String layers(String data, int coding, int groups) {
        List<String> maps = new ArrayList<>(List.of((data + "c".repeat(coding) + "_").repeat(groups)));
        String local = "D".repeat(data.length() + coding) + "c";
        for (int i = 0; i < groups; i++) {
            maps.add("_".repeat(i * local.length()) + local + "_".repeat((groups - 1 - i) * local.length()));
        }
        return LenientJson.write(maps.stream().map(map -> List.of(map, "")).toList());
    }

    private static ErasureCode create(ProfileParser profile, String description, @Nullable String mapping) {
        List<LayerDefinition> described = parse(description);
        List<Layer> layers = described.stream().map(LayerDefinition::create).toList();
        if (mapping == null) {
            throw LrcError.MAPPING.refused("the 'mapping' profile is missing from " + profile);
        }
        if (layers.isEmpty()) {
            throw LrcError.LAYERS_COUNT.refused(
                    "layers parameter has 0 which is less than the minimum of one. " + description);
        }
        for (LayerDefinition layer : described) {
            if (layer.map.length() != mapping.length()) {
                throw LrcError.MAPPING_SIZE.refused(
                        "the first element of the array at position 0 (starting from zero)  is the string '" + layer.map
                                + " found in the layers parameter " + description + ". It is expected to be "
                                + mapping.length() + " characters long but is " + layer.map.length()
                                + " characters long instead ");
            }
        }
        return new LrcCode(positions(mapping, 'D'), mapping.length(), layers);
    }

    private static List<Integer> positions(String map, char kind) {
        List<Integer> positions = new ArrayList<>();
        for (int i = 0; i < map.length(); i++) {
            if (map.charAt(i) == kind) {
                positions.add(i);
            }
        }
        return positions;
    }

    /**
     * The definition of a layer in the profile.
     *
     * @param map a character for each chunk: D for data, c for coding chunks of the layer, others for other chunks
     * @param settings the profile of the layer's code
     */
    private record LayerDefinition(String map, Map<String, String> settings) {
        Layer create() {
            List<Integer> chunks = positions(map, 'D');
            int data = chunks.size();
            chunks.addAll(positions(map, 'c'));
            Map<String, String> profile = new TreeMap<>(settings);
            profile.putIfAbsent("k", Integer.toString(data));
            profile.putIfAbsent("m", Integer.toString(chunks.size() - data));
            profile.putIfAbsent("plugin", "jerasure");
            profile.putIfAbsent("technique", "reed_sol_van");
            return new Layer(chunks, ErasureCode.of(profile));
        }
    }

    private static List<LayerDefinition> parse(String text) {
        List<?> layers = LrcError.array("layers", text);
        List<LayerDefinition> descriptions = new ArrayList<>();
        for (int i = 0; i < layers.size(); i++) {
            Object layer = layers.get(i);
            if (!(layer instanceof List<?> elements)) {
                throw LrcError.ARRAY.refused(
                        "each element of the array " + text + " must be a JSON array but " + LenientJson.write(layer)
                                + " at position " + i + " is of type " + LenientJson.type(layer) + " instead");
            }
            if (!elements.isEmpty()) {
                descriptions.add(describe(text, i, elements));
            }
        }
        return descriptions;
    }

    private static LayerDefinition describe(String text, int position, List<?> elements) {
        if (!(elements.getFirst() instanceof String map)) {
            throw LrcError.STRING.refused(
                    wrongElement("first", elements.getFirst(), position, text) + " instead of string");
        }
        Object settings = elements.size() > 1 ? elements.get(1) : "";
        return switch (settings) {
            case String s -> new LayerDefinition(map, settings(s));
            case Map<?, ?> members -> new LayerDefinition(map, strings(members));
            case null, default ->
                throw LrcError.CONFIG_OPTIONS.refused(
                        wrongElement("second", settings, position, text) + " instead of string or object");
        };
    }

    private static String wrongElement(String which, @Nullable Object element, int position, String text) {
        return "the " + which + " element of the entry " + LenientJson.write(element) + " (first is zero) " + position
                + " in " + text + " is of type " + LenientJson.type(element);
    }

    /** Parses settings that are JSON or words such as {@code k=2}. Source: get_json_str_map in str_map.cc. */
    private static Map<String, String> settings(String text) {
        try {
            Object json = LenientJson.parse(text);
            if (json instanceof Map<?, ?> members) {
                return strings(members);
            }
            throw new InvalidProfileException(
                    ProfileParser.EINVAL,
                    text + " must be a JSON object but is of type " + LenientJson.type(json) + " instead");
        } catch (LenientJson.SyntaxException e) {
            Map<String, String> settings = new TreeMap<>();
            for (String word : text.strip().split("\\s+")) {
                int equals = word.indexOf('=');
                if (equals >= 0) {
                    settings.put(word.substring(0, equals), word.substring(equals + 1));
                }
            }
            return settings;
        }
    }

    private static Map<String, String> strings(Map<?, ?> members) {
        Map<String, String> settings = new TreeMap<>();
        members.forEach((name, value) -> settings.put(String.valueOf(name), String.valueOf(value)));
        return settings;
    }
}
