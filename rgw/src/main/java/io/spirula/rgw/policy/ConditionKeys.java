package io.spirula.rgw.policy;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The policy condition keys that the gateway supports. A statement with any other key would never take effect. */
final class ConditionKeys {
    private static final Pattern OF_REQUESTS = anyOf("""
            aws:(CurrentTime|EpochTime|Referer|ResourceAccount|SecureTransport|TokenIssueTime|UserAgent|userid|username)
            aws:Principal(Account|Arn|IsAWSService|Type|Tag/.+) aws:Source(Account|Arn|Ip) sts:authentication
            s3:(authType|delimiter|if-match|if-none-match|max-keys|prefix|signatureAge|signatureversion|VersionId)
            s3:(ExistingObjectTag/.+|ObjectCreationOperation|RequestObjectTag(Keys|/.+)|ResourceAccount|x-amz-.+)
            s3:object-lock-(legal-hold|mode|remaining-retention-days|retain-until-date)
            jwt:(sub|email|preferred_username) kms:EncryptionContext(Keys|:.+)
            """);

    /** The condition keys of AssumeRole requests, including OIDC claims, which begin with the provider's address. */
    private static final Pattern OF_ASSUME_ROLE = anyOf("""
            sts:(ExternalId|RoleSessionName) aws:TagKeys aws:RequestTag/.+ (aws|iam):ResourceTag/.+
            (?!aws:|iam:|s3:|sns:|sts:)[^:]+:.+
            """);

    /** The keys that release 0.1 never sets, so that a Deny with them would not apply there. */
    private static final Pattern NEW = anyOf("aws:TokenIssueTime kms:EncryptionContext.*");

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w[^,}]*)");

    private ConditionKeys() {}

    private static Pattern anyOf(String words) {
        return Pattern.compile(words.strip().replaceAll("\\s+", "|"), Pattern.CASE_INSENSITIVE);
    }

    /** Returns the keys in a policy's conditions and variables that never have a value. */
    static Stream<String> unknown(String text, List<Statement> statements) {
        return Stream.concat(
                variables(text).filter(key -> !isKnown(key, true)),
                statements.stream().flatMap(ConditionKeys::unknown));
    }

    private static Stream<String> unknown(Statement statement) {
        boolean ofSessions = !statement.actions().inverted()
                && statement.actions().members().stream()
                        .allMatch(action -> action.toString().startsWith("sts:"));
        return statement.conditions().stream().map(Condition::key).filter(key -> !isKnown(key, ofSessions));
    }

    private static boolean isKnown(String key, boolean ofSessions) {
        return OF_REQUESTS.matcher(key).matches()
                || ofSessions && OF_ASSUME_ROLE.matcher(key).matches();
    }

    /** Returns whether a policy's conditions or variables have a key that release 0.1 lacks. */
    static boolean hasNew(String text, List<Statement> statements) {
        Stream<String> keys = statements.stream()
                .flatMap(statement -> statement.conditions().stream())
                .map(Condition::key);
        return Stream.concat(variables(text), keys).anyMatch(NEW.asMatchPredicate());
    }

    private static Stream<String> variables(String text) {
        return VARIABLE.matcher(text).results().map(match -> match.group(1).strip());
    }
}
