package io.spirula.rgw.policy;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** A text in which {@code *} stands for any characters, also none, and {@code ?} for one character. */
public final class WildcardPattern {
    private static final int ANY = -1;
    private static final int ONE = -2;

    /** Matches every text. */
    static final WildcardPattern ALL = of("*");

    /** UTF-16 characters and the two wildcards. */
    private final int[] symbols;

    private WildcardPattern(IntStream symbols) {
        this.symbols = symbols.toArray();
    }

    public static WildcardPattern of(String text) {
        return new WildcardPattern(text.chars().map(c -> c == '*' ? ANY : c == '?' ? ONE : c));
    }

    /** Returns a pattern that matches only {@code text}, even if it contains an asterisk. */
    static WildcardPattern literal(String text) {
        return new WildcardPattern(text.chars());
    }

    static WildcardPattern join(List<WildcardPattern> parts) {
        return parts.size() == 1
                ? parts.getFirst()
                : new WildcardPattern(parts.stream().flatMapToInt(part -> Arrays.stream(part.symbols)));
    }

    /** Matches a short text, such as the name of an action or a bucket, which bounds the work by itself. */
    public boolean matches(String text) {
        return matches(text, EvaluationBudget.ofRequest());
    }

    boolean matches(String text, EvaluationBudget budget) {
        budget.spend(EvaluationBudget.ITEM_STEPS);
        int at = 0;
        int next = 0;
        int star = -1; // The last wildcard for any characters, which matches the text from starAt to at.
        int starAt = 0;
        while (at < text.length()) {
            budget.spend(1);
            if (next < symbols.length && symbols[next] == ANY) {
                star = next++;
                starAt = at;
            } else if (next < symbols.length && (symbols[next] == ONE || symbols[next] == text.charAt(at))) {
                next++;
                at++;
            } else if (star >= 0) {
                next = star + 1;
                at = ++starAt;
            } else {
                return false;
            }
        }
        while (next < symbols.length && symbols[next] == ANY) {
            budget.spend(1);
            next++;
        }
        return next == symbols.length;
    }

    /** Returns whether this pattern matches at least one text that starts with {@code prefix}. */
    boolean matchesSomeStartingWith(String prefix) {
        for (int i = 0; i < prefix.length(); i++) {
            if (i == symbols.length) {
                return false;
            }
            if (symbols[i] == ANY) {
                return true;
            }
            if (symbols[i] != ONE && symbols[i] != prefix.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    int length() {
        return symbols.length;
    }

    /** Returns the text as it was written: the wildcards are ordinary characters. */
    String text() {
        StringBuilder out = new StringBuilder(symbols.length);
        Arrays.stream(symbols).forEach(s -> out.append(s == ANY ? '*' : s == ONE ? '?' : (char) s));
        return out.toString();
    }
}
