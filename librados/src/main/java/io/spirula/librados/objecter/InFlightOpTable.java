package io.spirula.librados.objecter;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A hash table of the in-flight operations by transaction id, implemented as a ring that is indexed by the id's low
 * bits. Ids are consecutive, so collisions are rare and entries need no allocation. If a new id collides with an old
 * operation, the old one moves to an overflow map. So one slow operation does not make the ring grow.
 */
final class InFlightOpTable {
    private @Nullable Operation[] slots = new Operation[256];
    private final Map<Long, Operation> overtaken = new TreeMap<>();
    private int size;

    void add(Operation op) {
        if (size > slots.length / 2) {
            grow();
        }
        Operation older = slots[index(op.tid)];
        if (older != null) {
            overtaken.put(older.tid, older);
        }
        slots[index(op.tid)] = op;
        size++;
    }

    @Nullable
    Operation find(long tid) {
        Operation op = slots[index(tid)];
        return op != null && op.tid == tid ? op : overtaken.get(tid);
    }

    boolean remove(Operation op) {
        if (slots[index(op.tid)] == op) {
            slots[index(op.tid)] = null;
        } else if (!overtaken.remove(op.tid, op)) {
            return false;
        }
        size--;
        return true;
    }

    /** Returns the number of slots of the ring. */
    int capacity() {
        return slots.length;
    }

    boolean isEmpty() {
        return size == 0;
    }

    int size() {
        return size;
    }

    /**
     * Returns the operations in the order of their ids, in which they were submitted. The list is a copy, so the caller
     * may add and remove operations.
     */
    List<Operation> inOrder() {
        List<Operation> all = new ArrayList<>(overtaken.values());
        for (Operation op : slots) {
            if (op != null) {
                all.add(op);
            }
        }
        all.sort(Comparator.comparingLong(op -> op.tid));
        return all;
    }

    /** Doubles the ring. Operations in different slots stay in different slots. */
    private void grow() {
        @Nullable Operation[] old = slots;
        slots = new Operation[old.length * 2];
        for (Operation op : old) {
            if (op != null) {
                slots[index(op.tid)] = op;
            }
        }
    }

    private int index(long tid) {
        return (int) tid & slots.length - 1;
    }
}
