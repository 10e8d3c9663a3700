package io.spirula.common.auth.caps;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * A POSIX extended regular expression that matches a whole text. Capabilities apply expressions to input from untrusted
 * clients, so the engine is RE2/J, whose time is linear in the text's length. Ceph: std::regex with extended syntax.
 */
final class ExtendedRegex {
    /** The length of the longest text that can match. */
    private static final int MAX_TEXT = 1 << 16;

    private final Pattern pattern;

    private ExtendedRegex(Pattern pattern) {
        this.pattern = pattern;
    }

    /** Compiles an expression. Returns null if it is invalid or too large. */
    static @Nullable ExtendedRegex compile(String expression) {
        try {
            return new ExtendedRegex(Pattern.compile(PosixToRe2.translate(expression), Pattern.DOTALL));
        } catch (IllegalArgumentException | PatternSyntaxException e) {
            return null;
        }
    }

    boolean matches(String text) {
        return text.length() <= MAX_TEXT && pattern.matches(PosixToRe2.input(text));
    }
}
