package io.spirula.common.auth.caps;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A condition of a capability on a command's argument. Ceph: StringConstraint, MgrCapGrantConstraint. */
sealed interface ArgumentRule {
    boolean accepts(String value);

    record Equal(String value) implements ArgumentRule {
        @Override
        public boolean accepts(String given) {
            return given.equals(value);
        }

        @Override
        public String toString() {
            return "=" + Grants.quoted(value);
        }
    }

    record Prefix(String value) implements ArgumentRule {
        @Override
        public boolean accepts(String given) {
            return given.startsWith(value);
        }

        @Override
        public String toString() {
            return " prefix " + Grants.quoted(value);
        }
    }

    /**
     * Requires that an argument matches a regular expression.
     *
     * @param compiled the compiled expression; null if it is invalid, and then no argument matches
     */
    record Regex(String value, @Nullable ExtendedRegex compiled) implements ArgumentRule {
        Regex(String value) {
            this(value, ExtendedRegex.compile(value));
        }

        @Override
        public boolean accepts(String given) {
            return compiled != null && compiled.matches(given);
        }

        @Override
        public String toString() {
            return " regex " + Grants.quoted(value);
        }
    }

    /**
     * A constraint that is an arbitrary predicate on the argument's value. Only built-in profiles use it, because the
     * caps grammar cannot express it.
     */
    record Parsed(Predicate<String> condition) implements ArgumentRule {
        @Override
        public boolean accepts(String given) {
            return condition.test(given);
        }
    }

    /** Requires that an argument is not given. Only profiles have this rule. */
    record Absent() implements ArgumentRule {
        @Override
        public boolean accepts(String given) {
            return false;
        }
    }

    /**
     * Returns whether a command's arguments satisfy all constraints. If any {@code caps_*} argument (as of {@code auth
     * get-or-create}) is constrained, then {@code caps_*} arguments without a constraint are denied.
     */
    static boolean accept(Map<String, ArgumentRule> rules, Map<String, String> arguments) {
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
    static SortedMap<String, ArgumentRule> with(CapText in, boolean blanksAroundEquals) {
        int start = in.position();
        SortedMap<String, ArgumentRule> rules = in.keyword("with") ? readAll(in, blanksAroundEquals) : new TreeMap<>();
        if (rules.isEmpty()) {
            in.backTo(start);
        }
        return rules;
    }

    /**
     * Parses rules such as {@code " a=1 b prefix c"}. If an argument has several rules, the first applies. Returns an
     * empty map if there are none.
     */
    static SortedMap<String, ArgumentRule> readAll(CapText in, boolean blanksAroundEquals) {
        SortedMap<String, ArgumentRule> rules = new TreeMap<>();
        while (in.all(in::spaces, () -> readOne(in, blanksAroundEquals, rules))) {
            // Each call of readOne adds one rule.
        }
        return rules;
    }

    private static boolean readOne(CapText in, boolean blanksAroundEquals, Map<String, ArgumentRule> rules) {
        String key = in.string();
        ArgumentRule rule = key == null ? null : readRule(in, blanksAroundEquals);
        if (key == null || rule == null) {
            return false;
        }
        rules.putIfAbsent(key, rule);
        return true;
    }

    private static @Nullable ArgumentRule readRule(CapText in, boolean blanksAroundEquals) {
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
    static String print(Map<String, ArgumentRule> rules) {
        StringBuilder out = new StringBuilder();
        rules.forEach((key, rule) -> out.append(' ').append(Grants.quoted(key)).append(rule));
        return out.toString();
    }
}
