package io.spirula.rgw.replication.send;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.replication.ReplicationMark;
import io.spirula.rgw.replication.ReplicationState;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Replicates one bucket with one configuration, while this gateway holds its {@link SenderLease}. Three tasks run side
 * by side: passes over the sync log that send keys, the count of the backlog, and the comparison with the target.
 */
final class BucketReplicator {
    private static final Duration COMPARISON_PERIOD = Duration.ofDays(1);

    /** The time from the first comparison to the second one, which finds writes that began before the rules changed. */
    private static final Duration FIRST_PERIOD = Duration.ofMinutes(10);

    /** The factor between the time that reading the whole sync log has taken, and the pause before it is read again. */
    private static final int REST = 10;

    private static final Duration LONGEST_REST = Duration.ofMinutes(1);

    /** The most comparisons that read one target at a time. Each has a connection and three pages of listings. */
    private static final int COMPARISON_QUEUES = 4;

    /** The steps after which a comparison gives way to the others in its queue. */
    private static final int STEPS_OF_A_TURN = 20;

    private final BucketLink link;
    private final Reactor reactor;
    private final SenderLease lease;
    private final TransferSlots slots;
    private final String configuration;
    private final TargetAvailability target;
    private final TargetAbilities abilities = new TargetAbilities();
    private final BooleanSupplier isOpen;
    private final Set<Bytes> inFlight = new HashSet<>();
    private final Set<String> running = new HashSet<>();

    private ReplicationState.Comparison comparison = ReplicationState.Comparison.NONE;
    private ReplicationState.Backlog backlog = ReplicationState.Backlog.NONE;
    private String comparisonProblem = "";
    private ScanPosition position = ScanPosition.start(TableSection.PENDING);

    /** The time before which failed changes are tried again at once, because something has changed since. */
    private Instant retryBefore = Instant.MIN;

    /** Whether a pass has left out a huge key, because others of its kind had the slots. */
    private boolean hasSkippedKey;

    private long nextPassNanos;
    private long nextCountNanos;
    private long nextComparisonNanos;

    /**
     * @param configuration a hash of everything that decides what is sent where
     * @param isOpen returns whether this is still the bucket's replicator
     */
    BucketReplicator(
            BucketLink link,
            Reactor reactor,
            SenderLease lease,
            TransferSlots slots,
            UnsettledWrites unsettled,
            String configuration,
            BooleanSupplier isOpen) {
        this.link = link;
        this.reactor = reactor;
        this.lease = lease;
        this.slots = slots;
        this.configuration = configuration;
        this.isOpen = isOpen;
        target = new TargetAvailability(link, reactor.clock(), unsettled);
        nextPassNanos = nanoTime();
        nextCountNanos = nanoTime();
        nextComparisonNanos = nanoTime();
    }

    private long nanoTime() {
        return reactor.clock().nanoTime();
    }

    private boolean isActive() {
        return isOpen.getAsBoolean() && lease.isHeld();
    }

    /** Renews the lease and starts the tasks if there is work, and no other gateway does it. Returns whether it has. */
    CompletableFuture<Boolean> poll() {
        return lease.read()
                .thenCompose(isFree -> isFree ? hasWork() : completedFuture(false))
                .thenCompose(hasWork -> {
                    if (!hasWork || !isOpen.getAsBoolean()) {
                        return completedFuture(false);
                    }
                    if (!lease.isUnbroken()) {
                        takeOver();
                    }
                    if (isDue(comparison)) {
                        boolean isFirst = !comparison.configuration().equals(configuration);
                        comparison = new ReplicationState.Comparison(
                                configuration, link.now().toEpochMilli(), isFirst, Bytes.EMPTY);
                        retryBefore = isFirst ? link.now() : retryBefore;
                    }
                    return lease.renew(
                                    comparison,
                                    backlog,
                                    target.problem().isEmpty() ? comparisonProblem : target.problem())
                            .thenApply(held -> {
                                if (held) {
                                    startTasks();
                                }
                                return held;
                            });
                });
    }

    private void takeOver() {
        ReplicationState state = lease.state();
        comparison = state.comparison();
        backlog = state.backlog();
        if (!state.holder().isEmpty()) {
            target.takeOver(state.problem());
        }
    }

    private boolean isDue(ReplicationState.Comparison last) {
        Duration period = last.isFirst() ? FIRST_PERIOD : COMPARISON_PERIOD;
        return !last.configuration().equals(configuration)
                || last.after() == null && Math.abs(link.now().toEpochMilli() - last.beganMs()) >= period.toMillis();
    }

    private CompletableFuture<Boolean> hasWork() {
        ReplicationState state = lease.state();
        if (!inFlight.isEmpty()
                || state.backlog().changes() > 0
                || !state.problem().isEmpty()
                || state.comparison().after() != null
                || isDue(state.comparison())
                || lease.isUnbroken()
                        && (backlog.changes() > 0 || !target.problem().isEmpty())) {
            return completedFuture(true);
        }
        return AsyncLoop.iterate(
                ScanPosition.start(TableSection.PENDING),
                from -> link.log().marks(from).thenApply(page -> {
                    ScanPosition next = page.next();
                    return next == null || !page.marks().isEmpty()
                            ? LoopStep.last(!page.marks().isEmpty())
                            : LoopStep.next(next);
                }));
    }

    private void startTasks() {
        start("count the backlog of", nextCountNanos, this::count);
        start(
                "reach the target of",
                nanoTime(),
                () -> target.refresh().thenRun(() -> {
                    if (comparison.after() != null) {
                        start("compare the target with", nextComparisonNanos, this::compare);
                    }
                    startPass(nextPassNanos);
                }));
    }

    private void startPass(long notBeforeNanos) {
        start("read the sync log of", notBeforeNanos, this::sendMarkedKeys);
    }

    /** Starts a task, unless it is running or its time has not come. */
    private void start(String task, long notBeforeNanos, Supplier<CompletableFuture<Void>> work) {
        if (nanoTime() - notBeforeNanos >= 0 && running.add(task)) {
            link.background().start(taskName(task), () -> whileActive(work), () -> running.remove(task));
        }
    }

    private String taskName(String task) {
        return task + " bucket " + link.bucket().qualifiedName();
    }

    /** Runs a task whose failure does not matter once this gateway no longer sends, or the bucket is gone. */
    private CompletableFuture<Void> whileActive(Supplier<CompletableFuture<Void>> work) {
        return FutureFailures.attempt(work)
                .exceptionallyCompose(
                        error -> isActive() ? CompletableFuture.failedFuture(error) : CompletableFuture.allOf())
                .thenApply(x -> true)
                .exceptionally(BucketRegistry.ifRemoved(false))
                .thenAccept(x -> {});
    }

    private long afterRest(long startNanos) {
        return nanoTime() + Math.min(REST * (nanoTime() - startNanos), LONGEST_REST.toNanos());
    }

    private CompletableFuture<Void> count() {
        long startNanos = nanoTime();
        return link.log().backlog().thenAccept(counted -> {
            backlog = counted;
            nextCountNanos = afterRest(startNanos);
        });
    }

    private CompletableFuture<Void> compare() {
        return AsyncLoop.whileTrue(this::compareInTurn)
                .thenCompose(x -> finishComparison())
                .whenComplete((x, error) -> {
                    if (error != null && isActive()) {
                        comparisonProblem =
                                "cannot compare the bucket with the target: " + BackgroundTasks.reason(error);
                        nextComparisonNanos = nanoTime() + TargetAvailability.SETTLING.toNanos();
                    }
                });
    }

    /** Waits for the bucket's turn. The queue must not see a failure, which it would pass on to the other buckets. */
    private CompletableFuture<Boolean> compareInTurn() {
        Bytes queue = Bytes.of(Integer.toString(Math.floorMod(link.bucket().id().hashCode(), COMPARISON_QUEUES)));
        CompletableFuture<Boolean> hasMore = new CompletableFuture<>();
        return link.storage()
                .queues()
                .ofTable("compare with the target " + link.target().name())
                .add(
                        queue,
                        () -> FutureFailures.attempt(this::compareSome).handle((more, error) -> {
                            FutureFailures.settle(hasMore, more, error);
                            return true;
                        }))
                .thenCompose(x -> hasMore);
    }

    /** Compares the keys of one turn. Returns false at the end of the bucket. */
    private CompletableFuture<Boolean> compareSome() {
        var steps = new BucketComparison(link, comparison.isFirst(), requireNonNull(comparison.after()));
        return AsyncLoop.iterate(
                1,
                step -> !isActive()
                        ? CompletableFuture.failedFuture(new S3ClientException("this gateway no longer sends"))
                        : steps.step().thenApply(last -> {
                            if (last.isEmpty()) {
                                return LoopStep.last(false);
                            }
                            comparison = comparison.at(last.get());
                            comparisonProblem = "";
                            startPass(step == 1 ? nanoTime() : nextPassNanos);
                            return step < STEPS_OF_A_TURN ? LoopStep.next(step + 1) : LoopStep.last(true);
                        }));
    }

    /** Counts first, because a state without a comparison and without a backlog says that the copy is complete. */
    private CompletableFuture<Void> finishComparison() {
        return link.log().table().flushSummary().thenCompose(x -> count()).thenRun(() -> {
            comparison = comparison.at(null);
            comparisonProblem = "";
            startPass(nanoTime());
        });
    }

    /** Continues the pass over the sync log, until its end or until nothing can be sent. */
    private CompletableFuture<Void> sendMarkedKeys() {
        return AsyncLoop.whileTrue(() -> {
            long startNanos = nanoTime();
            return !canSend()
                    ? completedFuture(false)
                    : link.log().marks(position).thenCompose(page -> {
                        Map<Bytes, Long> due = dueKeys(page.marks());
                        if (due.isEmpty()) { // A long log of failed changes must not keep the gateway busy.
                            nextPassNanos = Math.min(
                                    Math.max(nextPassNanos, nanoTime()) + REST * (nanoTime() - startNanos),
                                    nanoTime() + LONGEST_REST.toNanos());
                        }
                        return AsyncLoop.all(due.entrySet(), key -> send(key.getKey(), key.getValue()))
                                .thenApply(isComplete -> {
                                    ScanPosition next = page.next();
                                    if (isComplete) {
                                        position = next == null ? ScanPosition.start(TableSection.PENDING) : next;
                                    }
                                    return isComplete && next != null;
                                });
                    });
        });
    }

    /** Returns the keys that have a mark that is due, with the bytes to send. */
    private Map<Bytes, Long> dueKeys(List<ReplicationMark> marks) {
        Instant now = link.now();
        Map<Bytes, Long> due = new LinkedHashMap<>();
        marks.forEach(mark -> due.merge(mark.key(), mark.bytes(), Math::max));
        due.keySet()
                .retainAll(marks.stream()
                        .filter(mark -> mark.isDue(now, retryBefore))
                        .map(ReplicationMark::key)
                        .collect(Collectors.toSet()));
        return due;
    }

    private boolean canSend() {
        return isActive() && target.isUp();
    }

    /** Waits for slots, and starts to send a key. Returns false if the pass has to stop. */
    private CompletableFuture<Boolean> send(Bytes key, long bytes) {
        if (inFlight.contains(key)) {
            return completedFuture(true);
        }
        return slots.acquire(bytes).thenApply(hasSlots -> {
            if (hasSlots && canSend()) {
                inFlight.add(key);
                position =
                        new ScanPosition(TableSection.PENDING, Bytes.concat(List.of(key, Bytes.zeros(1))), Bytes.EMPTY);
                link.background().start(taskName("replicate a key of"), () -> whileActive(() -> replicate(key)), () -> {
                    inFlight.remove(key);
                    slots.release(bytes);
                    if (hasSkippedKey && TransferSlots.isHuge(bytes)) {
                        hasSkippedKey = false;
                        startPass(nanoTime());
                    }
                });
            } else if (hasSlots) {
                slots.release(bytes);
            } else {
                hasSkippedKey = true;
            }
            return canSend();
        });
    }

    private CompletableFuture<Void> replicate(Bytes key) {
        Function<Throwable, CompletableFuture<Void>> blame =
                error -> isActive() ? target.blame(error) : CompletableFuture.failedFuture(error);
        // The agent notices a change of the bucket only after a while.
        return link.metadata()
                .buckets()
                .findAgain(link.bucket())
                .thenCompose(now -> now != null
                                && now.versioning() == link.bucket().versioning()
                                && now.hasSameDocuments(link.bucket(), ReplicationConfiguration.DOCUMENT)
                        ? KeyReplication.run(link, abilities, blame, key)
                        : CompletableFuture.allOf())
                .exceptionallyCompose(error ->
                        target.problem().isEmpty() ? CompletableFuture.failedFuture(error) : CompletableFuture.allOf());
    }
}
