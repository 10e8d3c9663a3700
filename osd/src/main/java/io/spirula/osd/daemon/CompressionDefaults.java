package io.spirula.osd.daemon;

import static io.spirula.common.config.OsdConf.BLUESTORE_COMPRESSION_ALGORITHM;
import static io.spirula.common.config.OsdConf.BLUESTORE_COMPRESSION_MODE;
import static io.spirula.common.config.OsdConf.BLUESTORE_COMPRESSION_REQUIRED_RATIO;

import io.spirula.common.config.Config;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolOptions;
import io.spirula.osd.store.CompressionPolicy;
import org.jspecify.annotations.Nullable;

/**
 * An OSD's defaults for compression, which the options of a pool override one by one. Source:
 * BlueStore::set_collection_opts.
 */
public record CompressionDefaults(String mode, String algorithm, double requiredRatio) {
    public static CompressionDefaults of(Config config) {
        return new CompressionDefaults(
                config.get(BLUESTORE_COMPRESSION_MODE),
                config.get(BLUESTORE_COMPRESSION_ALGORITHM),
                config.get(BLUESTORE_COMPRESSION_REQUIRED_RATIO));
    }

    /**
     * Returns the compression settings for a pool. LZ4 is used if the pool asks for snappy, and zstd if it asks for
     * zlib.
     */
    public CompressionPolicy in(@Nullable PgPool pool) {
        if (pool == null) {
            return CompressionPolicy.NONE;
        }
        PoolOptions options = pool.options();
        CompressionPolicy.Mode chosen = switch (options.value("compression_mode") instanceof String own ? own : mode) {
            case "passive" -> CompressionPolicy.Mode.PASSIVE;
            case "aggressive" -> CompressionPolicy.Mode.AGGRESSIVE;
            case "force" -> CompressionPolicy.Mode.FORCE;
            default -> CompressionPolicy.Mode.NONE;
        };
        if (chosen == CompressionPolicy.Mode.NONE) {
            return CompressionPolicy.NONE;
        }
        double ratio = options.value("compression_required_ratio") instanceof Double own ? own : requiredRatio;
        return switch (options.value("compression_algorithm") instanceof String own ? own : algorithm) {
            case "lz4", "snappy" -> new CompressionPolicy(chosen, CompressionPolicy.Algorithm.LZ4, ratio);
            case "zstd", "zlib" -> new CompressionPolicy(chosen, CompressionPolicy.Algorithm.ZSTD, ratio);
            default -> CompressionPolicy.NONE;
        };
    }
}
