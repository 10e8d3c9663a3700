package io.spirula.osd.recovery;

import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.message.pg.OsdPgBackfill;
import io.spirula.common.message.pg.OsdPgPull;
import io.spirula.common.message.pg.OsdPgPush;
import io.spirula.common.message.pg.OsdPgScan;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.PullOp;
import io.spirula.common.pg.PushOp;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.store.ObjectStore;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Batches a PG's pulls and pushes into messages, so that several objects share one transaction, sync and reply. A batch
 * holds what one reactor iteration produces for one peer, up to osd_max_push_objects and osd_max_push_cost. A pull or
 * push for which a client waits is sent immediately, with client priority. Ceph: RPGHandle, PGBackend's send_pushes.
 */
final class RecoveryMessageBatcher {
    private final PgMembership pg;
    private final PgTasks tasks;
    private final RecoveryDriver driver;
    private final TreeMap<PgShard, List<PullOp>> pulls = new TreeMap<>();
    private final TreeMap<PgShard, List<PushOp>> pushes = new TreeMap<>();
    private boolean scheduled;

    RecoveryMessageBatcher(PgMembership pg, PgTasks tasks, RecoveryDriver driver) {
        this.pg = pg;
        this.tasks = tasks;
        this.driver = driver;
    }

    /** Drops the messages that were not sent, because the interval has ended. */
    void reset() {
        pulls.clear();
        clearPushes();
        scheduled = false;
    }

    private void clearPushes() {
        pushes.values().forEach(all -> all.forEach(push -> PooledBuffer.release(push.data())));
        pushes.clear();
    }

    /**
     * Requests an object, or its next chunk, from a peer.
     *
     * @param awaited whether a client waits for the object
     */
    void pull(PgShard from, PullOp pull, boolean awaited) {
        if (awaited) {
            send(from, List.of(pull), driver.resources.settings().clientPriority());
            return;
        }
        pulls.computeIfAbsent(from, f -> new ArrayList<>()).add(pull);
        soon();
    }

    /**
     * Sends an object, or its next chunk, to a peer.
     *
     * @param awaited whether a client waits for the object
     */
    void push(PgShard to, PushOp push, boolean awaited) {
        if (awaited) {
            sendPushes(to, List.of(push), driver.resources.settings().clientPriority());
            return;
        }
        PooledBuffer.retain(push.data());
        pushes.computeIfAbsent(to, t -> new ArrayList<>()).add(push);
        soon();
    }

    private void soon() {
        if (!scheduled) {
            scheduled = true;
            tasks.soon(this::flush);
        }
    }

    private void flush() {
        scheduled = false;
        int priority = driver.resources.settings().priority();
        pulls.forEach((from, all) -> inMessages(all, _ -> 0, some -> send(from, some, priority)));
        pulls.clear();
        pushes.forEach((to, all) -> inMessages(all, this::cost, some -> sendPushes(to, some, priority)));
        clearPushes();
    }

    /**
     * Splits pulls or pushes into batches within osd_max_push_objects and osd_max_push_cost, and passes each to
     * {@code send}.
     */
    private <T> void inMessages(List<T> all, ToLongFunction<T> costOf, Consumer<List<T>> send) {
        RecoverySettings limits = driver.resources.settings();
        int begin = 0;
        long cost = 0;
        for (int i = 0; i < all.size(); i++) {
            long more = costOf.applyAsLong(all.get(i));
            if (i > begin && (i - begin >= limits.maxPushObjects() || cost + more > limits.maxPushCost())) {
                send.accept(all.subList(begin, i));
                begin = i;
                cost = 0;
            }
            cost += more;
        }
        send.accept(all.subList(begin, all.size()));
    }

    /** Returns the cost of a push: its size in bytes, and a fixed cost for the object. Ceph: PushOp::cost. */
    private long cost(PushOp push) {
        long entries = ObjectStore.weight(push.attributes()) + push.omapHeader().size();
        for (var e : push.omapEntries().entrySet()) {
            entries += e.getKey().size() + e.getValue().size();
        }
        return push.data().size() + entries + driver.resources.settings().perObjectCost();
    }

    private void send(PgShard from, List<PullOp> some, int priority) {
        pg.send(from, new OsdPgPull(pg.id().at(from.shard()), pg.epoch(), some, 0, pg.self(), pg.interval(), priority));
    }

    private void sendPushes(PgShard to, List<PushOp> some, int priority) {
        ShardPgId id = pg.id().at(to.shard());
        pg.send(to, new OsdPgPush(id, pg.epoch(), some, 0, pg.self(), pg.interval(), driver.isRepairing(), priority));
    }

    /** Sends the request for a backfill target's objects from {@code begin} on, or the reply to it. */
    void scan(PgShard to, int op, ObjectId begin, BackfillInterval found) {
        ShardPgId id = pg.id().at(to.shard());
        pg.send(to, new OsdPgScan(op, pg.epoch(), pg.interval(), id, begin, found.end(), pg.self(), found.encoded()));
    }

    /** Sends a backfill progress or finish message with {@code lastBackfill}, or its acknowledgement. */
    void position(PgShard to, int op, ObjectId lastBackfill) {
        PgStats stats = pg.members().info().stats();
        pg.send(to, new OsdPgBackfill(op, pg.epoch(), pg.interval(), pg.id().at(to.shard()), lastBackfill, stats));
    }
}
