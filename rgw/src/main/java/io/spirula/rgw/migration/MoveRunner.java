package io.spirula.rgw.migration;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.env.Clock;
import io.spirula.common.env.Futures;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.store.StoreException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs moves as fast as their pools have room, and reports the progress. */
final class MoveRunner {
    private static final int PARALLEL = 8;
    private static final int MOST_NAMED = 100;

    /** The time between two progress reports, and between two readings of the free space. */
    private static final long INTERVAL_NANOS = Duration.ofSeconds(4).toNanos();

    /** The time that OSDs get to free and report the space of removed data. */
    private static final Duration RELEASE = Duration.ofMinutes(5);

    /** The outcomes of one pass over all buckets. */
    static final class Outcomes {
        long moved;
        long changed;
        long damaged;

        /** The first move for which no room has become free. The pass then runs only those that fit at once. */
        private @Nullable PendingMove unfit;
    }

    private final MigrationContext context;
    private final Clock clock;
    private final long totalBytes;
    private long movedBytes;
    private long reportedNanos;
    private @Nullable ClusterSpace space;
    private long readNanos;

    /** The bytes by pool since the last reading of the free space, which the next one may not show yet. */
    private final Map<String, Long> recentBytes = new TreeMap<>();

    MoveRunner(MigrationContext context, long totalBytes) {
        this.context = context;
        this.totalBytes = totalBytes;
        clock = context.ids().clock();
        reportedNanos = clock.nanoTime();
    }

    /** Moves all misplaced data that one scan finds. */
    CompletableFuture<Outcomes> pass(MigrationPlan plan) {
        return pass(plan, visitor -> context.scan(plan, visitor));
    }

    /** @param scan passes moves to a visitor, a few at a time */
    CompletableFuture<Outcomes> pass(
            MigrationPlan plan,
            Function<Function<List<PendingMove>, CompletableFuture<?>>, CompletableFuture<Void>> scan) {
        Outcomes outcomes = new Outcomes();
        return scan.apply(moves -> {
                    context.pace().requireGoingOn();
                    Queue<PendingMove> left = new ArrayDeque<>(moves);
                    return AsyncLoop.whileTrue(() -> left.isEmpty()
                            ? completedFuture(false)
                            : admit(plan, left, outcomes)
                                    .thenCompose(batch -> run(batch, outcomes))
                                    .thenApply(x -> true));
                })
                .thenApply(x -> {
                    if (outcomes.moved > 0) {
                        report();
                    }
                    if (outcomes.unfit != null) {
                        throw new StoreException.Full("the pool '" + outcomes.unfit.pool() + "' has no room for "
                                + outcomes.unfit.name() + ": add disks, or delete data");
                    }
                    return outcomes;
                });
    }

    /** Runs moves. Beside clients, it runs one at a time, and then rests for as long as that has taken. */
    private CompletableFuture<Void> run(List<PendingMove> moves, Outcomes outcomes) {
        Queue<PendingMove> left = new ArrayDeque<>(moves);
        return AsyncLoop.whileTrue(() -> {
            context.pace().requireGoingOn();
            if (left.isEmpty() || !context.pace().hasClients()) {
                List<PendingMove> some = Stream.generate(left::poll)
                        .limit(Math.min(left.size(), 4 * PARALLEL))
                        .toList();
                return AsyncLoop.each(some, PARALLEL, move -> run(move, outcomes))
                        .thenApply(x -> !left.isEmpty());
            }
            long startNanos = clock.nanoTime();
            return run(left.remove(), outcomes)
                    .thenCompose(x ->
                            AsyncLoop.pause(context.store().reactor(), Duration.ofNanos(clock.nanoTime() - startNanos)))
                    .thenApply(x -> !left.isEmpty());
        });
    }

    /** Takes the moves that have room. Waits for the collection of moved data until one has. */
    private CompletableFuture<List<PendingMove>> admit(MigrationPlan plan, Queue<PendingMove> left, Outcomes outcomes) {
        List<PendingMove> batch = new ArrayList<>();
        return context.await(
                        context.storage().garbageDelay().plus(RELEASE),
                        () -> space(plan).thenCompose(free -> {
                            left.removeIf(move -> reserve(free, move) && batch.add(move));
                            return batch.isEmpty() && outcomes.unfit == null
                                    ? context.storage()
                                            .garbageCollector()
                                            .collect(false)
                                            .thenApply(x -> "the space of moved data")
                                    : completedFuture("");
                        }))
                .thenApply(x -> {
                    if (batch.isEmpty()) {
                        outcomes.unfit = Objects.requireNonNullElse(outcomes.unfit, left.element());
                        left.clear();
                    }
                    return batch;
                });
    }

    private boolean reserve(ClusterSpace free, PendingMove move) {
        if (move.bytes() > free.room(move.pool())) {
            return false;
        }
        free.add(move.pool(), move.bytes());
        recentBytes.merge(move.pool(), move.bytes(), Long::sum);
        return true;
    }

    private CompletableFuture<ClusterSpace> space(MigrationPlan plan) {
        if (space != null && clock.nanoTime() - readNanos < INTERVAL_NANOS) {
            return completedFuture(space);
        }
        return plan.requireStored(context.storage().pools())
                .thenCompose(x -> ClusterSpace.read(context.store().client()))
                .thenApply(read -> {
                    recentBytes.forEach(read::add);
                    recentBytes.clear();
                    space = read;
                    readNanos = clock.nanoTime();
                    return read;
                });
    }

    private CompletableFuture<Void> run(PendingMove move, Outcomes outcomes) {
        return move.start()
                .get()
                .thenRun(() -> {
                    outcomes.moved++;
                    movedBytes += move.bytes();
                    if (clock.nanoTime() - reportedNanos >= INTERVAL_NANOS) {
                        report();
                    }
                })
                .exceptionallyCompose(error -> {
                    Throwable cause = Futures.cause(error);
                    if (cause instanceof S3Exception || cause instanceof VersionReplacedException) {
                        outcomes.changed++;
                    } else if (!(cause instanceof StoreException.Damaged)) {
                        return CompletableFuture.failedFuture(cause);
                    } else if (outcomes.damaged++ < MOST_NAMED) {
                        context.progress().say("skipping " + move.name() + ": " + cause.getMessage());
                    }
                    return CompletableFuture.allOf();
                });
    }

    private void report() {
        reportedNanos = clock.nanoTime();
        long total = Math.max(1, Math.max(totalBytes, movedBytes));
        context.progress()
                .say("moved " + NumberFormats.bytes(movedBytes) + " of " + NumberFormats.bytes(total) + " ("
                        + 100 * movedBytes / total + " %)");
    }
}
