package io.spirula.osd.store.space;

import io.spirula.osd.store.StoreException;

/**
 * Thrown if the stored block reference counts cannot be read, or contradict an object's extents. This fails the whole
 * store, because the allocator could otherwise give one block to two objects. A rebuild of the store recomputes the
 * counts.
 */
public final class DamagedRefcountsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    DamagedRefcountsException(StoreException cause) {
        super("the reference counts of the store's blocks are damaged: " + cause.getMessage(), cause);
    }

    /** Converts this error to the StoreException with which the store fails. */
    public StoreException toFailure() {
        return StoreException.damaged(String.valueOf(getMessage()), this);
    }
}
