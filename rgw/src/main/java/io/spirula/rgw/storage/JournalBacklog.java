package io.spirula.rgw.storage;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.env.Clock;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.stream.ReactorLink;
import io.spirula.rgw.journal.DamagedJournalException;
import io.spirula.rgw.journal.JournalEntry;
import io.spirula.rgw.journal.PoolJournal;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes of this gateway that wait for the journals of their buckets. The main reactor writes them in batches, one
 * at a time for each bucket. The backlog only speeds that up: what it loses still has its mark in the index.
 */
public final class JournalBacklog {
    private static final String TASK = "journal the changes of a bucket index";

    /** The time for which a change waits for others to join its batch. */
    private static final Duration DELAY = Duration.ofSeconds(3);

    private static final Duration RETRY = Duration.ofSeconds(2);

    /** The time for which changes may be on their way to the backlog of any gateway, as from the packer. */
    private static final Duration TRANSIT = Duration.ofSeconds(10);

    /** The age of a change from which it is reported, and at which a request stops waiting for it. */
    private static final Duration OVERDUE = Duration.ofSeconds(30);

    /** The least time from the loss of a shard to its rebuild, which an operator starts. */
    private static final Duration SHORTEST_REBUILD = Duration.ofSeconds(1);

    private static final Duration LONGEST_WAIT = Duration.ofSeconds(10);
    private static final Duration TICK = Duration.ofMillis(100);
    private static final int BATCH = 1024;

    /** The number of a bucket's changes from which its uploads wait. */
    private static final int LIMIT = 20_000;

    /** The bytes of all waiting changes from which further ones are left to their marks. */
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 16;

    /** @param done completes when the journal has the change; null if nobody waits for that */
    private record Waiting(
            BucketJournal.Update update,
            Instant since,
            @Nullable CompletableFuture<Void> done) {
        long bytes() {
            JournalEntry garbage = update.garbage();
            return 256L + update.name().key().size() + (garbage == null ? 0 : garbage.size());
        }
    }

    private static final class BucketQueue {
        final Deque<Waiting> awaited = new ArrayDeque<>();
        final Deque<Waiting> others = new ArrayDeque<>();
        List<Waiting> inFlight = List.of();
        Reactor.@Nullable Timer timer;
        int compactions;

        /** Whether the last batch has found the pool full. Awaited changes may need no write, so they then go alone. */
        boolean isFull;

        int size() {
            return awaited.size() + others.size() + inFlight.size();
        }

        Optional<Instant> oldest() {
            return Stream.concat(inFlight.stream(), Stream.ofNullable(others.peek()))
                    .map(Waiting::since)
                    .min(Comparator.naturalOrder());
        }
    }

    private final JournalBacklog main;
    private final ReactorLink toMain;
    private final Function<String, BucketJournal> journals;
    private final Reactor reactor;
    private final Clock clock;
    private final BackgroundTasks background;

    /** The queues of the buckets that have changes or compactions. Only those of {@link #main} are used. */
    private final Map<String, BucketQueue> queues = new TreeMap<>();

    private long bytes;

    /** @param main the instance on the gateway's main reactor; null for that one itself */
    JournalBacklog(
            Function<String, BucketJournal> journals,
            Reactor reactor,
            Clock clock,
            BackgroundTasks background,
            @Nullable JournalBacklog main,
            ReactorLink toMain) {
        this.main = main == null ? this : main;
        this.toMain = toMain;
        this.journals = journals;
        this.reactor = reactor;
        this.clock = clock;
        this.background = background;
    }

    /** Journals a change within a few seconds. */
    void add(String bucketId, BucketJournal.Update update) {
        main.enqueue(bucketId, List.of(new Waiting(update, clock.steadyNow(), null)));
    }

    /** Journals the present states of versions now. Unpacked ones enter the journal with their data. */
    public CompletableFuture<Void> flush(String bucketId, List<BucketJournal.Update> updates) {
        return updates.isEmpty()
                ? CompletableFuture.allOf()
                : toMain.call(() -> {
                    List<Waiting> all = updates.stream()
                            .map(update -> new Waiting(update, clock.steadyNow(), new CompletableFuture<>()))
                            .toList();
                    main.enqueue(bucketId, all);
                    return CompletableFuture.allOf(
                            all.stream().map(Waiting::done).toArray(CompletableFuture[]::new));
                });
    }

    /**
     * Flushes for a caller that relies on what it has found in the index, or committed there, since a time. Fails if a
     * rebuild may have undone that.
     */
    CompletableFuture<Void> flush(String bucketId, List<BucketJournal.Update> updates, Instant since) {
        return flush(bucketId, updates)
                .thenCompose(x -> updates.isEmpty()
                                || since.plus(SHORTEST_REBUILD).isAfter(clock.steadyNow())
                        ? CompletableFuture.allOf()
                        : journals.apply(bucketId)
                                .writable()
                                .thenCompose(PoolJournal::find)
                                .thenAccept(found -> {
                                    if (found.filter(head ->
                                                    head.status().rebuilt().isAfter(since))
                                            .isPresent()) {
                                        throw new StoreException("the index of the bucket was rebuilt meanwhile");
                                    }
                                }));
    }

    /** Waits while a bucket has too many waiting changes for another upload. Returns false after some seconds. */
    CompletableFuture<Boolean> awaitRoom(String bucketId) {
        long start = clock.nanoTime();
        return AsyncLoop.retry(number -> {
            boolean hasRoom = main.hasRoom(bucketId);
            return hasRoom || clock.nanoTime() - start > LONGEST_WAIT.toNanos()
                    ? completedFuture(AttemptOutcome.done(hasRoom))
                    : AsyncLoop.pause(reactor, TICK).thenApply(x -> AttemptOutcome.again());
        });
    }

    private synchronized boolean hasRoom(String bucketId) {
        BucketQueue queue = queues.get(bucketId);
        return queue == null || queue.size() < LIMIT && bytes < MAX_BYTES;
    }

    private synchronized void enqueue(String bucketId, List<Waiting> added) {
        boolean isAwaited = added.getFirst().done != null;
        if (isAwaited || bytes < MAX_BYTES) {
            BucketQueue queue = queues.computeIfAbsent(bucketId, id -> new BucketQueue());
            (isAwaited ? queue.awaited : queue.others).addAll(added);
            bytes += added.stream().mapToLong(Waiting::bytes).sum();
            if (isAwaited || queue.size() == 1 || queue.others.size() == BATCH) {
                reactor.execute(() -> advance(bucketId, false));
            }
        }
    }

    /** Starts a bucket's next batch if one is ready, and otherwise waits for it. */
    private void advance(String bucketId, boolean isDue) {
        List<Waiting> batch;
        Instant coveredUntil;
        synchronized (this) {
            BucketQueue queue = queues.get(bucketId);
            if (queue == null || !queue.inFlight.isEmpty()) {
                return;
            }
            coveredUntil = queue.oldest().orElseGet(clock::steadyNow).minus(TRANSIT);
            batch = take(bucketId, queue, isDue);
        }
        if (!batch.isEmpty()) {
            BucketJournal journal = journals.apply(bucketId);
            List<Waiting> left = new ArrayList<>(batch);
            background.start(
                    TASK,
                    () -> journal.write(batch.stream().map(Waiting::update).toList(), coveredUntil)
                            .thenCompose(written -> {
                                complete(left, waiting -> written.done().contains(waiting.update.name()), null);
                                return journal.removeMarks(written).thenApply(x -> written.needsUpkeep());
                            })
                            .whenComplete((needsUpkeep, error) -> end(
                                    journal,
                                    left,
                                    error == null ? null : Futures.cause(error),
                                    error == null && needsUpkeep))
                            .exceptionally(BucketRegistry.ifRemoved(false)));
        }
    }

    private List<Waiting> take(String bucketId, BucketQueue queue, boolean isDue) {
        Waiting first = queue.others.peek();
        Duration wait = first == null
                ? DELAY
                : DELAY.minus(Duration.between(first.since, clock.steadyNow()).abs());
        List<Waiting> batch = new ArrayList<>();
        while (batch.size() < BATCH && !queue.awaited.isEmpty()) {
            batch.add(queue.awaited.remove());
        }
        boolean takesOthers =
                (isDue || !wait.isPositive() || queue.others.size() >= BATCH) && (batch.isEmpty() || !queue.isFull);
        while (takesOthers && batch.size() < BATCH && !queue.others.isEmpty()) {
            batch.add(queue.others.remove());
        }
        queue.inFlight = batch;
        Stream.ofNullable(queue.timer).forEach(Reactor.Timer::cancel);
        if (batch.isEmpty() && first != null) {
            queue.timer = reactor.schedule(wait, () -> advance(bucketId, true));
        } else if (batch.isEmpty() && queue.compactions == 0) {
            queues.remove(bucketId);
        }
        return batch;
    }

    private void complete(List<Waiting> left, Predicate<Waiting> hasEnded, @Nullable Throwable error) {
        List<Waiting> ended = left.stream().filter(hasEnded).toList();
        left.removeIf(hasEnded);
        synchronized (this) {
            bytes -= ended.stream().mapToLong(Waiting::bytes).sum();
        }
        ended.stream()
                .flatMap(waiting -> Stream.ofNullable(waiting.done))
                .forEach(done -> FutureFailures.settle(done, null, error));
    }

    /** Queues again what a batch has not written. The changes of a damaged or deleted index are left to their marks. */
    private void end(BucketJournal journal, List<Waiting> left, @Nullable Throwable error, boolean needsUpkeep) {
        boolean isHopeless =
                error instanceof StoreException.Damaged || error instanceof StoreException.TableOrBlobNotFound;
        Instant oldest = clock.steadyNow().minus(OVERDUE);
        complete(
                left,
                waiting -> isHopeless || waiting.done != null && (error != null || waiting.since.isBefore(oldest)),
                error != null ? error : new StoreException("the journal of a bucket index is too busy"));
        BucketQueue queue;
        synchronized (this) {
            queue = requireNonNull(queues.get(journal.bucketId()));
            queue.isFull = error instanceof StoreException.Full
                    || queue.isFull && queue.inFlight.stream().allMatch(waiting -> waiting.done != null);
        }
        if (needsUpkeep || error instanceof DamagedJournalException) {
            compact(journal, queue);
        }
        Runnable next = () -> {
            synchronized (this) {
                left.reversed()
                        .forEach(waiting -> (waiting.done != null ? queue.awaited : queue.others).addFirst(waiting));
                queue.inFlight = List.of();
            }
            advance(journal.bucketId(), false);
        };
        reactor.schedule(error == null || left.isEmpty() ? Duration.ZERO : RETRY, next);
    }

    /** Starts a compaction. A second one keeps the head small while a long one runs. */
    private void compact(BucketJournal journal, BucketQueue queue) {
        if (queue.compactions < 2) {
            queue.compactions++;
            background.start(
                    "compact the journal of a bucket index",
                    () -> journal.compact().thenApply(x -> true).exceptionally(BucketRegistry.ifRemoved(false)),
                    () -> {
                        queue.compactions--;
                        advance(journal.bucketId(), false);
                    });
        }
    }

    /** Returns whether no change waits, and no compaction runs. */
    public boolean isIdle() {
        synchronized (main) {
            return main.queues.isEmpty();
        }
    }

    /** Returns the number of waiting changes. */
    public long size() {
        synchronized (main) {
            return main.queues.values().stream().mapToLong(BucketQueue::size).sum();
        }
    }

    /** Returns a line for each of the first buckets whose changes are overdue. */
    public List<String> overdue() {
        Instant oldest = clock.steadyNow().minus(OVERDUE);
        synchronized (main) {
            return main.queues.entrySet().stream()
                    .filter(queue ->
                            queue.getValue().oldest().filter(oldest::isAfter).isPresent())
                    .limit(10)
                    .map(queue -> queue.getValue().size() + " change(s) wait for the journal of the bucket with the id "
                            + queue.getKey() + (main.hasRoom(queue.getKey()) ? "" : ", and its uploads are held back"))
                    .toList();
        }
    }

    /** Journals all waiting changes now, as before the process ends. */
    public CompletableFuture<Void> drain() {
        Map<String, List<BucketJournal.Update>> all = new TreeMap<>();
        synchronized (main) {
            main.queues.forEach((id, queue) -> all.put(
                    id,
                    Stream.concat(queue.inFlight.stream(), queue.others.stream())
                            .map(Waiting::update)
                            .toList()));
        }
        return AsyncLoop.each(
                all.entrySet(),
                16,
                bucket -> flush(bucket.getKey(), bucket.getValue())
                        .thenApply(x -> true)
                        .exceptionally(BucketRegistry.ifRemoved(false)));
    }
}
