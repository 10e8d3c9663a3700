package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.omap.ShardCounters;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import io.spirula.rgw.store.rados.summary.SummaryPublisher;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Batches this gateway's writes to one index shard (group commit). An OSD executes the conditional writes of an object
 * one at a time, each as slowly as the slowest replica. So only one write is in flight, and all changes that arrive
 * meanwhile form the next write.
 *
 * <p>A write compares the shard's state, the expected values of all changes, and this gateway's {@link ShardCounters}.
 * If any comparison fails, nothing is written, and a read finds the cause. Changes whose preconditions do not hold are
 * rejected, and the others are written again.
 */
final class ShardWriteBatcher {
    private static final int MAX_CHANGES = 128;
    private static final long MAX_BYTES = 1 << 20;
    private static final int MAX_WAITING = 10_000;

    private final RadosStoreContext context;
    private final ShardMap shards;
    private final TableShard shard;
    private final Deque<OmapChange> waiting = new ArrayDeque<>();
    private final ShardLoadTracker load;
    private final SummaryPublisher publisher;
    private Bytes tallyKey;
    /** The encoded counters that this writer last stored in the shard; empty if there are none yet. */
    private Bytes tally = Bytes.EMPTY;

    /**
     * The number of writes so far. It is appended to the counters that each write stores in the shard. That makes the
     * stored value unique, so that a write can be recognized as applied after a lost reply.
     */
    private long writes;

    private boolean isWriting;

    ShardWriteBatcher(RadosStoreContext context, ShardMap shards, TableShard shard) {
        this.context = context;
        this.shards = shards;
        this.shard = shard;
        publisher = shards.publisher(context);
        load = new ShardLoadTracker(context.settings());
        tallyKey = ShardCounters.newKey(context.random());
    }

    /**
     * Queues a row change for the next batch. Completes with whether its preconditions held, or with
     * {@link AttemptOutcome.Again} if this shard cannot change the row now.
     */
    CompletableFuture<AttemptOutcome<Boolean>> write(OmapChange commit) {
        if (waiting.size() >= MAX_WAITING) {
            return CompletableFuture.failedFuture(
                    new StoreException("table '" + shards.table + "': the write queue of a shard is full"));
        }
        commit.result = new CompletableFuture<>();
        commit.queuedNanos = context.reactor().clock().nanoTime();
        waiting.add(commit);
        if (!commit.isOneOfMany) {
            next();
        } else if (waiting.size() == 1) {
            context.reactor().execute(this::next);
        }
        return commit.result;
    }

    private void next() {
        ShardState state = shard.state;
        if (isWriting || state == null) {
            return;
        }
        List<OmapChange> refused = new ArrayList<>();
        List<OmapChange> batch = takeBatch(state, refused);
        if (!batch.isEmpty()) {
            send(state, batch);
        }
        // Completed last, because their callers may write again immediately.
        refused.forEach(commit -> commit.result.complete(AttemptOutcome.again()));
    }

    private void send(ShardState state, List<OmapChange> batch) {
        ShardCounters sum = ShardCounters.decode(tally);
        ShardWrite write = ShardWrite.of(state).expect(tallyKey, tally);
        for (OmapChange commit : batch) {
            commit.addTo(write, state.log(commit.row));
            sum = sum.plus(commit.weight, commit.counters);
        }
        Bytes newTally = Bytes.concat(
                List.of(sum.encode(), new Encoder(Long.BYTES).u64(++writes).toBytes()));
        write.put(tallyKey, newTally);
        isWriting = true;
        long start = context.reactor().clock().nanoTime();
        Supplier<CompletableFuture<Boolean>> send = () -> shards.objects().write(shard.object, write);
        (shard.isOnlyShard(state) ? send.get() : publisher.track(shard.row, send))
                .thenAccept(held -> {
                    if (held) {
                        succeed(batch, newTally, start);
                    } else {
                        resolveConflict(batch, newTally, start);
                    }
                })
                .exceptionally(error -> fail(batch, RadosErrors.of(error)));
    }

    private void succeed(List<OmapChange> batch, Bytes newTally, long startNanos) {
        tally = newTally;
        isWriting = false;
        Bytes middle = load.add(batch, startNanos, context.reactor().clock().nanoTime());
        if (middle != null) {
            context.resharder().overloaded(shards, shard, middle);
        }
        shard.hasDeletions = shard.hasDeletions || batch.stream().anyMatch(OmapChange::isDeletion);
        context.resharder()
                .changed(shards, shard, batch.stream().mapToLong(c -> c.weight).sum());
        next();
        batch.forEach(commit -> commit.result.complete(AttemptOutcome.done(true)));
    }

    /**
     * Takes the next batch from the queue, with at most one change per row.
     *
     * @param refused receives the changes that the shard does not accept or that have timed out
     */
    private List<OmapChange> takeBatch(ShardState state, List<OmapChange> refused) {
        List<OmapChange> batch = new ArrayList<>();
        Set<Bytes> rows = new HashSet<>();
        long bytes = 0;
        long oldest = context.reactor().clock().nanoTime()
                - context.settings().timeout().toNanos();
        for (Iterator<OmapChange> i = waiting.iterator();
                i.hasNext() && batch.size() < MAX_CHANGES && bytes < MAX_BYTES; ) {
            OmapChange commit = i.next();
            if (!commit.isAcceptedIn(state)
                    || commit.awaitsAnnouncement(shard, state)
                    || commit.queuedNanos - oldest < 0) {
                i.remove();
                refused.add(commit);
            } else if (rows.add(commit.row)) {
                i.remove();
                batch.add(commit);
                bytes += commit.bytes;
            }
        }
        return batch;
    }

    private void resolveConflict(List<OmapChange> batch, Bytes newTally, long startNanos) {
        List<Bytes> keys = new ArrayList<>();
        keys.add(tallyKey);
        batch.forEach(commit -> keys.addAll(commit.expected.keySet()));
        shards.objects()
                .stored()
                .read(shard.object, keys)
                .thenAccept(found -> {
                    context.resharder().recordState(shards, shard, found.state());
                    if (found.get(tallyKey).equals(newTally)) {
                        // The write was repeated after a lost reply, and the log of a busy PG had forgotten it.
                        succeed(batch, newTally, startNanos);
                        return;
                    }
                    if (!found.get(tallyKey).equals(tally)) {
                        renewTally();
                    }
                    List<OmapChange> failed = new ArrayList<>();
                    for (OmapChange commit : batch.reversed()) {
                        if (found.state().phase() != ShardState.Phase.REBUILDING
                                && found.state().covers(commit.row)
                                && !commit.isExpected(found)) {
                            failed.add(commit);
                        } else {
                            waiting.addFirst(commit);
                        }
                    }
                    isWriting = false;
                    next();
                    failed.forEach(commit -> commit.result.complete(AttemptOutcome.done(false)));
                })
                .exceptionally(error -> fail(batch, RadosErrors.of(error)));
    }

    /**
     * Starts a new record for this gateway's counters in the shard, under a new omap key. The old record still counts
     * in the table's totals, so they are right whether or not the last write was applied.
     */
    private void renewTally() {
        tallyKey = ShardCounters.newKey(context.random());
        tally = Bytes.EMPTY;
    }

    /** Fails a batch and all queued changes: if the write has timed out, their deadlines have passed as well. */
    private @Nullable Void fail(List<OmapChange> batch, StoreException error) {
        List<OmapChange> all = new ArrayList<>(batch);
        all.addAll(waiting);
        waiting.clear();
        renewTally();
        isWriting = false;
        all.forEach(commit -> commit.result.completeExceptionally(error));
        return null;
    }
}
