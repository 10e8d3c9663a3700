package io.spirula.common.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.MinimalPrettyPrinter;
import java.io.IOException;

/** Ceph's layout {@code json-pretty}: a line for each value, four spaces per level, and a newline at the end. */
final class CephPrettyPrinter extends MinimalPrettyPrinter {
    /**
     * The maximum indentation level. It bounds the output size, because clients control the nesting depth of the JSON
     * that they report.
     */
    private static final int INDENTS_MAX = 16;

    private static final String INDENT = "    ";
    private static final String LINE_START = "\n" + INDENT.repeat(INDENTS_MAX);

    CephPrettyPrinter() {
        super(null);
    }

    @Override
    public void beforeObjectEntries(JsonGenerator out) throws IOException {
        newLine(out, depth(out));
    }

    @Override
    public void writeObjectFieldValueSeparator(JsonGenerator out) throws IOException {
        out.writeRaw(": ");
    }

    @Override
    public void writeObjectEntrySeparator(JsonGenerator out) throws IOException {
        out.writeRaw(',');
        newLine(out, depth(out));
    }

    @Override
    public void writeEndObject(JsonGenerator out, int entries) throws IOException {
        end(out, entries, '}');
    }

    @Override
    public void beforeArrayValues(JsonGenerator out) throws IOException {
        beforeObjectEntries(out);
    }

    @Override
    public void writeArrayValueSeparator(JsonGenerator out) throws IOException {
        writeObjectEntrySeparator(out);
    }

    @Override
    public void writeEndArray(JsonGenerator out, int values) throws IOException {
        end(out, values, ']');
    }

    private static void end(JsonGenerator out, int count, char bracket) throws IOException {
        if (count > 0) {
            newLine(out, depth(out) - 1);
        }
        out.writeRaw(bracket);
        if (depth(out) == 1) {
            out.writeRaw('\n');
        }
    }

    private static int depth(JsonGenerator out) {
        return out.getOutputContext().getNestingDepth();
    }

    private static void newLine(JsonGenerator out, int depth) throws IOException {
        out.writeRaw(LINE_START, 0, 1 + INDENT.length() * Math.min(depth, INDENTS_MAX));
    }
}
