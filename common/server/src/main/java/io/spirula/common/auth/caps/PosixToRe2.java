package io.spirula.common.auth.caps;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Translates a POSIX extended regular expression to RE2's syntax, and limits its size.
 *
 * <p>RE2 would read the same text differently, and so grant other rights: it knows {@code \d} and {@code (?i)}, takes a
 * backslash in brackets as an escape, and {@code +?} as a lazy repetition. RE2/J also expands counted repetitions
 * without a limit.
 */
final class PosixToRe2 {
    private static final int MAX_LENGTH = 1 << 14;
    private static final int MAX_STATES = 2_000;
    private static final int MAX_NESTING = 100;
    private static final int MAX_STACKED = 8;
    /** The highest count of a repetition. POSIX: RE_DUP_MAX. */
    private static final int MAX_COUNT = 255;

    private static final int UNLIMITED = -1;
    private static final Set<String> CLASSES = Set.of(
            "alnum", "alpha", "blank", "cntrl", "digit", "graph", "lower", "print", "punct", "space", "upper",
            "xdigit");

    /** A subexpression in RE2's syntax, with the number of states that its automaton needs. */
    private record Subexpression(String re2, int states) {
        Subexpression {
            require(states < MAX_STATES, "too many states");
        }
    }

    private final String text;
    private int at;

    private PosixToRe2(String text) {
        this.text = text;
    }

    /**
     * Returns an expression for RE2, which must be applied to the result of {@link #input}.
     *
     * @throws IllegalArgumentException if the expression is invalid or too large
     */
    static String translate(String expression) {
        require(expression.length() <= MAX_LENGTH, "too long");
        PosixToRe2 translator = new PosixToRe2(expression);
        Subexpression whole = translator.alternatives(0);
        require(translator.at == expression.length(), "unmatched )");
        return whole.re2;
    }

    /**
     * Converts a text so that RE2 sees one character for each {@code char}, also for the halves of a surrogate pair.
     */
    static String input(String text) {
        StringBuilder out = new StringBuilder(text.length());
        text.chars().forEach(c -> out.appendCodePoint(codePoint(c)));
        return out.toString();
    }

    private static int codePoint(int c) {
        return c < Character.MIN_SURROGATE ? c : c + Character.MIN_SUPPLEMENTARY_CODE_POINT;
    }

    private static String literal(char c) {
        return "\\x{" + Integer.toHexString(codePoint(c)) + "}";
    }

    private Subexpression alternatives(int depth) {
        require(depth <= MAX_NESTING, "parentheses nested too deeply");
        List<String> branches = new ArrayList<>();
        int states = -1;
        do {
            Subexpression branch = branch(depth);
            branches.add(branch.re2);
            states += branch.states + 1;
        } while (skip('|'));
        // Capturing groups keep RE2/J from merging the branches, so each branch means what it means alone.
        return new Subexpression(
                branches.size() == 1 ? branches.getFirst() : "(" + String.join(")|(", branches) + ")", states);
    }

    private Subexpression branch(int depth) {
        StringBuilder re2 = new StringBuilder();
        int states = 0;
        while (at < text.length() && !isAt("|)")) {
            Subexpression part = atom(depth);
            for (int stacked = 0; isAt("*+?{"); stacked++) {
                require(stacked < MAX_STACKED, "too many repetitions of one part");
                part = repeated(part);
            }
            re2.append(part.re2);
            states += part.states;
        }
        return new Subexpression(re2.toString(), Math.max(1, states));
    }

    private Subexpression atom(int depth) {
        require(!isAt("*+?{"), "a repetition of nothing");
        char c = take();
        return switch (c) {
            case '(' -> {
                Subexpression inside = alternatives(depth + 1);
                require(skip(')'), "unmatched (");
                yield new Subexpression("(?:" + inside.re2 + ")", inside.states);
            }
            case '[' -> new Subexpression(bracket(), 1);
            case '.', '^', '$' -> new Subexpression(String.valueOf(c), 1);
            case '\\' -> new Subexpression(literal(take()), 1);
            default -> new Subexpression(literal(c), 1);
        };
    }

    private Subexpression repeated(Subexpression part) {
        return switch (take()) {
            case '*' -> repeated(part, 0, UNLIMITED);
            case '+' -> repeated(part, 1, UNLIMITED);
            case '?' -> repeated(part, 0, 1);
            default -> {
                int min = count();
                int max = !skip(',') ? min : isAt("}") ? UNLIMITED : count();
                require(skip('}') && (max == UNLIMITED || min <= max), "invalid repetition");
                yield repeated(part, min, max);
            }
        };
    }

    private static Subexpression repeated(Subexpression part, int min, int max) {
        int states = max == UNLIMITED ? (min + 1) * part.states + 1 : Math.max(1, max) * part.states + max - min;
        return new Subexpression("(?:" + part.re2 + "){" + min + "," + (max == UNLIMITED ? "" : max) + "}", states);
    }

    private int count() {
        int from = at;
        while (isAt("0123456789")) {
            at++;
        }
        require(at > from && at - from <= 3, "invalid count");
        int count = Integer.parseInt(text.substring(from, at));
        require(count <= MAX_COUNT, "too high a count");
        return count;
    }

    /** Translates a bracket expression. A closing bracket in the first place is a literal, and so is a backslash. */
    private String bracket() {
        StringBuilder re2 = new StringBuilder(skip('^') ? "[^" : "[");
        do {
            char c = take();
            if (c == '[' && isAt(":.=")) {
                re2.append(named(take()));
            } else if (!text.startsWith("-]", at) && skip('-')) {
                re2.append(literal(c)).append('-').append(literal(take()));
            } else {
                re2.append(literal(c));
            }
        } while (!skip(']'));
        return re2.append(']').toString();
    }

    /** Translates the rest of {@code [:alpha:]}, {@code [.x.]} or {@code [=x=]}. */
    private String named(char kind) {
        int end = text.indexOf(kind + "]", at);
        require(end >= 0, "unmatched [");
        String name = text.substring(at, end);
        at = end + 2;
        require(kind == ':' ? CLASSES.contains(name) : name.length() == 1, "unknown name in brackets");
        return kind == ':' ? "[:" + name + ":]" : literal(name.charAt(0));
    }

    private boolean isAt(String characters) {
        return at < text.length() && characters.indexOf(text.charAt(at)) >= 0;
    }

    private boolean skip(char c) {
        boolean found = at < text.length() && text.charAt(at) == c;
        at += found ? 1 : 0;
        return found;
    }

    private char take() {
        require(at < text.length(), "unexpected end");
        return text.charAt(at++);
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(problem);
        }
    }
}
