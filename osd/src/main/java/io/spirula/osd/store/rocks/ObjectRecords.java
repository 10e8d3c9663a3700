package io.spirula.osd.store.rocks;

import io.spirula.osd.store.StoreException;

/**
 * Lists objects' records in the order of their keys, including damaged ones, because a store must know which objects
 * exist even if some records cannot be read. {@link DamagedRecords} decides whether the keys in a damaged block can be
 * trusted.
 */
final class ObjectRecords {
    private ObjectRecords() {}

    /**
     * Passes the records from the key {@code first} (inclusive) to {@code last} (exclusive) to {@code visitor}, without
     * verifying their checksums. Must be called on the reactor. Throws StoreException of kind DAMAGED if it is
     * uncertain which objects exist, and NotInMemory within an attempt.
     */
    static void each(RocksDatabase db, byte[] first, byte[] last, RocksDatabase.Visitor visitor) {
        byte[][] shown = {null};
        try {
            db.reads().each(RocksDatabase.OBJECTS, first, last, (key, value) -> {
                shown[0] = key;
                return visitor.visit(key, value);
            });
        } catch (StoreException e) {
            e.requireDamage();
            byte[] rest = shown[0] == null ? first : OwnerReads.after(shown[0]);
            if (!DamagedRecords.each(db, rest, last, visitor)) {
                throw e;
            }
        }
    }
}
