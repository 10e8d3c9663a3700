package io.spirula.osd.daemon;

import static io.spirula.common.config.OsdConf.BLUESTORE_COMPRESSION_ALGORITHM;
import static io.spirula.common.config.OsdConf.BLUESTORE_COMPRESSION_MODE;
import static io.spirula.common.config.OsdConf.BLUESTORE_COMPRESSION_REQUIRED_RATIO;

import io.spirula.common.config.Config;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolOptions;
import io.spirula.osd.store.Compression;
import org.jspecify.annotations.Nullable;

/**
 * An OSD's defaults for compression, which the options of a pool override one by one. Source:
 * BlueStore::set_collection_opts.
 */
public record PoolCompression(String mode, String algorithm, double requiredRatio) {
    public static PoolCompression of(Config config) {
        return new PoolCompression(
                config.get(BLUESTORE_COMPRESSION_MODE),
                config.get(BLUESTORE_COMPRESSION_ALGORITHM),
                config.get(BLUESTORE_COMPRESSION_REQUIRED_RATIO));
    }

    /**
     * Returns the compression settings for a pool. LZ4 is used if the pool asks for snappy, and zstd if it asks for
     * zlib.
     */
    public Compression in(@Nullable PgPool pool) {
        if (pool == null) {
            return Compression.NONE;
        }
        PoolOptions options = pool.options();
        Compression.Mode chosen = switch (options.value("compression_mode") instanceof String own ? own : mode) {
            case "passive" -> Compression.Mode.PASSIVE;
            case "aggressive" -> Compression.Mode.AGGRESSIVE;
            case "force" -> Compression.Mode.FORCE;
            default -> Compression.Mode.NONE;
        };
        if (chosen == Compression.Mode.NONE) {
            return Compression.NONE;
        }
        double ratio = options.value("compression_required_ratio") instanceof Double own ? own : requiredRatio;
        return switch (options.value("compression_algorithm") instanceof String own ? own : algorithm) {
            case "lz4", "snappy" -> new Compression(chosen, Compression.Algorithm.LZ4, ratio);
            case "zstd", "zlib" -> new Compression(chosen, Compression.Algorithm.ZSTD, ratio);
            default -> Compression.NONE;
        };
    }
}
