package io.spirula.rgw.store.copy;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.RowUpdateQueues;
import io.spirula.rgw.store.StoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the changes of the root table, and passes each one to the journal before it completes. Changes that wait for
 * the same row share a number and a commit (group commit).
 */
final class JournaledTable {
    /** The limit of attempts for one change. Each further one means that another gateway has changed the row. */
    private static final int MAX_ATTEMPTS = 1000;

    /** The size from which a batch takes no further change. */
    private static final int BATCH_BYTES = 32 << 10;

    /** Changes of one row that have no cell in common. The result lists those that were applied. */
    private static final class Batch {
        final List<RowCompareAndSet> changes = new ArrayList<>();
        final Set<CellAddress> cells = new HashSet<>();
        CompletableFuture<List<RowCompareAndSet>> result = new CompletableFuture<>();
        long bytes;

        boolean add(RowCompareAndSet change) {
            Map<CellAddress, Optional<Bytes>> own = new HashMap<>(change.expected());
            own.putAll(change.values());
            if (result.isDone() || bytes >= BATCH_BYTES || !Collections.disjoint(cells, own.keySet())) {
                return false;
            }
            cells.addAll(own.keySet());
            own.forEach((cell, value) ->
                    bytes += cell.column().size() + value.map(Bytes::size).orElse(0));
            return changes.add(change);
        }
    }

    private final RootTable root;
    private final CopyJournal journal;
    private final Supplier<CompletableFuture<CopyJournal.View>> openJournal;
    private final RowUpdateQueues queues = new RowUpdateQueues();

    /** The last batch of each row, until its commit reads the row. */
    private final Map<Bytes, Batch> open = new HashMap<>();

    /** Creates the table. {@code openJournal} reads the journal, and creates it if necessary. */
    JournaledTable(RootTable root, CopyJournal journal, Supplier<CompletableFuture<CopyJournal.View>> openJournal) {
        this.root = root;
        this.journal = journal;
        this.openJournal = openJournal;
    }

    /** Returns the values of a change that belong into the copy. */
    static Map<CellAddress, Optional<Bytes>> copied(RowCompareAndSet change) {
        Map<CellAddress, Optional<Bytes>> values = new LinkedHashMap<>(change.values());
        values.keySet().removeIf(cell -> !RootTable.isCopied(change.row(), cell));
        return values;
    }

    CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        Bytes row = change.row();
        Batch batch = open.get(row);
        if (batch == null || !batch.add(change)) {
            Batch next = batch = new Batch();
            next.add(change);
            open.put(row, next);
            next.result = queues.add(row, () -> AsyncLoop.retry(number -> attempt(row, next, number)));
        }
        return batch.result.thenApply(applied -> applied.contains(change));
    }

    private CompletableFuture<AttemptOutcome<List<RowCompareAndSet>>> attempt(Bytes row, Batch batch, int number) {
        if (number == MAX_ATTEMPTS) {
            throw new StoreException("other gateways keep changing the users, buckets or settings");
        }
        return openJournal.get().thenCompose(view -> {
            open.remove(row, batch);
            Set<CellAddress> cells = new LinkedHashSet<>(List.of(RootTable.LAST_CHANGE));
            batch.changes.forEach(change -> cells.addAll(change.expected().keySet()));
            return root.table()
                    .read(row, cells)
                    .thenCompose(found -> journalPrevious(view, row, found.get(RootTable.LAST_CHANGE))
                            .thenCompose(previous -> commit(view, batch, found, previous + 1)));
        });
    }

    /** Makes sure that the journal has a row's latest change and no later one. Returns its number. */
    private CompletableFuture<Long> journalPrevious(CopyJournal.View view, Bytes row, @Nullable Bytes stored) {
        if (stored == null) { // A program of release 0.1 may have replaced a lost table with an empty one.
            return root.key().thenApply(key -> {
                RootTable.require(key.equals(Optional.of(view.key())) && view.sequence(row) == 0);
                return 0L;
            });
        }
        RowChange previous = RowChange.CODEC.fromBytes(stored);
        RootTable.require(previous.sequence() >= view.sequence(row));
        return journal.append(view, previous).thenApply(x -> previous.sequence());
    }

    private CompletableFuture<AttemptOutcome<List<RowCompareAndSet>>> commit(
            CopyJournal.View view, Batch batch, Map<CellAddress, Bytes> found, long sequence) {
        List<RowCompareAndSet> valid = batch.changes.stream()
                .filter(change -> change.expected().entrySet().stream()
                        .allMatch(cell -> cell.getValue().equals(Optional.ofNullable(found.get(cell.getKey())))))
                .toList();
        if (valid.isEmpty()) {
            return completedFuture(AttemptOutcome.done(valid));
        }
        RowCompareAndSet whole = new RowCompareAndSet(valid.getFirst().row());
        valid.forEach(whole::addAll);
        RowChange numbered = new RowChange(whole.row(), sequence, copied(whole));
        whole.replace(RootTable.LAST_CHANGE, found.get(RootTable.LAST_CHANGE), RowChange.CODEC.toBytes(numbered));
        return root.table()
                .commit(whole)
                .thenCompose(held -> held
                        ? journal.append(view, numbered).thenApply(x -> AttemptOutcome.done(valid))
                        : completedFuture(AttemptOutcome.again()));
    }
}
