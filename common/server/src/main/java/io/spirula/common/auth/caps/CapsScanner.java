package io.spirula.common.auth.caps;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A scanner over a capability string. Each parsing method advances the position if the text matches, and leaves it
 * unchanged otherwise. Callers try the alternatives in order and keep the first match, as Ceph's grammars do
 * (Boost.Spirit).
 */
final class CapsScanner {
    private static final String WORD = "_./-";
    private static final String NETWORK = "/.:][";

    private final String text;
    private final String blanks;
    private int at;

    /**
     * Creates a scanner at the start of a capability string.
     *
     * @param blanks the characters that separate words
     */
    CapsScanner(String text, String blanks) {
        this.text = text;
        this.blanks = blanks;
    }

    int position() {
        return at;
    }

    void backTo(int position) {
        at = position;
    }

    boolean atEnd() {
        return at == text.length();
    }

    String rest() {
        return text.substring(at);
    }

    boolean literal(String expected) {
        boolean there = text.startsWith(expected, at);
        at += there ? expected.length() : 0;
        return there;
    }

    /** Skips blanks. Returns whether there was at least one. */
    boolean spaces() {
        return !run(blanks).isEmpty();
    }

    /** Skips optional blanks. Always returns true, so that it can be a step in a chain of parsing rules. */
    boolean anySpaces() {
        run(blanks);
        return true;
    }

    /** Consumes and returns all following characters that are in {@code of}. */
    String run(String of) {
        int from = at;
        while (at < text.length() && of.indexOf(text.charAt(at)) >= 0) {
            at++;
        }
        return text.substring(from, at);
    }

    /** Consumes blanks followed by a word. */
    boolean keyword(String word) {
        return all(this::spaces, () -> literal(word));
    }

    /**
     * Consumes a keyword that introduces a value, such as {@code " pool="} or {@code " pool "}, with the blanks before
     * it. Returns whether the text matched.
     */
    boolean introduces(String word) {
        return all(this::spaces, () -> literal(word), this::equalsOrSpaces);
    }

    boolean equalsOrSpaces() {
        return literal("=") || spaces();
    }

    /** Applies all rules one after the other. If one does not match, resets the position and returns false. */
    @SafeVarargs
    final boolean all(Supplier<Boolean>... rules) {
        int start = at;
        for (Supplier<Boolean> rule : rules) {
            if (!rule.get()) {
                at = start;
                return false;
            }
        }
        return true;
    }

    /**
     * Consumes a prefix, such as {@code pool=}, and returns the value that follows it. If either is missing, resets the
     * position and returns null.
     */
    @Nullable
    String valueAfter(BooleanSupplier introduction, Supplier<@Nullable String> reader) {
        int start = at;
        String value = introduction.getAsBoolean() ? reader.get() : null;
        if (value == null) {
            at = start;
        }
        return value;
    }

    /** Consumes a quoted string or a word, or returns null if there is neither. */
    @Nullable
    String string() {
        String quoted = quoted(false);
        return quoted != null ? quoted : word();
    }

    /** Consumes a quoted string, which may be empty, or a word. Returns null if there is neither. */
    @Nullable
    String stringOrEmpty() {
        String quoted = quoted(true);
        return quoted != null ? quoted : word();
    }

    private @Nullable String quoted(boolean mayBeEmpty) {
        if (atEnd() || text.charAt(at) != '"' && text.charAt(at) != '\'') {
            return null;
        }
        int end = text.indexOf(text.charAt(at), at + 1);
        if (end < 0 || end == at + 1 && !mayBeEmpty) {
            return null;
        }
        String inside = text.substring(at + 1, end);
        at = end + 1;
        return inside;
    }

    @Nullable
    String word() {
        return characters(WORD, 'z');
    }

    /** Consumes the name of a file system. */
    @Nullable
    String nameOfFileSystem() {
        return characters("_.-", 'z');
    }

    /** Consumes {@code " network 10.0.0.0/8"} and returns the network, or null if there is none. */
    @Nullable
    String network() {
        return valueAfter(() -> keyword("network") && spaces(), () -> characters(NETWORK, 'f'));
    }

    @Nullable
    String digits() {
        String digits = run("0123456789");
        return digits.isEmpty() ? null : digits;
    }

    /**
     * Consumes digits, letters up to {@code lastLetter} and the characters in {@code others}. Returns null if there are
     * none.
     */
    private @Nullable String characters(String others, char lastLetter) {
        int from = at;
        while (at < text.length()) {
            char c = text.charAt(at);
            char lower = c >= 'A' && c <= 'Z' ? (char) (c + ('a' - 'A')) : c;
            boolean good = c >= '0' && c <= '9' || lower >= 'a' && lower <= lastLetter || others.indexOf(c) >= 0;
            if (!good) {
                break;
            }
            at++;
        }
        return at == from ? null : text.substring(from, at);
    }

    @Override
    public String toString() {
        return text;
    }
}
