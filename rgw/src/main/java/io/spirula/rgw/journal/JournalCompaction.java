package io.spirula.rgw.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Writes the runs of a journal, and removes those that it no longer needs. */
public record JournalCompaction(PoolJournal journal) {
    /** The time without progress after which other gateways give up a run that is being written. */
    static final Duration LEASE = Duration.ofMinutes(1);

    private static final int BLOCK_BYTES = 256 << 10;

    /** The time by which a transient entry outlasts the {@link JournalStatus#lateFrom} of its change. */
    private static final Duration RETENTION = Duration.ofMinutes(1);

    /** The further time for {@link JournalEntry#SLOW} entries, which exceeds the life of a reservation of blob ids. */
    private static final Duration SLOW_RETENTION = Duration.ofDays(5);

    /** One in this many entries of a checkpoint may be outdated or transient after a scrub. */
    private static final int WASTE = 8;

    private Instant now() {
        return journal.clock().steadyNow();
    }

    /**
     * Merges the segments that are due. Returns whether there were any.
     *
     * @param spills whether to move the batches to a run however few they are
     */
    public CompletableFuture<Boolean> merge(boolean spills) {
        return merge(head -> head.dueForMerge(now(), spills));
    }

    /**
     * Merges all segments if that would free much, so that an idle journal does not keep what was deleted.
     *
     * @param mergedBefore the time from which even a little is worth a merge, if the checkpoint has nothing newer
     */
    public CompletableFuture<Boolean> trim(Instant mergedBefore) {
        return merge(head -> {
            List<Segment> all = head.segments();
            if (all.isEmpty() || !head.status().isComplete()) {
                return List.of();
            }
            long lasting = all.getFirst().entries() - all.getFirst().transients();
            long waste = JournalHead.entriesOf(all) - lasting;
            return waste > (all.getFirst().newest().isBefore(mergedBefore) ? 0 : lasting / WASTE) ? all : List.of();
        });
    }

    private CompletableFuture<Boolean> merge(Function<JournalHead, List<Segment>> choose) {
        RunWriter run = new RunWriter();
        return run.begin(head -> Optional.of(choose.apply(head)).filter(inputs -> !inputs.isEmpty()))
                .thenCompose(begun -> begun.map(head -> {
                            EntryStream all = Segment.read(run.inputs, journal.blobs(), StoreRepair.RowRange.ALL);
                            boolean isCheckpoint = head.status().isComplete()
                                    && run.inputs
                                            .getFirst()
                                            .equals(head.segments().getFirst());
                            return run.write(
                                    isCheckpoint ? withoutExpired(all, head) : all,
                                    isCheckpoint,
                                    UnaryOperator.identity());
                        })
                        .orElseGet(() -> completedFuture(false)));
    }

    private static EntryStream withoutExpired(EntryStream all, JournalHead head) {
        Instant oldest = head.status().lateFrom().minus(RETENTION);
        return all.filter(entry -> !entry.isTransient()
                || entry.time()
                        .isAfter(entry.name().startsWith(JournalEntry.SLOW) ? oldest.minus(SLOW_RETENTION) : oldest));
    }

    /**
     * Replaces all segments with a checkpoint from the index. Returns false if another compaction is in the way.
     *
     * @param index returns the index as entries. It is called once the segments to replace are fixed.
     * @param isRepair whether the segments are damaged. Otherwise the entries that the index lacks stay, because the
     *     tombstone of a deletion may not be journaled yet, and a complete journal is left alone.
     * @param losesTombstones whether recent deletions are missing afterwards, so that no earlier upload counts as late
     */
    public CompletableFuture<Boolean> checkpoint(
            Supplier<EntryStream> index, boolean isRepair, boolean losesTombstones) {
        RunWriter run = new RunWriter();
        return run.begin(head -> isRepair
                                || !head.status().isComplete()
                                        && head.loose().stream().noneMatch(other -> other.isLeased(now()))
                        ? Optional.of(head.segments())
                        : Optional.empty())
                .thenCompose(begun -> begun.map(head -> {
                            Instant start = now();
                            EntryStream kept = withoutExpired(
                                    Segment.read(
                                            isRepair ? List.of() : run.inputs,
                                            journal.blobs(),
                                            StoreRepair.RowRange.ALL),
                                    head);

                            return run.write(
                                    kept.under(index.get()), true, old -> old.completed(start, losesTombstones));
                        })
                        .orElseGet(() -> completedFuture(false)));
    }

    /**
     * Removes the runs that were replaced, or whose writers have stopped.
     *
     * @param evenIfLeased whether to cancel those that are being written, too
     */
    public CompletableFuture<Void> removeLooseRuns(boolean evenIfLeased) {
        return journal.read()
                .thenCompose(found -> AsyncLoop.each(
                        found.stream()
                                .flatMap(stored -> stored.head().loose().stream())
                                .filter(run -> evenIfLeased || !run.isLeased(now()))
                                .toList(),
                        run -> run.pieces() == JournalHead.LooseRun.WRITING
                                ? cancelOther(run.id())
                                : remove(run.id(), run.pieces())));
    }

    /** Removes a run unless it has become a segment. */
    private CompletableFuture<?> cancel(String run, long pieces) {
        return journal.update(head -> head.hasSegment(run)
                        ? Optional.empty()
                        : Optional.of(head.with(JournalHead.LooseRun.dead(run, pieces))))
                .thenCompose(x -> journal.read())
                .thenCompose(found ->
                        found.filter(stored -> stored.head().hasSegment(run)).isPresent()
                                ? CompletableFuture.allOf()
                                : remove(run, pieces).thenAccept(x -> {}));
    }

    /** Cancels the run of another gateway, which may be paused before its next piece. */
    private CompletableFuture<?> cancelOther(String run) {
        return journal.countPieces(run)
                .thenCompose(
                        count -> CompletableFuture.allOf(journal.removeLater().apply(run, count + 1))
                                .exceptionallyCompose(FutureFailures.ignoring(StoreException.Full.class))
                                .thenCompose(x -> cancel(run, count).thenAccept(y -> {})));
    }

    private CompletableFuture<?> remove(String run, long pieces) {
        return journal.blobs()
                .remove(run, 0, pieces)
                .thenCompose(x -> journal.update(head -> Optional.of(head.without(run))));
    }

    /** Writes one run in place of some segments. */
    private final class RunWriter {
        private final String id = journal.newRunId();
        private final List<JournalEntry> block = new ArrayList<>();
        private List<Segment> inputs = List.of();
        private long lastInput;
        private Instant renewed = Instant.EPOCH;

        /** Whether a piece may still arrive, so that the run must stay listed until its lease ends. */
        private boolean isInDoubt;

        private int blockBytes;
        private long pieces;
        private long entries;
        private long transients;
        private Instant newest = Instant.EPOCH;

        /** Lists the run in the head, if there are segments for it. */
        CompletableFuture<Optional<JournalHead>> begin(Function<JournalHead, Optional<List<Segment>>> choose) {
            return journal.update(head -> choose.apply(head).map(chosen -> {
                inputs = chosen;
                lastInput = head.sequence();
                return leased(head);
            }));
        }

        private JournalHead leased(JournalHead head) {
            renewed = now();
            return head.with(
                    new JournalHead.LooseRun(id, lastInput, renewed.plus(LEASE), JournalHead.LooseRun.WRITING));
        }

        CompletableFuture<Boolean> write(EntryStream source, boolean compresses, UnaryOperator<JournalStatus> status) {
            return source.eachPage(page -> AsyncLoop.each(page, entry -> add(entry, compresses))
                            .thenCompose(x -> renew()))
                    .thenCompose(x -> flush(compresses))
                    .thenCompose(x -> journal.update(head -> link(head, status)))
                    .thenApply(Optional::isPresent)
                    .exceptionallyCompose(error ->
                            isInDoubt ? failedFuture(error) : cancel(id, pieces).thenCompose(x -> explain(error)))
                    .thenCompose(isLinked -> isLinked
                            ? removeLooseRuns(false).thenApply(x -> true)
                            : cancel(id, pieces).thenApply(x -> false));
        }

        /** A missing input is damage unless another compaction has replaced it. */
        private CompletableFuture<Boolean> explain(Throwable error) {
            return !(Futures.cause(error) instanceof StoreException.TableOrBlobNotFound missing)
                    ? failedFuture(error)
                    : journal.read()
                            .thenCompose(found -> found.filter(stored ->
                                                    stored.head().segments().containsAll(inputs))
                                            .isEmpty()
                                    ? completedFuture(false)
                                    : AsyncLoop.all(
                                                    inputs,
                                                    input -> input.isBatch()
                                                            ? completedFuture(true)
                                                            : journal.countPieces(input.run())
                                                                    .thenApply(count -> count >= input.pieces()))
                                            .thenApply(areIntact -> {
                                                throw areIntact
                                                        ? missing
                                                        : new DamagedJournalException(
                                                                String.valueOf(missing.getMessage()));
                                            }));
        }

        private CompletableFuture<Void> add(JournalEntry entry, boolean compresses) {
            return (blockBytes + entry.size() > BLOCK_BYTES ? flush(compresses) : CompletableFuture.allOf())
                    .thenRun(() -> {
                        block.add(entry);
                        blockBytes += entry.size();
                        entries++;
                        newest = JournalStatus.later(newest, entry.time());
                        transients += entry.isTransient() ? 1 : 0;
                    });
        }

        private CompletableFuture<Void> flush(boolean compresses) {
            if (block.isEmpty()) {
                return CompletableFuture.allOf();
            }
            Bytes data = JournalEntry.toBlock(block, compresses);
            block.clear();
            blockBytes = 0;
            return renew().thenCompose(unused -> journal.writePiece(id, pieces++, data)
                    .whenComplete((x, error) ->
                            isInDoubt = error != null && !(Futures.cause(error) instanceof StoreException.Full)));
        }

        private CompletableFuture<Void> renew() {
            return Duration.between(renewed, now()).abs().compareTo(LEASE.dividedBy(3)) < 0
                    ? CompletableFuture.allOf()
                    : journal.update(head -> head.isWriting(id) ? Optional.of(leased(head)) : Optional.empty())
                            .thenAccept(head -> {
                                if (head.isEmpty()) {
                                    throw new StoreException(
                                            "another gateway has taken over the compaction of a journal");
                                }
                            });
        }

        private Optional<JournalHead> link(JournalHead head, UnaryOperator<JournalStatus> status) {
            List<Segment> output = pieces == 0
                    ? List.of()
                    : List.of(new Segment(lastInput, entries, transients, newest, Bytes.EMPTY, id, pieces));
            // Another checkpoint may have dropped the tombstones that correct this one.
            boolean hasInputs = inputs.isEmpty()
                    ? head.upTo(lastInput).isEmpty()
                            && (head.sequence() == lastInput || !head.status().isComplete())
                    : Collections.indexOfSubList(head.segments(), inputs) >= 0;
            return head.isWriting(id) && hasInputs
                    ? Optional.of(head.without(id).replaced(inputs, output).with(status.apply(head.status())))
                    : Optional.empty();
        }
    }
}
