package io.spirula.common.auth.caps;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A condition of a capability on a command's argument. Ceph: StringConstraint, MgrCapGrantConstraint. */
sealed interface ArgumentConstraint {
    boolean accepts(String value);

    record Equal(String value) implements ArgumentConstraint {
        @Override
        public boolean accepts(String given) {
            return given.equals(value);
        }

        @Override
        public String toString() {
            return "=" + GrantParser.quoted(value);
        }
    }

    record Prefix(String value) implements ArgumentConstraint {
        @Override
        public boolean accepts(String given) {
            return given.startsWith(value);
        }

        @Override
        public String toString() {
            return " prefix " + GrantParser.quoted(value);
        }
    }

    /**
     * Requires that an argument matches a regular expression.
     *
     * @param compiled the compiled expression; null if it is invalid, and then no argument matches
     */
    record Regex(String value, @Nullable ExtendedRegex compiled) implements ArgumentConstraint {
        Regex(String value) {
            this(value, ExtendedRegex.compile(value));
        }

        @Override
        public boolean accepts(String given) {
            return compiled != null && compiled.matches(given);
        }

        @Override
        public String toString() {
            return " regex " + GrantParser.quoted(value);
        }
    }

    /**
     * A constraint that is an arbitrary predicate on the argument's value. Only built-in profiles use it, because the
     * caps grammar cannot express it.
     */
    record ValuePredicate(Predicate<String> condition) implements ArgumentConstraint {
        @Override
        public boolean accepts(String given) {
            return condition.test(given);
        }
    }

    /** Requires that an argument is not given. Only profiles have this rule. */
    record Absent() implements ArgumentConstraint {
        @Override
        public boolean accepts(String given) {
            return false;
        }
    }

    /**
     * Returns whether a command's arguments satisfy all constraints. If any {@code caps_*} argument (as of {@code auth
     * get-or-create}) is constrained, then {@code caps_*} arguments without a constraint are denied.
     */
    static boolean accept(Map<String, ArgumentConstraint> rules, Map<String, String> arguments) {
        Predicate<String> isCaps = name -> name.startsWith("caps_");
        if (rules.keySet().stream().anyMatch(isCaps)
                && !arguments.keySet().stream().filter(isCaps).allMatch(rules::containsKey)) {
            return false;
        }
        return rules.entrySet().stream().allMatch(rule -> {
            String value = arguments.get(rule.getKey());
            return value == null
                    ? rule.getValue() instanceof Absent
                    : rule.getValue().accepts(value);
        });
    }

    /** Parses rules such as {@code " with a=1 b prefix c"}. Returns an empty map if there are none. */
    static SortedMap<String, ArgumentConstraint> with(CapsScanner in, boolean blanksAroundEquals) {
        int start = in.position();
        SortedMap<String, ArgumentConstraint> rules =
                in.keyword("with") ? readAll(in, blanksAroundEquals) : new TreeMap<>();
        if (rules.isEmpty()) {
            in.backTo(start);
        }
        return rules;
    }

    /**
     * Parses rules such as {@code " a=1 b prefix c"}. If an argument has several rules, the first applies. Returns an
     * empty map if there are none.
     */
    static SortedMap<String, ArgumentConstraint> readAll(CapsScanner in, boolean blanksAroundEquals) {
        SortedMap<String, ArgumentConstraint> rules = new TreeMap<>();
        while (in.all(in::spaces, () -> readOne(in, blanksAroundEquals, rules))) {
            // Each call of readOne adds one rule.
        }
        return rules;
    }

    private static boolean readOne(CapsScanner in, boolean blanksAroundEquals, Map<String, ArgumentConstraint> rules) {
        String key = in.string();
        ArgumentConstraint rule = key == null ? null : readRule(in, blanksAroundEquals);
        if (key == null || rule == null) {
            return false;
        }
        rules.putIfAbsent(key, rule);
        return true;
    }

    private static @Nullable ArgumentConstraint readRule(CapsScanner in, boolean blanksAroundEquals) {
        BooleanSupplier blanks = blanksAroundEquals ? in::anySpaces : () -> true;
        String value =
                in.valueAfter(() -> blanks.getAsBoolean() && in.literal("=") && blanks.getAsBoolean(), in::string);
        if (value != null) {
            return new Equal(value);
        }
        value = in.valueAfter(() -> in.keyword("prefix") && in.spaces(), in::string);
        if (value != null) {
            return new Prefix(value);
        }
        value = in.valueAfter(() -> in.keyword("regex") && in.spaces(), in::string);
        return value == null ? null : new Regex(value);
    }

    /** Returns the text of conditions on arguments, such as {@code " a=1 b prefix c"}. */
    static String print(Map<String, ArgumentConstraint> rules) {
        StringBuilder out = new StringBuilder();
        rules.forEach(
                (key, rule) -> out.append(' ').append(GrantParser.quoted(key)).append(rule));
        return out.toString();
    }
}
