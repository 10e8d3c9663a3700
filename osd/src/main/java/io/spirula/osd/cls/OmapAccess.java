package io.spirula.osd.cls;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes encoded values in an object's omap. As everywhere in class methods, reads do not see the changes of
 * the running request.
 */
public final class OmapAccess {
    public static final Codec<Long> U64 = Codec.of((value, out) -> out.u64(value), Decoder::u64);
    public static final Codec<Integer> U32 = Codec.of((value, out) -> out.u32(value), Decoder::i32);
    public static final Codec<Integer> U8 = Codec.of((value, out) -> out.u8(value), Decoder::u8);
    public static final Codec<Bytes> STRING = Codec.of((value, out) -> out.bytes(value), Decoder::name);

    /** The maximum number of omap entries that one read fetches. */
    private static final int PAGE = 1024;

    private OmapAccess() {}

    public static Bytes key(String prefix, Bytes name) {
        return Bytes.concat(List.of(Bytes.of(prefix), name));
    }

    /** Returns an omap value without decoding it, or null if the key does not exist. */
    public static @Nullable Bytes raw(ClassMethodContext object, Bytes key) {
        return object.omapValues(List.of(key)).get(key);
    }

    /**
     * Returns an omap value without decoding it.
     *
     * @throws ClassMethodException with ENOENT if the key does not exist
     */
    public static Bytes getRaw(ClassMethodContext object, Bytes key) {
        return ClassMethodHelpers.found(raw(object, key), Errno.ENOENT);
    }

    /**
     * Returns a decoded omap value, or null if the key does not exist.
     *
     * @throws ClassMethodException with EIO if the value is malformed
     */
    public static <T> @Nullable T find(ClassMethodContext object, Bytes key, Codec<T> codec) {
        Bytes value = raw(object, key);
        return value == null ? null : ClassMethodContext.stored(codec, value);
    }

    public static <T> @Nullable T find(ClassMethodContext object, String key, Codec<T> codec) {
        return find(object, Bytes.of(key), codec);
    }

    /**
     * Returns a decoded omap value.
     *
     * @throws ClassMethodException with ENOENT if the key does not exist
     */
    public static <T> T get(ClassMethodContext object, Bytes key, Codec<T> codec) {
        return ClassMethodContext.stored(codec, getRaw(object, key));
    }

    public static <T> T get(ClassMethodContext object, String key, Codec<T> codec) {
        return get(object, Bytes.of(key), codec);
    }

    public static <T> T getOr(ClassMethodContext object, String key, Codec<T> codec, T otherwise) {
        return Objects.requireNonNullElse(find(object, key, codec), otherwise);
    }

    /** Sets an omap key to a value that is already encoded. */
    public static void putRaw(ClassMethodContext object, Bytes key, Bytes value) {
        object.setOmap(new TreeMap<>(Map.of(key, value)));
    }

    public static <T> void put(ClassMethodContext object, Bytes key, Codec<T> codec, T value) {
        putRaw(object, key, codec.toBytes(value));
    }

    public static <T> void put(ClassMethodContext object, String key, Codec<T> codec, T value) {
        put(object, Bytes.of(key), codec, value);
    }

    /**
     * Removes an omap key, if it exists.
     *
     * @throws ClassMethodException with ENOENT if the object does not exist
     */
    public static void remove(ClassMethodContext object, Bytes key) {
        object.removeOmap(List.of(key));
    }

    /** Removes an omap key. Does nothing if the object or the key does not exist. */
    public static void removeAny(ClassMethodContext object, Bytes key) {
        if (object.exists()) {
            remove(object, key);
        }
    }

    public static void removeAny(ClassMethodContext object, String key) {
        removeAny(object, Bytes.of(key));
    }

    /** Streams the omap entries whose keys start with {@code prefix} and are greater than {@code after}. */
    public static Stream<Map.Entry<Bytes, Bytes>> pairs(ClassMethodContext object, Bytes prefix, Bytes after) {
        return Stream.<@Nullable OmapPage>iterate(
                        object.omap(after, prefix, PAGE),
                        Objects::nonNull,
                        page -> page != null && page.more()
                                ? object.omap(page.pairs().lastKey(), prefix, PAGE)
                                : null)
                .flatMap(page -> Objects.requireNonNull(page).pairs().entrySet().stream());
    }

    /** Streams the omap entries whose keys start with {@code prefix}, except the key that equals it. */
    public static Stream<Map.Entry<Bytes, Bytes>> pairs(ClassMethodContext object, Bytes prefix) {
        return pairs(object, prefix, prefix);
    }

    public static Stream<Map.Entry<Bytes, Bytes>> pairs(ClassMethodContext object, String prefix) {
        return pairs(object, Bytes.of(prefix));
    }

    public static <T> Stream<T> values(ClassMethodContext object, String prefix, Codec<T> codec) {
        return pairs(object, prefix).map(pair -> ClassMethodContext.stored(codec, pair.getValue()));
    }

    /** A client's request for one page of an omap listing: at most {@code max} entries after the name {@code after}. */
    public record ListRequest(Bytes after, long max) {
        public static ListRequest decode(Decoder in) {
            return new ListRequest(in.name(), in.u64());
        }

        /**
         * Returns the requested page of the omap entries with a key prefix. The keys are stripped of the prefix; the
         * values are not decoded.
         */
        public SortedMap<Bytes, Bytes> read(ClassMethodContext object, String prefix) {
            SortedMap<Bytes, Bytes> found = new TreeMap<>();
            pairs(object, Bytes.of(prefix), key(prefix, after))
                    .limit(max < 0 ? Long.MAX_VALUE : max)
                    .forEach(pair -> found.put(name(prefix, pair.getKey()), pair.getValue()));
            return found;
        }

        public <T> SortedMap<Bytes, T> read(ClassMethodContext object, String prefix, Codec<T> codec) {
            SortedMap<Bytes, T> found = new TreeMap<>();
            read(object, prefix).forEach((name, value) -> found.put(name, ClassMethodContext.stored(codec, value)));
            return found;
        }
    }

    /** Returns a key without its prefix. */
    public static Bytes name(Bytes prefix, Bytes key) {
        return key.slice(prefix.size(), key.size() - prefix.size());
    }

    public static Bytes name(String prefix, Bytes key) {
        return name(Bytes.of(prefix), key);
    }

    public static <T> void encode(SortedMap<Bytes, T> values, Codec<T> codec, Encoder out) {
        out.map(values, STRING::encode, codec::encode);
    }
}
