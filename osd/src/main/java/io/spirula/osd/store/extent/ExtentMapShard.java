package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.invariant.Invariant;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.kv.ChecksummedValues;
import io.spirula.osd.store.kv.ColumnFamily;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One shard of an object's extent map: the extents of 256 KiB, with their checksums, in ascending order. Blocks without
 * an extent read as zeros. A shard has about 300 bytes. Immutable. Ceph: a shard of BlueStore's ExtentMap.
 *
 * @param isDecoded whether the shard was read from the database, rather than made by a transaction
 */
record ExtentMapShard(List<BlockExtent> extents, boolean isDecoded) {
    /** The number of object blocks that one shard of the extent map covers. */
    static final int BLOCKS = 64;

    static final ExtentMapShard EMPTY = new ExtentMapShard(List.of());

    /** The key of an extent map shard in the column family {@link ColumnFamily#EXTENTS}. */
    record Key(long number, int index) {
        // Explicit, because the record's own hash is the same for many shards of objects with adjacent numbers.
        @Override
        public boolean equals(Object o) {
            return o instanceof Key other && number == other.number && index == other.index;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(number) * 0x9e3779b1 + index;
        }

        byte[] toArray() {
            return ByteBuffer.allocate(Long.BYTES + Short.BYTES)
                    .putLong(number)
                    .putShort((short) index)
                    .array();
        }

        @Override
        public String toString() {
            return "shard " + index + " of the extents of stored object " + Long.toHexString(number);
        }
    }

    ExtentMapShard(List<BlockExtent> extents) {
        this(extents, false);
        int end = 0;
        for (BlockExtent extent : extents) {
            Invariant.check(
                    extent.first() >= end && extent.blocks() > 0,
                    "extents are ordered, disjoint and not empty",
                    extents);
            Invariant.check(
                    !extent.isPlain() || extent.sums().length == extent.blocks(), "each block has a checksum", extent);
            end = extent.end();
        }
        Invariant.check(
                end == 0 || extents.getFirst().first() / BLOCKS == (end - 1) / BLOCKS,
                "extents lie within their shard",
                extents);
    }

    boolean isEmpty() {
        return extents.isEmpty();
    }

    /** Returns the extent that has a block of the object, or null if the block has none. */
    @Nullable
    BlockExtent at(int block) {
        for (BlockExtent extent : extents) {
            if (block < extent.end()) {
                return block >= extent.first() ? extent : null;
            }
        }
        return null;
    }

    /** Returns a copy of this extent map shard with the blocks {@code from} to {@code to} unmapped. */
    ExtentMapShard without(int from, int to) {
        List<BlockExtent> rest = new ArrayList<>(extents.size() + 1);
        for (BlockExtent extent : extents) {
            if (extent.first() < from) {
                rest.add(extent.clip(0, from));
            }
            if (extent.end() > to) {
                rest.add(extent.clip(to, Integer.MAX_VALUE));
            }
        }
        return new ExtentMapShard(rest);
    }

    /** Returns a copy of this extent map shard with an extent added. Its blocks must be unmapped. */
    ExtentMapShard with(BlockExtent added) {
        List<BlockExtent> all = new ArrayList<>(extents);
        int at = 0;
        while (at < all.size() && all.get(at).first() < added.first()) {
            at++;
        }
        all.add(at, added);
        joinWithNext(all, at);
        joinWithNext(all, at - 1);
        return new ExtentMapShard(all);
    }

    private static void joinWithNext(List<BlockExtent> all, int at) {
        BlockExtent joined = at < 0 || at + 1 == all.size() ? null : all.get(at).join(all.get(at + 1));
        if (joined != null) {
            all.set(at, joined);
            all.remove(at + 1);
        }
    }

    /** Returns a copy of this extent map shard with a new checksum for one block of an uncompressed extent. */
    ExtentMapShard withSum(int block, int sum) {
        BlockExtent[] all = extents.toArray(new BlockExtent[0]);
        for (int i = 0; i < all.length; i++) {
            if (all[i].first() <= block && block < all[i].end()) {
                int[] sums = all[i].sums().clone();
                sums[block - all[i].first()] = sum;
                all[i] = BlockExtent.plain(all[i].first(), all[i].address(), sums);
            }
        }
        return new ExtentMapShard(List.of(all));
    }

    /**
     * Returns the {@linkplain ChecksummedValues#patched patch} that gives an encoded shard with the same extents the
     * checksums of some blocks of this one.
     *
     * @param blocks a bit for each block of the shard; only those of uncompressed extents may be set
     */
    Bytes patch(long blocks) {
        Encoder out = new Encoder(ChecksummedValues.PATCH_BYTES * Long.bitCount(blocks));
        long left = blocks;
        int end = 1;
        for (BlockExtent extent : extents) {
            end += extent.encodedBytes();
            int first = extent.first() % BLOCKS;
            for (; Long.numberOfTrailingZeros(left) < first + extent.blocks(); left &= left - 1) {
                int index = Long.numberOfTrailingZeros(left) - first;
                out.u16(end - Integer.BYTES * (extent.blocks() - index)).u32(extent.sums()[index]);
            }
        }
        return out.toBytes();
    }

    /** Returns the approximate heap size in bytes, including the overhead of a cache entry. */
    int weight() {
        return 128 + Integer.BYTES * BLOCKS + 64 * extents.size();
    }

    void encode(Encoder out) {
        out.u8(extents.size());
        for (BlockExtent extent : extents) {
            extent.encode(out);
        }
    }

    Bytes encode() {
        Encoder out = new Encoder(1 + Integer.BYTES * BLOCKS + 13 * extents.size());
        encode(out);
        return out.toBytes();
    }

    static ExtentMapShard decode(Decoder in, int index) {
        BlockExtent[] extents = new BlockExtent[in.u8()];
        Arrays.setAll(extents, _ -> BlockExtent.decode(in, index));
        return new ExtentMapShard(Arrays.asList(extents), true);
    }

    /**
     * Decodes a value of the database.
     *
     * @throws StoreException of kind DAMAGED if it is null or its checksum is wrong
     */
    static ExtentMapShard decode(byte @Nullable [] value, Key key) {
        if (value == null) {
            throw StoreException.damaged(key + " is missing");
        }
        return decode(new Decoder(ChecksummedValues.checked(value, key)), key.index);
    }
}
