package io.spirula.osd.store.extent;

import io.spirula.osd.store.CacheMissException;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.disk.BlockWrite;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.DecodedValueCache;
import io.spirula.osd.store.kv.NonBlockingDatabaseReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Reads objects' extent maps to locate their data, including the effects of all submitted transactions. Only the
 * reactor may call the methods. They throw {@link CacheMissException} on a cache miss in a
 * {@link io.spirula.osd.store.NonBlockingStoreAttempt}, and {@link StoreException} if an extent map is damaged.
 */
final class ExtentMapReader {
    private static final int BLOCK = BlockFile.BLOCK;

    private final NonBlockingDatabaseReader reads;
    private final ReadPlan.BufferedWriteLookup unwritten;
    final DecodedValueCache<ExtentMapShard.Key, ExtentMapShard> shards;

    /**
     * Creates a reader with a cache of extent map shards.
     *
     * @param cacheBytes the memory for shards
     */
    ExtentMapReader(NonBlockingDatabaseReader reads, ReadPlan.BufferedWriteLookup unwritten, long cacheBytes) {
        this.reads = reads;
        this.unwritten = unwritten;
        shards = new DecodedValueCache<>(cacheBytes, ExtentMapShard::weight);
    }

    ExtentMapShard shard(Onode onode, int index) {
        if (!onode.hasShardKey(index)) {
            return index == 0 ? onode.inline : ExtentMapShard.EMPTY;
        }
        ExtentMapShard.Key key = new ExtentMapShard.Key(onode.number, index);
        ExtentMapShard shard = shards.get(key);
        if (shard == null) {
            shard = ExtentMapShard.decode(reads.find(ColumnFamily.EXTENTS, key.toArray()), key);
            shards.loaded(key, shard);
        }
        return shard;
    }

    /**
     * Returns the extents of the extent map shards that cover the blocks {@code from} to {@code to}, in ascending
     * order.
     */
    List<BlockExtent> extents(Onode onode, int from, int to) {
        List<BlockExtent> all = new ArrayList<>();
        CacheMissException.readAll(
                onode.shardsWithin(from, to),
                index -> all.addAll(shard(onode, index).extents()));
        return all;
    }

    /**
     * Returns the plan that reads up to {@code length} bytes from {@code offset}. A length of 0 or less reads up to the
     * object's end.
     */
    ReadPlan plan(Onode onode, long offset, long length, boolean mayUseCache) {
        long end = length <= 0 || length > onode.size - offset ? onode.size : offset + length;
        ReadPlan plan = new ReadPlan(Math.min(offset, end), Math.toIntExact(Math.max(0, end - offset)), mayUseCache);
        plan.add(0, onode.inlineData);
        for (BlockExtent extent : extents(onode, plan.firstBlock(), plan.endBlock())) {
            plan.add(extent, unwritten);
        }
        return plan;
    }

    List<BlockWrite> unwritten(long address, int blocks) {
        return unwritten.within(address, blocks);
    }

    /** Returns the byte ranges of an object that hold written data. Implements {@link ObjectStore#extents}. */
    List<ObjectStore.Extent> written(Onode onode) {
        int blocks = (int) Math.ceilDiv(onode.size, BLOCK);
        List<ObjectStore.Extent> all = new ArrayList<>();
        if (!onode.inlineData.isEmpty() || onode.blocks == blocks) {
            addWithoutHoles(onode, 0, onode.inlineData.isEmpty() ? blocks : 1, all);
            return all;
        }
        int from = 0;
        int to = 0;
        for (BlockExtent extent : extents(onode, 0, blocks)) {
            if (extent.first() > to) {
                addWithoutHoles(onode, from, to, all);
                from = extent.first();
            }
            to = extent.end();
        }
        addWithoutHoles(onode, from, to, all);
        return all;
    }

    private static void addWithoutHoles(Onode onode, long fromBlock, long toBlock, List<ObjectStore.Extent> all) {
        long at = fromBlock * BLOCK;
        long end = Math.min(onode.size, toBlock * BLOCK);
        for (Map.Entry<Long, Long> hole : onode.holes().ranges().headMap(end).entrySet()) {
            if (hole.getKey() > at) {
                all.add(new ObjectStore.Extent(at, hole.getKey() - at));
            }
            at = Math.max(at, hole.getKey() + hole.getValue());
        }
        if (at < end) {
            all.add(new ObjectStore.Extent(at, end - at));
        }
    }
}
