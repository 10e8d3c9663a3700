package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;

/**
 * Sends commands to the cluster's monitors and manager for the deployment tool {@code spirula}, which keeps all its
 * state in the cluster.
 */
interface ClusterCommandClient {
    /**
     * Runs a monitor command and returns its JSON, or a text node if the answer is not JSON.
     *
     * @param prefix the command, such as {@code osd tree}
     * @param arguments its arguments; lists are allowed as values
     * @throws DeployException if the command fails or no monitor answers
     */
    JsonNode run(String prefix, Map<String, Object> arguments);

    default JsonNode run(String prefix) {
        return run(prefix, Map.of());
    }
}
