package io.spirula.rgw.store.copy;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.common.stream.FutureFailures;
import io.spirula.librados.RadosException;
import io.spirula.rgw.store.StoreException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Moves the changes from the journal to the log in the data pool. Several gateways may do so at once. */
record JournalDrain(CopyJournal journal, CopyPools pools, RandomGenerator random) {
    /** The size at which the tail becomes a chunk. Each change rewrites the tail. */
    private static final int TAIL_BYTES = 16 << 10;

    private static final int MAX_ROUNDS = 1000;

    /**
     * Returns the head, once it has all changes that the journal had at the call. Returns nothing if only a new
     * snapshot can achieve that, or if one is being written.
     */
    CompletableFuture<Optional<CopyHead>> run() {
        return AsyncLoop.retry(round -> journal.readChanges(null).thenCompose(view -> {
            if (round == MAX_ROUNDS) {
                throw new StoreException("the copy does not catch up with the changes of users, buckets and settings");
            }
            CopyState state = view.state();
            return state.isLeased() || state.current().isEmpty()
                    ? needsSnapshot()
                    : append(view, state.current().get());
        }));
    }

    private static CompletableFuture<AttemptOutcome<Optional<CopyHead>>> needsSnapshot() {
        return completedFuture(AttemptOutcome.done(Optional.empty()));
    }

    private CompletableFuture<AttemptOutcome<Optional<CopyHead>>> append(CopyJournal.View view, CopyHead snapshot) {
        CopyObjects objects = new CopyObjects(pools, view.key(), random);
        Generation generation = snapshot.generation();
        return objects.head(generation.pool())
                .thenCompose(stored -> {
                    Optional<CopyHead> found = stored.map(CopyObjects.StoredHead::head);
                    if (found.isPresent() && found.get().generation().epoch() > generation.epoch()) {
                        return completedFuture(AttemptOutcome.<Optional<CopyHead>>again());
                    }
                    CopyHead before = found.filter(head -> head.generation().equals(generation))
                            .orElse(snapshot);
                    return sealFullTail(objects, before).thenCompose(base -> {
                        CopyHead after = base.plus(view.changes());
                        if (!view.changes().stream().allMatch(after::includes)
                                || !view.more() && !CopyHead.reaches(after.sequences(), view.sequences())) {
                            return needsSnapshot();
                        }
                        return (found.equals(Optional.of(after))
                                        ? completedFuture(true)
                                        : objects.replace(stored, after))
                                .thenCompose(held -> held ? journal.trim(view) : completedFuture(false))
                                .thenApply(held -> AttemptOutcome.doneIf(held && !view.more(), Optional.of(after)));
                    });
                })
                .exceptionallyCompose(FutureFailures.on(RadosException.NotFound.class, JournalDrain::needsSnapshot));
    }

    /** Turns a full tail into a chunk. A full tail never changes, so concurrent gateways write the same changes. */
    private static CompletableFuture<CopyHead> sealFullTail(CopyObjects objects, CopyHead head) {
        return RowChange.LIST.toBytes(head.tail()).size() < TAIL_BYTES
                ? completedFuture(head)
                : objects.writeChunk(head.generation(), head.chunks(), head.tail())
                        .thenApply(
                                x -> new CopyHead(head.generation(), head.chunks() + 1, head.sequences(), List.of()));
    }
}
