package io.spirula.host.setup;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.types.EntityName;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Sends commands to a cluster, and waits for their answers. */
public interface ClusterCommandClient {
    /**
     * Runs a monitor command and returns its JSON, or a text node if the answer is not JSON.
     *
     * @param prefix the command, such as {@code osd tree}
     * @param arguments its arguments; lists are allowed as values
     * @throws RuntimeException if the command fails or no monitor answers
     */
    JsonNode run(String prefix, Map<String, Object> arguments);

    default JsonNode run(String prefix) {
        return run(prefix, Map.of());
    }

    /** Returns an entity's key in Base64, and creates it if needed. Fails if the entity exists with other caps. */
    default String getOrCreateKey(EntityName name, Map<String, String> caps) {
        List<String> words = caps.entrySet().stream()
                .flatMap(cap -> Stream.of(cap.getKey(), cap.getValue()))
                .toList();
        return run("auth get-or-create-key", Map.of("entity", name.toString(), "caps", words))
                .path("key")
                .asText();
    }
}
