package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.NotInMemory;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.disk.RocksBatch;
import io.spirula.osd.store.disk.Slots;
import io.spirula.osd.store.rocks.RocksCatalog.Ref;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the write batch of one transaction. Each changed object's record is written once, at the end, however often
 * the transaction has changed it. Reads for later changes of the transaction see the blocks that earlier ones have
 * written.
 */
final class RocksWriter {
    private static final Logger LOG = LoggerFactory.getLogger(RocksWriter.class);

    /** The smallest size in bytes of a base that goes to the block file. */
    static final int LARGE = 32768;

    /** The largest number of sets of shared blocks that an object uses, so that its record stays short. */
    private static final int MOST_SHARED_SETS = 16;

    /** Recovery rewrites the records of all clones of an object at once, so large ones keep their own blocks. */
    private static final int SHARING_ATTRIBUTE_BYTES_MAX = 8 << 10;

    private final RocksCatalog catalog;
    private final StoredBlocks stored;
    private final Slots slots;
    private final SharedBlocks sharedBlocks;
    private final Transaction transaction;
    private final RocksBatch batch;
    private final BlockWriter blocks = new BlockWriter(this);
    private final OmapWriter omaps;
    /** The blocks that this transaction has written; null for deleted ones. */
    private final Map<Pending.BlockKey, @Nullable Bytes> written = new LinkedHashMap<>(2);

    private final LinkedHashMap<Ref, @Nullable Onode> dirty = new LinkedHashMap<>(2);
    private final List<Ref> added = new ArrayList<>(0);
    private final List<Ref> deleted = new ArrayList<>(0);

    private final LinkedHashMap<Integer, Bytes> data = new LinkedHashMap<>();
    /** The slots to which this transaction has added a reference. */
    private final List<Integer> referenced = new ArrayList<>();

    private final List<Integer> dropped = new ArrayList<>();
    /** The sets of shared blocks that this transaction has made an object use, once for each object. */
    private final List<Long> usedSets = new ArrayList<>(0);
    /** The sets that an object has stopped using, once for each object. */
    private final List<Long> unusedSets = new ArrayList<>(0);
    /** The sets of which an object has stopped using a block. */
    private final Set<Long> lessUsedSets = new HashSet<>(0);

    private boolean skipsDamaged;

    /**
     * The result of building a transaction besides its batch: the changes for {@link Pending}, and the slots that are
     * free once the transaction is durable.
     */
    record Built(Pending.Changes changes, List<Integer> freed) {}

    /** @param batch is cleared, and then receives the records of the transaction */
    RocksWriter(
            RocksDatabase db,
            RocksCatalog catalog,
            StoredBlocks stored,
            Slots slots,
            SharedBlocks sharedBlocks,
            RocksBatch batch,
            Transaction transaction) {
        this.catalog = catalog;
        this.stored = stored;
        this.slots = slots;
        this.sharedBlocks = sharedBlocks;
        this.batch = batch;
        this.transaction = transaction;
        batch.clear();
        omaps = new OmapWriter(db, catalog, stored, batch, this, transaction);
    }

    /**
     * Leaves out changes of objects with damaged records. For a transaction whose submitter has been told that it can
     * be applied: the object stays damaged, and is repaired from another copy when it is read, written or scrubbed.
     */
    void skipDamaged() {
        skipsDamaged = true;
    }

    /**
     * Looks up all records that the transaction needs, before anything is changed. Throws one NotInMemory for all
     * records that are not in memory.
     */
    void findRecords() {
        List<NotInMemory.Missing> missing = new ArrayList<>(0);
        ObjectId last = ObjectId.MAX;
        for (Transaction.Op op : transaction.ops()) {
            if (op instanceof Transaction.Change(CollectionId collection, ObjectChange change)
                    && !change.object().equals(last)) {
                last = change.object();
                try {
                    catalog.find(collection, last);
                } catch (NotInMemory e) {
                    missing.addAll(e.missing);
                } catch (StoreException e) {
                    // the change of this object throws it again
                }
            }
        }
        if (!missing.isEmpty()) {
            throw new NotInMemory(missing);
        }
    }

    /**
     * Builds the transaction's batch. From then on, the catalog has the transaction's changes. If this method throws,
     * nothing has changed.
     */
    Built build() {
        RocksCatalog.Checkpoint checkpoint = transaction.changesCollections() ? catalog.checkpoint() : null;
        try {
            for (Transaction.Op op : transaction.ops()) {
                apply(op);
            }
        } catch (RuntimeException e) {
            if (checkpoint != null) {
                catalog.restore(checkpoint);
            }
            referenced.stream().filter(slots::removeReference).forEach(slots::free);
            usedSets.forEach(sharedBlocks::remove);
            catalog.forgetReservation();
            throw e;
        }
        return finish();
    }

    /** Builds a batch that deletes the records of removed objects, instead of a transaction. */
    Built reclaim(RemovedRecords.Found found) {
        for (Ref ref : found.records()) {
            try {
                clearLeftover(ref);
            } catch (StoreException e) {
                e.requireDamage();
            }
            dirty.put(ref, null);
        }
        deleted.addAll(found.records());
        if (found.emptied() != null) {
            catalog.emptied(found.emptied(), batch);
        }
        return finish();
    }

    /** Builds a batch that rewrites whole chunks of an object, instead of a transaction. */
    Built rewrite(Ref ref, List<ObjectChange.Write> writes) {
        Onode onode = change(ref);
        if (onode != null) {
            IntervalSet holes = onode.holes();
            writes.forEach(one -> write(onode, one.offset(), one.data()));
            onode.holes(holes);
        }
        return finish();
    }

    /** Builds a batch that lets an object use the blocks of another one, instead of a transaction. */
    Built share(Ref from, Ref to, IntervalSet equal) {
        Onode source = look(from);
        Onode target = look(to);
        if (source == null || target == null || target.attributeBytes() > SHARING_ATTRIBUTE_BYTES_MAX) {
            return finish();
        }
        int chunks = Math.min(source.chunkCount(), target.chunkCount());
        for (int chunk = 0; chunk < chunks; chunk++) {
            Place one = source.place(chunk);
            Place other = target.place(chunk);
            if (one != null
                    && other != null
                    && one.slot() != other.slot()
                    && one.hasSameData(other)
                    && equal.contains((long) chunk * Onode.CHUNK, other.valid())) {
                slots.addReference(one.slot());
                dropped.add(other.slot());
                Objects.requireNonNull(change(to)).place(chunk, one);
            }
        }
        return finish();
    }

    private Built finish() {
        deleteUnused();
        for (Map.Entry<Ref, @Nullable Onode> record : dirty.entrySet()) {
            Ref ref = record.getKey();
            Onode onode = record.getValue();
            if (onode == null) {
                batch.delete(RocksDatabase.OBJECTS, ref.key());
            } else {
                batch.putChecked(RocksDatabase.OBJECTS, ref.key(), onode.encode());
            }
            catalog.noteOwn(ref, onode, batch);
            catalog.remember(ref, onode);
        }
        catalog.count(added, deleted);
        List<Integer> freed = new ArrayList<>(dropped.size());
        for (int slot : dropped) {
            if (slots.removeReference(slot)) {
                freed.add(slot);
            }
        }
        List<BlockIo.SlotData> toWrite = new ArrayList<>(data.size());
        data.forEach((slot, bytes) -> toWrite.add(new BlockIo.SlotData(slot, bytes)));
        return new Built(new Pending.Changes(dirty, written, omaps.changed(), toWrite), freed);
    }

    /** Returns whether the transaction has changed an omap other than that of a placement group's log. */
    boolean changesClientsOmap() {
        return omaps.changesClients();
    }

    /** Deletes the shared blocks that no object uses any more. */
    private void deleteUnused() {
        if (lessUsedSets.isEmpty()) {
            return;
        }
        for (long set : unusedSets) {
            if (sharedBlocks.remove(set)) {
                batch.deleteAll(RocksDatabase.DATA, set);
            }
        }
        for (Onode onode : dirty.values()) {
            if (onode != null) {
                onode.shared().forEach(this::deleteUnused);
            }
        }
    }

    private void deleteUnused(long set, int[] used) {
        int[] unused = lessUsedSets.contains(set) ? sharedBlocks.takeUnused(set, used) : null;
        if (unused != null) {
            Onode.eachBlock(unused, (chunk, part) -> deleteStored(new Pending.BlockKey(set, chunk, part)));
        }
    }

    private void apply(Transaction.Op op) {
        switch (op) {
            case Transaction.CollectionOp o -> apply(o);
            case Transaction.Change(CollectionId collection, ObjectChange change) ->
                apply(new Ref(catalog.ranges().range(collection).shard(), change.object()), change);
        }
    }

    private boolean isDamaged(Ref ref) {
        try {
            look(ref);
            return false;
        } catch (StoreException e) {
            e.requireDamage();
            LOG.error("a write to {} is left out, because its record is damaged: {}", ref.object(), e.getMessage());
            return true;
        }
    }

    private void apply(Ref ref, ObjectChange change) {
        if (skipsDamaged && !(change instanceof ObjectChange.Remove) && isDamaged(ref)) {
            return;
        }
        switch (change) {
            case ObjectChange.Touch _, ObjectChange.SetAllocHint _ -> make(ref);
            case ObjectChange.Write o -> write(make(ref), o.offset(), o.data());
            case ObjectChange.Xor o ->
                throw new IllegalArgumentException("the old data of " + o.object() + " is needed");
            case ObjectChange.Zero o -> blocks.zero(make(ref), o.offset(), o.length());
            case ObjectChange.Truncate o -> blocks.truncate(make(ref), o.size());
            case ObjectChange.Remove _ -> remove(ref);
            case ObjectChange.SetAttributes o -> {
                Onode onode = make(ref);
                Bytes snaps = onode.attributes.get(SnapSet.ATTRIBUTE);
                for (Map.Entry<Bytes, Bytes> one : o.attributes().entrySet()) {
                    onode.attributes.put(one.getKey().compact(), one.getValue().compact());
                }
                index(ref, snaps, onode);
            }
            case ObjectChange.RemoveAttribute o -> removeAttributes(ref, all -> all.remove(o.name()));
            case ObjectChange.RemoveAttributes _ -> removeAttributes(ref, Map::clear);
            case ObjectChange.Clone o -> clone(ref, new Ref(ref.shard(), o.target()));
            case ObjectChange.Rename o -> rename(ref, new Ref(ref.shard(), o.target()));
            case ObjectChange.OmapSet o -> omaps.set(ref, o.pairs());
            case ObjectChange.OmapRemove o -> omaps.remove(ref, o.keys());
            case ObjectChange.OmapRemoveRange o -> omaps.removeRange(ref, o.first(), o.last());
            case ObjectChange.OmapClear _ -> omaps.clear(ref);
            case ObjectChange.OmapSetHeader o ->
                make(ref).omapHeader = o.header().compact();
        }
    }

    private void removeAttributes(Ref ref, Consumer<Map<Bytes, Bytes>> removal) {
        Onode onode = change(ref);
        if (onode != null) {
            Bytes snaps = onode.attributes.get(SnapSet.ATTRIBUTE);
            removal.accept(onode.attributes);
            index(ref, snaps, onode);
        }
    }

    /**
     * Updates the index of snapshots.
     *
     * @param before the object's encoded snap set before the change, or null if it had none
     * @param onode the record after the change, or null if the object was removed
     */
    private void index(Ref ref, @Nullable Bytes before, @Nullable Onode onode) {
        Bytes after = onode == null ? null : onode.attributes.get(SnapSet.ATTRIBUTE);
        if (before != after) {
            SnapshotIndex.update(batch, ref, before, after);
        }
    }

    // Objects

    /** Returns an object's record, which must not be changed, or null if the object does not exist. */
    @Nullable
    Onode look(Ref ref) {
        return dirty.containsKey(ref) ? dirty.get(ref) : catalog.find(ref);
    }

    /**
     * Returns the transaction's own copy of an object's record, or null if the object does not exist. The catalog's
     * record stays as it is until the transaction has been built.
     */
    @Nullable
    Onode change(Ref ref) {
        if (dirty.containsKey(ref)) {
            return dirty.get(ref);
        }
        Onode onode = catalog.find(ref);
        if (onode == null) {
            return null;
        }
        Onode copy = onode.copy();
        dirty.put(ref, copy);
        return copy;
    }

    /** Returns a record like {@link #change}, and creates the object if it does not exist. */
    Onode make(Ref ref) {
        Onode onode = change(ref);
        return onode == null ? create(ref) : onode;
    }

    private Onode create(Ref ref) {
        if (!dirty.containsKey(ref)) {
            clearLeftover(ref);
        }
        Onode onode = new Onode(catalog.newObject(batch));
        dirty.put(ref, onode);
        added.add(ref);
        return onode;
    }

    private void clearLeftover(Ref ref) {
        Onode leftover = catalog.leftover(ref);
        if (leftover != null) {
            clear(ref, leftover.copy()); // Pending may have the record, and a further attempt needs it unchanged.
        }
    }

    /**
     * Removes an object. If its record is damaged, its blocks and omap pairs stay in the database, because nothing
     * refers to them any more.
     */
    private void remove(Ref ref) {
        Onode onode;
        try {
            onode = change(ref);
        } catch (StoreException e) {
            e.requireDamage();
            dirty.put(ref, null);
            return;
        }
        if (onode != null) {
            dirty.put(ref, null);
            deleted.add(ref);
            clear(ref, onode);
        }
    }

    private void clear(Ref ref, Onode onode) {
        index(ref, onode.attributes.get(SnapSet.ATTRIBUTE), null);
        blocks.truncate(onode, 0);
        omaps.delete(ref.object(), onode);
    }

    private void clone(Ref from, Ref target) {
        if (from.equals(target)) {
            return;
        }
        Onode source = look(from);
        remove(target);
        if (source == null) {
            return;
        }
        source = share(from, source);
        Onode copy = create(target);
        copy.useBlocksOf(source);
        source.shared().forEach(this::use);
        copy.attributes.putAll(source.attributes);
        index(target, null, copy);
        copy.omapHeader = source.omapHeader;
        copy.hasOmap = source.hasOmap;
        for (int chunk = 0; chunk < source.chunkCount(); chunk++) {
            Place place = source.place(chunk);
            if (place != null) {
                slots.addReference(place.slot());
                referenced.add(place.slot());
                copy.place(chunk, place);
            }
            copy.chunk(chunk, source.chunk(chunk));
        }
        copy.size = source.size;
        copy.holes(source.holes());
        if (source.hasOmap) {
            omaps.copy(from, source, target, copy);
        }
    }

    /** Turns the blocks that the database has for one object alone into shared ones. Returns the object's record. */
    private Onode share(Ref ref, Onode source) {
        int[] own = source.ownBlocks();
        if (own.length == 0) {
            return source;
        }
        Onode onode = Objects.requireNonNull(change(ref));
        if (onode.shared().size() >= MOST_SHARED_SETS) {
            copySmallestSet(onode);
            own = onode.ownBlocks();
        }
        use(onode.freeze(own, catalog.newObject(batch)), own);
        return onode;
    }

    /** Gives an object blocks of its own in the place of those that it uses of one set. */
    private void copySmallestSet(Onode onode) {
        int[] words = Collections.min(onode.shared().values(), Comparator.comparingInt(RocksWriter::count));
        List<Pending.BlockKey> keys = new ArrayList<>();
        Onode.eachBlock(words, (chunk, part) -> keys.add(new Pending.BlockKey(0, chunk, part)));
        Map<Pending.BlockKey, Bytes> copies = new LinkedHashMap<>();
        NotInMemory.readAll(keys, key -> {
            Bytes block = blockUnlessDamaged(onode, key.chunk(), key.part());
            if (block != null) { // a damaged block stays shared
                copies.put(key, block);
            }
        });
        copies.forEach((key, block) -> putStored(onode, key.chunk(), key.part(), block));
    }

    private static int count(int[] words) {
        return Arrays.stream(words).map(Integer::bitCount).sum();
    }

    private void use(long set, int[] words) {
        sharedBlocks.add(set, words);
        usedSets.add(set);
    }

    /**
     * Stores the object's record under another key. Its blocks and omap pairs stay, because their keys begin with its
     * number.
     */
    private void rename(Ref source, Ref target) {
        if (source.equals(target)) {
            return;
        }
        Onode onode = change(source);
        remove(target);
        if (onode != null) {
            if (!dirty.containsKey(target)) {
                clearLeftover(target);
            }
            dirty.put(source, null);
            dirty.put(target, onode);
            deleted.add(source);
            added.add(target);
            index(source, onode.attributes.get(SnapSet.ATTRIBUTE), null);
            index(target, null, onode);
        }
    }

    // Collections

    private void apply(Transaction.CollectionOp op) {
        catalog.apply(op, batch);
        for (Ref ref : List.copyOf(dirty.keySet())) {
            Onode onode = dirty.get(ref);
            if (onode != null && catalog.removed().contain(ref, onode.number)) {
                remove(ref);
            }
        }
    }

    // Blocks

    private void write(Onode onode, long offset, Bytes bytes) {
        if (bytes.size() > Onode.CHUNK) {
            slots.seek(bytes.size() / Onode.CHUNK);
        } else if (bytes.size() >= LARGE) {
            slots.seekSingle();
        }
        blocks.write(onode, offset, bytes);
    }

    /** Returns the current data of a sub-block, without trailing zeros that were never written. */
    Bytes sub(Onode onode, long chunk, int index) {
        int word = onode.chunk(chunk);
        if ((word & 1 << index) != 0) {
            return block(onode, chunk, index + 1);
        }
        int from = index * Onode.SUB;
        Place place = onode.place(chunk);
        if (place != null) {
            int to = Math.min(place.valid(), from + Onode.SUB);
            if (from >= to) {
                return Bytes.EMPTY;
            }
            ReadPlan plan = new ReadPlan(to - from);
            stored.placed(plan, new ReadPlan.InFile(place, from, to, 0), data.get(place.slot()));
            return stored.execute(plan);
        }
        if ((word & Onode.BASE) == 0) {
            return Bytes.EMPTY;
        }
        return ReadPlan.part(block(onode, chunk, Onode.BASE_PART), from, from + Onode.SUB);
    }

    private Bytes block(Onode onode, long chunk, int part) {
        Pending.BlockKey key = StoredBlocks.keyOf(onode, chunk, part);
        return written.containsKey(key) ? StoredBlocks.required(written.get(key), key) : stored.block(key);
    }

    private @Nullable Bytes blockUnlessDamaged(Onode onode, long chunk, int part) {
        try {
            return block(onode, chunk, part);
        } catch (StoreException e) {
            e.requireDamage();
            return null;
        }
    }

    void put(Onode onode, long chunk, int part, Bytes block) {
        boolean large = part == Onode.BASE_PART && block.size() >= LARGE;
        boolean inFile = onode.place(chunk) != null;
        if (part == Onode.BASE_PART && (inFile || large && (onode.chunk(chunk) & Onode.BASE) != 0)) {
            delete(onode, chunk, part);
        }
        Place staged =
                large && transaction.staged() instanceof StagedBlocks blocksThere ? blocksThere.take(block) : null;
        if (staged != null) {
            referenced.add(staged.slot());
            onode.place(chunk, staged);
        } else if (large) {
            int slot = slots.take();
            referenced.add(slot);
            data.put(slot, block);
            onode.place(chunk, Place.of(slot, block));
        } else {
            putStored(onode, chunk, part, block);
        }
    }

    private void putStored(Onode onode, long chunk, int part, Bytes block) {
        stopSharing(onode, chunk, part);
        Pending.BlockKey key = StoredBlocks.keyOf(onode, chunk, part);
        written.put(key, block);
        batch.putChecked(RocksDatabase.DATA, StoredBlocks.key(key), block);
    }

    void delete(Onode onode, long chunk, int part) {
        Place place = part == Onode.BASE_PART ? onode.place(chunk) : null;
        if (place != null) {
            dropped.add(place.slot());
            onode.place(chunk, null);
        } else if (!stopSharing(onode, chunk, part)) {
            deleteStored(StoredBlocks.keyOf(onode, chunk, part));
        }
    }

    private void deleteStored(Pending.BlockKey key) {
        written.put(key, null);
        batch.delete(RocksDatabase.DATA, StoredBlocks.key(key));
    }

    /** Lets an object stop using a block if it shares the block. Returns whether it did. */
    private boolean stopSharing(Onode onode, long chunk, int part) {
        if (onode.owns(chunk, part)) {
            return false;
        }
        long set = onode.owner(chunk, part);
        lessUsedSets.add(set);
        if (onode.stopSharing(chunk, part)) {
            unusedSets.add(set);
        }
        return true;
    }

    /** Truncates a chunk's base to {@code kept} bytes if it is longer. */
    void cutBase(Onode onode, long chunk, int kept) {
        Place place = onode.place(chunk);
        if (place != null) {
            onode.place(chunk, place.cut(kept));
            return;
        }
        Bytes base = blockUnlessDamaged(onode, chunk, Onode.BASE_PART);
        if (base != null && base.size() > kept) { // a damaged base stays damaged
            putStored(onode, chunk, Onode.BASE_PART, base.slice(0, kept));
        }
    }
}
