package io.spirula.rgw.policy;

import io.spirula.common.types.IpNetwork;
import io.spirula.common.value.Times;
import io.spirula.rgw.message.EnumLookup;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Base64;
import java.util.Locale;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The comparisons of a request's values with those of a policy's condition. */
enum ConditionOperator {
    STRING_EQUALS("StringEquals", false, string(String::equals)),
    STRING_NOT_EQUALS("StringNotEquals", true, string(String::equals)),
    STRING_EQUALS_IGNORE_CASE("StringEqualsIgnoreCase", false, string(String::equalsIgnoreCase)),
    STRING_NOT_EQUALS_IGNORE_CASE("StringNotEqualsIgnoreCase", true, string(String::equalsIgnoreCase)),
    STRING_LIKE("StringLike", false, ConditionOperator::like),
    STRING_NOT_LIKE("StringNotLike", true, ConditionOperator::like),
    NUMERIC_EQUALS("NumericEquals", false, number(order -> order == 0)),
    NUMERIC_NOT_EQUALS("NumericNotEquals", true, number(order -> order == 0)),
    NUMERIC_LESS_THAN("NumericLessThan", false, number(order -> order < 0)),
    NUMERIC_LESS_THAN_EQUALS("NumericLessThanEquals", false, number(order -> order <= 0)),
    NUMERIC_GREATER_THAN("NumericGreaterThan", false, number(order -> order > 0)),
    NUMERIC_GREATER_THAN_EQUALS("NumericGreaterThanEquals", false, number(order -> order >= 0)),
    DATE_EQUALS("DateEquals", false, date(order -> order == 0)),
    DATE_NOT_EQUALS("DateNotEquals", true, date(order -> order == 0)),
    DATE_LESS_THAN("DateLessThan", false, date(order -> order < 0)),
    DATE_LESS_THAN_EQUALS("DateLessThanEquals", false, date(order -> order <= 0)),
    DATE_GREATER_THAN("DateGreaterThan", false, date(order -> order > 0)),
    DATE_GREATER_THAN_EQUALS("DateGreaterThanEquals", false, date(order -> order >= 0)),
    BOOL("Bool", false, ordered(ConditionOperator::truth, order -> order == 0)),
    BINARY_EQUALS("BinaryEquals", false, ordered(ConditionOperator::binary, order -> order == 0)),
    IP_ADDRESS("IpAddress", false, ConditionOperator::network),
    NOT_IP_ADDRESS("NotIpAddress", true, ConditionOperator::network),
    ARN_EQUALS("ArnEquals", false, ConditionOperator::arn),
    ARN_LIKE("ArnLike", false, ConditionOperator::arn),
    ARN_NOT_EQUALS("ArnNotEquals", true, ConditionOperator::arn),
    ARN_NOT_LIKE("ArnNotLike", true, ConditionOperator::arn),
    /**
     * The operator Null, which tests for the presence of a condition key. The value {@code true} matches if the request
     * lacks the key.
     */
    NULL("Null", false, ordered(ConditionOperator::truth, order -> order == 0));

    /** A value of the policy, ready to be compared with one of a request. */
    interface ValueMatcher {
        boolean matches(String actual, ConditionContext environment);
    }

    /** Parses a value of the policy. Throws {@link IllegalArgumentException} if it is not valid. */
    private interface ConditionValueParser {
        ValueMatcher parse(String text, boolean variables);
    }

    /** The {@link EvaluationBudget} cost of the exception thrown for a request value of the wrong type. */
    private static final int MISMATCH_STEPS = 5_000;

    private final String text;
    private final boolean negated;
    private final ConditionValueParser parser;

    ConditionOperator(String text, boolean negated, ConditionValueParser parser) {
        this.text = text;
        this.negated = negated;
        this.parser = parser;
    }

    /** Returns the operator of a name, or null if there is none. */
    static @Nullable ConditionOperator named(String name) {
        return EnumLookup.find(values(), operator -> operator.text, name);
    }

    /** Returns whether the condition holds if no value of the policy matches. */
    boolean negated() {
        return negated;
    }

    /** Parses a value of the policy. Throws {@link IllegalArgumentException} if the operator cannot compare it. */
    ValueMatcher value(String source, boolean variables) {
        return parser.parse(source, variables);
    }

    private static ConditionValueParser string(BiPredicate<String, String> same) {
        return (source, variables) -> {
            PolicyStringTemplate text = PolicyStringTemplate.of(source, variables);
            return (actual, environment) ->
                    text.expand(environment).stream().anyMatch(value -> same.test(value.text(), actual));
        };
    }

    private static ValueMatcher like(String source, boolean variables) {
        return PolicyStringTemplate.of(source, variables)::matches;
    }

    private static ValueMatcher arn(String source, boolean variables) {
        ArnPattern pattern = ArnPattern.of(source, variables);
        return (actual, environment) -> {
            Arn arn = Arn.parse(actual);
            return arn != null && pattern.matches(arn, environment);
        };
    }

    private static ValueMatcher network(String source, boolean variables) {
        IpNetwork network = network(source);
        return (actual, environment) -> {
            try {
                return network.contains(network(actual).base());
            } catch (IllegalArgumentException e) {
                environment.budget().spend(MISMATCH_STEPS);
                return false;
            }
        };
    }

    /** Parses a network, or an address as a network of one address. */
    static IpNetwork network(String text) {
        String whole = text.contains("/") ? text : text + (text.contains(":") ? "/128" : "/32");
        IpNetwork network = IpNetwork.parse(whole);
        if (network == null) {
            throw new IllegalArgumentException("not an IP network");
        }
        return network;
    }

    private static ConditionValueParser number(IntPredicate accepted) {
        return ordered(BigDecimal::new, accepted);
    }

    private static ConditionValueParser date(IntPredicate accepted) {
        return ordered(ConditionOperator::instant, accepted);
    }

    /**
     * Returns a parser for an operator that compares ordered values, such as numbers or dates. {@code accepted} tests
     * the result of comparing the request's value with the policy's value.
     */
    private static <T extends Comparable<T>> ConditionValueParser ordered(
            Function<String, T> type, IntPredicate accepted) {
        return (source, variables) -> {
            T value = type.apply(source);
            return (actual, environment) -> {
                long length = (long) actual.length() + source.length();
                environment
                        .budget()
                        .spend(length * length / EvaluationBudget.ITEM_STEPS); // Decimal numbers take quadratic time.
                try {
                    return accepted.test(type.apply(actual).compareTo(value));
                } catch (IllegalArgumentException e) {
                    environment.budget().spend(MISMATCH_STEPS);
                    return false;
                }
            };
        };
    }

    private static Boolean truth(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException("not a boolean");
        };
    }

    private static String binary(String text) {
        return Base64.getEncoder().encodeToString(Base64.getDecoder().decode(text));
    }

    /** Parses seconds since 1970, a date or a date with a time and a zone. */
    private static Instant instant(String text) {
        return text.matches("\\d{5,12}") ? Instant.ofEpochSecond(Long.parseLong(text)) : Times.parseStrictly(text);
    }
}
