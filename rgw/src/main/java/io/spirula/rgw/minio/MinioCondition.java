package io.spirula.rgw.minio;

import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.WildcardPattern;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** A condition of a statement: an operator with its qualifier, a key, and the policy's values. */
record MinioCondition(String operator, String key, List<String> values) {
    /** The translation of a condition of MinIO for one action. */
    sealed interface Translation {}

    /** A condition that holds here exactly if MinIO's holds there. */
    record Exact(MinioCondition condition) implements Translation {}

    /** The result is the same for all requests. */
    record Constant(boolean holds) implements Translation {}

    record Unsupported() implements Translation {}

    private static final Pattern OPERATOR = Pattern.compile(
            "(ForAnyValue:|ForAllValues:)?String(Not)?(Equals|EqualsIgnoreCase|Like)|(Not)?IpAddress|Null|Bool"
                    + "|(Numeric|Date)(Equals|NotEquals|(Less|Greater)Than(Equals)?)|NumericGreaterThanIfExists");

    private static final Pattern SAME = Pattern.compile("aws:(SourceIp|SecureTransport|CurrentTime|EpochTime)"
            + "|jwt:(sub|email|preferred_username)|s3:(signatureAge|object-lock-(mode|legal-hold|retain-until-date))"
            + "|s3:x-amz-(copy-source|metadata-directive|storage-class|content-sha256)"
            + "|s3:x-amz-server-side-encryption(-customer-algorithm|-aws-kms-key-id)?");

    /** MinIO gives these keys an empty value in requests for which they are missing here. */
    private static final Set<String> NEVER_MISSING = Set.of(
            "aws:Referer",
            "aws:UserAgent",
            "aws:username",
            "aws:userid",
            "s3:versionid",
            "s3:signatureversion",
            "s3:authType");

    private static final Set<String> OF_LISTINGS = Set.of("s3:prefix", "s3:delimiter", "s3:max-keys");
    private static final Pattern TAG = Pattern.compile("s3:(Existing|Request)ObjectTag/.+");
    private static final String TAG_KEYS = "s3:RequestObjectTagKeys";

    /**
     * Translates this condition for the requests with an action.
     *
     * @param denies whether the statement is a Deny
     */
    Translation translate(Action action, boolean denies) {
        if (!OPERATOR.matcher(operator).matches()
                || values.isEmpty()
                || !values.stream().allMatch(MinioVariables::areKnown)) {
            return new Unsupported();
        }
        if (SAME.matcher(key).matches()) {
            return on(key);
        }
        if (NEVER_MISSING.contains(key)) {
            return withEmptyValue();
        }
        if (OF_LISTINGS.contains(key)) {
            boolean lists = action == Action.LIST_BUCKET
                    || action == Action.LIST_BUCKET_VERSIONS
                    || action == Action.LIST_BUCKET_MULTIPART_UPLOADS;
            return lists ? on(key) : new Constant(holdsWithoutValue());
        }
        if (key.equals(TAG_KEYS) || TAG.matcher(key).matches()) {
            return onTags(action);
        }
        // Unlike MinIO, the gateway also has this key for uploads. So a Deny only gets stricter.
        return key.equals("s3:object-lock-remaining-retention-days") && denies && !holdsWithoutValue()
                ? on(key)
                : new Unsupported();
    }

    /** MinIO has one set of tags for both kinds of keys: the object's for a read, and the request's for a write. */
    private Translation onTags(Action action) {
        String tag = key.substring(key.indexOf('/') + 1);
        return switch (action) {
            case GET_OBJECT,
                    GET_OBJECT_VERSION,
                    GET_OBJECT_TAGGING,
                    GET_OBJECT_VERSION_TAGGING,
                    DELETE_OBJECT_TAGGING,
                    DELETE_OBJECT_VERSION_TAGGING ->
                key.equals(TAG_KEYS) ? new Unsupported() : on("s3:ExistingObjectTag/" + tag);
            case PUT_OBJECT,
                    PUT_OBJECT_TAGGING,
                    PUT_OBJECT_VERSION_TAGGING,
                    PUT_OBJECT_RETENTION,
                    PUT_OBJECT_LEGAL_HOLD -> on(key.equals(TAG_KEYS) ? key : "s3:RequestObjectTag/" + tag);
            default -> new Constant(holdsWithoutValue());
        };
    }

    private Translation withEmptyValue() {
        if (operator.equals("Null")) {
            return new Constant(!values.contains("true"));
        }
        if (!operator.contains("String")) {
            return new Unsupported();
        }
        boolean isLike = operator.endsWith("Like");
        boolean matchesEmpty = values.stream()
                .anyMatch(value -> isLike ? WildcardPattern.of(value).matches("") : value.isEmpty());
        String plain = operator.substring(operator.indexOf(':') + 1); // The key has one value.
        if (!matchesEmpty) {
            return new Exact(new MinioCondition(plain, key, values));
        }
        return new Exact(new MinioCondition(isNegated() ? "ForAnyValue:" + plain : plain + "IfExists", key, values));
    }

    /** MinIO negates the result of a qualifier, and not each comparison. Missing numbers and dates never compare. */
    private Translation on(String ownKey) {
        String own = operator;
        if (operator.startsWith("ForAnyValue:") && isNegated()) {
            own = operator.replace("ForAnyValue:", "ForAllValues:");
        } else if (operator.startsWith("ForAllValues:") && isNegated()) {
            own = operator.replace("ForAllValues:", "ForAnyValue:");
        } else if (operator.endsWith("NotEquals") && !operator.contains("String")) {
            own = "ForAnyValue:" + operator;
        }
        return new Exact(new MinioCondition(own, ownKey, values));
    }

    private boolean isNegated() {
        return operator.contains("StringNot") || operator.equals("NotIpAddress");
    }

    private boolean holdsWithoutValue() {
        return operator.equals("Null")
                ? values.contains("true")
                : operator.endsWith("IfExists") || operator.startsWith("ForAllValues:") != isNegated();
    }
}
