package io.spirula.rgw.policy;

import io.spirula.rgw.message.S3Error;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A policy in the JSON language of AWS IAM. */
public final class PolicyDocument {
    private final String text;
    private final List<Statement> statements;
    private final PolicyFindings findings;

    private PolicyDocument(String text, List<Statement> statements, PolicyFindings findings) {
        this.text = text;
        this.findings = findings;
        this.statements = statements;
    }

    /**
     * Parses a bucket policy.
     *
     * @throws io.spirula.rgw.message.S3Exception with MalformedPolicy if it is invalid, or names resources of another
     *     tenant or bucket
     */
    public static PolicyDocument ofBucket(String text, String tenant, String bucket) {
        return of(new PolicyParser.PolicyType.OfBucket(tenant, bucket), text);
    }

    /**
     * Parses a policy of a user, group, role or session. Its resources belong to {@code tenant}; if that is null, they
     * may belong to any account, which must then allow the access too.
     *
     * @throws io.spirula.rgw.message.S3Exception with MalformedPolicyDocument if the policy is invalid
     */
    public static PolicyDocument ofIdentity(String text, @Nullable String tenant) {
        return of(new PolicyParser.PolicyType.OfIdentity(tenant, false), text);
    }

    /**
     * Parses the permissions policy of a role. Differs from {@link #ofIdentity} in that the document may name
     * principals, which have no effect: radosgw accepts them.
     */
    public static PolicyDocument ofRolePermissions(String text, @Nullable String tenant) {
        return of(new PolicyParser.PolicyType.OfIdentity(tenant, true), text);
    }

    /**
     * Parses the trust policy of a role, which says who may assume it.
     *
     * @throws io.spirula.rgw.message.S3Exception with MalformedPolicyDocument if it is invalid
     */
    public static PolicyDocument ofRole(String text) {
        return of(new PolicyParser.PolicyType.OfRoleTrust(), text);
    }

    static PolicyDocument of(PolicyParser.PolicyType kind, String text) {
        PolicyParser parser = new PolicyParser(kind);
        List<Statement> statements = parser.parse(text);
        return new PolicyDocument(text, statements, parser.findings());
    }

    /**
     * Parses the policy of a notification topic.
     *
     * @throws io.spirula.rgw.message.S3Exception with MalformedPolicyDocument if it is invalid
     */
    public static PolicyDocument ofTopic(String text) {
        return of(new PolicyParser.PolicyType.OfTopic(), text);
    }

    /**
     * Checks a policy before it is stored, and returns it. Fails with {@code error} if it uses a condition key that
     * neither the gateway nor AWS has.
     */
    public PolicyDocument requireKnownKeys(S3Error error) {
        findings.misspelledKeys().stream().findFirst().ifPresent(key -> {
            throw error.exception("Policy has an invalid condition key: " + key);
        });
        return this;
    }

    /**
     * Checks a new policy of a bucket, and returns it. Fails with MalformedPolicy, as Amazon S3 does, if no action of a
     * Deny applies to its resources.
     */
    public PolicyDocument requireEffectiveDenials(String bucket) {
        for (int i = 0; i < statements.size(); i++) {
            Statement statement = statements.get(i);
            if (statement.deniesNothingIn(bucket)) {
                Action action = statement.actions().members().getFirst();
                throw S3Error.MALFORMED_POLICY.exception("The Deny in statement " + (i + 1) + " would deny nothing: "
                        + action + " needs the resource arn:aws:s3:::" + bucket + (action.isOnObject() ? "/*" : ""));
            }
        }
        return this;
    }

    /** Returns the users and roles that the policy names. */
    public List<PrincipalName> principalNames() {
        return statements.stream()
                .flatMap(statement -> statement.principals().members().stream())
                .flatMap(principal -> PrincipalName.of(principal).stream())
                .distinct()
                .toList();
    }

    /** Returns the policy that applies to an identity: without the grants to earlier holders of its names. */
    public PolicyDocument forIdentity(Identity identity, PrincipalBindings bindings) {
        List<PrincipalName> reused = bindings.reusedBy(identity);
        return reused.isEmpty()
                ? this
                : new PolicyDocument(
                        text,
                        statements.stream()
                                .map(statement -> statement.withoutGrantsTo(reused))
                                .toList(),
                        findings);
    }

    /**
     * Returns the actions, resources, principals, condition keys and variables of the policy that the gateway lacks.
     * They grant nothing, and a Deny applies wherever it might on AWS.
     */
    public List<String> unsupportedNames() {
        return List.copyOf(findings.unsupported());
    }

    /** Returns the document as the client sent it. */
    public String text() {
        return text;
    }

    public PolicyDecision evaluate(Identity identity, Action action, Arn resource, ConditionContext environment) {
        return evaluate(identity, action, resource, environment, statement -> true);
    }

    /**
     * Evaluates the policy, but ignores Allow statements that name only the identity's whole IAM account. Such a
     * statement delegates to the account, whose identity policies must then grant the access (IAM User Guide, "AWS
     * account principals").
     */
    PolicyDecision evaluateWithoutDelegation(
            Identity identity, Action action, Arn resource, ConditionContext environment) {
        Predicate<Statement> considered = s -> s.effect() == PolicyDecision.DENY || s.namesDirectly(identity);
        return evaluate(identity, action, resource, environment, considered);
    }

    /**
     * Evaluates the policy for a role session. Considers all Deny statements, but only those Allow statements whose
     * principal is this very session.
     */
    PolicyDecision evaluateForSession(Identity identity, Action action, Arn resource, ConditionContext environment) {
        Predicate<Statement> considered = s -> s.effect() == PolicyDecision.DENY || s.namesSession(identity);
        return evaluate(identity, action, resource, environment, considered);
    }

    private PolicyDecision evaluate(
            Identity identity,
            Action action,
            Arn resource,
            ConditionContext environment,
            Predicate<Statement> considered) {
        PolicyDecision decision = PolicyDecision.PASS;
        try {
            for (Statement statement : statements) {
                environment.budget().spend(statement.steps());
                if (decision != PolicyDecision.DENY && considered.test(statement)) {
                    decision = decision.and(statement.evaluate(identity, action, resource, environment));
                }
            }
        } catch (EvaluationBudget.ExhaustedException e) {
            return PolicyDecision.DENY; // One of the remaining statements may deny.
        }
        return decision;
    }

    /** Evaluates several policies as one. */
    static PolicyDecision evaluate(
            List<PolicyDocument> policies,
            Identity identity,
            Action action,
            Arn resource,
            ConditionContext environment) {
        PolicyDecision decision = PolicyDecision.PASS;
        for (PolicyDocument policy : policies) {
            if (decision != PolicyDecision.DENY) {
                decision = decision.and(policy.evaluate(identity, action, resource, environment));
            }
        }
        return decision;
    }

    /** Returns whether the policy allows an action on some resource and under some conditions. */
    boolean couldAllow(Identity identity, Action action) {
        return statements.stream().anyMatch(statement -> statement.couldAllow(identity, action));
    }

    /** Returns whether a condition depends on the tags that an object has. */
    boolean asksForExistingTags() {
        return statements.stream()
                .flatMap(statement -> statement.conditions().stream())
                .anyMatch(condition -> condition.key().toLowerCase(Locale.ROOT).startsWith("s3:existingobjecttag/"));
    }

    /** Returns whether the policy allows anything to the public, as S3 defines it. */
    public boolean isPublic() {
        return statements.stream().anyMatch(Statement::isPublic);
    }

    @Override
    public String toString() {
        return text;
    }

    /**
     * Returns the number, from 1, and the ID of the first statement that denies an action.
     *
     * @throws EvaluationBudget.ExhaustedException if the search takes too long
     */
    Optional<String> denyingStatement(Identity identity, Action action, Arn resource, ConditionContext environment) {
        for (int i = 0; i < statements.size(); i++) {
            Statement statement = statements.get(i);
            environment.budget().spend(statement.steps());
            if (statement.evaluate(identity, action, resource, environment) == PolicyDecision.DENY) {
                return Optional.of((i + 1)
                        + (statement.sid().isEmpty() ? "" : " (" + statement.sid() + ")")
                        + statement.conditions().stream()
                                .filter(condition -> condition.assumed() != null)
                                .map(condition -> ", with the unsupported condition key " + condition.key() + ",")
                                .findFirst()
                                .orElse(""));
            }
        }
        return Optional.empty();
    }
}
