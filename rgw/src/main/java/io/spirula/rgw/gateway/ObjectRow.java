package io.spirula.rgw.gateway;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.store.Cell;
import io.spirula.rgw.store.RowChange;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import org.jspecify.annotations.Nullable;

/**
 * The value of a key's cell in the section CURRENT.
 *
 * @param current the newest version, which may be a delete marker
 * @param olderNull the order of the version "null" if it is not the current one; otherwise empty
 */
public record ObjectRow(ObjectVersion current, String olderNull) {
    public static final Cell CELL = new Cell(TableSection.CURRENT);

    public Bytes toBytes() {
        return new Encoder().put(ObjectVersion.CODEC, current).string(olderNull).toBytes();
    }

    public static @Nullable ObjectRow of(@Nullable Bytes value) {
        if (value == null) {
            return null;
        }
        Decoder in = new Decoder(value);
        return new ObjectRow(in.get(ObjectVersion.CODEC), in.string());
    }

    /** Returns whether the cell {@link #body} of a version has its data, and not that of another version "null". */
    boolean hasBodyOf(ObjectVersion version) {
        return !version.isNull() || version.order().equals(current.isNull() ? current.order() : olderNull);
    }

    /**
     * Returns the row in which the next older version is the current one, or null if there is no such version. Adds the
     * removal of its cell to a change.
     *
     * @param older the beginning of the key's entries in the section VERSION
     */
    public @Nullable ObjectRow withoutCurrent(Table.Page older, RowChange change) {
        if (older.entries().isEmpty()) {
            return null;
        }
        Bytes value = older.entries().getFirst().value();
        ObjectVersion next = ObjectVersion.CODEC.fromBytes(value);
        Cell cell = older(next.order());
        change.remove(cell, value); // It may be deleted or changed at the same time.
        return new ObjectRow(next, next.isNull() ? "" : olderNull);
    }

    /** Returns the cell of an older version. */
    public static Cell older(String order) {
        return new Cell(TableSection.VERSION, Bytes.of(order));
    }

    /** Returns the cell of a version's inline data or its list of parts. */
    static Cell body(ObjectVersion version) {
        return body(version.id());
    }

    public static Cell body(String versionId) {
        return new Cell(TableSection.BODY, Bytes.of(versionId));
    }

    /** Adds a version to the bucket's counters, or subtracts it if {@code sign} is -1. */
    public static void count(RowChange change, ObjectVersion version, int sign) {
        if (version.deleteMarker()) {
            change.add(ObjectIndex.PLACEHOLDERS, sign);
        } else {
            change.add(ObjectIndex.OBJECTS, sign)
                    .add(ObjectIndex.BYTES, sign * version.size())
                    .add(ObjectIndex.ROUNDED, sign * Quota.rounded(version.size()));
        }
    }
}
