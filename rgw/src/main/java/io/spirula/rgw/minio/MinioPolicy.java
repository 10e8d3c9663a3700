package io.spirula.rgw.minio;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.common.json.Jackson;
import io.spirula.rgw.message.S3Error;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The translation of one of MinIO's policies. It allows nothing that MinIO denies.
 *
 * @param document the policy in the gateway's language
 * @param losses a sentence for each part of the policy that has no exact translation
 */
public record MinioPolicy(String document, List<String> losses) {
    /** A policy that denies all requests of S3. */
    public static final String DENY_ALL =
            "{\"Version\":\"2012-10-17\",\"Statement\":[{\"Effect\":\"Deny\",\"Action\":\"s3:*\",\"Resource\":\"*\"}]}";

    private static final ObjectReader JSON = Jackson.strictReader();

    /** Bounds the work of a translation. The gateway would refuse the result of a longer policy anyway. */
    private static final int MAX_CHARS = 64 << 10;

    /**
     * Translates the policy of a user, a group or a service account.
     *
     * @throws io.spirula.rgw.message.S3Exception with MalformedPolicy if the text is no policy
     */
    public static MinioPolicy ofIdentity(String text) {
        return translate(text, true);
    }

    /**
     * Translates a bucket policy. Its statements for everyone apply only to anonymous clients. Statements that name
     * users mean nothing to MinIO, and pass unchanged.
     *
     * @throws io.spirula.rgw.message.S3Exception with MalformedPolicy if the text is no policy
     */
    public static MinioPolicy ofBucket(String text) {
        return translate(text, false);
    }

    /**
     * Returns a bucket policy of MinIO without the statements that name users, which MinIO ignores and the gateway
     * would honor. The text is empty if no statement is left.
     */
    public static String withoutNamedUsers(String text) {
        ObjectNode policy = parse(text);
        List<JsonNode> all = Jackson.asList(policy.path("Statement"));
        List<JsonNode> kept = all.stream().filter(MinioPolicy::isForEveryone).toList();
        policy.putArray("Statement").addAll(kept);
        return kept.isEmpty() ? "" : kept.size() == all.size() ? text : policy.toString();
    }

    /** Returns whether a bucket policy has a Deny for everyone, which {@link #ofBucket} limits to anonymous clients. */
    public static boolean deniesEveryone(String text) {
        return Jackson.asList(parse(text).path("Statement")).stream()
                .anyMatch(statement -> statement.path("Effect").asText().equals("Deny") && isForEveryone(statement));
    }

    private static MinioPolicy translate(String text, boolean ofUsers) {
        ObjectNode source = parse(text);
        ObjectNode result = JsonNodeFactory.instance.objectNode().put("Version", "2012-10-17");
        ArrayNode statements = result.putArray("Statement");
        Set<String> losses = new LinkedHashSet<>();
        for (JsonNode statement : Jackson.asList(source.path("Statement"))) {
            if (ofUsers || isForEveryone(statement)) {
                new MinioStatement(statement, ofUsers, losses::add).translate().forEach(statements::add);
            } else {
                statements.add(statement);
            }
            S3Error.MALFORMED_POLICY.throwIf(statements.size() > 1000, "The policy has too many statements.");
        }
        if (statements.isEmpty()) { // A policy needs a statement. This one matches nothing.
            ObjectNode none = statements.addObject().put("Effect", "Deny");
            if (!ofUsers) {
                none.put("Principal", "*");
            }
            none.put("Action", "s3:GetObject").put("NotResource", "*");
        }
        return new MinioPolicy(result.toString(), new ArrayList<>(losses));
    }

    private static boolean isForEveryone(JsonNode statement) {
        JsonNode principal = statement.path("Principal");
        return texts(principal.isObject() ? principal.path("AWS") : principal).contains("*");
    }

    private static ObjectNode parse(String text) {
        S3Error.MALFORMED_POLICY.throwIf(text.length() > MAX_CHARS, "The policy is too long.");
        try {
            if (JSON.readTree(text) instanceof ObjectNode policy) {
                requireKnown(policy, Set.of("Version", "ID", "Id", "Statement"));
                return policy;
            }
        } catch (JsonProcessingException e) {
            throw S3Error.MALFORMED_POLICY.exception("The policy is not valid JSON: " + e.getOriginalMessage());
        }
        throw S3Error.MALFORMED_POLICY.exception("The policy is no JSON object.");
    }

    /** An element that is skipped might have been a restriction. */
    static void requireKnown(JsonNode object, Set<String> names) {
        object.fieldNames()
                .forEachRemaining(name -> S3Error.MALFORMED_POLICY.throwUnless(
                        names.contains(name), "The policy has the unknown field " + name + "."));
    }

    /** Returns the values of an element that has none, one or several. */
    static List<String> texts(JsonNode node) {
        List<JsonNode> members = Jackson.asList(node);
        S3Error.MALFORMED_POLICY.throwUnless(
                members.stream().allMatch(JsonNode::isValueNode), "The policy has an object in place of a value.");
        return members.stream().map(JsonNode::asText).distinct().sorted().toList();
    }
}
