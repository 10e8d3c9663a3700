package io.spirula.common.maps.pool;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.SortedCollections;
import java.util.List;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * The options that are set on a pool, such as compression_mode. Ceph: pool_opts_t.
 *
 * @param values a String, Long or Double by the option's number; {@linkplain #KEYS names} are known for pacific's
 *     numbers
 */
public record PoolOptions(NavigableMap<Integer, Object> values) {
    public static final PoolOptions NONE = new PoolOptions(SortedCollections.none());
    public static final Codec<PoolOptions> CODEC = Codec.struct(2, 1, PoolOptions::encode, PoolOptions::decode);

    /** The names of the options, in the order of their numbers. */
    public static final List<String> KEYS = List.of(
            "scrub_min_interval",
            "scrub_max_interval",
            "deep_scrub_interval",
            "recovery_priority",
            "recovery_op_priority",
            "scrub_priority",
            "compression_mode",
            "compression_algorithm",
            "compression_required_ratio",
            "compression_max_blob_size",
            "compression_min_blob_size",
            "csum_type",
            "csum_max_block",
            "csum_min_block",
            "fingerprint_algorithm",
            "pg_num_min",
            "target_size_bytes",
            "target_size_ratio",
            "pg_autoscale_bias",
            "read_lease_interval",
            "dedup_tier",
            "dedup_chunk_algorithm",
            "dedup_cdc_chunk_size",
            "pg_num_max");

    private static final int STRING = 0;
    private static final int INT = 1;
    private static final int DOUBLE = 2;

    /** Returns the value of a named option, or null if it is not set. */
    public @Nullable Object value(String key) {
        return values.get(KEYS.indexOf(key));
    }

    /**
     * Returns these pool options with one of them set to a String, Long or Double, or removed if {@code value} is null.
     */
    public PoolOptions with(String key, @Nullable Object value) {
        int number = KEYS.indexOf(key);
        if (number < 0) {
            throw new IllegalArgumentException("no pool option '" + key + "'");
        }
        return new PoolOptions(SortedCollections.changed(values, true, all -> all.compute(number, (n, old) -> value)));
    }

    private void encode(Encoder out) {
        out.map(values, (k, e) -> e.u32((int) k), PoolOptions::encodeValue);
    }

    private static void encodeValue(Object value, Encoder out) {
        switch (value) {
            case String s -> out.u32(STRING).string(s);
            case Long n -> out.u32(INT).u64(n);
            case Double d -> out.u32(DOUBLE).f64(d);
            default -> throw new IllegalStateException("a pool option of " + value.getClass());
        }
    }

    private static PoolOptions decode(Decoder in, int version) {
        return new PoolOptions(SortedCollections.map(in, 8, Decoder::i32, b -> decodeValue(b, version)));
    }

    private static Object decodeValue(Decoder in, int version) {
        int type = in.i32();
        return switch (type) {
            case STRING -> in.string();
            case INT -> version >= 2 ? in.u64() : (long) in.i32();
            case DOUBLE -> in.f64();
            default -> throw new MalformedInput("no type of pool option " + type);
        };
    }
}
