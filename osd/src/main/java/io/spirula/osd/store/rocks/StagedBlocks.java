package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.disk.Slots;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Blocks that are durable in the block file before a transaction refers to them. A block is identified by its array and
 * offset in memory. The transaction must write the same bytes, not equal ones.
 */
final class StagedBlocks implements ObjectStore.Staged {
    private final Slots slots;
    private final IdentityHashMap<byte[], TreeMap<Integer, Place>> places = new IdentityHashMap<>();

    /**
     * The number of holders. When the last one closes this object, the blocks that no transaction has used are freed.
     */
    private int holders = 1;

    /** @param durable the location of each block, in the order of {@code blocks} */
    StagedBlocks(Slots slots, List<Bytes> blocks, List<Place> durable) {
        this.slots = slots;
        for (int i = 0; i < blocks.size(); i++) {
            Bytes block = blocks.get(i);
            places.computeIfAbsent(block.backingArray(), a -> new TreeMap<>())
                    .put(block.backingOffset(), durable.get(i));
        }
    }

    /** Returns the parts of the writes that go to the block file, provided that their chunks have no other data. */
    static List<Bytes> of(List<ObjectChange.Write> writes) {
        List<Bytes> blocks = new ArrayList<>();
        for (ObjectChange.Write write : writes) {
            int first = (int) Math.floorMod(-write.offset(), (long) Onode.CHUNK);
            for (int at = first; at <= write.data().size() - RocksWriter.LARGE; at += Onode.CHUNK) {
                blocks.add(write.data()
                        .slice(at, Math.min(Onode.CHUNK, write.data().size() - at)));
            }
        }
        return blocks;
    }

    /** Returns a block's location and leaves its slot to the caller. Returns null if the block is not here. */
    @Nullable
    Place take(Bytes block) {
        TreeMap<Integer, Place> within = places.get(block.backingArray());
        Place place = within == null ? null : within.get(block.backingOffset());
        if (within == null || place == null || place.length() != block.size()) {
            return null;
        }
        within.remove(block.backingOffset());
        return place;
    }

    /** Adds a holder, which has to close this object, too. */
    void hold() {
        holders++;
    }

    @Override
    public void close() {
        if (--holders > 0) {
            return;
        }
        places.values().forEach(within -> within.values().forEach(place -> slots.free(place.slot())));
        places.clear();
    }
}
