package io.spirula.rgw.provision;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.common.json.Jackson;
import java.util.ArrayList;
import java.util.List;

/** Compares and edits the JSON of policies that are known to be valid. */
final class PolicyJson {
    static final String STATEMENT = "Statement";

    private PolicyJson() {}

    /** Returns whether two policies differ at most in white space and in the order of their members. */
    static boolean isSame(String first, String second) {
        return parse(first).equals(parse(second));
    }

    static ObjectNode parse(String policy) {
        try {
            return (ObjectNode) Jackson.mapper().readTree(policy);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a policy that has been accepted is no JSON", e);
        }
    }

    /** Returns the statements of a policy, which may have one without a list around it. */
    static List<JsonNode> statements(ObjectNode policy) {
        return new ArrayList<>(Jackson.asList(policy.path(STATEMENT)));
    }
}
