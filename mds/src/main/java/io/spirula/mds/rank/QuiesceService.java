package io.spirula.mds.rank;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.types.Errno;
import io.spirula.mds.caps.CapIssuer;
import io.spirula.mds.state.InodeCache;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.state.SubtreeMap;
import io.spirula.mds.store.OmapTable;
import io.spirula.mds.store.RankStorage;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the quiesce sets on rank 0: connects the {@link QuiesceDb} to the {@link QuiesceAgent}, a timer and the journal.
 *
 * <p>The sets are journaled, and a reply is sent only when the state that it shows is durable. The quiesce locks exist
 * only in memory, and are released without waiting for the journal. After a failover, the next daemon therefore knows
 * every set that was reported, and fails the active ones. The replaced daemon cannot report a successful release any
 * more, because the OSDs refuse its journal writes.
 */
final class QuiesceService {
    private static final OmapTable TABLE = OmapTable.of(OmapTable.Kind.QUIESCE);

    private static final int MAX_UNANSWERED_PER_KEY = 256;

    /**
     * The total size of the replies that wait for the journal, above which each cephx key may have only one unanswered
     * command.
     */
    private static final long MAX_ANSWER_BYTES = 4 << 20;

    final QuiesceAgent agent;

    private final SubtreeMap subtrees;
    private final RankStorage storage;
    private final RankClusterAccess cluster;
    private final Reactor reactor;
    private final BooleanSupplier isActive;
    private final QuiesceDb db = new QuiesceDb();
    private final Map<String, Integer> unanswered = new HashMap<>();

    /**
     * The offset that converts the monotonic clock to nanoseconds since 1970. Quiesce sets store times since 1970, so
     * that their ages survive a failover.
     */
    private final long offsetNanos;

    private long answerBytes;
    private Reactor.@Nullable Timer timer;

    QuiesceService(
            InodeCache cache,
            SubtreeMap subtrees,
            RankStorage storage,
            RankClusterAccess cluster,
            Reactor reactor,
            CapIssuer caps,
            BooleanSupplier isActive) {
        this.subtrees = subtrees;
        this.storage = storage;
        this.cluster = cluster;
        this.reactor = reactor;
        this.isActive = isActive;
        agent = new QuiesceAgent(cache, subtrees, reactor, caps, () -> advance(nowNanos()));
        offsetNanos = Duration.between(Instant.EPOCH, reactor.clock().now()).toNanos()
                - reactor.clock().nanoTime();
    }

    private long nowNanos() {
        return reactor.clock().nanoTime() + offsetNanos;
    }

    /** Loads the stored quiesce sets if this is rank 0, and then runs a task. */
    void load(Runnable then) {
        if (subtrees.self != 0) {
            then.run();
            return;
        }
        storage.tables().readAll(TABLE, records -> {
            db.load(records, nowNanos());
            then.run();
        });
    }

    /**
     * Runs a {@code quiesce db} command, and replies when its result is durable.
     *
     * @throws CommandException with EAGAIN if the journal does not keep up
     */
    void submit(QuiesceRequest request, Consumer<CommandHandlerResult> reply) {
        String key = request.owner();
        if (unanswered.getOrDefault(key, 0) >= (answerBytes > MAX_ANSWER_BYTES ? 1 : MAX_UNANSWERED_PER_KEY)) {
            throw new CommandException(Errno.EAGAIN, "too many commands of this key wait for the journal, try again");
        }
        unanswered.merge(key, 1, Integer::sum);
        long now = nowNanos();
        advance(now);
        db.submit(request, now, outcome -> {
            unanswered.computeIfPresent(key, (k, count) -> count == 1 ? null : count - 1);
            reply.accept(outcome);
        });
        advance(now);
    }

    private void advance(long nowNanos) {
        if (!isActive.getAsBoolean()) {
            return;
        }
        Json header = Json.object()
                .put("epoch", cluster.mdsMap().epoch())
                .put("leader", cluster.mdsMap().up().getOrDefault(0, 0L));
        QuiesceDb.WritesAndReplies effects = db.advance(agent::stateOf, header, nowNanos);
        agent.quiesceOnly(db.roots());
        effects.records().forEach((id, record) -> {
            if (record.isEmpty()) {
                storage.journal().remove(TABLE, Bytes.of(id));
            } else {
                storage.journal().put(TABLE, Bytes.of(id), record);
            }
        });
        if (!effects.answers().isEmpty()) {
            long bytes = effects.answers().stream()
                    .mapToLong(answer -> answer.outcome().output().size())
                    .sum();
            answerBytes += bytes;
            storage.journal().sync(() -> {
                answerBytes -= bytes;
                effects.answers().forEach(Runnable::run);
            });
        }
        if (timer != null) {
            timer.cancel();
        }
        long deadline = db.deadlineNanos();
        timer = deadline == Long.MAX_VALUE
                ? null
                : reactor.schedule(
                        Duration.ofNanos(Math.clamp(deadline - nowNanos, 0, QuiesceRequest.MAX_AWAIT_NANOS)),
                        () -> advance(nowNanos()));
    }
}
