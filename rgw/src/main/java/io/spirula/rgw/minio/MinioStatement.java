package io.spirula.rgw.minio;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Action;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;

/**
 * Translates one statement of MinIO. Resources and conditions can mean different things for its actions, so the result
 * has a statement for each group of actions that agree. Without an exact translation, an Allow shrinks and a Deny
 * grows.
 */
final class MinioStatement {
    private static final Set<String> FIELDS =
            Set.of("Sid", "Effect", "Principal", "Action", "NotAction", "Resource", "NotResource", "Condition");
    private static final MinioCondition ANONYMOUS = new MinioCondition("Null", "aws:PrincipalArn", List.of("true"));

    private record Scope(SortedSet<String> resources, List<MinioCondition> conditions) {}

    private final boolean ofUsers;
    private final Consumer<String> losses;
    private final boolean denies;
    private final MinioActions actions;
    private final boolean excludesResources;
    private final List<String> arns;
    private final List<MinioCondition> conditions = new ArrayList<>();

    /**
     * Reads a statement.
     *
     * @param ofUsers false in a bucket policy
     */
    MinioStatement(JsonNode source, boolean ofUsers, Consumer<String> losses) {
        this.ofUsers = ofUsers;
        this.losses = losses;
        MinioPolicy.requireKnown(source, FIELDS);
        String effect = source.path("Effect").asText();
        require(effect.equals("Allow") || effect.equals("Deny"), "the Effect Allow or Deny");
        denies = effect.equals("Deny");

        List<String> named = MinioPolicy.texts(source.path("Action"));
        List<String> notNamed = MinioPolicy.texts(source.path("NotAction"));
        require(named.isEmpty() != notNamed.isEmpty(), "either Action or NotAction");
        actions = new MinioActions(named.isEmpty() ? notNamed : named, named.isEmpty());

        List<String> included = MinioPolicy.texts(source.path("Resource"));
        List<String> excluded = MinioPolicy.texts(source.path("NotResource"));
        require(included.isEmpty() || excluded.isEmpty(), "either Resource or NotResource");
        excludesResources = included.isEmpty();
        arns = excludesResources ? excluded : included;

        if (!ofUsers) { // Clients write bucket policies, which no MinIO has checked.
            require(denies == named.isEmpty() || actions.areKnown(), "known actions");
            require(
                    arns.stream().allMatch(MinioResources::isOfS3),
                    "resources that begin with " + MinioResources.PREFIX);
        }

        JsonNode operators = source.path("Condition");
        require(operators.isObject() || operators.isMissingNode() || operators.isNull(), "an object as its Condition");
        operators.forEachEntry((operator, keys) -> {
            require(keys.isObject(), "an object for each operator");
            keys.forEachEntry(
                    (key, values) -> conditions.add(new MinioCondition(operator, key, MinioPolicy.texts(values))));
        });
        conditions.sort(Comparator.comparing(MinioCondition::key).thenComparing(MinioCondition::operator));
    }

    private static void require(boolean holds, String part) {
        S3Error.MALFORMED_POLICY.throwUnless(holds, "Each statement needs " + part + ".");
    }

    List<ObjectNode> translate() {
        List<String> lost = denies ? List.of() : actions.lost();
        if (!lost.isEmpty()) {
            losses.accept("these actions are not allowed here: " + String.join(", ", lost));
        }
        List<ObjectNode> statements = new ArrayList<>();
        if (denies && ofUsers && actions.namesAssumeRole()) {
            statements.add(start().put("Action", "sts:AssumeRole").put("Resource", "*"));
        }
        Set<Action> decided = denies ? actions.denied(ofUsers) : actions.allowed();
        if (decided.isEmpty()) {
            return statements;
        }
        require(!arns.isEmpty(), "either Resource or NotResource");
        MinioResources resources = MinioResources.of(arns, ofUsers, denies != excludesResources, this::lose);
        SortedSet<String> buckets = resources.patterns(false);
        SortedSet<String> objects = resources.patterns(true);
        Map<Scope, List<Action>> groups = new LinkedHashMap<>();
        for (Action action : decided) {
            SortedSet<String> patterns = MinioActions.isOnObject(action) ? objects : buckets;
            if (excludesResources || !patterns.isEmpty()) {
                conditionsOf(action)
                        .ifPresent(own -> groups.computeIfAbsent(new Scope(patterns, own), key -> new ArrayList<>())
                                .add(action));
            }
        }
        groups.forEach((scope, members) -> statements.add(write(scope, members)));
        return statements;
    }

    private void lose(String part) {
        losses.accept(part + " is not supported, so a statement " + (denies ? "denies more" : "allows less"));
    }

    /** Returns the conditions for an action, or nothing if the statement does not apply to it. */
    private Optional<List<MinioCondition>> conditionsOf(Action action) {
        Map<String, MinioCondition> result = new LinkedHashMap<>();
        for (MinioCondition condition : conditions) {
            boolean isKept = switch (condition.translate(action, denies)) {
                case MinioCondition.Exact(MinioCondition own) ->
                    result.computeIfAbsent(own.operator() + own.key(), key -> own)
                                    .equals(own)
                            || loses(condition); // JSON cannot repeat a key below one operator.
                case MinioCondition.Constant(boolean holds) -> holds;
                case MinioCondition.Unsupported() -> loses(condition);
            };
            if (!isKept) {
                return Optional.empty();
            }
        }
        List<MinioCondition> all = new ArrayList<>(result.values());
        if (!ofUsers) {
            all.add(ANONYMOUS);
        }
        return Optional.of(all);
    }

    /** Reports a condition without a translation. Returns whether the statement stays, without that condition. */
    private boolean loses(MinioCondition condition) {
        lose("the condition " + condition.operator() + " on " + condition.key());
        return denies;
    }

    private ObjectNode start() {
        ObjectNode statement = JsonNodeFactory.instance.objectNode().put("Effect", denies ? "Deny" : "Allow");
        return ofUsers ? statement : statement.put("Principal", "*");
    }

    private ObjectNode write(Scope scope, List<Action> members) {
        ObjectNode statement = start();
        if (members.size() == MinioActions.ALL.size()) {
            statement.put("Action", "s3:*");
        } else {
            members.stream().map(Action::toString).sorted().forEach(statement.putArray("Action")::add);
        }
        if (scope.resources.isEmpty()) { // NotResource excludes nothing of this kind.
            statement.put("Resource", MinioResources.PREFIX + "*");
        } else {
            scope.resources.stream()
                    .map(MinioResources.PREFIX::concat)
                    .forEach(statement.putArray(excludesResources ? "NotResource" : "Resource")::add);
        }
        for (MinioCondition condition : scope.conditions) {
            ObjectNode keys = statement.withObjectProperty("Condition").withObjectProperty(condition.operator());
            condition.values().forEach(keys.putArray(condition.key())::add);
        }
        return statement;
    }
}
