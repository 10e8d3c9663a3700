package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.IntervalSet;
import io.spirula.osd.store.CacheMissException;
import io.spirula.osd.store.CompressionPolicy;
import io.spirula.osd.store.PoolUsage;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.disk.BlockRange;
import io.spirula.osd.store.space.BlockAllocator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes whole blocks of one object, and allocates their device space. A small overwrite is done in place, so that
 * objects do not fragment as they age. Other data goes to free blocks: as a direct write if it is large, and otherwise
 * as a deferred write next to its neighbors.
 */
record ExtentWriter(TransactionDataChanges changes, Onode onode, long pool, CompressionPolicy compression) {
    /**
     * The number of blocks in an aligned 64 KiB unit, the granularity of compression and of copy-on-write. An overwrite
     * relocates only whole units, so that objects do not fragment into smaller pieces.
     */
    static final int UNIT = 16;

    /** The minimum number of new blocks for a direct write, which bypasses the journal but costs another sync. */
    private static final int DIRECT_BLOCKS = 8;

    /**
     * The maximum number of nearby extents that a small write tries to continue on the device when it allocates a
     * block. Each try may need a database read.
     */
    private static final int MAX_NEIGHBORS = 3;

    private static final int BLOCK = BlockFile.BLOCK;
    private static final int SHARD = ExtentMapShard.BLOCKS;

    /** Returns the extent that has a block, or null if the block has none. */
    @Nullable
    BlockExtent at(int block) {
        return changes.shard(onode, block / SHARD).at(block);
    }

    void put(BlocksToWrite blocks) {
        int unplaced = blocks.first();
        for (int block = blocks.first(); block < blocks.end(); block++) {
            if (block % UNIT == 0 && block + UNIT <= blocks.end()) {
                block += UNIT - 1;
            } else if (overwrite(blocks.slice(block, block + 1))) {
                place(blocks.slice(unplaced, block));
                unplaced = block + 1;
            }
        }
        place(blocks.slice(unplaced, blocks.end()));
    }

    /**
     * Overwrites one block in place, as a deferred write. Returns false if the block is unallocated, compressed, lost,
     * or shared with a clone.
     */
    private boolean overwrite(BlocksToWrite one) {
        int block = one.first();
        ExtentMapShard shard = changes.shard(onode, block / SHARD);
        BlockExtent old = shard.at(block);
        if (old == null || !old.isPlain() || onode.isCloned && changes.space().count(old.addressOf(block)) > 1) {
            return false;
        }
        changes.replaceChecksum(onode, shard, block, changes.defer(old.addressOf(block), one));
        return true;
    }

    private void place(BlocksToWrite blocks) {
        if (blocks.count() == 0) {
            return;
        }
        unmap(blocks.first(), blocks.end());
        int unplaced = blocks.first();
        if (blocks.count() > 1 && compression.appliesTo(onode.allocHintFlags)) {
            List<BlocksToWrite> units = new ArrayList<>();
            for (int at = blocks.first();
                    at < blocks.end();
                    at = units.getLast().end()) {
                units.add(blocks.slice(at, Math.min(blocks.end(), (at / UNIT + 1) * UNIT)));
            }
            List<Bytes> packed = changes.compress(compression, units);
            for (int i = 0; i < units.size(); i++) {
                if (placeCompressed(units.get(i), packed.get(i))) {
                    placePlain(blocks.slice(unplaced, units.get(i).first()));
                    unplaced = units.get(i).end();
                }
            }
        }
        placePlain(blocks.slice(unplaced, blocks.end()));
    }

    /**
     * Allocates and writes a compressed extent. Returns false if {@code packed} is empty, or the device has no
     * contiguous free range for it.
     */
    private boolean placeCompressed(BlocksToWrite unit, Bytes packed) {
        int count = Math.ceilDiv(packed.size(), BLOCK);
        BlockRange range = count == 0 ? null : changes.space().allocateWhole(count);
        if (range == null) {
            return false;
        }
        BlocksToWrite padded =
                BlocksToWrite.of(0, List.of(Bytes.wrap(Arrays.copyOf(packed.toReadOnlyArray(), count * BLOCK))));
        changes.writeDirectly(padded, List.of(range));
        BlockExtent extent = new BlockExtent(
                unit.first(), unit.count(), range.address(), padded.sums(), compression.algorithm(), packed.size());
        map(extent);
        changes.account(pool, usageOf(extent, count));
        return true;
    }

    private void placePlain(BlocksToWrite blocks) {
        if (blocks.count() >= DIRECT_BLOCKS) {
            List<BlockRange> ranges = changes.space().allocateAll(blocks.count());
            changes.writeDirectly(blocks, ranges);
            mapAll(blocks, ranges);
            return;
        }
        for (int block = blocks.first(); block < blocks.end(); ) {
            BlockRange range = allocateNear(block, Math.min(blocks.end() - block, SHARD - block % SHARD));
            int[] sums = new int[range.blocks()];
            for (int i = 0; i < sums.length; i++) {
                sums[i] = changes.defer(range.address() + i, blocks.slice(block + i, block + i + 1));
            }
            mapNew(BlockExtent.plain(block, range.address(), sums));
            block += range.blocks();
        }
    }

    /**
     * Allocates up to {@code wanted} blocks for a small write, so that an object written in small pieces still ends up
     * mostly contiguous. The first choice is the device block that continues a nearby extent. For a large object, the
     * second choice is a block in a new {@linkplain BlockAllocator#takeHome aligned free run}, which later writes
     * nearby can fill.
     */
    private BlockRange allocateNear(int block, int wanted) {
        long[] candidates = changes.shard(onode, block / SHARD).extents().stream()
                .filter(BlockExtent::isPlain)
                .sorted(Comparator.comparingInt(other -> Math.max(other.first() - block, block + 1 - other.end())))
                .mapToLong(other -> other.addressOf(block))
                .distinct()
                .limit(MAX_NEIGHBORS)
                .toArray();
        for (long address : candidates) {
            BlockRange range = changes.space().allocateAt(address);
            if (range != null) {
                return range;
            }
        }
        BlockRange home =
                onode.size > UNIT * BLOCK ? changes.space().allocateHome(block % BlockAllocator.HOME_BLOCKS) : null;
        return home != null ? home : changes.space().allocate(wanted);
    }

    /** Adds the extents that map unmapped object blocks to the device ranges that hold their data. */
    void mapAll(BlocksToWrite blocks, List<BlockRange> ranges) {
        int[] sums = blocks.sums();
        int block = blocks.first();
        for (BlockRange range : ranges) {
            for (int done = 0; done < range.blocks(); ) {
                int count = Math.min(range.blocks() - done, SHARD - block % SHARD);
                int from = block - blocks.first();
                mapNew(BlockExtent.plain(block, range.address() + done, Arrays.copyOfRange(sums, from, from + count)));
                block += count;
                done += count;
            }
        }
    }

    private void mapNew(BlockExtent extent) {
        map(extent);
        changes.account(pool, usageOf(extent, extent.blocks()));
    }

    /** Adds an extent for unmapped blocks. It must lie within one shard of the extent map. */
    void map(BlockExtent extent) {
        int index = extent.first() / SHARD;
        if (extent.end() > (index + 1) * SHARD) {
            throw new IllegalStateException("an extent from block " + extent.first() + " on exceeds its shard");
        }
        changes.shard(onode, index, changes.shard(onode, index).with(extent));
        onode.blocks += extent.blocks();
    }

    /**
     * Returns the change in pool usage when {@code blocks} device blocks of an extent are allocated, or freed if it is
     * negative.
     */
    static PoolUsage usageOf(BlockExtent extent, int blocks) {
        long bytes = (long) blocks * BLOCK;
        long sign = extent.isCompressed() ? Integer.signum(blocks) : 0;
        return new PoolUsage(
                bytes, 0, 0, sign * extent.compressedBytes(), sign == 0 ? 0 : bytes, sign * extent.blocks() * BLOCK);
    }

    /** Removes the extents of the blocks {@code from} to {@code to}. */
    void unmap(int from, int to) {
        if (from >= to || onode.shardsWithin(from, to).isEmpty()) {
            return;
        }
        splitCompressed(from);
        splitCompressed(to);
        drop(from, to);
    }

    private void drop(int from, int to) {
        List<Integer> indexes = onode.shardsWithin(from, to);
        for (BlockExtent extent : changes.load(onode, indexes)) {
            if (extent.first() < to && extent.end() > from) {
                BlockExtent part = extent.clip(from, to);
                changes.account(pool, usageOf(part, -changes.space().removeReference(part.onDevice())));
                onode.blocks -= part.blocks();
            }
        }
        for (int index : indexes) {
            changes.shard(onode, index, changes.shard(onode, index).without(from, to));
        }
        boolean hasNone = !onode.hasShardKeys() && onode.inline.isEmpty();
        onode.blocks = hasNone ? 0 : Math.max(1, onode.blocks); // The loss of a shard makes the count inexact.
    }

    /**
     * Rewrites the compressed extent that spans the start of {@code block}, if there is one, as two extents split
     * there.
     */
    private void splitCompressed(int block) {
        BlockExtent extent = block % UNIT == 0 ? null : at(block);
        if (extent == null || !extent.isCompressed() || extent.first() == block) {
            return;
        }
        Bytes data = changes.read(extent);
        if (data == null) {
            lose(extent);
            return;
        }
        drop(extent.first(), extent.end());
        BlocksToWrite all = BlocksToWrite.of(extent.first(), List.of(data));
        place(all.slice(extent.first(), block));
        place(all.slice(block, extent.end()));
    }

    /** Marks the blocks of a damaged extent as lost, so that a write to a part of them does not hide the damage. */
    void lose(BlockExtent extent) {
        drop(extent.first(), extent.end());
        map(BlockExtent.lost(extent.first(), extent.blocks()));
    }

    /** Increments the reference count of each block of the object, because a new clone shares these blocks. */
    void shareWith(Onode clone) {
        List<Integer> indexes = onode.shardsWithin(0, Integer.MAX_VALUE);
        for (BlockExtent extent : changes.load(onode, indexes)) {
            changes.space().addReference(extent.onDevice());
        }
        for (int index : indexes) {
            changes.shard(clone, index, changes.shard(onode, index));
        }
    }

    /**
     * Deduplicates this object against {@code source}: where both hold the same data, this object drops its own blocks
     * and shares the source's. Returns whether any block was replaced. The source's blocks are verified first, so that
     * damage in them cannot replace good data.
     */
    boolean useBlocksOf(Onode source, IntervalSet equal) {
        List<BlockExtent> intact = new ArrayList<>();
        CacheMissException.readAll(copiesIn(source, equal), extent -> {
            if (changes.isIntact(extent)) {
                intact.add(extent);
            }
        });
        for (BlockExtent extent : intact) {
            drop(extent.first(), extent.end());
            changes.space().addReference(extent.onDevice());
            map(extent);
        }
        return !intact.isEmpty();
    }

    /**
     * Returns the extents of {@code source} that this object could share. For each of them, this object stores the same
     * data a second time, at another device address.
     */
    private List<BlockExtent> copiesIn(Onode source, IntervalSet equal) {
        List<BlockExtent> copies = new ArrayList<>();
        long size = Math.max(source.size, onode.size);
        changes.load(onode, onode.shardsWithin(0, Integer.MAX_VALUE));
        for (BlockExtent extent : changes.load(source, source.shardsWithin(0, Integer.MAX_VALUE))) {
            int step = extent.isCompressed() ? extent.blocks() : 1;
            int from = extent.first();
            for (int block = from; block <= extent.end(); block += step) {
                if (block == extent.end() || !isCopy(extent.clip(block, block + step), equal, size)) {
                    if (from < block) {
                        copies.add(extent.clip(from, block));
                    }
                    from = block + step;
                }
            }
        }
        return copies;
    }

    /**
     * Returns whether this object stores a second copy of {@code other}: the same data at the same object offset, but
     * at another device address.
     *
     * @param other one block or one compressed extent of another object
     */
    private boolean isCopy(BlockExtent other, IntervalSet equal, long size) {
        BlockExtent found = at(other.first());
        BlockExtent own = found == null || found.isCompressed() ? found : found.clip(other.first(), other.end());
        long start = (long) other.first() * BLOCK;
        return own != null
                && own.address() != other.address()
                && other.hasSameData(own)
                && equal.contains(start, Math.min((long) other.blocks() * BLOCK, size - start));
    }
}
