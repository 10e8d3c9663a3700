package io.spirula.rgw.xml;

import io.spirula.common.format.Formatter;
import io.spirula.common.format.NumberFormats;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Writes structured output as XML in Ceph's layouts: without line breaks, or with one space per level. Source:
 * common/Formatter.cc, XMLFormatter.
 */
public final class XmlFormatter implements Formatter {
    private final boolean pretty;
    private final StringBuilder out = new StringBuilder();
    private final Deque<String> open = new ArrayDeque<>();

    public XmlFormatter(boolean pretty) {
        this.pretty = pretty;
    }

    private void line(String text) {
        if (pretty) {
            out.repeat(' ', open.size());
        }
        out.append(text);
        if (pretty) {
            out.append('\n');
        }
    }

    @Override
    public Formatter openObject(String name) {
        line("<" + name + ">");
        open.push(name);
        return this;
    }

    @Override
    public Formatter openArray(String name) {
        return openObject(name);
    }

    @Override
    public Formatter close() {
        String name = open.pop();
        line("</" + name + ">");
        return this;
    }

    @Override
    public Formatter put(String name, String value) {
        line("<" + name + ">" + XmlWriter.escaped(value) + "</" + name + ">");
        return this;
    }

    @Override
    public Formatter put(String name, long value) {
        return put(name, Long.toString(value));
    }

    @Override
    public Formatter put(String name, boolean value) {
        return put(name, Boolean.toString(value));
    }

    @Override
    public Formatter put(String name, double value) {
        return put(name, NumberFormats.exact(value));
    }

    @Override
    public Formatter putUnsigned(String name, long value) {
        return put(name, Long.toUnsignedString(value));
    }

    @Override
    public Formatter putRaw(String name, String text) {
        return put(name, text);
    }

    /** Returns the XML text written so far. */
    @Override
    public String toString() {
        return out.toString();
    }
}
