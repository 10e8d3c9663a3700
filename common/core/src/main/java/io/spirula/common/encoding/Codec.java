package io.spirula.common.encoding;

import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Encodes and decodes one structure. */
public interface Codec<T> {
    void encode(T value, Encoder out);

    /**
     * Decodes a value.
     *
     * @throws MalformedInput if the encoding is invalid; no other exception may be thrown
     */
    T decode(Decoder in);

    static <T> Codec<T> of(BiConsumer<T, Encoder> encode, Function<Decoder, T> decode) {
        // The JVM trusts that a record's fields do not change, so it inlines the functions of a constant codec.
        record Plain<V>(BiConsumer<V, Encoder> encoder, Function<Decoder, V> decoder) implements Codec<V> {
            @Override
            public void encode(V value, Encoder out) {
                encoder.accept(value, out);
            }

            @Override
            public V decode(Decoder in) {
                return decoder.apply(in);
            }
        }
        return new Plain<>(encode, decode);
    }

    /**
     * Returns the codec of a versioned structure, given the encoder and decoder of its fields. The decoder gets the
     * encoded version. Decoding treats newer versions as {@link Decoder#struct} does.
     */
    static <T> Codec<T> struct(
            int version, int compat, BiConsumer<T, Encoder> encode, BiFunction<Decoder, Integer, T> decode) {
        record Struct<V>(
                int version, int compat, BiConsumer<V, Encoder> encoder, BiFunction<Decoder, Integer, V> decoder)
                implements Codec<V> {
            @Override
            public void encode(V value, Encoder out) {
                int start = out.beginStruct(version, compat);
                encoder.accept(value, out);
                out.endStruct(start);
            }

            @Override
            public V decode(Decoder in) {
                int encoded = in.u8();
                int outerEnd = in.beginStruct(encoded, version);
                V value = decoder.apply(in, encoded);
                in.endStruct(outerEnd);
                return value;
            }
        }
        return new Struct<>(version, compat, encode, decode);
    }

    /** Returns the codec of a versioned structure whose decoder does not depend on the encoded version. */
    static <T> Codec<T> struct(int version, int compat, BiConsumer<T, Encoder> encode, Function<Decoder, T> decode) {
        return struct(version, compat, encode, (in, encodedVersion) -> decode.apply(in));
    }

    /** Returns the encoding of one value on its own. */
    default Bytes toBytes(T value) {
        Encoder out = new Encoder();
        encode(value, out);
        return out.toBytes();
    }

    /** Decodes one value from the start of {@code bytes} and ignores the remaining bytes. */
    default T fromBytes(Bytes bytes) {
        return decode(new Decoder(bytes));
    }
}
