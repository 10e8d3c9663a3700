package io.spirula.rgw.sync.replica;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The bucket index entries that make up one object version's multisite replication state, as read at one moment.
 *
 * @param cells the values that were read, by their address in the index
 * @param older the address of the version's entry if it is, or becomes, noncurrent
 */
record StoredVersionState(Bytes key, String id, Map<CellAddress, Bytes> cells, CellAddress older) {
    /**
     * Reads the bucket index entries of an object version, and in the same atomic read the entries {@code more} of the
     * same object key.
     */
    static CompletableFuture<StoredVersionState> read(Table table, Bytes key, String id, List<CellAddress> more) {
        return read(table, key, id, more, BucketIndexEntry.older(id));
    }

    private static CompletableFuture<StoredVersionState> read(
            Table table, Bytes key, String id, List<CellAddress> more, CellAddress older) {
        List<CellAddress> wanted =
                new ArrayList<>(List.of(BucketIndexEntry.CELL, ReplicatedVersionState.removalCell(id), older));
        wanted.add(BucketIndexEntry.orderOf(id));
        wanted.addAll(more);
        return table.read(key, wanted).thenCompose(cells -> {
            BucketIndexEntry row = BucketIndexEntry.of(cells.get(BucketIndexEntry.CELL));
            Bytes imported = cells.get(BucketIndexEntry.orderOf(id));
            // Only the row knows the cell of an older version "null".
            CellAddress right = row != null
                            && id.equals(ReplicatedVersionState.NULL)
                            && !row.olderNull().isEmpty()
                    ? BucketIndexEntry.older(row.olderNull())
                    : imported != null ? BucketIndexEntry.older(imported.utf8()) : older;
            return right.equals(older)
                    ? completedFuture(new StoredVersionState(key, id, cells, older))
                    : read(table, key, id, more, right);
        });
    }

    @Nullable
    BucketIndexEntry row() {
        return BucketIndexEntry.of(cells.get(BucketIndexEntry.CELL));
    }

    /** Returns the version's replication state, or null if this zone has neither the version nor its tombstone. */
    @Nullable
    ReplicatedVersionState item() {
        BucketIndexEntry row = row();
        Bytes old = cells.get(older);
        Bytes removal = cells.get(ReplicatedVersionState.removalCell(id));
        if (row != null && row.current().id().equals(id)) {
            return ReplicatedVersionState.of(key, row.current());
        }
        if (old != null) {
            return ReplicatedVersionState.of(key, ObjectVersion.CODEC.fromBytes(old));
        }
        return removal == null ? null : ReplicatedVersionState.ofRemoval(key, id, removal);
    }

    /** Returns the version's inline data or its list of parts, if that was read. */
    Bytes body() {
        return cells.getOrDefault(BucketIndexEntry.body(id), Bytes.EMPTY);
    }

    /** Returns an empty change with the precondition that the version's cells still match this snapshot. */
    RowCompareAndSet change() {
        RowCompareAndSet change = new RowCompareAndSet(key);
        for (CellAddress cell : List.of(BucketIndexEntry.CELL, ReplicatedVersionState.removalCell(id), older)) {
            change.expect(cell, cells.get(cell));
        }
        return change;
    }
}
