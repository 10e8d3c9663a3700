package io.spirula.rgw.policy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import io.spirula.common.json.Jackson;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.policy.Condition.Quantifier;
import io.spirula.rgw.policy.Statement.ElementMatcher;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses a policy's JSON into statements. Refuses invalid documents with an error that names the element.
 *
 * <p>A policy that is written for AWS may name things that the gateway lacks. The parser gives each of them the meaning
 * that grants least: an Allow applies only where it would apply on AWS whatever the unknown values are, and a Deny
 * applies wherever it might.
 */
final class PolicyParser {
    /** The kind of resource that a policy is attached to. Decides which elements the policy must and may have. */
    sealed interface PolicyType {
        record OfBucket(String tenant, String bucket) implements PolicyType {}

        /**
         * An identity policy. The tenant is null for members of IAM accounts, whose policies may name resources of any
         * account. Policies of roles may name principals, which have no effect.
         */
        record OfIdentity(@Nullable String tenant, boolean ofRole) implements PolicyType {}

        record OfRoleTrust() implements PolicyType {}

        record OfTopic() implements PolicyType {}
    }

    private static final ObjectReader JSON = Jackson.strictReader();

    private static final Set<String> DOCUMENT = Set.of("Version", "Id", "Statement");
    private static final Set<String> STATEMENT = Set.of(
            "Sid",
            "Effect",
            "Principal",
            "NotPrincipal",
            "Action",
            "NotAction",
            "Resource",
            "NotResource",
            "Condition");

    private static final int MAX_CHARS = 20 << 10;

    private static final Pattern AMAZONS_ACCOUNT = Pattern.compile("[0-9]{12}|aws");

    /** An ARN without its last parts, which IAM completes with wildcards. */
    private static final Pattern INCOMPLETE_ARN = Pattern.compile("arn:[^:]+:[^:]+(:\\*|:[^:]*:\\*)?");

    /**
     * The properties of a statement that decide the meaning of its resources and conditions.
     *
     * @param ofSessions whether the statement applies only to actions of STS
     */
    private record Scope(boolean denies, boolean ofSessions) {}

    private final PolicyType kind;
    /**
     * Limits the work of parsing to that of one access decision, because any decision may have to parse the policy
     * again.
     */
    private final EvaluationBudget budget = EvaluationBudget.ofRequest().forDecision();

    /** True if the document's version has policy variables. */
    private boolean variables;

    private final PolicyFindings findings = new PolicyFindings();

    PolicyParser(PolicyType kind) {
        this.kind = kind;
    }

    List<Statement> parse(String text) {
        if (text.length() > MAX_CHARS) {
            throw invalid("A policy has at most " + MAX_CHARS + " characters");
        }
        JsonNode document = json(text);
        requireKnown(document, DOCUMENT);
        String version = document.path("Version").asText("2008-10-17");
        if (!version.equals("2008-10-17") && !version.equals("2012-10-17")) {
            throw invalid("The policy must contain a valid version string, not " + version);
        }
        variables = version.equals("2012-10-17");
        List<JsonNode> nodes = oneOrMore(document.path("Statement"), "Statement");
        if (kind instanceof PolicyType.OfIdentity) {
            requireDistinctSids(nodes);
        }
        return nodes.stream().map(this::statement).toList();
    }

    private JsonNode json(String text) {
        if (text.startsWith("\ufeff") || text.contains("\0")) { // S3 returns a policy as it was sent.
            throw invalid("The policy must be UTF-8 without a byte order mark, and not UTF-16");
        }
        try {
            JsonNode document = JSON.readTree(text);
            if (document.isObject()) {
                return document;
            }
        } catch (JsonProcessingException e) {
            throw invalid("The policy is not valid JSON: " + e.getOriginalMessage());
        }
        throw invalid("Policies must be valid JSON and the first byte must be '{'");
    }

    private void requireDistinctSids(List<JsonNode> statements) {
        Set<String> sids = new HashSet<>();
        for (JsonNode statement : statements) {
            String sid = statement.has("Sid") ? statement.get("Sid").asText() : "";
            if (!sid.isEmpty() && !sids.add(sid)) {
                throw invalid("Statement IDs (Sid) in a single policy must be unique");
            }
        }
    }

    private Statement statement(JsonNode node) {
        if (!node.isObject()) {
            throw invalid("Invalid Statement: " + node);
        }
        requireKnown(node, STATEMENT);
        PolicyDecision effect = switch (node.path("Effect").asText()) {
            case "Allow" -> PolicyDecision.ALLOW;
            case "Deny" -> PolicyDecision.DENY;
            case "" -> throw missing("Effect");
            default -> throw invalid("Invalid effect: " + node.get("Effect").asText());
        };
        String sid = node.path("Sid").asText();
        ElementMatcher<Principal> principals = principals(node, effect);
        ElementMatcher<Action> actions = selection(node, "Action", this::actions);
        if (kind instanceof PolicyType.OfIdentity
                && !actions.inverted()
                && actions.members().isEmpty()) {
            // The statement applies to no request, and its resources and conditions follow another service's rules.
            return new Statement(
                    sid, effect, principals, actions, selection(node, "Resource", any -> List.of()), List.of());
        }
        Scope scope = new Scope(
                effect == PolicyDecision.DENY,
                kind instanceof PolicyType.OfRoleTrust
                        || !actions.inverted()
                                && actions.members().stream()
                                        .allMatch(action -> action.toString().startsWith("sts:")));
        return new Statement(
                sid, effect, principals, actions, resources(node, scope), conditions(node.path("Condition"), scope));
    }

    /** Parses an element or its Not form. Fails if a statement has both or none. */
    private <T> ElementMatcher<T> selection(JsonNode statement, String name, Function<JsonNode, List<T>> members) {
        JsonNode listed = statement.get(name);
        JsonNode excluded = statement.get("Not" + name);
        if (listed != null && excluded != null) {
            throw invalid("A statement cannot have both " + name + " and Not" + name);
        }
        if (listed == null && excluded == null) {
            throw missing(name);
        }
        return new ElementMatcher<>(listed == null, members.apply(listed == null ? excluded : listed));
    }

    private ElementMatcher<Principal> principals(JsonNode statement, PolicyDecision effect) {
        if (kind instanceof PolicyType.OfIdentity identity) {
            if (!identity.ofRole()) {
                forbid(statement, "Principal");
            }
            return ElementMatcher.everything();
        }
        ElementMatcher<Principal> principals = selection(statement, "Principal", this::principals);
        if (principals.inverted() && effect == PolicyDecision.ALLOW) {
            throw invalid("Allow with NotPrincipal is not allowed");
        }
        return principals;
    }

    private List<Principal> principals(JsonNode node) {
        if (node.isTextual() && node.asText().equals("*")) {
            return List.of(new Principal.Everyone());
        }
        if (!node.isObject() || node.isEmpty()) {
            throw invalid("Invalid principal in policy: " + node);
        }
        List<Principal> principals = new ArrayList<>();
        for (Map.Entry<String, JsonNode> type : node.properties()) {
            for (String text : texts(type.getValue(), type.getKey())) {
                Principal principal = Principal.parse(type.getKey(), text);
                if (principal == null) {
                    throw invalid("Invalid principal in policy: \"" + type.getKey() + "\": \"" + text + "\"");
                }
                if (principal instanceof Principal.Unsupported) {
                    findings.addUnsupported(text);
                }
                principals.add(principal);
            }
        }
        return principals;
    }

    private List<Action> actions(JsonNode node) {
        return texts(node, "Action").stream().flatMap(this::actions).distinct().toList();
    }

    private Stream<Action> actions(String pattern) {
        try {
            Set<Action> actions =
                    pattern.equals("*") || pattern.contains(":") ? Action.matching(pattern, budget) : Set.of();
            if (actions.isEmpty()) {
                // S3 refuses the actions of other services in a bucket policy, too.
                boolean exists = UnsupportedActions.ofOtherService(pattern)
                        ? !(kind instanceof PolicyType.OfBucket)
                        : pattern.contains(":") && UnsupportedActions.ofOwnService(pattern, budget);
                if (!exists) {
                    throw invalid("Policy has invalid action: " + pattern);
                }
                findings.addUnsupported(pattern);
            }
            return actions.stream();
        } catch (EvaluationBudget.ExhaustedException e) {
            throw invalid("The policy's actions have too many wildcards");
        }
    }

    /** Returns the findings in the parsed policy. */
    PolicyFindings findings() {
        return findings;
    }

    private ElementMatcher<ArnPattern> resources(JsonNode statement, Scope scope) {
        if (kind instanceof PolicyType.OfRoleTrust) {
            forbid(statement, "Resource");
            return ElementMatcher.everything();
        }
        return selection(
                statement,
                "Resource",
                node -> texts(node, "Resource").stream()
                        .flatMap(text -> resource(text, statement, scope).stream())
                        .toList());
    }

    /** Parses a member of Resource or NotResource. The result is empty if the member must match nothing. */
    private Optional<ArnPattern> resource(String text, JsonNode statement, Scope scope) {
        boolean inverted = statement.has("NotResource");
        ArnPattern pattern = arnPattern(text);
        String account = pattern.account().widest().text();
        boolean any = account.isEmpty() || account.equals("*");
        String own = switch (kind) {
            case PolicyType.OfBucket bucket -> bucket.tenant();
            case PolicyType.OfIdentity identity -> identity.tenant();
            default -> null;
        };
        boolean ofS3 = pattern.service().widest().text().equals("s3");
        // A member of an account may name the buckets of any tenant, even of one whose name has twelve digits.
        boolean ofAmazon = AMAZONS_ACCOUNT.matcher(account).matches() && (own == null ? !ofS3 : !account.equals(own));
        if (own != null && !any && !ofAmazon && !account.equals(own)) {
            throw invalid("Policy of tenant \"" + own + "\" has invalid resource of another tenant: " + text);
        }
        if (kind instanceof PolicyType.OfBucket target
                && !inverted
                && (ofAmazon || !pattern.reachesBucket(target.bucket()))) {
            throw invalid("Policy has invalid resource: " + statement.get("Resource"));
        }
        Set<String> unsupportedKeys = unsupportedVariables(text, scope);
        boolean ofOtherPartition = !pattern.partition().widest().matches("aws");
        if (ofAmazon || ofOtherPartition) {
            findings.addUnsupported(text);
        }
        boolean isUncertain = ofAmazon || ofOtherPartition || !unsupportedKeys.isEmpty();
        // An ARN of S3 with an account names an access point or a job, which is none of the gateway's resources.
        if (isUncertain && scope.denies() == inverted || ofAmazon && ofS3) {
            return Optional.empty();
        }
        pattern = pattern.withWildcardsFor(unsupportedKeys);
        pattern = ofOtherPartition ? pattern.inAnyPartition() : pattern;
        pattern = ofAmazon ? pattern.inAnyRegion() : pattern;
        return Optional.of(pattern.ofAccount(own != null ? own : any || ofAmazon ? "*" : account));
    }

    private ArnPattern arnPattern(String text) {
        String whole = text;
        if (kind instanceof PolicyType.OfIdentity
                && INCOMPLETE_ARN.matcher(text).matches()) {

            whole += ":*".repeat(6 - text.split(":", -1).length);
        }
        try {
            return ArnPattern.of(whole, variables);
        } catch (IllegalArgumentException e) {
            throw invalid("Policy has invalid resource: " + text);
        }
    }

    /** Returns the keys of a valid text's variables whose values the gateway cannot know. */
    private Set<String> unsupportedVariables(String text, Scope scope) {
        return PolicyStringTemplate.of(text, variables)
                .keys()
                .filter(key -> findings.addKey(key, scope.ofSessions()))
                .collect(Collectors.toSet());
    }

    private List<Condition> conditions(JsonNode node, Scope scope) {
        if (!node.isObject() && !node.isMissingNode()) {
            throw invalid("Invalid Condition: " + node);
        }
        List<Condition> conditions = new ArrayList<>();
        for (Map.Entry<String, JsonNode> operator : node.properties()) {
            if (!operator.getValue().isObject()) {
                throw invalid("Invalid Condition " + operator.getKey() + ": " + operator.getValue());
            }
            for (Map.Entry<String, JsonNode> key : operator.getValue().properties()) {
                conditions.add(condition(operator.getKey(), key.getKey(), key.getValue(), scope));
            }
        }
        return conditions;
    }

    private Condition condition(String type, String key, JsonNode node, Scope scope) {
        String name = type.substring(type.indexOf(':') + 1);
        Quantifier quantifier = switch (type.substring(0, type.length() - name.length())) {
            case "" -> Quantifier.DEFAULT;
            case "ForAnyValue:" -> Quantifier.FOR_ANY_VALUE;
            case "ForAllValues:" -> Quantifier.FOR_ALL_VALUES;
            default -> throw invalid("Invalid Condition type: " + type);
        };
        boolean ifExists = name.endsWith("IfExists");
        ConditionOperator operator =
                ConditionOperator.named(ifExists ? name.substring(0, name.length() - "IfExists".length()) : name);
        if (operator == null || ifExists && operator == ConditionOperator.NULL) {
            throw invalid("Invalid Condition type: " + type);
        }
        List<Condition.Value> values = new ArrayList<>();
        for (String text : texts(node, key)) {
            try {
                ConditionOperator.ValueMatcher matcher = operator.value(text, variables);
                boolean assumed = scope.denies() != operator.negated();
                values.add(new Condition.Value(
                        text, unsupportedVariables(text, scope).isEmpty() ? matcher : (actual, context) -> assumed));
            } catch (IllegalArgumentException e) {
                throw invalid("Invalid value of " + key + " in Condition " + type + ": " + text);
            }
        }
        Boolean assumed = findings.addKey(key, scope.ofSessions()) ? scope.denies() : null;
        return new Condition(operator, quantifier, ifExists, key, values, assumed);
    }

    /** Returns the members of an array, or the node itself. */
    private List<JsonNode> oneOrMore(JsonNode node, String name) {
        List<JsonNode> members = Jackson.asList(node);
        if (members.isEmpty()) {
            throw missing(name);
        }
        return members;
    }

    private List<String> texts(JsonNode node, String name) {
        List<JsonNode> nodes = oneOrMore(node, name);
        if (!nodes.stream().allMatch(JsonNode::isValueNode)) {
            throw invalid("Invalid " + name + ": " + node);
        }
        return nodes.stream().map(JsonNode::asText).distinct().toList();
    }

    private void requireKnown(JsonNode object, Set<String> names) {
        for (Map.Entry<String, JsonNode> member : object.properties()) {
            if (!names.contains(member.getKey())) {
                throw invalid("Unknown field " + member.getKey());
            }
        }
    }

    private void forbid(JsonNode statement, String name) {
        if (statement.has(name) || statement.has("Not" + name)) {
            throw invalid("Policy document should not specify a " + name.toLowerCase(Locale.ROOT));
        }
    }

    private S3Exception missing(String name) {
        return invalid("Missing required field " + name);
    }

    private S3Exception invalid(String message) {
        return new S3Exception(
                kind instanceof PolicyType.OfBucket ? S3Error.MALFORMED_POLICY : S3Error.MALFORMED_POLICY_DOCUMENT,
                message);
    }
}
