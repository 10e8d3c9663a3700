package io.spirula.common.format;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Writes JSON in Ceph's layouts: compact without spaces, or pretty with four spaces per level. Source:
 * common/Formatter.cc, JSONFormatter.
 */
public final class JsonFormatter implements Formatter {
    private static final String INDENT = "    ";

    private final boolean pretty;
    private final StringBuilder out = new StringBuilder();

    /** The closing brackets of the open objects and arrays, the innermost first. */
    private final Deque<Character> open = new ArrayDeque<>();

    private boolean sectionIsEmpty;

    private JsonFormatter(boolean pretty) {
        this.pretty = pretty;
    }

    /** Returns a formatter for {@code --format json}. */
    public static JsonFormatter compact() {
        return new JsonFormatter(false);
    }

    /** Returns a formatter for {@code --format json-pretty}. The text ends with a newline. */
    public static JsonFormatter pretty() {
        return new JsonFormatter(true);
    }

    @Override
    public Formatter openObject(String name) {
        return open(name, '{', '}');
    }

    @Override
    public Formatter openArray(String name) {
        return open(name, '[', ']');
    }

    private Formatter open(String name, char bracket, char closing) {
        name(name);
        out.append(bracket);
        open.push(closing);
        sectionIsEmpty = true;
        return this;
    }

    @Override
    public Formatter close() {
        char closing = open.pop();
        if (pretty && !sectionIsEmpty) {
            newLine(open.size());
        }
        out.append(closing);
        sectionIsEmpty = false;
        if (pretty && open.isEmpty()) {
            out.append('\n');
        }
        return this;
    }

    @Override
    public Formatter put(String name, String value) {
        name(name);
        quote(value, out);
        return this;
    }

    @Override
    public Formatter put(String name, long value) {
        name(name);
        out.append(value);
        return this;
    }

    @Override
    public Formatter put(String name, boolean value) {
        return putRaw(name, value ? "true" : "false");
    }

    @Override
    public Formatter put(String name, double value) {
        return putRaw(name, Numbers.exact(value));
    }

    @Override
    public Formatter putUnsigned(String name, long value) {
        return putRaw(name, Long.toUnsignedString(value));
    }

    @Override
    public Formatter putRaw(String name, String text) {
        name(name);
        out.append(text);
        return this;
    }

    private void name(String name) {
        if (open.isEmpty()) {
            return;
        }
        if (!sectionIsEmpty) {
            out.append(',');
        }
        sectionIsEmpty = false;
        if (pretty) {
            newLine(open.size());
        }
        if (open.element() == '}') {
            quote(name, out);
            out.append(pretty ? ": " : ":");
        }
    }

    private void newLine(int depth) {
        out.append('\n').repeat(INDENT, depth);
    }

    private static void quote(String text, StringBuilder out) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            escape(text.charAt(i), out);
        }
        out.append('"');
    }

    /** Appends one character of a JSON string. */
    public static void escape(char c, StringBuilder out) {
        if (c == '"' || c == '\\') {
            out.append('\\').append(c);
        } else if (c < 0x20 || c == 0x7f) {
            out.append(c == '\n' ? "\\n" : c == '\t' ? "\\t" : String.format("\\u%04x", (int) c));
        } else {
            out.append(c);
        }
    }

    /** Returns the JSON text written so far. */
    @Override
    public String toString() {
        return out.toString();
    }
}
