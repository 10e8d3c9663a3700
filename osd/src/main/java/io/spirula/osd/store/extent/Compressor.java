package io.spirula.osd.store.extent;

import com.github.luben.zstd.Zstd;
import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.CompressionPolicy;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockFile;
import java.nio.ByteBuffer;
import java.util.Objects;
import net.jpountz.lz4.LZ4Factory;

/** Compresses and decompresses the data of extents, with the libraries of lz4 and zstd. Any thread may call it. */
final class Compressor {
    /** The zstd compression level. Ceph: compressor_zstd_level. */
    private static final int ZSTD_LEVEL = 1;

    /**
     * Loads the lz4 library lazily, when a pool first uses it. Its pure Java code checks all bounds, and needs no
     * native library.
     */
    private static final class Lz4LibraryHolder {
        static final LZ4Factory FACTORY = LZ4Factory.safeInstance();
    }

    private Compressor() {}

    /** Returns the compressed data, or empty bytes if compression saves no block or misses the required ratio. */
    static Bytes compress(CompressionPolicy how, Bytes data) {
        byte[] plain = data.toReadOnlyArray();
        byte[] packed = switch (how.algorithm()) {
            case LZ4 -> Lz4LibraryHolder.FACTORY.fastCompressor().compress(plain);
            case ZSTD -> Zstd.compress(plain, ZSTD_LEVEL);
        };
        int onDevice = BlockFile.aligned(packed.length);
        return onDevice < plain.length && onDevice <= how.requiredRatio() * plain.length
                ? Bytes.wrap(packed)
                : Bytes.EMPTY;
    }

    /**
     * Decompresses the data of a compressed extent.
     *
     * @param stored the extent's blocks on the device, whose checksums have been verified
     */
    static Bytes decompress(BlockExtent extent, ByteBuffer stored) {
        byte[] packed = new byte[extent.compressedBytes()];
        stored.get(stored.position(), packed);
        byte[] plain = new byte[extent.blocks() * BlockFile.BLOCK];
        long length;
        try {
            length = switch (Objects.requireNonNull(extent.algorithm())) {
                case LZ4 -> Lz4LibraryHolder.FACTORY.safeDecompressor().decompress(packed, plain);
                case ZSTD -> Zstd.decompress(plain, packed);
            };
        } catch (RuntimeException e) {
            throw StoreException.damaged("block " + extent.address() + " cannot be decompressed: " + e.getMessage(), e);
        }
        if (length != plain.length) {
            throw StoreException.damaged("block " + extent.address() + " decompresses to " + length + " bytes");
        }
        return Bytes.wrap(plain);
    }
}
