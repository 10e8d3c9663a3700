package io.spirula.mon.pool;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.parsed;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.value.Durations;
import io.spirula.common.value.Sizes;
import io.spirula.mon.service.StrictNumberParser;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses the values of pool options and checks Ceph's limits. Source: mon/OSDMonitor.cc, prepare_command_pool_set. */
record PoolOptionParser(OsdMap map, PgPool pool) {
    private static final List<String> COMPRESSION_MODES = List.of("none", "passive", "aggressive", "force");
    private static final List<String> COMPRESSORS = List.of("none", "", "snappy", "zlib", "zstd", "lz4");
    private static final List<String> CHECKSUMS =
            List.of("none", "xxhash32", "xxhash64", "crc32c", "crc32c_16", "crc32c_8");
    /** The number of the first checksum type, none. Ceph: Checksummer::CSumType. */
    private static final int FIRST_CHECKSUM = 1;

    /** Parses the value of an option. Returns null if the option must be reset to its default. */
    @Nullable
    Object of(String key, String text) {
        if (text.equals("unset")) {
            return null;
        }
        return switch (key) {
            case "scrub_min_interval", "scrub_max_interval", "deep_scrub_interval", "read_lease_interval" ->
                unlessZero(parsed(key, text, Durations::realSeconds));
            case "compression_required_ratio" -> upTo(1, text, key + " is out of range (0-1): '" + text + "'");
            case "target_size_ratio" -> upTo(Double.POSITIVE_INFINITY, text, key + " cannot be negative");
            case "pg_autoscale_bias" -> upTo(1000, text, key + " must be between 0 and 1000");
            case "compression_mode" -> oneOf(COMPRESSION_MODES, text, "unrecognized compression mode '" + text + "'");
            case "compression_algorithm" ->
                oneOf(COMPRESSORS, text, "unrecognized compression_algorithm '" + text + "'");
            case "csum_type" -> {
                oneOf(CHECKSUMS, text, "unrecognized csum_type '" + text + "'");
                yield (long) (FIRST_CHECKSUM + CHECKSUMS.indexOf(text));
            }
            case "fingerprint_algorithm", "dedup_chunk_algorithm" -> text;
            case "dedup_tier" -> {
                invalidIf(map.poolId(text) < 0, "expecting value 'pool name'");
                yield map.poolId(text);
            }
            case "target_size_bytes" -> unlessZero(parsed(key, text, Sizes::bytes));
            case "compression_max_blob_size", "compression_min_blob_size", "csum_max_block", "csum_min_block" ->
                unlessZero(parsed(key, text, Sizes::signedBytes));
            default -> unlessZero(number(key, StrictNumberParser.integer(text)));
        };
    }

    static String checksum(long number) {
        return CHECKSUMS.get((int) number - FIRST_CHECKSUM);
    }

    private long number(String key, long n) {
        switch (key) {
            case "recovery_priority" ->
                invalidIf(n < -10 || n > 10, "pool recovery_priority must be between -10 and 10");
            case "pg_num_min" ->
                invalidIf(n > pool.pgNumTarget(), "specified pg_num_min " + n + " > pg_num " + pool.pgNumTarget());
            case "pg_num_max" ->
                invalidIf(
                        n != 0 && n < pool.pgNumTarget(),
                        "specified pg_num_max " + n + " < pg_num " + pool.pgNumTarget());
            default -> {}
        }
        return n;
    }

    /** Parses a floating-point number from 0 to {@code most}. */
    private static @Nullable Object upTo(double most, String text, String complaint) {
        double value = StrictNumberParser.real(text);
        invalidIf(value < 0 || value > most, complaint);
        return unlessZero(value);
    }

    private static @Nullable Object unlessZero(Number value) {
        return value.doubleValue() == 0 ? null : value;
    }

    private static String oneOf(List<String> known, String text, String complaint) {
        invalidIf(!known.contains(text), complaint);
        return text;
    }
}
