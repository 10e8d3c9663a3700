package io.spirula.rgw.replica;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.gateway.ObjectRow;
import io.spirula.rgw.gateway.ObjectVersion;
import io.spirula.rgw.store.Cell;
import io.spirula.rgw.store.RowChange;
import io.spirula.rgw.store.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the bucket index cells that make up one version's replication state.
 *
 * @param cells the values of the cells that were read
 * @param older the cell that the version has, or would have, if it is not the current one
 */
record StoredVersionState(Bytes key, String id, Map<Cell, Bytes> cells, Cell older) {
    /** Reads the state of a version together with further cells of its row. */
    static CompletableFuture<StoredVersionState> read(Table table, Bytes key, String id, List<Cell> more) {
        return read(table, key, id, more, ObjectRow.older(id));
    }

    private static CompletableFuture<StoredVersionState> read(
            Table table, Bytes key, String id, List<Cell> more, Cell older) {
        List<Cell> wanted = new ArrayList<>(List.of(ObjectRow.CELL, VersionState.removalCell(id), older));
        wanted.addAll(more);
        return table.read(key, wanted).thenCompose(cells -> {
            ObjectRow row = ObjectRow.of(cells.get(ObjectRow.CELL));
            // Only the row knows the cell of an older version "null".
            Cell right = row != null
                            && id.equals(VersionState.NULL)
                            && !row.olderNull().isEmpty()
                    ? ObjectRow.older(row.olderNull())
                    : older;
            return right.equals(older)
                    ? completedFuture(new StoredVersionState(key, id, cells, older))
                    : read(table, key, id, more, right);
        });
    }

    @Nullable
    ObjectRow row() {
        return ObjectRow.of(cells.get(ObjectRow.CELL));
    }

    /** Returns the version's replication state, or null if this zone has neither the version nor its tombstone. */
    @Nullable
    VersionState item() {
        ObjectRow row = row();
        Bytes old = cells.get(older);
        Bytes removal = cells.get(VersionState.removalCell(id));
        if (row != null && row.current().id().equals(id)) {
            return VersionState.of(key, row.current());
        }
        if (old != null) {
            return VersionState.of(key, ObjectVersion.CODEC.fromBytes(old));
        }
        return removal == null ? null : VersionState.ofRemoval(key, id, removal);
    }

    /** Returns the version's inline data or its list of parts, if that was read. */
    Bytes body() {
        return cells.getOrDefault(ObjectRow.body(id), Bytes.EMPTY);
    }

    /** Returns an empty change with the precondition that the version's cells still match this snapshot. */
    RowChange change() {
        RowChange change = new RowChange(key);
        for (Cell cell : List.of(ObjectRow.CELL, VersionState.removalCell(id), older)) {
            change.expect(cell, cells.get(cell));
        }
        return change;
    }
}
