package io.spirula.rgw.policy;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A condition of a statement: the values of a key in the request must match, or not match, those of the policy.
 *
 * @param assumed the result for all requests if the gateway does not support the key; otherwise null
 */
record Condition(
        ConditionOperator operator,
        Quantifier quantifier,
        boolean ifExists,
        String key,
        List<Value> values,
        @Nullable Boolean assumed) {
    /** The set operator of a condition: whether any or all of the request's values for the key must match. */
    enum Quantifier {
        /** One value must match one of the policy's. With a negated operator, no value may match. */
        DEFAULT,
        FOR_ANY_VALUE,
        FOR_ALL_VALUES
    }

    /** A value as it is written in the policy and as its operator understands it. */
    record Value(String source, ConditionOperator.ValueMatcher parsed) {}

    /**
     * The condition keys, such as {@code aws:SourceIp}, that can make a statement with the principal "*" non-public.
     * Taken from "The meaning of public" in the documentation of S3.
     */
    private static final Set<String> RESTRICTING = Set.of(
            "aws:sourceip",
            "aws:sourcearn",
            "aws:sourcevpc",
            "aws:sourcevpce",
            "aws:sourceowner",
            "aws:sourceaccount",
            "aws:userid",
            "aws:principalarn",
            "aws:principalaccount",
            "aws:principalorgid",
            "s3:x-amz-server-side-encryption-aws-kms-key-id",
            "s3:dataaccesspointarn",
            "s3:dataaccesspointaccount");

    boolean holds(ConditionContext environment) {
        if (assumed != null) {
            return assumed;
        }
        List<String> actual = environment.values(key);
        if (operator == ConditionOperator.NULL) {
            return matches(Boolean.toString(actual.isEmpty()), environment);
        }
        Predicate<String> passes = value -> matches(value, environment) != operator.negated();
        if (ifExists && actual.isEmpty()) {
            return true;
        }
        boolean all = quantifier == Quantifier.FOR_ALL_VALUES || quantifier == Quantifier.DEFAULT && operator.negated();
        return all ? actual.stream().allMatch(passes) : actual.stream().anyMatch(passes);
    }

    private boolean matches(String actual, ConditionContext environment) {
        return values.stream().anyMatch(value -> {
            environment
                    .budget()
                    .spend(4L * EvaluationBudget.ITEM_STEPS
                            + actual.length()
                            + value.source().length());
            return value.parsed().matches(actual, environment);
        });
    }

    /**
     * Returns whether this condition limits access to fixed networks or principals, which makes a statement non-public.
     */
    boolean restrictsToFixedValues() {
        return !operator.negated()
                && operator != ConditionOperator.NULL
                && !ifExists
                && quantifier != Quantifier.FOR_ALL_VALUES
                && RESTRICTING.contains(key.toLowerCase(Locale.ROOT))
                && values.stream().allMatch(this::isFixed);
    }

    private boolean isFixed(Value value) {
        if (operator == ConditionOperator.IP_ADDRESS) {
            var network = ConditionOperator.network(value.source());
            return network.prefixBits() >= (network.base().getAddress().length == 4 ? 8 : 32);
        }
        return !value.source().contains("*")
                && !value.source().contains("?")
                && !value.source().contains("${");
    }
}
