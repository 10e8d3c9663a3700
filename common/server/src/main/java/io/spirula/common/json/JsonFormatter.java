package io.spirula.common.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import io.spirula.common.format.Formatter;
import io.spirula.common.format.NumberFormats;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Writes JSON in Ceph's layouts with Jackson's generator: compact without spaces, or pretty with four spaces per level.
 * Source: common/Formatter.cc, JSONFormatter.
 */
public final class JsonFormatter implements Formatter {
    private static final JsonFactory GENERATORS = new JsonFactoryBuilder()
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            .rootValueSeparator((String) null)
            .streamWriteConstraints(StreamWriteConstraints.builder()
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .build())
            .recyclerPool(JsonRecyclerPools.nonRecyclingPool()) // Nobody closes a formatter's generator.
            .build();
    private static final CharacterEscapes CEPH_ESCAPES = new JsonCharacterEscapes("\r\b\f\177");
    private static final CharacterEscapes SHORT_ESCAPES = new JsonCharacterEscapes("\177");

    /** Jackson's escapes, except that the given characters are written as four hexadecimal digits. */
    private static final class JsonCharacterEscapes extends CharacterEscapes {
        private final int[] codes = standardAsciiEscapesForJSON();

        JsonCharacterEscapes(String hexadecimal) {
            for (int i = 0; i < hexadecimal.length(); i++) {
                codes[hexadecimal.charAt(i)] = ESCAPE_STANDARD;
            }
        }

        @Override
        public int[] getEscapeCodesForAscii() {
            return codes;
        }

        @Override
        public @Nullable SerializableString getEscapeSequence(int character) {
            return null;
        }
    }

    private interface WriteAction {
        void write() throws IOException;
    }

    private final StringWriter text = new StringWriter();
    private final JsonGenerator out;

    private JsonFormatter() {
        try {
            out = GENERATORS.createGenerator(text).setCharacterEscapes(CEPH_ESCAPES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a formatter for {@code --format json}. */
    public static JsonFormatter compact() {
        return new JsonFormatter();
    }

    /** Returns a formatter for {@code --format json-pretty}. An object or array ends with a newline. */
    public static JsonFormatter pretty() {
        JsonFormatter formatter = new JsonFormatter();
        formatter.out.setPrettyPrinter(new CephPrettyPrinter());
        return formatter;
    }

    /**
     * Makes this formatter escape carriage return, backspace and form feed in JSON's short form, such as {@code \r}, as
     * Ceph's Python modules do.
     */
    public JsonFormatter withShortEscapes() {
        out.setCharacterEscapes(SHORT_ESCAPES);
        return this;
    }

    @Override
    public Formatter openObject(String name) {
        return value(name, out::writeStartObject);
    }

    @Override
    public Formatter openArray(String name) {
        return value(name, out::writeStartArray);
    }

    @Override
    public Formatter close() {
        return write(out.getOutputContext().inArray() ? out::writeEndArray : out::writeEndObject);
    }

    @Override
    public Formatter put(String name, String value) {
        return value(name, () -> out.writeString(value));
    }

    @Override
    public Formatter put(String name, long value) {
        return value(name, () -> out.writeNumber(value));
    }

    @Override
    public Formatter put(String name, boolean value) {
        return putRaw(name, value ? "true" : "false");
    }

    @Override
    public Formatter put(String name, double value) {
        return putRaw(name, NumberFormats.exact(value));
    }

    @Override
    public Formatter putUnsigned(String name, long value) {
        return putRaw(name, Long.toUnsignedString(value));
    }

    @Override
    public Formatter putRaw(String name, String json) {
        return value(name, () -> out.writeRawValue(json));
    }

    private Formatter value(String name, WriteAction value) {
        if (out.getOutputContext().inObject()) {
            write(() -> out.writeFieldName(name));
        }
        return write(value);
    }

    private Formatter write(WriteAction output) {
        try {
            output.write();
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the JSON text written so far. */
    @Override
    public String toString() {
        write(out::flush);
        return text.toString();
    }
}
