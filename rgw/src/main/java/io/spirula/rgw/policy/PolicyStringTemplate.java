package io.spirula.rgw.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A text of a policy that may contain wildcards and variables, such as <code>home/${aws:username}/*</code>. A variable
 * may name a default: <code>${aws:username, 'nobody'}</code>. <code>${*}</code>, <code>${?}</code> and <code>${$}
 * </code> stand for the characters themselves. Wildcards in the value of a variable are ordinary characters.
 */
record PolicyStringTemplate(List<Part> parts) {
    private sealed interface Part {
        /** Returns the patterns that stand for this part in a request. */
        List<WildcardPattern> values(ConditionContext environment);
    }

    private record Constant(WildcardPattern pattern) implements Part {
        @Override
        public List<WildcardPattern> values(ConditionContext environment) {
            return List.of(pattern);
        }
    }

    private record Variable(String key, List<String> otherwise) implements Part {
        @Override
        public List<WildcardPattern> values(ConditionContext environment) {
            List<String> values = environment.values(key);
            List<String> texts = values.isEmpty() ? otherwise : values;
            texts.forEach(text -> chargeForCopy(text.length(), environment));
            return texts.stream().map(WildcardPattern::literal).toList();
        }
    }

    /**
     * Parses a text. Documents of version 2008-10-17 have no variables: {@code variables} is false for them. Throws
     * {@link IllegalArgumentException} if a variable does not end.
     */
    static PolicyStringTemplate of(String source, boolean variables) {
        List<Part> parts = new ArrayList<>(1);
        int at = 0;
        for (int start = variables ? source.indexOf("${") : -1; start >= 0; start = source.indexOf("${", at)) {
            int end = source.indexOf('}', start);
            if (end < 0) {
                throw new IllegalArgumentException("unterminated variable");
            }
            parts.add(new Constant(WildcardPattern.of(source.substring(at, start))));
            parts.add(variable(source.substring(start + 2, end)));
            at = end + 1;
        }
        parts.add(new Constant(WildcardPattern.of(source.substring(at))));
        return new PolicyStringTemplate(parts);
    }

    private static Part variable(String name) {
        if (name.equals("*") || name.equals("?") || name.equals("$")) {
            return new Constant(WildcardPattern.literal(name));
        }
        int comma = name.indexOf(',');
        String otherwise = comma < 0 ? "" : name.substring(comma + 1).strip();
        boolean quoted = otherwise.length() >= 2 && otherwise.startsWith("'") && otherwise.endsWith("'");
        return new Variable(
                comma < 0 ? name : name.substring(0, comma).strip(),
                quoted ? List.of(otherwise.substring(1, otherwise.length() - 1)) : List.of());
    }

    /**
     * Returns the patterns for a request: one for each value of a variable. The list is empty if a variable has no
     * value, or if more than one variable has several values.
     */
    List<WildcardPattern> expand(ConditionContext environment) {
        if (parts.size() == 1) {
            return parts.getFirst().values(environment);
        }
        environment.budget().spend((long) EvaluationBudget.ITEM_STEPS * EvaluationBudget.ITEM_STEPS * parts.size());
        List<List<WildcardPattern>> values =
                parts.stream().map(part -> part.values(environment)).toList();
        int count = 1;
        for (List<WildcardPattern> choices : values) {
            if (choices.isEmpty() || count > 1 && choices.size() > 1) {
                return List.of();
            }
            count = Math.max(count, choices.size());
        }
        return IntStream.range(0, count)
                .mapToObj(i -> join(values, i, environment))
                .toList();
    }

    private static WildcardPattern join(List<List<WildcardPattern>> values, int choice, ConditionContext environment) {
        List<WildcardPattern> chosen = values.stream()
                .map(choices -> choices.get(choices.size() == 1 ? 0 : choice))
                .toList();
        chosen.forEach(pattern -> chargeForCopy(pattern.length(), environment));
        return WildcardPattern.join(chosen);
    }

    private static void chargeForCopy(long characters, ConditionContext environment) {
        environment.budget().spend(EvaluationBudget.ITEM_STEPS * (EvaluationBudget.ITEM_STEPS + characters));
    }

    boolean matches(String text, ConditionContext environment) {
        for (WildcardPattern pattern : expand(environment)) {
            if (pattern.matches(text, environment.budget())) {
                return true;
            }
        }
        return false;
    }

    /** Returns the condition keys of the variables. */
    Stream<String> keys() {
        return parts.stream().filter(Variable.class::isInstance).map(part -> ((Variable) part).key());
    }

    /** Returns this template with {@code *} in place of the variables with some keys. */
    PolicyStringTemplate withWildcardsFor(Set<String> keys) {
        return new PolicyStringTemplate(parts.stream()
                .map(part -> part instanceof Variable variable && keys.contains(variable.key())
                        ? new Constant(WildcardPattern.ALL)
                        : part)
                .toList());
    }

    /**
     * Returns a pattern with each variable replaced by {@code *}, which covers all possible expansions of this
     * template.
     */
    WildcardPattern widest() {
        return WildcardPattern.join(parts.stream()
                .map(part -> part instanceof Constant constant ? constant.pattern() : WildcardPattern.ALL)
                .toList());
    }
}
