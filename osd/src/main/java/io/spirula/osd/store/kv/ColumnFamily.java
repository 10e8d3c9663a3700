package io.spirula.osd.store.kv;

/** The column families of a store's database. Their order is part of the format. */
public enum ColumnFamily {
    /** RocksDB's default family, which stays empty. */
    DEFAULT,
    /** Collections, pools' totals, the index of snapshots, and the store's own values. */
    COLLECTIONS,
    /** The onodes of all objects. */
    OBJECTS,
    /** The extent maps of large objects. */
    EXTENTS,
    OMAP,
    /** The omaps of pgmeta objects, which contain the logs of placement groups. */
    PGLOG,
    /** The reference counts of the data device's blocks. */
    SPACE;

    private static final ColumnFamily[] ALL = values();

    /** Returns the number by which RocksDB and the journal know the family. */
    @SuppressWarnings("EnumOrdinal")
    public int number() {
        return ordinal();
    }

    static ColumnFamily of(int number) {
        return ALL[number];
    }
}
