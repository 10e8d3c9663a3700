package io.spirula.rgw.store.copy;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.env.Clock;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Writes one new generation from the root table, which may change meanwhile. The journal keeps all changes from before
 * the scan's start until the generation is complete, and replaying them makes the snapshot consistent.
 */
final class SnapshotBuilder {
    private static final int CHUNK_BYTES = 256 << 10;
    private static final int PAGE = 500;

    private final RootTable root;
    private final CopyJournal journal;
    private final CopyJournal.View view;
    private final CopyObjects objects;
    private final Clock clock;
    private final List<RowChange> pending = new ArrayList<>();
    private CopyState state;
    private long pendingBytes;
    private int chunks;

    /** The end of an attempt whose lease another gateway has taken. */
    static final class Superseded extends StoreException {
        Superseded() {
            super("another gateway is writing the copy of the metadata");
        }
    }

    SnapshotBuilder(RootTable root, CopyJournal journal, CopyJournal.View view, CopyObjects objects, Clock clock) {
        this.root = root;
        this.journal = journal;
        this.view = view;
        this.objects = objects;
        this.clock = clock;
        state = view.state();
    }

    /** Ends any other attempt, and makes a new generation in a pool the current one. The next drain writes its head. */
    CompletableFuture<Void> build(String pool) {
        return become(state.released())
                .thenCompose(x -> AsyncLoop.each(
                        state.building().filter(other -> other.pool().equals(pool)).stream()
                                .toList(),
                        abandoned -> objects.removeChunks(abandoned, 0)))
                .thenCompose(x -> state.current().isPresent() ? completedFuture(state.current()) : findUnlisted())
                .thenCompose(previous -> {
                    long epoch = previous.map(head -> head.generation().epoch()).orElse(0L) + 1;
                    Generation own = new Generation(
                            pool, epoch, clock.steadyNow(), objects.random().nextLong());
                    return become(state.leased(own, clock.steadyNow()))
                            .thenCompose(x -> write(own)
                                    .exceptionallyCompose(error ->
                                            abandon(own).thenCompose(y -> CompletableFuture.failedFuture(error))));
                });
    }

    /** Finds the copy of a lost journal, and lists it for removal. Fails if the table lacks any of its changes. */
    private CompletableFuture<Optional<CopyHead>> findUnlisted() {
        return objects.newestHead()
                .thenCompose(found -> found.isEmpty()
                        ? completedFuture(found)
                        : root.isIntact(view.key(), found.get().sequences())
                                .thenAccept(RootTable::require)
                                .thenCompose(x -> become(new CopyState(
                                        Optional.empty(),
                                        Optional.empty(),
                                        0,
                                        List.of(found.get().generation()))))
                                .thenApply(x -> found));
    }

    private CompletableFuture<Void> write(Generation own) {
        return root.completeJournal(journal, view)
                .thenCompose(sequences -> AsyncLoop.each(
                                RootTable.COPIED_SECTIONS,
                                section -> ScanPosition.start(section)
                                        .eachPage(root.table(), PAGE, page -> add(own, section, page)))
                        .thenCompose(x -> flush(own))
                        // The scan may have seen a part of a change whose gateway has died.
                        .thenCompose(x -> root.completeJournal(journal, view))
                        .thenCompose(x -> become(state.completed(new CopyHead(own, chunks, sequences, List.of())))));
    }

    private CompletableFuture<Void> add(Generation own, TableSection section, List<Table.Entry> page) {
        for (Table.Entry entry : page) {
            CellAddress cell = new CellAddress(section, entry.column());
            if (RootTable.isCopied(entry.row(), cell)) {
                pending.add(new RowChange(entry.row(), 0, Map.of(cell, Optional.of(entry.value()))));
                pendingBytes += entry.column().size() + entry.value().size();
            }
        }
        return pendingBytes < CHUNK_BYTES ? CompletableFuture.allOf() : flush(own);
    }

    private CompletableFuture<Void> flush(Generation own) {
        return become(state.leased(own, clock.steadyNow()))
                .thenCompose(x -> objects.writeChunk(own, chunks++, pending))
                .thenRun(() -> {
                    pending.clear();
                    pendingBytes = 0;
                });
    }

    /** Gives up the lease and removes the chunks, unless the generation was completed despite the error. */
    private CompletableFuture<Void> abandon(Generation own) {
        return journal.replace(state, state.released())
                .thenCompose(x -> journal.read())
                .thenApply(CopyJournal.View::state)
                .thenCompose(now -> now.replaced().contains(own)
                                || now.current().map(CopyHead::generation).equals(Optional.of(own))
                        ? CompletableFuture.allOf()
                        : objects.removeChunks(own, chunks));
    }

    private CompletableFuture<Void> become(CopyState next) {
        return journal.replace(state, next).thenAccept(held -> {
            if (!held) {
                throw new Superseded();
            }
            state = next;
        });
    }
}
