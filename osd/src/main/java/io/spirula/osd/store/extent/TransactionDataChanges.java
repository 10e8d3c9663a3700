package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.CacheMissException;
import io.spirula.osd.store.CompressionPolicy;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.PoolUsage;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.disk.BlockRange;
import io.spirula.osd.store.disk.BlockWrite;
import io.spirula.osd.store.journal.DataDeviceChanges;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueBatch;
import io.spirula.osd.store.space.AllocatorTransaction;
import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One transaction's changes of extent maps, reference counts and blocks. Later changes of the transaction see the
 * earlier ones. Nobody else sees them before {@link #commit}.
 */
final class TransactionDataChanges {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionDataChanges.class);

    /**
     * The maximum number of writes per transaction that are compressed on a worker thread. It is limited because the
     * transaction has to be built again after each such hand-off.
     */
    private static final int MAX_COMPRESSED_ELSEWHERE = 8;

    /**
     * The maximum number of a transaction's 64 KiB units that the reactor compresses. Further ones are stored
     * uncompressed.
     */
    private static final int MAX_COMPRESSED_HERE = 256;

    /**
     * A changed shard of an extent map.
     *
     * @param patched a bit for each block whose checksum has changed, if the journal needs only those; otherwise 0
     */
    private record ChangedShard(ExtentMapShard shard, long patched) {}

    private final StoreComponents store;
    private final ObjectStore.StagedWrites staged;
    private final List<StagedData.StagedBlocks> usedStaged = new ArrayList<>(0);

    /** The changed extent map shards that are stored outside their onode. Empty ones are deleted. */
    private final Map<ExtentMapShard.Key, ChangedShard> shards = new LinkedHashMap<>(2);

    private final List<BlockWrite> direct = new ArrayList<>(0);
    private final Map<Long, BlockWrite> deferred = new LinkedHashMap<>(2);
    private final Map<Long, PoolUsage> growth = new HashMap<>(0);

    /** The index, within the transaction, of the op that is being applied. */
    int step;

    /** Whether the transaction drops a damaged onode or extent map shard, whose blocks stay allocated. */
    boolean orphansSpace;

    private @Nullable AllocatorTransaction space;
    private int compressedElsewhere;
    private int compressedHere;

    TransactionDataChanges(StoreComponents store, ObjectStore.StagedWrites staged) {
        this.store = store;
        this.staged = staged;
    }

    /** Returns the transaction's changes of reference counts. An overwrite in place needs none. */
    AllocatorTransaction space() {
        if (space == null) {
            space = store.space().begin();
        }
        return space;
    }

    /** Frees the blocks that the transaction has allocated, because it fails. */
    void abort() {
        if (space != null) {
            space.abort();
        }
    }

    /**
     * Returns a shard of an object's extent map. If the shard is damaged, its blocks count as lost, and stay allocated
     * until a rebuild recounts the references.
     */
    ExtentMapShard shard(Onode onode, int index) {
        ExtentMapShard.Key key = new ExtentMapShard.Key(onode.number, index);
        ChangedShard own = onode.hasShardKey(index) ? shards.get(key) : null;
        try {
            return own != null ? own.shard : store.reader().shard(onode, index);
        } catch (StoreException e) {
            e.requireDamage();
            LOG.error("{}; the OSD's next start frees its blocks", e.getMessage());
            orphansSpace = true;
            int first = index * ExtentMapShard.BLOCKS;
            int blocks = Math.clamp(Math.ceilDiv(onode.size, BlockFile.BLOCK) - first, 1, ExtentMapShard.BLOCKS);
            ExtentMapShard lost = new ExtentMapShard(List.of(BlockExtent.lost(first, blocks)));
            shards.put(key, new ChangedShard(lost, 0));
            return lost;
        }
    }

    /**
     * Replaces a shard of an object's extent map. The first shard stays inline in the onode as long as it is the only
     * one.
     */
    void shard(Onode onode, int index, ExtentMapShard shard) {
        if (!onode.hasShardKeys() && index == 0) {
            onode.inline = shard;
            return;
        }
        if (!onode.inline.isEmpty()) {
            shards.put(new ExtentMapShard.Key(onode.number, 0), new ChangedShard(onode.inline, 0));
            onode.shardKey(0, true);
            onode.inline = ExtentMapShard.EMPTY;
        }
        shards.put(new ExtentMapShard.Key(onode.number, index), new ChangedShard(shard, 0));
        onode.shardKey(index, !shard.isEmpty());
    }

    /**
     * Replaces the checksum of a block that is overwritten in place. The journal gets only the checksum, unless the
     * shard has not been stored since it was read. So a replay reads only shards that were written recently, which lie
     * close together.
     *
     * @param before the current shard of the block
     */
    void replaceChecksum(Onode onode, ExtentMapShard before, int block, int sum) {
        int index = block / ExtentMapShard.BLOCKS;
        ExtentMapShard after = before.withSum(block, sum);
        if (!onode.hasShardKey(index)) {
            shard(onode, index, after);
            return;
        }
        ExtentMapShard.Key key = new ExtentMapShard.Key(onode.number, index);
        ChangedShard own = shards.get(key);
        boolean isWhole = own == null ? before.isDecoded() : own.patched == 0;
        long patched = (own == null ? 0 : own.patched) | 1L << block % ExtentMapShard.BLOCKS;
        shards.put(key, new ChangedShard(after, isWhole ? 0 : patched));
    }

    /**
     * Returns the extents in the given extent map shards, and loads their reference counts. All cache misses are read
     * in one batch.
     */
    List<BlockExtent> load(Onode onode, List<Integer> indexes) {
        List<BlockExtent> all = new ArrayList<>();
        CacheMissException.readAll(
                indexes, index -> all.addAll(shard(onode, index).extents()));
        if (all.size() > 1) {
            space().load(all.stream().map(BlockExtent::onDevice).toList());
        }
        return all;
    }

    /** Returns the data of one uncompressed block, or of a compressed extent. Returns null if it is damaged. */
    @Nullable
    Bytes read(BlockExtent extent) {
        try {
            ReadPlan plan =
                    new ReadPlan((long) extent.first() * BlockFile.BLOCK, extent.blocks() * BlockFile.BLOCK, true);
            plan.add(extent, this::unwritten);
            Bytes data = plan.executeIfCached(store.io());
            List<Object> key = List.of(extent.address(), IntBuffer.wrap(extent.sums()));
            return data != null ? data : (Bytes) store.reads().fromDisk(key, () -> plan.execute(store.io()));
        } catch (StoreException e) {
            e.requireDamage();
            if (!extent.isLost()) {
                LOG.error("a write cannot keep the old data beside it: {}", e.getMessage());
            }
            return null;
        }
    }

    /**
     * Prefetches the old data that a read-modify-write needs if it begins or ends at {@code position}, within a block
     * or a compressed extent.
     */
    void readEdge(Onode onode, long position) {
        int block = (int) (position / BlockFile.BLOCK);
        BlockExtent old = position <= 0 || position >= onode.size
                ? null
                : store.reader().shard(onode, block / ExtentMapShard.BLOCKS).at(block);
        if (old != null && old.isCompressed() && (long) old.first() * BlockFile.BLOCK < position) {
            read(old);
        } else if (old != null && old.isPlain() && position % BlockFile.BLOCK != 0) {
            read(old.clip(block, block + 1));
        }
    }

    /** Returns whether the data of an extent that earlier transactions have written matches its checksums. */
    boolean isIntact(BlockExtent extent) {
        ReadPlan plan = new ReadPlan((long) extent.first() * BlockFile.BLOCK, extent.blocks() * BlockFile.BLOCK, false);
        plan.add(extent, store.reader()::unwritten);
        List<Object> key = List.of("intact", extent.address(), IntBuffer.wrap(extent.sums()));
        Supplier<@Nullable Object> check = () ->
                StoreException.unlessFailed(() -> plan.execute(store.io())).isPresent();
        return Objects.equals(store.reads().fromDisk(key, check), true);
    }

    /**
     * Returns the data of a device range that is still only in memory, including this transaction's writes.
     *
     * @param blocks one block, or those of one write
     */
    private List<BlockWrite> unwritten(long address, int blocks) {
        BlockWrite small = deferred.get(address);
        if (small != null) {
            return List.of(small);
        }
        for (BlockWrite write : direct) {
            if (write.address() <= address && address < write.end()) {
                int from = (int) (address - write.address()) * BlockFile.BLOCK;
                return List.of(new BlockWrite(address, write.data().slice(from, blocks * BlockFile.BLOCK)));
            }
        }
        return store.reader().unwritten(address, blocks);
    }

    /**
     * Compresses each 64 KiB unit of a write, and returns the results. An empty result means that the unit is to be
     * stored uncompressed. A write of several units is compressed on a worker thread.
     */
    List<Bytes> compress(CompressionPolicy how, List<BlocksToWrite> units) {
        record Compressed(List<Bytes> units) {}
        Supplier<@Nullable Object> work = () -> new Compressed(units.stream()
                .map(unit -> Compressor.compress(how, unit.detached()))
                .toList());
        Object key = List.of(step, units.getFirst().first(), units.getLast().end(), how);
        boolean isElsewhere = units.size() > 1 && compressedElsewhere++ < MAX_COMPRESSED_ELSEWHERE;
        compressedHere += isElsewhere ? 0 : units.size();
        if (!isElsewhere && compressedHere > MAX_COMPRESSED_HERE) {
            return Collections.nCopies(units.size(), Bytes.EMPTY);
        }
        Object result = isElsewhere ? store.reads().fromDisk(key, work) : work.get();
        return ((Compressed) Objects.requireNonNull(result)).units;
    }

    /** Adds a direct write to newly allocated blocks, which becomes durable before the transaction's journal record. */
    void writeDirectly(BlocksToWrite blocks, List<BlockRange> ranges) {
        addWrites(blocks, ranges, direct);
    }

    static void addWrites(BlocksToWrite blocks, List<BlockRange> ranges, List<BlockWrite> writes) {
        int at = blocks.first();
        for (BlockRange range : ranges) {
            long address = range.address();
            for (Bytes part : blocks.slice(at, at + range.blocks()).parts()) {
                writes.add(new BlockWrite(address, part));
                address += part.size() / BlockFile.BLOCK;
            }
            at += range.blocks();
        }
    }

    /** Adds a deferred write of one block, which goes through the journal, and returns the block's checksum. */
    int defer(long address, BlocksToWrite block) {
        Bytes data = block.detached();
        deferred.put(address, new BlockWrite(address, data));
        return data.crc32c(-1);
    }

    /**
     * Claims the blocks that {@link ObjectStore#stage} has already written for a write. Returns null if there are none.
     */
    StagedData.@Nullable StagedBlocks takeStaged(long offset, Bytes data) {
        StagedData.StagedBlocks part = staged instanceof StagedData some ? some.find(offset, data) : null;
        if (part == null || usedStaged.stream().anyMatch(other -> other == part)) {
            return null;
        }
        usedStaged.add(part);
        part.ranges().forEach(space()::adopt);
        return part;
    }

    void account(long pool, PoolUsage more) {
        if (!more.equals(PoolUsage.NONE)) {
            growth.merge(pool, more, PoolUsage::plus);
        }
    }

    /**
     * Adds the changed extent maps, reference counts and pool usage to the database batch, and makes them visible to
     * later transactions. Returns the device writes and the freed blocks.
     */
    DataDeviceChanges commit(KeyValueBatch batch, long number) {
        for (Map.Entry<ExtentMapShard.Key, ChangedShard> one : shards.entrySet()) {
            byte[] key = one.getKey().toArray();
            ExtentMapShard shard = one.getValue().shard;
            if (shard.isEmpty()) {
                batch.delete(ColumnFamily.EXTENTS, key);
                store.reader().shards.evict(one.getKey());
                continue;
            }
            if (one.getValue().patched == 0) {
                batch.putChecked(ColumnFamily.EXTENTS, key, shard.encode());
            } else {
                batch.patch(ColumnFamily.EXTENTS, key, shard.patch(one.getValue().patched), shard::encode);
            }
            store.reader().shards.changed(one.getKey(), shard, number);
        }
        if (orphansSpace) {
            OrphanedSpaceMarker.set(batch);
        }
        growth.forEach((pool, more) -> store.pools().add(pool, more, batch));
        if (staged instanceof StagedData some) {
            usedStaged.forEach(some::used);
        }
        List<BlockRange> freed = space == null ? List.of() : space.commit(batch, number);
        return new DataDeviceChanges(direct, List.copyOf(deferred.values()), freed);
    }
}
