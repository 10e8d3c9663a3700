package io.spirula.rgw.store.rados.omap;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.TableSection;

/**
 * Encodes the keys of table entries, such as those of a bucket index, as omap keys that sort in the same order.
 *
 * <p>An omap key consists of the section's code, the row and a zero byte. A non-empty column follows with another zero
 * byte. Within the row, the byte 0 is escaped as 1 1, and the byte 1 as 1 2. Every key ends with a zero byte, so
 * dropping that byte gives the {@code start_after} value for listing from that key.
 *
 * <p>Keys that start with a zero byte hold the storage driver's own metadata.
 */
public final class OmapKeys {
    /** The key of the {@link ShardState}. */
    public static final Bytes STATE = Bytes.of("\0s");
    /** The key of a shard's first row, which gives the shard its place if the link to it is lost. */
    public static final Bytes FIRST_ROW = Bytes.of("\0r");

    /** The omap key prefix of a shard's counters, of which each gateway stores its own set ({@link ShardCounters}). */
    public static final Bytes TALLIES = Bytes.of("\0c");
    /**
     * The key prefix of the list of shards that gateways of release 0.1 have kept in a table's first shard. The rest of
     * a key is a shard's first row.
     */
    public static final Bytes SHARDS = Bytes.of("\0d");

    /** The first omap key after that list. */
    public static final Bytes END_OF_SHARDS = Bytes.of("\0e");
    /**
     * The omap key prefixes of the two logs that record writes while an index shard is being split (see
     * {@code ShardSplit}). The prefix is followed by the key of the changed entry. The value is the entry's new value,
     * or empty if the entry was removed.
     */
    public static final Bytes FIRST_LOG = Bytes.of("\0l1");

    public static final Bytes SECOND_LOG = Bytes.of("\0l2");
    /** The first omap key after the two logs that record writes during a shard split. */
    public static final Bytes END_OF_LOGS = Bytes.of("\0m");
    /**
     * The omap key that holds the state that a shard will have after a merge. It is set while the next shard is being
     * merged into this one.
     */
    public static final Bytes MERGED_STATE = Bytes.of("\0ms");
    /** The omap key that holds the summed counters of the next shard while that shard is being merged into this one. */
    public static final Bytes MERGED_TALLY = Bytes.of("\0mt");
    /** The omap key that is set once a merge has copied all entries of the next shard into this one. */
    public static final Bytes MERGED_COMPLETELY = Bytes.of("\0mc");

    /** The omap key that sorts after the storage driver's own metadata keys and before all table entries. */
    public static final Bytes BEFORE_ENTRIES = Bytes.wrap(new byte[] {0, (byte) 0xff});

    private static final int ESCAPE = 1;

    private OmapKeys() {}

    public static Bytes of(Bytes row, CellAddress cell) {
        return of(cell.section().code(), row, cell.column());
    }

    public static Bytes of(byte section, Bytes row, Bytes column) {
        int escapes = 0;
        for (int i = 0; i < row.size(); i++) {
            if (isEscaped(row.get(i))) {
                escapes++;
            }
        }
        byte[] key = new byte[row.size() + escapes + (column.isEmpty() ? 2 : column.size() + 3)];
        key[0] = section;
        int at = 1;
        if (escapes == 0) {
            row.copyTo(key, at);
            at += row.size();
        } else {
            for (int i = 0; i < row.size(); i++) {
                byte b = row.get(i);
                if (isEscaped(b)) {
                    key[at++] = ESCAPE;
                    b++;
                }
                key[at++] = b;
            }
        }
        column.copyTo(key, at + 1);
        return Bytes.wrap(key);
    }

    private static boolean isEscaped(byte b) {
        return b == 0 || b == ESCAPE;
    }

    /** Returns the omap key to pass as {@code start_after} so that a listing begins with this entry. */
    public static Bytes before(byte section, Bytes row, Bytes column) {
        Bytes key = of(section, row, column);
        return key.slice(0, key.size() - 1);
    }

    /** Returns the first key that may belong to a later section. */
    public static Bytes endOf(TableSection section) {
        return Bytes.wrap(new byte[] {(byte) (section.code() + 1)});
    }

    public static Bytes row(Bytes key) {
        byte[] array = key.backingArray();
        int start = key.backingOffset();
        int end = 1;
        int escapes = 0;
        for (; array[start + end] != 0; end++) {
            if (array[start + end] == ESCAPE) {
                escapes++;
                end++;
            }
        }
        if (escapes == 0) {
            return key.slice(1, end - 1);
        }
        byte[] row = new byte[end - 1 - escapes];
        int at = 0;
        for (int i = 1; i < end; i++) {
            byte b = key.get(i);
            if (b == ESCAPE) {
                i++;
                b = (byte) (key.get(i) - 1);
            }
            row[at++] = b;
        }
        return Bytes.wrap(row);
    }

    public static Bytes column(Bytes key) {
        int start = endOfRow(key) + 1;
        return start == key.size() ? Bytes.EMPTY : key.slice(start, key.size() - 1 - start);
    }

    private static int endOfRow(Bytes key) {
        byte[] array = key.backingArray();
        int start = key.backingOffset();
        int end = 1;
        while (array[start + end] != 0) {
            end++;
        }
        return end;
    }
}
