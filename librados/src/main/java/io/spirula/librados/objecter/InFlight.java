package io.spirula.librados.objecter;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The in-flight operations by transaction id: a ring indexed by the id's low bits. Ids are consecutive, so neither a
 * lookup nor an entry allocates memory.
 */
final class InFlight {
    private @Nullable Operation[] slots = new Operation[256];
    private int size;

    void add(Operation op) {
        while (slots[index(op.tid)] != null) {
            grow();
        }
        slots[index(op.tid)] = op;
        size++;
    }

    @Nullable
    Operation find(long tid) {
        Operation op = slots[index(tid)];
        return op != null && op.tid == tid ? op : null;
    }

    boolean remove(Operation op) {
        if (slots[index(op.tid)] != op) {
            return false;
        }
        slots[index(op.tid)] = null;
        size--;
        return true;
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
        List<Operation> all = new ArrayList<>(size);
        for (Operation op : slots) {
            if (op != null) {
                all.add(op);
            }
        }
        all.sort(Comparator.comparingLong(op -> op.tid));
        return all;
    }

    /**
     * Doubles the ring of in-flight operations. Repeated doubling resolves any collision, because two transaction ids
     * that differ by less than the ring's size never collide.
     */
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
