package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.osd.store.CompressionPolicy;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.disk.BlockRange;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Maps contiguous blocks of an object to blocks of the data device. A compressed extent takes fewer device blocks, and
 * can only be read and replaced as a whole. Immutable.
 *
 * @param first the index of the first block within the object
 * @param address the first block on the device, or {@link #LOST}
 * @param sums the CRC32C of each block on the device
 * @param algorithm null unless the extent is compressed
 * @param compressedBytes the length of the compressed data, or 0
 */
@SuppressWarnings("ArrayRecordComponent") // Nothing compares extents, or changes the array.
record BlockExtent(
        int first,
        int blocks,
        long address,
        int[] sums,
        CompressionPolicy.@Nullable Algorithm algorithm,
        int compressedBytes) {
    /** The address of blocks whose data was lost to damage. Reads of them fail until they are written anew. */
    static final long LOST = -1;

    static BlockExtent plain(int first, long address, int[] sums) {
        return new BlockExtent(first, sums.length, address, sums, null, 0);
    }

    static BlockExtent lost(int first, int blocks) {
        return new BlockExtent(first, blocks, LOST, new int[0], null, 0);
    }

    int end() {
        return first + blocks;
    }

    boolean isLost() {
        return address == LOST;
    }

    boolean isCompressed() {
        return algorithm != null;
    }

    /**
     * Returns whether the extent is neither compressed nor lost, so that object blocks map one-to-one to device blocks.
     */
    boolean isPlain() {
        return !isLost() && !isCompressed();
    }

    /** Returns the blocks on the device; none for a lost extent. */
    BlockRange onDevice() {
        return new BlockRange(Math.max(0, address), sums.length);
    }

    /**
     * Returns the device address of an object block, extrapolated if the block lies outside this uncompressed extent.
     */
    long addressOf(int block) {
        return address + block - first;
    }

    /** Returns the part that is within a range of the object's blocks, which must not cut a compressed extent. */
    BlockExtent clip(int from, int to) {
        int start = Math.max(from, first);
        int stop = Math.min(to, end());
        if (start == first && stop == end()) {
            return this;
        }
        if (isCompressed()) {
            throw new IllegalStateException("a compressed extent cannot be cut");
        }
        return isLost()
                ? lost(start, stop - start)
                : plain(start, addressOf(start), Arrays.copyOfRange(sums, start - first, stop - first));
    }

    /**
     * Merges this extent with the next one. Returns null unless both are uncompressed, and contiguous in the object and
     * on the device.
     */
    @Nullable
    BlockExtent join(BlockExtent next) {
        if (!isPlain() || !next.isPlain() || end() != next.first || addressOf(next.first) != next.address) {
            return null;
        }
        int[] both = Arrays.copyOf(sums, blocks + next.blocks);
        System.arraycopy(next.sums, 0, both, blocks, next.blocks);
        return plain(first, address, both);
    }

    /** Returns whether the checksums say that another extent has the same data for all blocks of this one. */
    boolean hasSameData(BlockExtent other) {
        return !isLost()
                && first == other.first
                && blocks == other.blocks
                && algorithm == other.algorithm
                && Arrays.equals(sums, other.sums);
    }

    /** Returns the length of the encoding, which ends with the checksums. */
    int encodedBytes() {
        return 3 + Long.BYTES + (isCompressed() ? Short.BYTES : 0) + Integer.BYTES * sums.length;
    }

    void encode(Encoder out) {
        out.u8(first % ExtentMapShard.BLOCKS).u8(blocks).u64(address).u8(algorithm == null ? 0 : algorithm.code);
        if (isCompressed()) {
            out.u16(compressedBytes);
        }
        for (int sum : sums) {
            out.u32(sum);
        }
    }

    static BlockExtent decode(Decoder in, int shard) {
        int first = shard * ExtentMapShard.BLOCKS + in.u8();
        int blocks = in.u8();
        long address = in.u64();
        int code = in.u8();
        CompressionPolicy.Algorithm algorithm = code == 0
                ? null
                : Decoder.constant(
                        CompressionPolicy.Algorithm.values(), one -> one.code, code, "compression algorithm");
        int compressedBytes = algorithm == null ? 0 : in.u16();
        int stored = algorithm == null ? blocks : Math.ceilDiv(compressedBytes, BlockFile.BLOCK);
        int[] sums = new int[address == LOST ? 0 : stored];
        for (int i = 0; i < sums.length; i++) {
            sums[i] = in.i32();
        }
        return new BlockExtent(first, blocks, address, sums, algorithm, compressedBytes);
    }
}
