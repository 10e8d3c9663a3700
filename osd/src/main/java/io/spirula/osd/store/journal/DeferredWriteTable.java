package io.spirula.osd.store.journal;

import io.spirula.osd.store.disk.BlockWrite;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The deferred single-block writes, at most one per device address. It is a hash table, because each deferred write is
 * added and removed twice, which would cost several times as much in a sorted map.
 */
final class DeferredWriteTable {
    static final Comparator<BlockWrite> ORDER = Comparator.comparingLong(BlockWrite::address);

    private final Map<Long, BlockWrite> writes = new HashMap<>();

    void put(BlockWrite write) {
        writes.put(write.address(), write);
    }

    /** Removes a write, unless a later one has replaced it. */
    void remove(BlockWrite write) {
        writes.computeIfPresent(write.address(), (_, latest) -> latest == write ? null : latest);
    }

    /** Removes the writes from address {@code from} (inclusive) to {@code to} (exclusive). */
    void removeWithin(long from, long to) {
        within(from, to).forEach(this::remove);
    }

    /** Removes all writes, and returns them in no particular order. */
    List<BlockWrite> removeAll() {
        List<BlockWrite> all = new ArrayList<>(writes.values());
        writes.clear();
        return all;
    }

    /** Returns the writes from address {@code from} (inclusive) to {@code to} (exclusive), in their order. */
    List<BlockWrite> within(long from, long to) {
        List<BlockWrite> found = new ArrayList<>(0);
        if (to - from <= writes.size()) {
            for (long address = from; address < to; address++) {
                BlockWrite write = writes.get(address);
                if (write != null) {
                    found.add(write);
                }
            }
        } else {
            for (BlockWrite write : writes.values()) {
                if (write.address() >= from && write.address() < to) {
                    found.add(write);
                }
            }
            found.sort(ORDER);
        }
        return found;
    }

    int size() {
        return writes.size();
    }

    boolean isEmpty() {
        return writes.isEmpty();
    }
}
