package io.spirula.rgw.xml;

import io.spirula.common.encoding.Bytes;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes an XML document element by element, in UTF-8. */
public final class XmlWriter {
    /** The namespace of S3's documents. */
    public static final String S3 = "http://s3.amazonaws.com/doc/2006-03-01/";

    /** The XML declaration that starts each document. */
    public static final Bytes DECLARATION = Bytes.of("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");

    private static final String NAMESPACE = "xmlns=\"" + S3 + "\"";

    /** Whether a byte value must be escaped in XML text. */
    private static final boolean[] ESCAPED = new boolean[256];

    static {
        for (int c = 0; c < ESCAPED.length; c++) {
            ESCAPED[c] = c < ' ' && c != '\t' && c != '\n' || c == '<' || c == '>' || c == '&' || c == '"';
        }
    }

    private static final int SECONDS_PER_DAY = 86_400;
    private static final int TIME_OF_DAY_BYTES = "00:00:00.000Z".length();

    private byte[] out = new byte[512];
    private int size;
    /** The epoch day of the most recently written time, whose formatted date {@code dayText} caches. */
    private long day = Long.MIN_VALUE;

    private Bytes dayText = Bytes.EMPTY;

    /** Starts a document. */
    public XmlWriter() {
        DECLARATION.copyTo(out, 0);
        size = DECLARATION.size();
    }

    /** Starts a part of a document, for {@link #raw}. */
    public static XmlWriter fragment() {
        XmlWriter xml = new XmlWriter();
        xml.size = 0;
        return xml;
    }

    /** Starts a document with an element in S3's namespace. */
    public static XmlWriter s3(String root) {
        return new XmlWriter().start(root, NAMESPACE);
    }

    /** Strips the XML declaration from a document that this class has written. */
    public static Bytes withoutDeclaration(Bytes document) {
        return document.slice(DECLARATION.size(), document.size() - DECLARATION.size());
    }

    /** Grows the buffer for {@code bytes} more bytes. Reserving the estimated size of a long document avoids copies. */
    public XmlWriter reserve(int bytes) {
        if (size + bytes > out.length) {
            out = Arrays.copyOf(out, Math.max(size + bytes, 2 * out.length));
        }
        return this;
    }

    /** Starts an element. */
    public XmlWriter start(String name) {
        return put('<').raw(name).put('>');
    }

    /** Starts an element with attributes, which are written as they are. */
    public XmlWriter start(String name, String attributes) {
        return put('<').raw(name).put(' ').raw(attributes).put('>');
    }

    public XmlWriter end(String name) {
        return put('<').put('/').raw(name).put('>');
    }

    /** Writes an element with a text. */
    public XmlWriter text(String name, String value) {
        return text(name, Bytes.of(value));
    }

    /** Writes an element with a text, unless the text is null or empty. */
    public XmlWriter optional(String name, @Nullable String value) {
        return value == null || value.isEmpty() ? this : text(name, value);
    }

    /** Writes an element with a text in UTF-8. */
    public XmlWriter text(String name, Bytes value) {
        return start(name).value(value).end(name);
    }

    /** Writes an element with a child for each item. {@code content} writes the content of that child. */
    public <T> XmlWriter list(String name, String child, Iterable<T> items, Consumer<T> content) {
        start(name);
        for (T item : items) {
            start(child);
            content.accept(item);
            end(child);
        }
        return end(name);
    }

    /** Writes an element with an entity tag, in quotes. */
    public XmlWriter tag(String name, String etag) {
        return start(name).raw("&quot;").value(Bytes.of(etag)).raw("&quot;").end(name);
    }

    public XmlWriter text(String name, long value) {
        return start(name).value(value).end(name);
    }

    /** Writes a number without an element. */
    public XmlWriter value(long number) {
        if (number < 0) {
            return raw(Long.toString(number));
        }
        int digits = 1;
        for (long rest = number; rest >= 10; rest /= 10) {
            digits++;
        }
        reserve(digits);
        long rest = number;
        for (int i = size + digits - 1; i >= size; i--) {
            out[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        size += digits;
        return this;
    }

    public XmlWriter text(String name, boolean value) {
        return start(name).raw(value ? "true" : "false").end(name);
    }

    /** Writes an element with a time in ISO 8601 with milliseconds. */
    public XmlWriter text(String name, Instant value) {
        return start(name).value(value).end(name);
    }

    /**
     * Writes an ISO 8601 time without an element. Caches the date, because a listing has up to 1,000 times, mostly of a
     * few days, and DateTimeFormatter is slow.
     */
    public XmlWriter value(Instant time) {
        long days = Math.floorDiv(time.getEpochSecond(), SECONDS_PER_DAY);
        if (days != day) {
            day = days;
            dayText = Bytes.of(LocalDate.ofEpochDay(days).toString().concat("T"));
        }
        raw(dayText).reserve(TIME_OF_DAY_BYTES);
        int second = Math.floorMod(time.getEpochSecond(), SECONDS_PER_DAY);
        int millis = time.getNano() / 1_000_000;
        twoDigits(second / 3600, ':');
        twoDigits(second / 60 % 60, ':');
        twoDigits(second % 60, '.');
        out[size++] = (byte) ('0' + millis / 100);
        twoDigits(millis % 100, 'Z');
        return this;
    }

    /** Returns a time in the form that S3's documents have. */
    public static String time(Instant value) {
        return fragment().value(value).toBytes().utf8();
    }

    /** Adds text that is XML already. */
    public XmlWriter raw(String xml) {
        int length = xml.length();
        reserve(length);
        byte[] array = out;
        int at = size;
        for (int i = 0; i < length; i++) {
            char c = xml.charAt(i);
            if (c >= 0x80) {
                Bytes encoded = Bytes.of(xml);
                return put(encoded.backingArray(), encoded.backingOffset(), encoded.size());
            }
            array[at + i] = (byte) c;
        }
        size += length;
        return this;
    }

    /** Adds text in UTF-8 that is XML already. */
    public XmlWriter raw(Bytes xml) {
        return put(xml.backingArray(), xml.backingOffset(), xml.size());
    }

    /** Returns a string with XML special characters escaped. */
    static String escaped(String value) {
        return fragment().value(Bytes.of(value)).toBytes().utf8();
    }

    /** Writes a text in UTF-8 without an element. */
    public XmlWriter value(Bytes value) {
        byte[] array = value.backingArray();
        int written = value.backingOffset();
        int end = written + value.size();
        for (int i = written; i < end; i++) {
            int c = array[i] & 0xff;
            if (!ESCAPED[c]) {
                continue;
            }
            put(array, written, i - written);
            written = i + 1;
            switch (c) {
                case '<' -> raw("&lt;");
                case '>' -> raw("&gt;");
                case '&' -> raw("&amp;");
                case '"' -> raw("&quot;");
                default -> raw("&#" + c + ";"); // as S3 does, although XML 1.0 forbids it
            }
        }
        return put(array, written, end - written);
    }

    private void twoDigits(int number, char after) {
        out[size] = (byte) ('0' + number / 10);
        out[size + 1] = (byte) ('0' + number % 10);
        out[size + 2] = (byte) after;
        size += 3;
    }

    private XmlWriter put(char ascii) {
        reserve(1);
        out[size++] = (byte) ascii;
        return this;
    }

    private XmlWriter put(byte[] bytes, int offset, int length) {
        reserve(length);
        System.arraycopy(bytes, offset, out, size, length);
        size += length;
        return this;
    }

    /** Returns what was written so far, without a copy. */
    public Bytes toBytes() {
        return Bytes.wrap(out, 0, size);
    }
}
