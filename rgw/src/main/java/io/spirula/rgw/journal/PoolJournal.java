package io.spirula.rgw.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.env.Clock;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.backtrace.BlobOwner;
import io.spirula.rgw.store.AttributeChange;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The journal of one bucket in one pool. A bucket has several only while its data moves to another pool.
 *
 * @param removeLater gets the id of a run whose writer may only be paused, and the most pieces that it can have written
 */
public record PoolJournal(
        GatewayStore store,
        String place,
        String bucketId,
        Clock clock,
        RandomGenerator random,
        BiFunction<String, Long, CompletableFuture<?>> removeLater) {
    /** The attribute that changes with each write of the head. A run has the bucket's id in it. */
    private static final String REVISION = "rgw.journal";

    /** The most bytes of batches in a head, which leaves room for its other contents. */
    private static final int MAX_BATCH_BYTES = 3 << 20;

    /** The most entries that a writer reads to find the keys that others have appended. */
    private static final int MAX_CONFLICT_ENTRIES = 50_000;

    private static final int MAX_ATTEMPTS = 1000;

    /** The journal as a writer has found it before it reads the index. */
    public static final class Basis {
        private final StoredHead stored;

        private Basis(StoredHead stored) {
            this.stored = stored;
        }

        public JournalStatus status() {
            return stored.head.status();
        }
    }

    /**
     * The outcome of an append.
     *
     * @param keys those whose entries are in the journal
     * @param needsUpkeep whether a compaction or the first checkpoint is due
     */
    public record Appended(Set<Bytes> keys, boolean needsUpkeep) {}

    record StoredHead(JournalHead head, Bytes revision) {}

    /** Returns whether a blob is a head or a run. */
    public static boolean isPart(String blobId) {
        return blobId.startsWith("j", blobId.indexOf('_') + 1);
    }

    String newRunId() {
        return BlobOwner.idPrefix(bucketId) + "jr" + HexFormat.of().toHexDigits(random.nextLong());
    }

    private String headId() {
        return BlobOwner.idPrefix(bucketId) + "jh" + bucketId;
    }

    BlobStore blobs() {
        return store.blobs(place);
    }

    private StoreRepair driver() {
        return store.repair().orElseThrow();
    }

    CompletableFuture<Optional<StoredHead>> read() {
        return blobs().read(headId(), 0, 0, BlobStore.PIECE_BYTES)
                .thenApply(PooledBuffer::keep)
                .thenApply(data -> Optional.of(new StoredHead(
                        JournalHead.fromBytes(data.slice(0, Math.max(0, data.size() - Long.BYTES))), revisionOf(data))))
                .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, Optional.empty()))
                .exceptionallyCompose(FutureFailures.orElse(StoreException.MissingPool.class, Optional.empty()))
                .exceptionallyCompose(DamagedJournalException::translate);
    }

    private static Bytes revisionOf(Bytes data) {
        return data.slice(data.size() - Long.BYTES, Long.BYTES);
    }

    /** Replaces the head, or creates it if {@code old} is null. Returns false if it has changed since it was read. */
    private CompletableFuture<Boolean> write(@Nullable StoredHead old, JournalHead next) {
        Bytes data = Bytes.concat(List.of(
                next.toBytes(), new Encoder(Long.BYTES).u64(random.nextLong()).toBytes()));
        Map<String, Bytes> revision = Map.of(REVISION, revisionOf(data));
        return old == null
                ? driver().createPiece(place, headId(), data, revision)
                : driver().replacePiece(
                                place,
                                headId(),
                                data,
                                new AttributeChange(Map.of(REVISION, old.revision), revision, List.of()))
                        .thenCompose(held -> held
                                ? completedFuture(true)
                                : read().thenApply(now -> {
                                    if (now.filter(same -> same.revision.equals(old.revision))
                                            .isPresent()) {
                                        throw new DamagedJournalException(
                                                "the data of its head does not match its attribute");
                                    }
                                    return false;
                                }));
    }

    /** Changes the head until that succeeds. Returns the new one, or none if there is no head or the edit has none. */
    CompletableFuture<Optional<JournalHead>> update(Function<JournalHead, Optional<JournalHead>> edit) {
        return AsyncLoop.retry(number -> read().thenCompose(found -> {
            requireProgress(number);
            Optional<JournalHead> next = found.map(StoredHead::head).flatMap(edit);
            return next.isEmpty()
                    ? completedFuture(AttemptOutcome.done(next))
                    : write(found.orElseThrow(), next.get()).thenApply(held -> AttemptOutcome.doneIf(held, next));
        }));
    }

    private static void requireProgress(int attempts) {
        if (attempts == MAX_ATTEMPTS) {
            throw new StoreException("the journal of a bucket index keeps changing");
        }
    }

    /** Changes the status, if the journal exists. Returns whether the edit has had a result. */
    public CompletableFuture<Boolean> updateStatus(Function<JournalStatus, Optional<JournalStatus>> edit) {
        return update(head -> edit.apply(head.status()).map(head::with)).thenApply(Optional::isPresent);
    }

    /** Records a rebuild of the index, and makes the appends and checkpoints fail that have read the lost shards. */
    public CompletableFuture<Void> beginRebuild() {
        return update(head -> Optional.of(new JournalHead(
                        random.nextLong(),
                        head.sequence(),
                        head.status().rebuiltAt(clock.steadyNow()),
                        head.segments(),
                        head.loose())))
                .thenCompose(x -> new JournalCompaction(this).removeLooseRuns(true));
    }

    /** Reads the head, if there is one. */
    public CompletableFuture<Optional<Basis>> find() {
        return read().thenApply(found -> found.map(Basis::new));
    }

    /**
     * Reads the head, and creates it if there is none.
     *
     * @param beforeCreation makes sure that the new head cannot outlive its bucket
     */
    public CompletableFuture<Basis> open(Supplier<CompletableFuture<?>> beforeCreation) {
        JournalStatus status = JournalStatus.incomplete(clock.steadyNow().minusSeconds(10));
        return AsyncLoop.retry(number -> find().thenCompose(found -> {
            requireProgress(number);
            return found.isPresent()
                    ? completedFuture(AttemptOutcome.done(found.get()))
                    : beforeCreation
                            .get()
                            .thenCompose(x ->
                                    write(null, new JournalHead(random.nextLong(), 0, status, List.of(), List.of())))
                            .thenApply(x -> AttemptOutcome.again());
        }));
    }

    /**
     * Appends entries that were read from the index after the basis, except for the keys that others have appended
     * since.
     *
     * @param coveredUntil see {@link JournalStatus#coveredUntil}
     */
    public CompletableFuture<Appended> append(Basis basis, List<JournalEntry> entries, Instant coveredUntil) {
        SortedSet<JournalEntry> left = new TreeSet<>(JournalEntry.ORDER);
        left.addAll(entries);
        return AsyncLoop.iterate(basis.stored, stored -> {
            if (left.isEmpty()) {
                return completedFuture(LoopStep.last(new Appended(Set.of(), false)));
            }
            List<JournalEntry> sorted = List.copyOf(left);
            Bytes batch = JournalEntry.toBlock(sorted, false);
            JournalHead next = stored.head
                    .appended(batch, sorted)
                    .with(stored.head.status().covering(coveredUntil));
            CompletableFuture<Boolean> written = next.batchBytes() > MAX_BATCH_BYTES && stored.head.batchBytes() > 0
                    ? makeRoom()
                    : write(stored, next);
            return written.thenCompose(held -> held
                    ? completedFuture(LoopStep.last(new Appended(
                            sorted.stream().map(JournalEntry::key).collect(Collectors.toSet()),
                            !next.status().isComplete()
                                    || !next.dueForMerge(clock.steadyNow(), false)
                                            .isEmpty())))
                    : read().thenCompose(now ->
                            dropConflicts(stored, now, left).thenApply(x -> LoopStep.next(now.orElse(stored)))));
        });
    }

    private CompletableFuture<Boolean> makeRoom() {
        return new JournalCompaction(this)
                .merge(true)
                .thenCompose(merged -> merged
                        ? completedFuture(false)
                        : AsyncLoop.pause(driver().reactor(), Duration.ofMillis(100))
                                .thenApply(x -> false));
    }

    /** Drops the entries of the keys that were appended between two heads, or all of them if that is hard to tell. */
    private CompletableFuture<Void> dropConflicts(
            StoredHead before, Optional<StoredHead> after, Set<JournalEntry> left) {
        JournalHead now = after.map(StoredHead::head).orElse(null);
        if (now == null || now.incarnation() != before.head.incarnation() || now.sequence() < before.head.sequence()) {
            left.clear();
            return CompletableFuture.allOf();
        }
        List<Segment> newer = now.segments().stream()
                .filter(segment -> segment.sequence() > before.head.sequence())
                .toList();
        // A checkpoint lacks the tombstones.
        boolean mayLackKeys = now.sequence() > before.head.sequence()
                && newer.size() == now.segments().size()
                && (newer.isEmpty()
                        || !newer.getFirst().isBatch()
                        || newer.getFirst().sequence() > before.head.sequence() + 1);
        if (mayLackKeys || JournalHead.entriesOf(newer) > MAX_CONFLICT_ENTRIES) {
            left.clear();
            return CompletableFuture.allOf();
        }
        Set<Bytes> keys = new HashSet<>();
        return Segment.read(newer, blobs(), StoreRepair.RowRange.ALL)
                .eachPage(page -> completedFuture(
                        keys.addAll(page.stream().map(JournalEntry::key).toList())))
                .thenRun(() -> left.removeIf(entry -> keys.contains(entry.key())))
                .exceptionallyCompose(FutureFailures.on(
                        StoreException.TableOrBlobNotFound.class,
                        () -> CompletableFuture.allOf().thenRun(left::clear)));
    }

    /** Removes the journal unless it has had an append since it was read. */
    public CompletableFuture<Void> remove(Basis known) {
        JournalHead old = known.stored.head;
        JournalStatus status = JournalStatus.incomplete(Instant.EPOCH);
        return update(head -> head.incarnation() == old.incarnation() && head.sequence() == old.sequence()
                        ? Optional.of(head.replaced(head.segments(), List.of()).with(status))
                        : Optional.empty())
                .thenCompose(x -> new JournalCompaction(this).removeLooseRuns(true))
                .thenCompose(x -> read())
                .thenCompose(found -> AsyncLoop.each(
                        found
                                .filter(last -> last.head.segments().isEmpty()
                                        && last.head.loose().isEmpty())
                                .stream()
                                .toList(),
                        last -> driver().removeFirstPiece(place, headId(), Map.of(REVISION, last.revision))));
    }

    /** Removes a head that cannot be read or replaced. Its runs are left to {@link #removeIfUnlisted}. */
    public CompletableFuture<Boolean> discardIfDamaged() {
        return update(Optional::of)
                .thenApply(found -> false)
                .exceptionallyCompose(FutureFailures.on(
                        DamagedJournalException.class, () -> driver().removeFirstPiece(place, headId(), Map.of())));
    }

    /** Removes a run of this bucket that was found in the pool, unless the head lists it. */
    public CompletableFuture<Void> removeIfUnlisted(String blobId) {
        return !blobId.startsWith(BlobOwner.idPrefix(bucketId) + "jr")
                ? CompletableFuture.allOf()
                : driver().attributes(place, blobId)
                        .thenCompose(
                                attributes -> Bytes.of(bucketId).equals(attributes.getOrDefault(REVISION, Bytes.EMPTY))
                                        ? removeIfUnlisted(blobId, () -> countPieces(blobId))
                                        : CompletableFuture.allOf());
    }

    /** Removes some pieces of a run, unless the head lists it. */
    public CompletableFuture<Void> removeIfUnlisted(String run, Supplier<CompletableFuture<Long>> pieces) {
        return read().thenCompose(found -> found.filter(last -> last.head.hasSegment(run) || last.head.isWriting(run))
                        .isPresent()
                ? CompletableFuture.allOf()
                : pieces.get().thenCompose(count -> blobs().remove(run, 0, count)));
    }

    CompletableFuture<Void> writePiece(String run, long index, Bytes block) {
        return store.writePiece(place, run, index, block, Map.of(REVISION, Bytes.of(bucketId)));
    }

    /** Counts the pieces of an unfinished run, which are written in order. */
    CompletableFuture<Long> countPieces(String run) {
        return AsyncLoop.iterate(
                0L,
                count -> blobs().exists(run, count)
                        .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, true))
                        .thenApply(exists -> exists ? LoopStep.next(count + 1) : LoopStep.last(count)));
    }

    /** Returns the id of the bucket whose journal has a blob as its head, if it is one. */
    public static Optional<String> bucketOfHead(String blobId) {
        int start = blobId.indexOf('_') + 1;
        return blobId.startsWith("jh", start) ? Optional.of(blobId.substring(start + 2)) : Optional.empty();
    }
}
