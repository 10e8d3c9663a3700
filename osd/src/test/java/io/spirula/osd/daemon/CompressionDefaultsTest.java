package io.spirula.osd.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolOptions;
import io.spirula.osd.store.CompressionPolicy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompressionDefaultsTest {
    @ParameterizedTest
    @CsvSource({
        // the OSD's mode; the pool's mode, algorithm and ratio; the result
        "none, , , , NONE, LZ4, 0.875",
        "force, , , , FORCE, LZ4, 0.5",
        "force, none, zstd, , NONE, LZ4, 0.875",
        "force, , none, , NONE, LZ4, 0.875",
        "none, aggressive, zlib, 0.7, AGGRESSIVE, ZSTD, 0.7",
        "none, passive, zstd, , PASSIVE, ZSTD, 0.5",
    })
    void eachOptionOfAPoolOverridesTheDefaultOfTheOsd(
            String osdMode,
            @Nullable String mode,
            @Nullable String algorithm,
            @Nullable Double ratio,
            CompressionPolicy.Mode expectedMode,
            CompressionPolicy.Algorithm expectedAlgorithm,
            double expectedRatio) {
        PoolOptions options = PoolOptions.NONE
                .with("compression_mode", mode)
                .with("compression_algorithm", algorithm)
                .with("compression_required_ratio", ratio);

        assertThat(new CompressionDefaults(osdMode, "snappy", 0.5)
                        .in(PgPool.builder().options(options).build()))
                .isEqualTo(new CompressionPolicy(expectedMode, expectedAlgorithm, expectedRatio));
    }
}
