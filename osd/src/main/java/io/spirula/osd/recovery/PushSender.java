package io.spirula.osd.recovery;

import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.message.pg.OsdPgPull;
import io.spirula.common.message.pg.OsdPgPushReply;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PullOp;
import io.spirula.common.pg.PushOp;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.backend.ShardReader;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.queue.WorkClass;
import io.spirula.osd.store.StoreException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends objects to peers: pushes them one chunk at a time on the primary, and replies to the primary's pulls on other
 * OSDs.
 */
final class PushSender {
    private static final Logger LOG = LoggerFactory.getLogger(PushSender.class);

    /**
     * An object that is being pushed to a peer, and the progress that the peer has made once it has stored the last
     * chunk.
     */
    private record InFlightPush(
            EVersion version, PushBuilder.PushReceiverState target, long bytes, long keys, long sentNanos) {
        static InFlightPush start(PushBuilder.PushReceiverState target) {
            return new InFlightPush(EVersion.ZERO, target, 0, 0, 0);
        }

        InFlightPush plus(PushOp piece, long nowNanos) {
            return new InFlightPush(
                    piece.version(),
                    PushBuilder.PushReceiverState.after(piece),
                    bytes + piece.data().size(),
                    keys + piece.omapEntries().size(),
                    nowNanos);
        }

        boolean isWhole() {
            return target.reached().dataComplete() && target.reached().omapComplete();
        }
    }

    private final PgMembership pg;
    private final PgStorage storage;
    private final PgTasks tasks;
    private final RecoveryDriver driver;
    private final TreeMap<ObjectId, TreeMap<PgShard, InFlightPush>> inFlight = new TreeMap<>();
    /** The versions of the objects whose read has failed, until that is reported. */
    private final TreeMap<ObjectId, EVersion> unreadable = new TreeMap<>();

    /** The pushes that wait in the op queue. An object may have one for each peer. */
    private final TreeMap<ObjectId, List<Runnable>> queued = new TreeMap<>();

    PushSender(PgMembership pg, PgStorage storage, PgTasks tasks, RecoveryDriver driver) {
        this.pg = pg;
        this.storage = storage;
        this.tasks = tasks;
        this.driver = driver;
    }

    /** Drops all pushes, because the interval has ended. */
    void reset() {
        inFlight.clear();
        queued.clear();
        unreadable.clear();
    }

    /** Pushes an object to peers. */
    void push(List<PgShard> to, ObjectId object, EVersion version) {
        Runnable push = () -> begin(to, object, version);
        queued.computeIfAbsent(object, o -> new ArrayList<>(1)).add(push);
        enqueue(object, push);
    }

    /** Gives the queued pushes of an object a client's priority, because a client waits for the object. */
    void prioritize(ObjectId object) {
        List.copyOf(queued.getOrDefault(object, List.of())).forEach(push -> enqueue(object, push));
    }

    /** Removes a push from the queued ones. Returns false if it was not queued, because it has started already. */
    private boolean removeQueued(ObjectId object, Runnable push) {
        List<Runnable> pushes = queued.get(object);
        if (pushes == null || !pushes.remove(push)) {
            return false;
        }
        if (pushes.isEmpty()) {
            queued.remove(object);
        }
        return true;
    }

    /**
     * Adds the push of an object to the op queue, with client priority if a client waits for the object. A push may be
     * queued with both priorities, and runs only the first time that it is dequeued.
     */
    private void enqueue(ObjectId object, Runnable push) {
        Supplier<Optional<Long>> read =
                () -> StoreException.unlessFailed(() -> storage.store().size(storage.collection(), object));
        storage.store().lookUp(read, size -> enqueue(object, push, Math.max(0, size.orElse(0L))));
    }

    private void enqueue(ObjectId object, Runnable push, long size) {
        long bytes = Math.min(size, driver.resources.settings().maxChunk());
        WorkClass kind = driver.awaited.contains(object) ? WorkClass.CLIENT : WorkClass.BACKGROUND_RECOVERY;
        tasks.enqueue(kind, bytes, tasks.inThisInterval(() -> {
            if (removeQueued(object, push)) {
                push.run();
            }
        }));
    }

    private PushBuilder.ChunkLimits limits() {
        return new PushBuilder.ChunkLimits(
                driver.resources.throttle().chunk(), driver.resources.settings().maxOmapEntries());
    }

    /** Pushes the first chunk of an object. It is read once for all peers that need the same regions. */
    private void begin(List<PgShard> to, ObjectId object, EVersion version) {
        Map<InFlightPush, List<PgShard>> alike = new LinkedHashMap<>();
        for (PgShard member : to) {
            alike.computeIfAbsent(InFlightPush.start(driver.targetAt(member, object)), _ -> new ArrayList<>())
                    .add(member);
        }
        push(alike, object, version);
    }

    /**
     * Pushes the next chunk of an object to peers, which are grouped by their progress. Erasure-coded shards, possibly
     * including this OSD's own, are reconstructed from the others. The first read error aborts the push to all peers.
     */
    private void push(Map<InFlightPush, List<PgShard>> peers, ObjectId object, EVersion version) {
        int interval = pg.interval();
        ShardReader shards = driver.writes.backend().shards();
        boolean[] hasFailed = {false};
        Consumer<StoreException> failed = why -> {
            LOG.error(
                    shards == null ? "{}: can't read {} to push it: {}" : "{}: can't restore {}: {}",
                    pg,
                    object,
                    why.getMessage());
            if (interval == pg.interval() && !hasFailed[0]) {
                hasFailed[0] = true;
                unreadable.put(object, version);
                reportIfUnreadable(object);
            }
        };
        peers.forEach((reached, to) -> {
            BiConsumer<PgShard, PushOp> read = (member, piece) -> {
                if (interval == pg.interval() && !hasFailed[0]) {
                    send(member, object, piece, reached);
                }
            };
            if (shards == null) {
                Consumer<PushOp> toAll = piece -> {
                    if (isLost(piece)) {
                        failed.accept(new StoreException(StoreException.Kind.DAMAGED, object + " is absent"));
                        return;
                    }
                    PooledBuffer.retain(piece.data());
                    to.forEach(member -> read.accept(member, piece));
                    PooledBuffer.release(piece.data());
                };
                PushBuilder.read(
                        storage.store(),
                        storage.collection(),
                        object,
                        version,
                        reached.target(),
                        limits(),
                        toAll,
                        failed);
            } else {
                new EcShardPushBuilder(shards, to, object, reached.target().reached(), limits().bytes(), read, failed)
                        .read();
            }
        });
    }

    /**
     * Ends the pushes of an object that could not be read. A replica that has been sent all it lacked is awaited first,
     * because it may then have the only good copy.
     */
    private void reportIfUnreadable(ObjectId object) {
        EVersion version = unreadable.get(object);
        TreeMap<PgShard, InFlightPush> targets = inFlight.getOrDefault(object, new TreeMap<>());
        if (version != null
                && !(pg.members().isReplicated() && targets.values().stream().anyMatch(InFlightPush::isWhole))) {
            unreadable.remove(object);
            inFlight.remove(object);
            driver.isUnreadable(object, version);
        }
    }

    /** Returns whether a push would remove an object that exists according to the PG log. */
    private boolean isLost(PushOp piece) {
        return piece.version().equals(EVersion.ZERO)
                && !pg.log().versionOf(piece.object()).equals(EVersion.ZERO);
    }

    private void send(PgShard member, ObjectId object, PushOp piece, InFlightPush reached) {
        inFlight.computeIfAbsent(object, o -> new TreeMap<>())
                .put(member, reached.plus(piece, tasks.clock().nanoTime()));
        if (member.equals(pg.self())) {
            driver.incoming.restored(piece, () -> {
                arrived(member, object, false);
                driver.proceed();
            });
        } else {
            driver.messages.push(member, piece, driver.awaited.contains(object));
        }
    }

    /** Handles a peer's reply: the pushed objects, or chunks of objects, are on its disk. */
    void arrived(OsdPgPushReply message) {
        if (driver.currentPlan() != null) {
            message.replies().forEach(reply -> arrived(message.from(), reply.object(), reply.lacksBase()));
            driver.proceed();
        }
    }

    private void arrived(PgShard from, ObjectId object, boolean lacksBase) {
        TreeMap<PgShard, InFlightPush> targets = inFlight.get(object);
        InFlightPush sent = targets == null ? null : targets.get(from);
        if (targets == null || sent == null) {
            return;
        }
        if (lacksBase) {
            LOG.debug("{}: osd.{} lacks the base of {}, and gets all of it", pg, from.osd(), object);
            targets.remove(from);
            if (unreadable.containsKey(object)) {
                reportIfUnreadable(object);
                return;
            }
            push(
                    Map.of(InFlightPush.start(PushBuilder.PushReceiverState.EMPTY), List.of(from)),
                    object,
                    sent.version());
            return;
        }
        if (!sent.version().equals(EVersion.ZERO) && !sent.isWhole()) {
            pushNextChunk(from, object, sent);
            return;
        }
        targets.remove(from);
        if (targets.isEmpty()) {
            inFlight.remove(object);
        }
        driver.pushed(from, object, sent.bytes(), sent.keys());
        reportIfUnreadable(object);
    }

    /** Pushes the next chunk of an object, after a pause unless a client waits for the object. */
    private void pushNextChunk(PgShard to, ObjectId object, InFlightPush sent) {
        Runnable next = tasks.inThisInterval(() -> {
            TreeMap<PgShard, InFlightPush> targets = inFlight.get(object);
            if (targets != null && sent.equals(targets.get(to))) {
                push(Map.of(sent, List.of(to)), object, sent.version());
            }
        });
        if (driver.awaited.contains(object)) {
            next.run();
        } else {
            driver.resources.throttle().afterChunkPause(sent.sentNanos(), next);
        }
    }

    /** Replies to the primary's pulls with the requested chunks. */
    void pulled(OsdPgPull message) {
        int interval = pg.interval();
        PushBuilder.ChunkLimits limits = limits();
        boolean isAwaited = driver.resources.settings().isAwaited(message.priority());
        PgShard from = message.from();
        Consumer<PushOp> reply = piece -> {
            if (interval == pg.interval()) {
                driver.messages.push(from, piece, isAwaited);
            }
        };
        for (PullOp pull : message.pulls()) {
            ObjectId object = pull.object();
            EVersion need = pull.recoveryInfo().version();
            PushBuilder.PushReceiverState target =
                    new PushBuilder.PushReceiverState(pull.progress(), pull.missing(), pull.base());
            PushBuilder.read(storage.store(), storage.collection(), object, need, target, limits, reply, why -> {
                LOG.error("{}: can't read {} to push it to osd.{}: {}", pg, object, from.osd(), why.getMessage());
                reply.accept(PushBuilder.nothing(object));
            });
        }
    }
}
