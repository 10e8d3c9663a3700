package io.spirula.osd.store.kv;

/** The column families of a store's database. The ordinals are RocksDB's numbers, and are part of the journal. */
public enum Family {
    /** RocksDB's default family, which stays empty. */
    DEFAULT,
    /** Collections, pools' totals, the index of snapshots, and the store's own values. */
    COLLECTIONS,
    /** The records of objects. */
    OBJECTS,
    /** The extent maps of large objects. */
    EXTENTS,
    OMAP,
    /** The omaps of pgmeta objects, which contain the logs of placement groups. */
    PGLOG,
    /** The reference counts of the data device's blocks. */
    SPACE;

    private static final Family[] ALL = values();

    static Family of(int ordinal) {
        return ALL[ordinal];
    }
}
