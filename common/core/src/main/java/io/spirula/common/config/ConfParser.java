package io.spirula.common.config;

import java.util.ArrayList;
import java.util.List;

/**
 * Parses the text of a ceph.conf file or a keyring character by character, as Ceph's common/ConfUtils.cc does. A
 * comment always ends with its line. Elsewhere, a backslash joins two lines or escapes the next character. Accepts some
 * unambiguous files that upstream Ceph refuses: without an end of the last line, with comment signs between quotes or
 * brackets, or with options before the first section.
 */
public final class ConfParser {
    private static final char END = '\uffff';

    private final String text;
    private final String where;
    private final boolean isKeyring;
    private int at;
    private int counted;
    private int lineNumber = 1;

    /**
     * An option or a section's heading.
     *
     * @param key empty for a heading
     */
    public record OptionOrSectionLine(int number, String section, String key, String value) {}

    /**
     * Creates a parser for the text of one file.
     *
     * @param where what precedes the line number in an error message
     * @param isKeyring whether a backslash in a heading belongs to the name, and indented lines may continue any value
     */
    public ConfParser(String text, String where, boolean isKeyring) {
        this.text = text;
        this.where = where;
        this.isKeyring = isKeyring;
    }

    /**
     * Returns the section headings and options in file order.
     *
     * @throws ConfigException if a line is invalid; the message names it
     */
    public List<OptionOrSectionLine> parse() {
        List<OptionOrSectionLine> lines = new ArrayList<>();
        String section = "global";
        while (skipEmptyLines()) {
            int number = currentLine();
            if (peek() == '[') {
                section = heading();
                lines.add(new OptionOrSectionLine(number, section, "", ""));
            } else {
                lines.add(new OptionOrSectionLine(number, section, key(), value()));
            }
            endLine();
        }
        return lines;
    }

    /** Returns the number of the line at the current position, starting at 1. */
    private int currentLine() {
        for (; counted < at; counted++) {
            lineNumber += isLineEnd(text.charAt(counted)) && !text.startsWith("\r\n", counted) ? 1 : 0;
        }
        return lineNumber;
    }

    private char peek() {
        return at < text.length() ? text.charAt(at) : END;
    }

    private boolean atLineEnd() {
        return at >= text.length() || isLineEnd(text.charAt(at));
    }

    private static boolean isLineEnd(char c) {
        return c == '\n' || c == '\r';
    }

    private boolean atComment() {
        return peek() == '#' || peek() == ';';
    }

    /** Returns whether a character is white space, as C's isspace does. */
    static boolean isSpace(char c) {
        return c == ' ' || c >= '\t' && c <= '\r';
    }

    private void skipToLineEnd() {
        while (!atLineEnd()) {
            at++;
        }
    }

    private void skipBlanks() {
        while (!atLineEnd() && isSpace(peek())) {
            at++;
        }
    }

    /** Skips a line continuation (a backslash and the newline after it). Returns whether there was one. */
    private boolean skipContinuation() {
        if (peek() != '\\' || at + 1 < text.length() && !isLineEnd(text.charAt(at + 1))) {
            return false;
        }
        at = Math.min(text.length(), at + (text.startsWith("\r\n", at + 1) ? 3 : 2));
        if (isKeyring) {
            skipBlanks();
        }
        return true;
    }

    /** Moves to the next line with a section or an option. Returns false if there is none. */
    private boolean skipEmptyLines() {
        while (at < text.length()) {
            if (atComment()) {
                skipToLineEnd();
            } else if (isSpace(peek())) {
                at++;
            } else if (!skipContinuation()) {
                return true;
            }
        }
        return false;
    }

    private String heading() {
        String name = enclosed(']', "a section is written [name]");
        if (name.isEmpty()) {
            throw malformed("a section is written [name]");
        }
        return name;
    }

    /**
     * Consumes a text in brackets or quotes, which must end with {@code end} on the same line, and returns the text
     * between them.
     *
     * @param rule the message of the syntax error if {@code end} is missing
     */
    private String enclosed(char end, String rule) {
        at++;
        StringBuilder inner = new StringBuilder();
        while (peek() != end || isKeyring && end == ']' && continuesName(at + 1)) {
            if (isKeyring && skipContinuation()) {
                continue;
            }
            if (atLineEnd() || skipContinuation()) {
                throw malformed(rule);
            }
            inner.append(isKeyring && end == ']' ? text.charAt(at++) : character());
        }
        at++;
        return inner.toString();
    }

    /** Returns whether a keyring's heading goes on at a position. The name of an entity may contain brackets. */
    private boolean continuesName(int position) {
        return position < text.length()
                && !Character.isWhitespace(text.charAt(position))
                && "#;".indexOf(text.charAt(position)) < 0;
    }

    /** Returns the next character of a name or a value. Removes the backslash from an escaped character. */
    private char character() {
        if (peek() == '\\') {
            at++;
        }
        return text.charAt(at++);
    }

    private String key() {
        StringBuilder key = new StringBuilder();
        while (peek() != '=') {
            if (atLineEnd() || atComment() || peek() == '[') {
                throw malformed("neither [section] nor key = value");
            }
            if (!skipContinuation()) {
                key.append(text.charAt(at++));
            }
        }
        String name = CephConf.keyName(key);
        if (name.isEmpty()) {
            throw malformed("neither [section] nor key = value");
        }
        at++;
        return name;
    }

    private String value() {
        skipBlanks();
        while (skipContinuation()) {
            skipBlanks();
        }
        char first = peek();
        if (first == '"' || first == '\'') {
            currentLine();
            return trimmed(enclosed(first, "a quote is not closed on its line"));
        }
        StringBuilder value = new StringBuilder();
        while (!atLineEnd() && !atComment()) {
            if (!skipContinuation()) {
                value.append(character());
            }
        }
        return trimmed(value);
    }

    static String trimmed(CharSequence text) {
        int from = 0;
        int to = text.length();
        while (from < to && isSpace(text.charAt(from))) {
            from++;
        }
        while (to > from && isSpace(text.charAt(to - 1))) {
            to--;
        }
        return text.subSequence(from, to).toString();
    }

    private void endLine() {
        currentLine();
        skipBlanks();
        if (atComment()) {
            skipToLineEnd();
        }
        if (!atLineEnd() && !skipContinuation()) {
            throw malformed("text follows what should end the line");
        }
    }

    /**
     * Returns a syntax error with the number of the line that was counted last. Omits its text, which may be a secret.
     */
    private ConfigException malformed(String what) {
        return new ConfigException(where + lineNumber + ": " + what);
    }
}
