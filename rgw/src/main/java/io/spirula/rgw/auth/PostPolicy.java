package io.spirula.rgw.auth;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import io.spirula.common.http.message.Headers;
import io.spirula.common.json.Jackson;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The POST policy of a browser-based upload: the conditions that the form's fields and file must meet.
 *
 * @param lengthMin the smallest size of the file in bytes
 * @param lengthMax the largest size of the file in bytes
 */
record PostPolicy(Instant expiration, List<Condition> conditions, long lengthMin, long lengthMax) {
    /** A JSON reader that accepts a backslash before any character, because POST policies escape dollar signs. */
    private static final ObjectReader JSON =
            Jackson.mapper().reader().with(JsonReadFeature.ALLOW_BACKSLASH_ESCAPING_ANY_CHARACTER);

    /** The POST form fields that are allowed without a matching policy condition. */
    private static final Set<String> FREE =
            Set.of("awsaccesskeyid", "bucket", "file", "policy", "signature", "x-amz-signature");

    /** An eq or starts-with condition on a form field. The field name is in lower case. */
    record Condition(String field, String value, boolean prefix) {
        boolean holds(String actual) {
            if (prefix && field.equals("content-type")) {
                // Browsers use the last type of a list, so each must match. Source: S3 API Reference, "POST Policy".
                return Stream.of(actual.split(",", -1))
                        .allMatch(type -> type.stripLeading().startsWith(value));
            }
            return prefix ? actual.startsWith(value) : actual.equals(value);
        }

        @Override
        public String toString() {
            return "[\"" + (prefix ? "starts-with" : "eq") + "\", \"$" + field + "\", \"" + value + "\"]";
        }
    }

    /** Parses the base64 text of a form's field {@code policy}. */
    static PostPolicy parse(String base64) {
        JsonNode document;
        try {
            document = JSON.readTree(Base64.getMimeDecoder().decode(base64));
        } catch (IOException | IllegalArgumentException e) {
            throw invalid("Invalid JSON.");
        }
        JsonNode list = document.path("conditions");
        if (!document.path("expiration").isTextual() || !list.isArray()) {
            throw invalid("Policy must have an expiration and a list of conditions.");
        }
        Instant expiration;
        try {
            expiration =
                    OffsetDateTime.parse(document.path("expiration").asText()).toInstant();
        } catch (DateTimeException e) {
            throw invalid("Invalid 'expiration' value.");
        }
        List<Condition> conditions = new ArrayList<>();
        long lengthMin = 0;
        long lengthMax = Long.MAX_VALUE;
        for (JsonNode node : list) {
            if (node.isObject() && node.size() == 1) {
                Map.Entry<String, JsonNode> equal = node.properties().iterator().next();
                conditions.add(new Condition(lower(equal.getKey()), text(equal.getValue()), false));
            } else if (!node.isArray() || node.size() != 3) {
                throw invalid("Invalid condition.");
            } else if (lower(text(node.get(0))).equals("content-length-range")) {
                lengthMin = Math.max(lengthMin, size(node.get(1)));
                lengthMax = Math.min(lengthMax, size(node.get(2)));
            } else {
                conditions.add(condition(node));
            }
        }
        return new PostPolicy(expiration, conditions, lengthMin, lengthMax);
    }

    private static Condition condition(JsonNode node) {
        String operator = lower(text(node.get(0)));
        String field = text(node.get(1));
        if (!field.startsWith("$") || !operator.equals("eq") && !operator.equals("starts-with")) {
            throw invalid("Invalid condition.");
        }
        return new Condition(lower(field.substring(1)), text(node.get(2)), operator.equals("starts-with"));
    }

    private static long size(JsonNode node) {
        String digits = node.asText();
        if (!node.isValueNode() || !digits.matches("[0-9]{1,18}")) {
            throw invalid("Invalid content-length-range.");
        }
        return Long.parseLong(digits);
    }

    private static String text(JsonNode node) {
        if (!node.isTextual()) {
            throw invalid("Invalid condition.");
        }
        return node.asText();
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    private static S3Exception invalid(String reason) {
        return S3Error.INVALID_POLICY_DOCUMENT.exception("Invalid Policy: " + reason);
    }

    /** Checks a form's fields. Fails with AccessDenied if the policy does not allow them, or not any more. */
    void check(Headers fields, String bucket, Instant now) {
        if (!now.isBefore(expiration)) {
            throw denied("Policy expired.");
        }
        if (fields.all("key").size() > 1) {
            throw denied("The key must not be repeated.");
        }
        Set<String> covered = new HashSet<>();
        for (Condition condition : conditions) {
            String actual = condition.field.equals("bucket") ? bucket : String.join(",", fields.all(condition.field));
            if (!condition.holds(actual)) {
                throw denied("Policy Condition failed: " + condition);
            }
            covered.add(condition.field);
        }
        fields.forEach((name, value) -> {
            boolean free = FREE.contains(name) || name.startsWith("x-ignore-") || name.startsWith("x-amz-checksum-");
            if (!free && !covered.contains(name)) {
                throw denied("Extra input fields: " + name);
            }
        });
        if (!covered.contains("bucket")) {
            throw denied("Extra input fields: bucket");
        }
    }

    private static S3Exception denied(String reason) {
        return S3Error.ACCESS_DENIED.exception("Invalid according to Policy: " + reason);
    }
}
