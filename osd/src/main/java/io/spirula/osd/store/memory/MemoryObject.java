package io.spirula.osd.store.memory;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.PoolUsage;
import io.spirula.osd.store.StoreException;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One object in memory. */
public final class MemoryObject {
    public final InMemoryObjectData data;
    public final TreeMap<Bytes, Bytes> attributes = new TreeMap<>();
    public final TreeMap<Bytes, Bytes> omap = new TreeMap<>();
    public Bytes omapHeader = Bytes.EMPTY;
    /** Whether the object's onode (size, attributes and omap header) is damaged. */
    public boolean damaged;
    /** The keys of the damaged omap pairs. */
    public final TreeSet<Bytes> damagedPairs = new TreeSet<>();
    /**
     * The data size after an injected fault has removed or added bytes at the end, or -1 without such a fault. No
     * checksum detects it.
     */
    private long wrongSize = -1;
    /**
     * Whether an injected fault has put another object's onode, or a stale one, in this object's place. No checksum
     * detects it.
     */
    private boolean misplaced;

    /** The bytes of the omap's keys and values. */
    private long omapBytes;

    /** The usage of this object that is currently included in the pool's and the store's totals. */
    PoolUsage counted = PoolUsage.NONE;

    MemoryObject(InMemoryObjectData data) {
        this.data = data;
    }

    public MemoryObject copy() {
        MemoryObject copy = withDataOf(this);
        copy.damaged = damaged;
        copy.wrongSize = wrongSize;
        copy.misplaced = misplaced;
        copy.damagedPairs.addAll(damagedPairs);
        return copy;
    }

    /** Returns a copy that is marked as misplaced, to inject it in place of another object or version. */
    public MemoryObject misplaced() {
        MemoryObject copy = copy();
        copy.misplaced = true;
        return copy;
    }

    /** Returns a copy with another object's data. */
    MemoryObject withDataOf(MemoryObject other) {
        MemoryObject copy = new MemoryObject(other.data.copy());
        copy.attributes.putAll(attributes);
        copy.omap.putAll(omap);
        copy.omapBytes = omapBytes;
        copy.omapHeader = omapHeader;
        return copy;
    }

    /**
     * Simulates lost data writes: returns a copy with this object's metadata and the data of {@code earlier}. A reader
     * can detect the loss if the sizes differ. If they are equal and the data fits into one block, that block gets a
     * wrong checksum.
     */
    MemoryObject withLostData(MemoryObject earlier) {
        MemoryObject copy = withDataOf(earlier);
        if (copy.data.size() != data.size()) {
            copy.wrongSize = copy.data.size();
        } else if (data.size() <= InMemoryObjectData.BLOCK) {
            copy.data.damage(0);
        }
        return copy;
    }

    void setPair(Bytes key, Bytes value) {
        uncount(key, omap.put(key.compact(), OmapValueInterner.of(value)));
        omapBytes += key.size() + value.size();
        damagedPairs.remove(key);
    }

    void removePairs(List<Bytes> keys) {
        keys.forEach(key -> uncount(key, omap.remove(key)));
        keys.forEach(damagedPairs::remove);
    }

    void removePairs(Bytes first, Bytes end) {
        if (first.compareTo(end) < 0) {
            omap.subMap(first, end).forEach(this::uncount);
            omap.subMap(first, end).clear();
            damagedPairs.subSet(first, end).clear();
        }
    }

    private void uncount(Bytes key, @Nullable Bytes value) {
        omapBytes -= value == null ? 0 : key.size() + value.size();
    }

    PoolUsage usage() {
        return PoolUsage.of(data.stored(), data.writtenBytes(), omapBytes + omapHeader.size());
    }

    void clearOmap() {
        omap.clear();
        omapBytes = 0;
        damagedPairs.clear();
        omapHeader = Bytes.EMPTY;
    }

    /** Damages a part of the object. Returns false if the object has no such part, or if it is damaged already. */
    public boolean damage(MemoryStore.DamagedObjectPart part) {
        return switch (part) {
            case BLOCK -> data.damage(0);
            case PAIR -> !omap.isEmpty() && damagedPairs.add(omap.firstKey());
            case RECORD -> {
                boolean sound = !damaged;
                damaged = true;
                yield sound;
            }
            case LAST_BYTE -> data.size() > 0 && resize(data.size() - 1);
            case END -> resize(data.size() + 1);
        };
    }

    private boolean resize(long size) {
        if (isDamaged()) {
            return false;
        }
        data.truncate(size);
        wrongSize = size;
        return true;
    }

    public boolean isDamaged() {
        return damaged || misplaced || !damagedPairs.isEmpty() || data.isDamaged() || data.size() == wrongSize;
    }

    /**
     * Verifies the omap entries of the given keys.
     *
     * @throws StoreException if one of them is damaged
     */
    public void requirePairs(Iterable<Bytes> keys) {
        for (Bytes key : keys) {
            if (damagedPairs.contains(key)) {
                throw StoreException.damaged("the checksum of an omap value is wrong");
            }
        }
    }
}
