package io.spirula.rgw.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range of keys from the journals that a bucket has in all pools, and goes on with new heads if a compaction
 * removes a run meanwhile. Fails with {@link DamagedJournalException} if one is damaged.
 */
public final class JournalReader implements EntryStream {
    private final List<PoolJournal> journals;
    private final StoreRepair.RowRange range;
    private final List<JournalHead> heads = new ArrayList<>();
    private EntryStream stream = EMPTY;
    private @Nullable JournalEntry last;
    private boolean skipsDamage;
    private Instant since = Instant.MIN;

    private JournalReader(List<PoolJournal> journals, StoreRepair.RowRange range) {
        this.journals = journals;
        this.range = range;
    }

    public static CompletableFuture<JournalReader> open(List<PoolJournal> journals, StoreRepair.RowRange range) {
        JournalReader reader = new JournalReader(journals, range);
        return reader.reopen().thenApply(x -> reader);
    }

    /** Opens a reader of only those segments that have an entry from a time on. */
    public static CompletableFuture<JournalReader> since(
            List<PoolJournal> journals, StoreRepair.RowRange range, Instant time) {
        JournalReader reader = new JournalReader(journals, range);
        reader.since = time;
        return reader.reopen().thenApply(x -> reader);
    }

    /** Opens a reader that skips what is damaged. The states that it returns may then be outdated. */
    public static CompletableFuture<JournalReader> salvage(List<PoolJournal> journals, StoreRepair.RowRange range) {
        JournalReader reader = new JournalReader(journals, range);
        reader.skipsDamage = true;
        return reader.reopen().thenApply(x -> reader);
    }

    /** Returns the status, unless the bucket has no journal. */
    public Optional<JournalStatus> status() {
        return heads.stream().map(JournalHead::status).reduce(JournalStatus::plus);
    }

    /** Returns whether the journals of several pools are read, among which the times of the entries decide. */
    public boolean isDivided() {
        return heads.size() > 1;
    }

    private CompletableFuture<Void> reopen() {
        JournalEntry done = last;
        var rest = new StoreRepair.RowRange(done == null ? range.from() : done.key(), range.to());
        heads.clear();
        stream = EMPTY;
        return AsyncLoop.each(
                        journals,
                        journal -> journal.read()
                                .exceptionallyCompose(
                                        error -> skipsDamage && Futures.cause(error) instanceof DamagedJournalException
                                                ? completedFuture(Optional.empty())
                                                : failedFuture(error))
                                .thenAccept(found -> found.ifPresent(stored -> {
                                    heads.add(stored.head());
                                    stream = stream.join(
                                            Segment.read(
                                                    stored.head().segments().stream()
                                                            .dropWhile(segment -> segment.newest()
                                                                    .isBefore(since))
                                                            .toList(),
                                                    journal.blobs(),
                                                    rest,
                                                    skipsDamage),
                                            (one, other) -> one == null
                                                            || other != null
                                                                    && other.time()
                                                                            .isAfter(one.time())
                                                    ? other
                                                    : one);
                                })))
                .thenRun(() -> stream =
                        done == null ? stream : stream.filter(entry -> JournalEntry.ORDER.compare(entry, done) > 0));
    }

    private List<Segment> runs() {
        return heads.stream()
                .flatMap(head -> head.segments().stream())
                .filter(segment -> !segment.isBatch())
                .toList();
    }

    @Override
    public CompletableFuture<List<JournalEntry>> next() {
        return stream.next()
                .thenApply(page -> {
                    last = page.isEmpty() ? last : page.getLast();
                    return page;
                })
                .exceptionallyCompose(FutureFailures.on(StoreException.TableOrBlobNotFound.class, () -> {
                    List<Segment> before = runs();
                    return reopen().thenCompose(x -> runs().containsAll(before)
                            ? failedFuture(new DamagedJournalException("a piece of one of its runs is missing"))
                            : next());
                }));
    }
}
