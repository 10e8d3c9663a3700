package io.spirula.rgw.store.copy;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.RowUpdateQueues;
import io.spirula.rgw.store.StoreException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Numbers the changes of the root table, and passes each one to the journal before it completes. */
final class JournaledTable {
    /** The limit of attempts for one change. Each further one means that another gateway has changed the row. */
    private static final int MAX_ATTEMPTS = 1000;

    private final RootTable root;
    private final CopyJournal journal;
    private final Supplier<CompletableFuture<CopyJournal.View>> openJournal;
    private final RowUpdateQueues queues = new RowUpdateQueues();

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
        Set<CellAddress> cells = new LinkedHashSet<>(change.expected().keySet());
        cells.add(RootTable.LAST_CHANGE);
        return queues.add(
                change.row(),
                () -> AsyncLoop.retry(number -> {
                    if (number == MAX_ATTEMPTS) {
                        throw new StoreException("other gateways keep changing the users, buckets or settings");
                    }
                    return openJournal
                            .get()
                            .thenCompose(view -> root.table()
                                    .read(change.row(), cells)
                                    .thenCompose(found -> journalPrevious(
                                                    view, change.row(), found.get(RootTable.LAST_CHANGE))
                                            .thenCompose(previous -> commit(view, change, found, previous + 1))));
                }));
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

    private CompletableFuture<AttemptOutcome<Boolean>> commit(
            CopyJournal.View view, RowCompareAndSet change, Map<CellAddress, Bytes> found, long sequence) {
        if (!change.expected().entrySet().stream()
                .allMatch(cell -> cell.getValue().equals(Optional.ofNullable(found.get(cell.getKey()))))) {
            return completedFuture(AttemptOutcome.done(false));
        }
        RowChange numbered = new RowChange(change.row(), sequence, copied(change));
        RowCompareAndSet whole = new RowCompareAndSet(change.row())
                .replace(RootTable.LAST_CHANGE, found.get(RootTable.LAST_CHANGE), RowChange.CODEC.toBytes(numbered));
        whole.addAll(change);
        return root.table()
                .commit(whole)
                .thenCompose(held -> held
                        ? journal.append(view, numbered).thenApply(x -> AttemptOutcome.done(true))
                        : completedFuture(AttemptOutcome.again()));
    }
}
