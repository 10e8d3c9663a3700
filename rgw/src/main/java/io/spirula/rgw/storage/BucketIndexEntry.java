package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import org.jspecify.annotations.Nullable;

/**
 * The bucket index entry of an object key, which holds the key's current version. It is stored in
 * {@link TableSection#CURRENT}.
 *
 * @param current the newest version, which may be a delete marker
 * @param olderNull the sort key of the null version if it is noncurrent; otherwise empty
 */
public record BucketIndexEntry(ObjectVersion current, String olderNull) {
    public static final CellAddress CELL = new CellAddress(TableSection.CURRENT);

    public Bytes toBytes() {
        return new Encoder().put(ObjectVersion.CODEC, current).string(olderNull).toBytes();
    }

    public static @Nullable BucketIndexEntry of(@Nullable Bytes value) {
        if (value == null) {
            return null;
        }
        Decoder in = new Decoder(value);
        return new BucketIndexEntry(in.get(ObjectVersion.CODEC), in.string());
    }

    /**
     * Returns whether the inline data or part list at the address {@link #body} still belongs to this version. A newer
     * null version reuses the address of the null version that it overwrites.
     */
    boolean hasBodyOf(ObjectVersion version) {
        return !version.isNull() || version.order().equals(current.isNull() ? current.order() : olderNull);
    }

    /**
     * Returns the key's index entry after the deletion of its current version: the newest noncurrent version becomes
     * current. Returns null if no version remains. Adds the removal of the promoted version's noncurrent entry to
     * {@code change}.
     *
     * @param older the first page of the key's noncurrent versions, newest first
     */
    public @Nullable BucketIndexEntry withoutCurrent(Table.Page older, RowCompareAndSet change) {
        if (older.entries().isEmpty()) {
            return null;
        }
        Bytes value = older.entries().getFirst().value();
        ObjectVersion next = ObjectVersion.CODEC.fromBytes(value);
        CellAddress cell = older(next.order());
        change.remove(cell, value); // It may be deleted or changed at the same time.
        return new BucketIndexEntry(next, next.isNull() ? "" : olderNull);
    }

    /**
     * Returns the key's index entry without its null version, which a newer one is about to replace. Returns null if
     * the null version is the current one.
     */
    @Nullable
    BucketIndexEntry withoutNull(ObjectVersion replaced, RowCompareAndSet change) {
        if (current.isNull()) {
            return null;
        }
        change.remove(older(replaced.order()), ObjectVersion.CODEC.toBytes(replaced));
        return new BucketIndexEntry(current, "");
    }

    /**
     * Inserts a version among a key's versions by its sort key, and returns the key's new index entry. Adds the entry
     * of the version that is then noncurrent to {@code change}.
     *
     * @param row the key's index entry; null if the key has no version
     */
    public static BucketIndexEntry withVersion(
            @Nullable BucketIndexEntry row, ObjectVersion version, RowCompareAndSet change) {

        if (!version.keptId().isEmpty()) {
            change.put(orderOf(version.id()), Bytes.of(version.order()));
        }
        if (row == null) {
            return new BucketIndexEntry(version, "");
        }
        boolean isNewest = version.order().compareTo(row.current().order()) < 0;
        ObjectVersion older = isNewest ? row.current() : version;
        change.put(older(older.order()), ObjectVersion.CODEC.toBytes(older));
        return new BucketIndexEntry(
                isNewest ? version : row.current(), older.isNull() ? older.order() : row.olderNull());
    }

    /** Removes the further entries of a version that leaves the index: its body, and an id that it has kept. */
    public static void forget(ObjectVersion version, RowCompareAndSet change) {
        if (version.content().place() == ObjectVersion.DataLayout.INLINE) {
            change.removeOfSize(body(version), (int) version.size());
        } else if (version.content().place() == ObjectVersion.DataLayout.PARTS) {
            change.remove(body(version));
        }
        if (!version.keptId().isEmpty()) {
            change.remove(orderOf(version.id()));
        }
    }

    /** Returns the bucket index address of the sort key of an imported version that has kept its id. */
    public static CellAddress orderOf(String versionId) {
        return new CellAddress(TableSection.VERSION_ID, Bytes.of(versionId));
    }

    /** Returns the bucket index address of the noncurrent version with this sort key. */
    public static CellAddress older(String order) {
        return new CellAddress(TableSection.VERSION, Bytes.of(order));
    }

    /** Returns the bucket index address of a version's inline data or its list of parts. */
    static CellAddress body(ObjectVersion version) {
        return body(version.id());
    }

    public static CellAddress body(String versionId) {
        return new CellAddress(TableSection.BODY, Bytes.of(versionId));
    }

    /** Adds a version to the bucket's counters, or subtracts it if {@code sign} is -1. */
    public static void count(RowCompareAndSet change, ObjectVersion version, int sign) {
        if (version.deleteMarker()) {
            change.add(BucketIndex.PLACEHOLDERS, sign);
        } else {
            change.add(BucketIndex.OBJECTS, sign)
                    .add(BucketIndex.BYTES, sign * version.size())
                    .add(BucketIndex.ROUNDED, sign * Quota.rounded(version.size()));
        }
    }
}
