package io.spirula.rgw.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EvaluationBudgetTest {
    private static PolicyDocument allowIf(String operator, String value) {
        String condition = "'Condition': {'%s': {'aws:Referer': '%s'}}".formatted(operator, value);
        return PolicyDocument.ofIdentity(
                PolicyDocumentTest.document("{'Effect': 'Allow', 'Action': '*', 'Resource': '*', " + condition + "}"),
                null);
    }

    private static PolicyDecision evaluate(PolicyDocument policy, EvaluationBudget request, int refererLength) {
        ConditionContext facts =
                ConditionContext.lazy(request, all -> all.add("aws:Referer", "1".repeat(refererLength)));
        return policy.evaluate(new Identity.Anonymous(), Action.GET_OBJECT, Arn.ofObject("", "b", "k"), facts);
    }

    @Test
    void aPolicyThatExceedsTheBudgetDenies() {
        for (PolicyDocument policy : List.of(
                allowIf("StringNotEquals", "${aws:Referer}".repeat(40)),
                allowIf("StringNotLike", "*" + "1".repeat(500) + "2"),
                allowIf("NumericGreaterThan", "1"))) {
            assertThat(evaluate(policy, EvaluationBudget.ofRequest(), 100)).isEqualTo(PolicyDecision.ALLOW);
            assertThat(evaluate(policy, EvaluationBudget.ofRequest(), 8000)).isEqualTo(PolicyDecision.DENY);
        }
    }

    @Test
    void theDecisionsOfARequestShareOneBudget() {
        PolicyDocument policy = allowIf("NumericGreaterThan", "1");
        EvaluationBudget request = EvaluationBudget.ofRequest();
        assertThat(Stream.generate(() -> evaluate(policy, request, 1000)).limit(1000))
                .startsWith(PolicyDecision.ALLOW)
                .endsWith(PolicyDecision.DENY);
    }

    @Test
    void aLongOrdinaryPolicyCanJudgeAThousandKeys() {
        String resources = IntStream.range(0, 400)
                .mapToObj(i -> "'arn:aws:s3:::reports/departments/" + i + "/*'")
                .collect(Collectors.joining(","));
        PolicyDocument policy = PolicyDocument.ofIdentity(
                PolicyDocumentTest.document("{'Effect': 'Allow', 'Action': '*', 'Resource': [" + resources + "]}"),
                null);
        Arn key = Arn.ofObject("", "reports", "departments/399/" + "k".repeat(1000));
        EvaluationBudget request = EvaluationBudget.ofRequest();
        for (int i = 0; i < 1000; i++) {
            ConditionContext facts = ConditionContext.lazy(request, all -> {});
            assertThat(policy.evaluate(new Identity.Anonymous(), Action.DELETE_OBJECT, key, facts))
                    .isEqualTo(PolicyDecision.ALLOW);
        }
    }

    @Test
    void theCacheIsBoundedByTheLengthOfItsPolicies() {
        PolicyCache cache = new PolicyCache();
        String text = allowIf("StringEquals", "x".repeat(20_000)).text();
        PolicyDocument first = cache.ofPrincipal(text, "");
        assertThat(cache.ofPrincipal(text, "")).isSameAs(first);
        IntStream.range(0, 100).forEach(i -> cache.ofPrincipal(text, "tenant" + i));
        assertThat(cache.ofPrincipal(text, "")).isNotSameAs(first);
    }

    private static PolicyDocument allowEach(String action, int statements) {
        String statement = "{'Effect':'Allow','Resource':'*','Action':'" + action + "'}";
        String all = "[" + String.join(",", Collections.nCopies(statements, statement)) + "]";
        return PolicyDocument.ofIdentity(PolicyDocumentTest.document(all), null);
    }

    @Test
    void aPolicyWhoseActionsAreTooCostlyToMatchIsRefused() {
        assertThatThrownBy(() -> allowEach("*:*" + "?".repeat(20), 250)).hasMessageContaining("too many wildcards");
    }

    @Test
    void aLongPolicyCanHaveOrdinaryWildcardsInAllActions() {
        for (String action : List.of("s3:Get*", "s3:*Object", "*", "s3:GetObject")) {
            assertThat(evaluate(allowEach(action, 300), EvaluationBudget.ofRequest(), 0))
                    .isEqualTo(PolicyDecision.ALLOW);
        }
    }
}
