package io.spirula.osd.store;

/**
 * The way in which a store compresses the data of a pool. Source of the semantics: Ceph's documentation of BlueStore's
 * inline compression.
 *
 * @param requiredRatio the largest share of its size that compressed data may take on the disk, between 0 and 1. Data
 *     that takes more is stored as it is. Ceph: compression_required_ratio
 */
public record CompressionPolicy(Mode mode, Algorithm algorithm, double requiredRatio) {
    public static final CompressionPolicy NONE = new CompressionPolicy(Mode.NONE, Algorithm.LZ4, 0.875);

    /** The allocation hint for data that compresses well. Ceph: CEPH_OSD_ALLOC_HINT_FLAG_COMPRESSIBLE. */
    public static final int COMPRESSIBLE = 256;

    /** The allocation hint for data that does not compress. Ceph: CEPH_OSD_ALLOC_HINT_FLAG_INCOMPRESSIBLE. */
    public static final int INCOMPRESSIBLE = 512;

    /** Selects which objects are compressed. Ceph: compression_mode. */
    public enum Mode {
        NONE,
        /** Compresses only objects with the allocation hint {@link #COMPRESSIBLE}. */
        PASSIVE,
        /** Compresses all objects without the allocation hint {@link #INCOMPRESSIBLE}. */
        AGGRESSIVE,
        FORCE
    }

    /** The algorithms with which a store can compress data. Ceph: compression_algorithm. */
    public enum Algorithm {
        LZ4(4),
        ZSTD(3);

        /** The algorithm's id in the on-disk format. Ceph: Compressor::CompressionAlgorithm. */
        public final int code;

        Algorithm(int code) {
            this.code = code;
        }
    }

    /** Returns whether an object with these {@linkplain ObjectChange.SetAllocHint flags} is compressed. */
    public boolean appliesTo(int allocHintFlags) {
        return switch (mode) {
            case NONE -> false;
            case PASSIVE -> (allocHintFlags & COMPRESSIBLE) != 0;
            case AGGRESSIVE -> (allocHintFlags & INCOMPRESSIBLE) == 0;
            case FORCE -> true;
        };
    }
}
