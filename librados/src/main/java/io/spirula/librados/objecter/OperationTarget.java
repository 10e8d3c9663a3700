package io.spirula.librados.objecter;

import io.spirula.common.encoding.Bytes;

/** The object or placement group of an operation. */
public sealed interface OperationTarget {
    long pool();

    Bytes namespace();

    /**
     * The target of an operation on one object.
     *
     * @param key the locator key; empty if the object is placed by its name
     */
    record OfObject(long pool, Bytes namespace, Bytes key, Bytes name) implements OperationTarget {
        @Override
        public String toString() {
            return "object " + name;
        }
    }

    /**
     * The target of an operation on a whole PG, such as a listing.
     *
     * @param seed the placement group's number in the pool
     */
    record OfPg(long pool, Bytes namespace, int seed) implements OperationTarget {
        @Override
        public String toString() {
            return "placement group " + pool + "." + Integer.toHexString(seed);
        }
    }
}
