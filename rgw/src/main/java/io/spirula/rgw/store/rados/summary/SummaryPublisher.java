package io.spirula.rgw.store.rados.summary;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.env.RetryBackoff;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Publishes one reactor's writes to a table in the table's summary, and sweeps the table when that is needed. */
public final class SummaryPublisher {
    /** The time for which writes are collected, and the pause between two steps of a sweep. */
    private static final RetryBackoff PAUSE = RetryBackoff.constant(Duration.ofSeconds(1));

    private static final int BATCH_SHARDS = 512;
    private static final int SWEEP_SHARDS = 128;
    private static final int SCRUB_SHARDS = 32;
    private static final int MAX_REJECTIONS = 20;

    /** The most rows and announcements in a backlog. A sweep finds the changes beyond them. */
    private static final int MAX_BACKLOG = 100_000;

    /** The unpublished writes that one registration covers. */
    private final class Backlog {
        final Instant since = context.now();
        final Set<Bytes> rows = new TreeSet<>();

        /** The keys of the registration and of the announcements. */
        final List<Bytes> keys = new ArrayList<>();

        final CompletableFuture<Void> registered;

        /** Completes when the next attempt to publish this backlog has ended. */
        CompletableFuture<Void> published = new CompletableFuture<>();

        boolean hasOverflowed;
        boolean isAwaited;
        int rejections;

        Backlog() {
            // Two backlogs exist at most. Keys that are used again leave fewer tombstones in the OSD's database.
            Bytes key = Bytes.concat(List.of(SummaryKeys.WRITERS, name, Bytes.of(Long.toString(backlogs++ % 2))));
            keys.add(key);
            registered = context.background()
                    .run(
                            "register as a writer of table " + context.table(),
                            () -> context.directory().note(key, since));
        }
    }

    private final SummaryContext context;
    private final Bytes name;
    private @Nullable Backlog collecting;
    private @Nullable Backlog publishing;
    private Reactor.@Nullable Timer timer;
    private long backlogs;
    private int writesInFlight;
    private boolean isPublishing;
    private boolean isSweeping;

    public SummaryPublisher(SummaryContext context) {
        this.context = context;
        name = context.uniqueName();
    }

    /** Publishes a write to the shard of a row when it has ended. A failed write may have been applied, too. */
    public CompletableFuture<Boolean> track(Bytes row, Supplier<CompletableFuture<Boolean>> write) {
        backlog();
        writesInFlight++;
        return FutureFailures.attempt(write).whenComplete((held, error) -> {
            writesInFlight--;
            changed(row);
        });
    }

    /** Runs a commit that adds an entry of {@link ShardDirectory#ANNOUNCED} to a row, after announcing the row. */
    public CompletableFuture<Boolean> announced(Bytes row, Supplier<CompletableFuture<Boolean>> commit) {
        Bytes key = SummaryKeys.announcement(row, context.uniqueName());
        // A commit that has failed may still be applied, so its announcement stays until it expires.
        return context.directory()
                .note(key, context.now())
                .thenCompose(x -> commit.get())
                .thenApply(held -> {
                    changed(row);
                    if (!backlog().hasOverflowed) {
                        backlog().keys.add(key);
                    }
                    return held;
                });
    }

    /** Publishes the shard of a row soon. */
    public void changed(Bytes row) {
        Backlog backlog = backlog();
        backlog.hasOverflowed |= backlog.rows.size() + backlog.keys.size() >= MAX_BACKLOG;
        if (!backlog.hasOverflowed) {
            backlog.rows.add(row);
        }
    }

    private Backlog backlog() {
        Backlog backlog = collecting;
        if (backlog == null) {
            backlog = new Backlog();
            collecting = backlog;
            publishLater();
        }
        return backlog;
    }

    /** Publishes the writes that have ended, without the usual delay. */
    public CompletableFuture<Void> flush() {
        Backlog last = collecting != null ? collecting : publishing;
        if (last == null) {
            return CompletableFuture.allOf();
        }
        CompletableFuture<Void> published = last.published;
        last.isAwaited = true;
        publishNow();
        return published;
    }

    private void publishLater() {
        if (timer == null
                && !isPublishing
                && (collecting != null || publishing != null)
                && !context.isClosed().getAsBoolean()) {
            timer = context.reactor().schedule(PAUSE.jittered(context.random()), this::publishNow);
        }
    }

    private void publishNow() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        Backlog backlog = publishing != null ? publishing : collecting;
        if (isPublishing || backlog == null) {
            return;
        }
        isPublishing = true;
        if (publishing == null) {
            publishing = backlog;
            collecting = null;
        }
        // The writes in flight need the next registration before this one ends.
        CompletableFuture<Void> registered = writesInFlight > 0
                ? CompletableFuture.allOf(backlog.registered, backlog().registered)
                : backlog.registered;
        context.background()
                .start(
                        "update the summary of table " + context.table(),
                        () -> registered
                                .thenCompose(x -> whileTableExists(() -> publishBatch(backlog)))
                                .whenComplete((x, error) -> end(backlog, error)));
    }

    private CompletableFuture<Void> whileTableExists(Supplier<CompletableFuture<Boolean>> step) {
        BooleanSupplier isClosed = context.isClosed();
        return AsyncLoop.whileTrue(
                        () -> isClosed.getAsBoolean() ? CompletableFuture.completedFuture(false) : step.get())
                .exceptionallyCompose(error ->
                        isClosed.getAsBoolean() || Futures.cause(error) instanceof StoreException.TableOrBlobNotFound
                                ? CompletableFuture.allOf()
                                : CompletableFuture.failedFuture(error));
    }

    /** Publishes some rows of a backlog, and returns whether others remain. */
    private CompletableFuture<Boolean> publishBatch(Backlog backlog) {
        List<Bytes> rows = backlog.rows.stream().limit(BATCH_SHARDS).toList();
        SummaryRefresh refresh =
                new SummaryRefresh(context, rows, rows.size() == backlog.rows.size() ? backlog.keys : List.of());
        return run(backlog.hasOverflowed ? refresh.startingSweep(backlog.since) : refresh)
                .thenApply(outcome -> {
                    rows.forEach(backlog.rows::remove);
                    backlog.rows.addAll(outcome.rejected());
                    if (!outcome.rejected().isEmpty() && ++backlog.rejections % MAX_REJECTIONS == 0) {
                        throw new StoreException("the shards of table '" + context.table() + "' keep changing");
                    }
                    return !backlog.rows.isEmpty();
                });
    }

    private void end(Backlog backlog, @Nullable Throwable error) {
        isPublishing = false;
        Backlog next = collecting;
        if (error == null) {
            publishing = null;
            if (next != null && next.isAwaited) {
                publishNow();
            }
            backlog.published.complete(null);
        } else {
            for (Backlog failed : next == null ? List.of(backlog) : List.of(backlog, next)) {
                CompletableFuture<Void> waiting = failed.published;
                failed.published = new CompletableFuture<>();
                waiting.completeExceptionally(Futures.cause(error));
            }
        }
        publishLater();
    }

    private CompletableFuture<SummaryRefresh.Outcome> run(SummaryRefresh refresh) {
        return refresh.run().thenApply(outcome -> {
            outcome.remainders().forEach(this::changed);
            if (outcome.isSweeping()) {
                sweep();
            }
            return outcome;
        });
    }

    /** Sweeps the table in the background if a read has found its summary unfinished, or a writer dead. */
    public void sweepIfNeeded(SummarySnapshot summary) {
        if (summary.needsSweep(context.now())) {
            sweep();
        }
    }

    private void sweep() {
        if (!isSweeping) {
            isSweeping = true;
            // A sweep that fails or meets a damaged shard continues with the next use of the summary.
            Supplier<CompletableFuture<Boolean>> step = () -> walk(SWEEP_SHARDS)
                    .thenCompose(outcome -> AsyncLoop.pause(context.reactor(), PAUSE.jittered(context.random()))
                            .thenApply(x -> outcome.isSweeping() && outcome.damage() == null));
            context.background()
                    .start(
                            "sweep the shards of table " + context.table(),
                            () -> whileTableExists(step),
                            () -> isSweeping = false);
        }
    }

    private CompletableFuture<SummaryRefresh.Outcome> walk(int shards) {
        return run(new SummaryRefresh(context, List.of(), List.of()).walking(shards));
    }

    /** Starts a sweep after a repair, whose writes are not tracked. Any gateway can finish it. */
    public CompletableFuture<Void> invalidate() {
        return run(new SummaryRefresh(context, List.of(), List.of()).startingSweep(context.now()))
                .thenAccept(outcome -> {});
    }

    /** Refreshes the next few shards in turn. Fails with {@link StoreException.Damaged} at a damaged one. */
    public CompletableFuture<Void> scrub() {
        return walk(SCRUB_SHARDS).thenAccept(outcome -> {
            StoreException.Damaged damage = outcome.damage();
            if (damage != null) {
                throw damage;
            }
        });
    }
}
