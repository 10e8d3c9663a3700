package io.spirula.common.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;

/** The instances of Jackson that a process shares. Each is created at its first use; any thread may use it. */
public final class Jackson {
    private static final class FactoryHolder {
        static final JsonFactory FACTORY = newFactory();
    }

    private static final class MapperHolder {
        static final ObjectMapper MAPPER = new ObjectMapper(newFactory());
    }

    private Jackson() {}

    /**
     * Creates a factory that does not cache field names. By default, Jackson retains thousands of parsed names, whose
     * length clients control.
     */
    private static JsonFactory newFactory() {
        return new JsonFactoryBuilder()
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .build();
    }

    /** Returns the factory of parsers and generators. Short commands prefer it, because it loads few classes. */
    public static JsonFactory factory() {
        return FactoryHolder.FACTORY;
    }

    /**
     * Returns the mapper, which has Jackson's defaults. Callers must not configure it: they derive a {@code reader()},
     * a {@code writer()} or a copy. The first call loads several hundred classes.
     */
    public static ObjectMapper mapper() {
        return MapperHolder.MAPPER;
    }

    /** Returns a reader of trees that refuses repeated names and text after the value. */
    public static ObjectReader strictReader() {
        return mapper().readerFor(JsonNode.class)
                .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    }

    /** Returns the members of an array, no member for null or a missing node, and otherwise the node itself. */
    public static List<JsonNode> asList(JsonNode node) {
        return node.isArray() || node.isMissingNode() || node.isNull()
                ? node.valueStream().toList()
                : List.of(node);
    }

    /** Parses a text. Returns a missing node, which has no members, if the text is empty or not JSON. */
    public static JsonNode treeOrMissing(String text) {
        try {
            return mapper().readTree(text);
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }
}
