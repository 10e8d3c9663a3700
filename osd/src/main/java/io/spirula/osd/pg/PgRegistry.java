package io.spirula.osd.pg;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.Message;
import io.spirula.common.message.op.OsdBackoff;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.pg.OsdEcSubOpRead;
import io.spirula.common.message.pg.OsdEcSubOpReadReply;
import io.spirula.common.message.pg.OsdForceRecovery;
import io.spirula.common.message.pg.OsdPgBackfill;
import io.spirula.common.message.pg.OsdPgBackfillRemove;
import io.spirula.common.message.pg.OsdPgCreate2;
import io.spirula.common.message.pg.OsdPgInfo2;
import io.spirula.common.message.pg.OsdPgLog;
import io.spirula.common.message.pg.OsdPgNotify2;
import io.spirula.common.message.pg.OsdPgPull;
import io.spirula.common.message.pg.OsdPgPush;
import io.spirula.common.message.pg.OsdPgPushReply;
import io.spirula.common.message.pg.OsdPgQuery2;
import io.spirula.common.message.pg.OsdPgScan;
import io.spirula.common.message.pg.OsdPgTrim;
import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.message.pg.OsdRepOpReply;
import io.spirula.common.message.pg.OsdRepScrub;
import io.spirula.common.message.pg.OsdRepScrubMap;
import io.spirula.common.message.pg.OsdReplicaLeaseReply;
import io.spirula.common.message.pg.OsdReplicaLeaseRequest;
import io.spirula.common.message.pg.OsdScrubReserve;
import io.spirula.common.msgr.Connection;
import io.spirula.common.pg.LastScrubStamps;
import io.spirula.common.pg.PastIntervals;
import io.spirula.common.pg.PgHistory;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.backend.ErasureBackend;
import io.spirula.osd.backend.ShardReader;
import io.spirula.osd.client.ClientOp;
import io.spirula.osd.client.PgClientOpQueue;
import io.spirula.osd.client.SlowOpCounter;
import io.spirula.osd.peering.PeeringIntervals;
import io.spirula.osd.peering.PeeringMessage;
import io.spirula.osd.peering.PgOsdMapView;
import io.spirula.osd.peering.PgPeering;
import io.spirula.osd.peering.RecoveryEvent;
import io.spirula.osd.queue.WorkClass;
import io.spirula.osd.queue.WorkItem;
import io.spirula.osd.store.CollectionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All placement groups of this OSD. Creates and loads them, advances them through the maps, and passes them the
 * messages that are for them. Messages that need a newer map, or a PG that is about to be created, wait in queues of
 * limited length. Ceph: the shards' slots and OSD::enqueue_op, dequeue_peering_evt.
 */
public final class PgRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(PgRegistry.class);
    private static final int MAX_WAITING = 50_000;
    /**
     * The assumed cost in bytes of a peer's pull request in the op queue, because the objects' sizes are not known yet.
     */
    private static final long PULLED_BYTES = 1L << 20;

    private final OsdServicesForPg host;
    private final TreeMap<ShardPgId, PlacementGroup> pgs = new TreeMap<>();
    private final MapWaitQueue waitingForMap;
    private final TreeMap<ShardPgId, List<ClientOp>> waitingForPg = new TreeMap<>();
    private final PgFactory factory;
    private final PgRemover remover;

    public PgRegistry(OsdServicesForPg host) {
        this.host = host;
        waitingForMap = new MapWaitQueue(host);
        factory = new PgFactory(host);
        remover = new PgRemover(host);
    }

    public Collection<PlacementGroup> all() {
        return Collections.unmodifiableCollection(pgs.values());
    }

    public SortedMap<ShardPgId, PlacementGroup> byId() {
        return Collections.unmodifiableSortedMap(pgs);
    }

    /** Loads the PGs from the store, and advances them to the newest stored map. */
    public void load() {
        int newest = host.map().epoch();
        int oldest = newest;
        for (CollectionId collection : host.store().collections()) {
            ShardPgId id = collection.pg();
            if (id != null) {
                PlacementGroup pg = factory.load(id);
                pgs.put(id, pg);
                oldest = Math.min(oldest, pg.map().epoch());
            }
        }
        for (int epoch = oldest + 1; epoch <= newest; epoch++) {
            OsdMap map = host.map(epoch);
            if (map != null) {
                advancePgs(map);
            }
        }
        for (PlacementGroup pg : List.copyOf(pgs.values())) {
            if (host.map().pool(pg.id().pg().pool()) == null) {
                remove(pg); // the pool was deleted just before the OSD stopped
            }
        }
        remover.reclaim();
        activateMap();
    }

    /** Creates new PGs at the monitors' request, if this OSD is their primary. Waits for the request's map. */
    public void create(Connection monitor, OsdPgCreate2 message) {
        whenMapIs(monitor, message, message.epoch(), () -> create(message));
    }

    void create(OsdPgCreate2 message) {
        message.pgs().forEach((id, made) -> create(id, made.epoch(), made.stamp()));
    }

    private void create(ShardPgId id, int epoch, Instant stamp) {
        if (pgs.containsKey(id)
                || host.map().pool(id.pg().pool()) == null
                || host.map().pgToUpActing(id.pg()).actingPrimary() != host.whoami()) {
            return;
        }
        LastScrubStamps scrub = new LastScrubStamps(EVersion.ZERO, stamp, EVersion.ZERO, stamp, stamp);
        PgHistory history = new PgHistory(epoch, 0, 0, 0, 0, 0, 0, scrub, 0, 0, 0, epoch, Duration.ZERO);
        create(id, history, PastIntervals.EMPTY, host.map());
    }

    private PlacementGroup create(ShardPgId id, PgHistory history, PastIntervals past, OsdMap from) {
        PlacementGroup pg = factory.create(id, history, past, from);
        add(pg);
        return pg;
    }

    /** Handles an operator's request to recover or backfill PGs before others, or to cancel that. */
    public void force(OsdForceRecovery message) {
        boolean on = (message.options() & OsdForceRecovery.CANCEL) == 0;
        for (ShardPgId id : message.pgs()) {
            with(id, pg -> {
                if ((message.options() & OsdForceRecovery.RECOVERY) != 0) {
                    pg.handle(new RecoveryEvent.ForcePriority(false, on));
                }
                if ((message.options() & OsdForceRecovery.BACKFILL) != 0) {
                    pg.handle(new RecoveryEvent.ForcePriority(true, on));
                }
            });
        }
    }

    /**
     * Advances the PGs to the next map. Drops requests for PGs that are about to be created if this OSD is not their
     * primary any more.
     */
    public void advance(OsdMap map) {
        advancePgs(map);
        waitingForPg.entrySet().removeIf(e -> {
            boolean gone = !isPrimary(e.getKey());
            if (gone) {
                e.getValue().forEach(this::dropForResend);
            }
            return gone;
        });
    }

    /**
     * Advances the PGs that are behind a map: removes PGs of deleted pools, and splits, merges or updates the others.
     */
    private void advancePgs(OsdMap map) {
        PgMapAdvancer resizing = new PgMapAdvancer(map, pgs, factory);
        for (PlacementGroup pg : List.copyOf(pgs.values())) {
            if (pg.map().epoch() >= map.epoch()) {
                if (map.pool(pg.id().pg().pool()) == null) {
                    LOG.debug("{} skips the map {}, which is older than its pool", pg.id(), map.epoch());
                }
                continue; // the PG may be newer than this map, and its pool too
            }
            if (map.pool(pg.id().pg().pool()) == null) {
                remove(pg);
            } else {
                resizing.advance(pg);
            }
        }
        resizing.merge().forEach(pgs::remove);
        resizing.created().forEach(this::add);
    }

    private void add(PlacementGroup pg) {
        pgs.put(pg.id(), pg);
        List<ClientOp> waiting = waitingForPg.remove(pg.id());
        if (waiting != null) {
            waiting.forEach(this::handle);
        }
    }

    /** Returns whether so many messages wait for a newer OSD map that their senders may soon be disconnected. */
    public boolean needsMapSoon() {
        return waitingForMap.isCrowded();
    }

    /** Activates the newest OSD map in all PGs, after the last map of a batch. */
    public void activateMap() {
        List.copyOf(pgs.values()).forEach(PlacementGroup::activateMap);
    }

    /** Handles the messages that waited for the current OSD map. Called after the last map of a batch. */
    public void wakeWaiting() {
        waitingForMap.wake();
    }

    private void remove(PlacementGroup pg) {
        pgs.remove(pg.id());
        pg.remove();
        remover.remove(pg.id());
    }

    /** Returns the number of damaged copies of objects that this OSD has replaced. */
    public long shardsRepaired() {
        return host.scrubs().shardsRepaired();
    }

    /** Disconnects the senders whose messages wait for a map that does not come. */
    public void expireWaiting() {
        waitingForMap.expire();
    }

    /** Returns the clients' requests that are older than {@code complaint}. */
    public SlowOpCounter slowOps(Duration complaint) {
        SlowOpCounter slow = new SlowOpCounter(host.clock().nanoTime(), complaint);
        visit(slow);
        return slow;
    }

    /** Passes all unanswered clients' requests to {@code visitor}. */
    public void visit(Consumer<ClientOp> visitor) {
        host.queue().forEach(work -> {
            if (work instanceof QueuedClientOp queued) {
                visitor.accept(queued.op());
            }
        });
        waitingForMap.visit(visitor);
        waitingForPg.values().forEach(ops -> ops.forEach(visitor));
        pgs.values().forEach(pg -> pg.ops().visit(visitor));
        pgs.values().forEach(pg -> pg.replicaReads().visit(visitor));
    }

    /** Runs the task of a message once this OSD has the map of {@code epoch}, as it has for its own messages. */
    private void whenMapIs(@Nullable Connection sender, Message message, int epoch, Runnable task) {
        if (epoch <= host.map().epoch()) {
            task.run();
        } else {
            waitingForMap.add(Objects.requireNonNull(sender), message, epoch, null, task);
        }
    }

    /**
     * Queues a client's request. If this OSD is not the PG's primary in the newest OSD map, the request is dropped
     * without a reply: the client gets the OSD map and sends it again.
     */
    public void handle(Connection connection, OsdOp message) {
        ClientOp op = new ClientOp(connection, message, host.clock(), host.limits());
        op.reached(ClientOp.Stage.QUEUED_FOR_PG, "queued_for_pg");
        host.recovery().throttle().clientServed();
        host.queue().add(new QueuedClientOp(op, this));
    }

    /**
     * Handles a client's request that has left the op queue: passes it to its PG, parks it until a map or the PG
     * arrives, or drops it.
     */
    void handle(ClientOp op) {
        OsdOp message = op.message();
        if (message.epoch() > host.map().epoch()) {
            waitingForMap.add(op.connection(), message, message.epoch(), op, () -> handle(op));
            return;
        }
        ShardPgId id = message.pg();
        PlacementGroup pg = pgs.get(id);
        if (op.connection().isClosed() || !(pg == null ? isPrimary(id) : pg.isPrimary())) {
            if (op.connection().isClosed() || !isForReplica(message)) {
                dropForResend(op);
            } else if (pg != null && contains(id.pg(), message.object())) {
                pg.replicaReads().handle(op);
            } else {
                PgClientOpQueue.bounce(host, op);
            }
            return;
        }
        if (pg == null) {
            List<ClientOp> waiting = waitingForPg.computeIfAbsent(id, i -> new ArrayList<>());
            if (waiting.size() < MAX_WAITING) {
                waiting.add(op);
            } else {
                PgClientOpQueue.refuse(host, op);
            }
            return;
        }
        if (!pg.mayServe(message.epoch()) || !contains(id.pg(), message.object())) {
            dropForResend(op);
            return;
        }
        if (message.epoch() < host.map().epoch()) {
            // The interval may have changed while the request waited. PgClientOpQueue.reset says why to tell the
            // client.
            host.shareMap(op.connection());
        }
        pg.ops().handle(op);
    }

    /**
     * Returns whether a request is a balanced or localized read, and this OSD is in the PG's acting set. Such a request
     * must not be dropped silently, because the client would not resend it to the primary.
     */
    private boolean isForReplica(OsdOp message) {
        return (message.hasFlag(OsdOp.FLAG_BALANCE_READS) || message.hasFlag(OsdOp.FLAG_LOCALIZE_READS))
                && exists(message.pg().pg())
                && host.map().pgToUpActing(message.pg().pg()).acting().contains(host.whoami());
    }

    /** Drops a misdirected request and shares the newest OSD map with the client, which then resends it. */
    private void dropForResend(ClientOp op) {
        op.done();
        host.shareMap(op.connection());
    }

    /**
     * Handles a client's acknowledgement of a backoff.
     *
     * @throws MalformedInput if the message is not ACK_BLOCK
     */
    public void handle(Connection connection, OsdBackoff message) {
        if (message.op() != OsdBackoff.Op.ACK_BLOCK) {
            throw new MalformedInput("clients acknowledge backoffs and nothing else");
        }
        with(message.pg(), pg -> pg.ops().backoffs().acknowledged(connection, message.id()));
    }

    /**
     * Handles a closed connection: drops the client's requests that wait for a map or a PG. Requests that are being
     * executed are completed.
     */
    public void closed(Connection connection) {
        waitingForMap.closed(connection);
        waitingForPg.values().forEach(waiting -> waiting.removeIf(op -> op.isGone(connection)));
        pgs.values().forEach(pg -> pg.ops().closed(connection));
    }

    private boolean contains(PgId pg, ObjectId object) {
        PgPool pool = host.map().pool(pg.pool());
        return pool != null && (object.name().isEmpty() || pool.pgOf(object.hash()) == pg.seed());
    }

    private boolean exists(PgId pg) {
        PgPool pool = host.map().pool(pg.pool());
        return pool != null && Integer.compareUnsigned(pg.seed(), pool.pgNum()) < 0;
    }

    private boolean isPrimary(ShardPgId id) {
        PgId pg = id.pg();
        return exists(pg)
                && host.map().pgToUpActing(pg).actingPrimary() == host.whoami()
                && host.map().primaryShard(pg).equals(id);
    }

    /**
     * Passes an OSD's message to the PG that it is for. Returns false if it is not a PG message.
     *
     * @param session the connection on which the message arrived; null for this OSD's messages to itself
     */
    public boolean dispatch(int from, @Nullable Connection session, Message message) {
        switch (message) {
            case OsdRepOp m -> {
                host.recovery().throttle().clientServed();
                whenMapIs(session, m, m.epoch(), () -> with(m.pg(), pg -> replicate(pg, session, m)));
            }
            case OsdPgTrim m ->
                whenMapIs(
                        session,
                        m,
                        m.epoch(),
                        () -> with(m.pg(), pg -> pg.writes().settled(m)));
            case OsdRepOpReply m -> {
                with(m.pg(), pg -> pg.writes().acknowledged(m));
                m.further().forEach(next -> dispatch(from, session, next));
            }
            case OsdReplicaLeaseRequest m ->
                whenMapIs(
                        session,
                        m,
                        m.epoch(),
                        () -> inThisInterval(
                                m.pg(), m.epoch(), pg -> pg.replicaLeases().received(from, m)));
            case OsdReplicaLeaseReply m ->
                inThisInterval(m.pg(), m.epoch(), pg -> pg.replicaReads().received(m));
            case OsdPgPull m ->
                whenMapIs(
                        session,
                        m,
                        m.epoch(),
                        () -> enqueueRecovery(
                                from, m.priority(), PULLED_BYTES, () -> recovery(from, m.pg(), m.epoch(), m)));
            case OsdPgPush m ->
                whenMapIs(
                        session,
                        m,
                        m.epoch(),
                        () -> enqueueRecovery(
                                from, m.priority(), bytes(m), () -> recovery(from, m.pg(), m.epoch(), m)));
            case OsdPgPushReply m -> whenMapIs(session, m, m.epoch(), () -> recovery(from, m.pg(), m.epoch(), m));
            case OsdPgScan m -> whenMapIs(session, m, m.epoch(), () -> recovery(from, m.pg(), m.epoch(), m));
            case OsdPgBackfillRemove m -> whenMapIs(session, m, m.epoch(), () -> recovery(from, m.pg(), m.epoch(), m));
            case OsdPgBackfill m -> whenMapIs(session, m, m.epoch(), () -> recovery(from, m.pg(), m.epoch(), m));
            case OsdEcSubOpRead m ->
                whenMapIs(session, m, m.epoch(), () -> {
                    if (pgs.containsKey(m.pg())) {
                        withShards(m.pg(), m.minEpoch(), shards -> shards.serve(m));
                    } else {
                        host.sendToOsd(from, OsdEcSubOpReadReply.failed(m, Errno.ENOENT, host.whoami()));
                    }
                });
            case OsdEcSubOpReadReply m -> withShards(m.pg(), m.minEpoch(), shards -> shards.answered(m));
            case OsdScrubReserve m -> whenMapIs(session, m, m.epoch(), () -> scrub(m.pg(), m.epoch(), m));
            case OsdRepScrub m -> whenMapIs(session, m, m.epoch(), () -> scrub(m.pg(), m.epoch(), m));
            case OsdRepScrubMap m -> scrub(m.pg(), m.epoch(), m);
            default -> {
                PeeringMessage arrived = PeeringMessage.of(from, message);
                if (arrived == null) {
                    return false;
                }
                whenMapIs(session, message, arrived.epochSent(), () -> peer(arrived));
            }
        }
        return true;
    }

    /**
     * Adds a peer's push or pull to the op queue, with client priority if a client waits for the objects. All other
     * messages between OSDs bypass the queue and stay in order, because they are cheap or the peer waits for them.
     */
    private void enqueueRecovery(int from, int priority, long bytes, Runnable task) {
        boolean awaited = host.recovery().settings().isAwaited(priority);
        WorkClass kind = awaited ? WorkClass.CLIENT : WorkClass.BACKGROUND_RECOVERY;
        host.queue().add(new WorkItem.InternalWorkItem(kind, from, bytes, () -> {
            try {
                task.run();
            } catch (MalformedInput e) {
                LOG.warn("ignoring a malformed message of osd.{}: {}", from, e.getMessage());
            }
        }));
    }

    /**
     * Applies a write in its turn. A malformed one ends its session, and with it the writes that wait behind it, which
     * would leave a gap in the log.
     */
    private void replicate(PlacementGroup pg, @Nullable Connection session, OsdRepOp write) {
        pg.writes().inOrder(() -> {
            try {
                if (session == null || !session.isClosed()) {
                    pg.writes().replicate(write);
                }
            } catch (MalformedInput e) {
                host.clusterLog()
                        .error(pg.id() + " refuses a write of osd."
                                + write.from().osd() + ": " + e.getMessage());
                if (session != null) {
                    host.disconnect(session);
                }
                throw e;
            }
        });
        pg.writes().inOrder(pg.scrubs()::updated);
    }

    private void withShards(ShardPgId id, int epoch, Consumer<ShardReader> task) {
        inThisInterval(id, epoch, pg -> {
            if (pg.writes().backend() instanceof ErasureBackend erasure) {
                task.accept(erasure.shards());
            }
        });
    }

    private void recovery(int from, ShardPgId id, int epoch, Message message) {
        inThisInterval(id, epoch, pg -> pg.recovery().received(from, message));
    }

    private void scrub(ShardPgId id, int epoch, Message message) {
        inThisInterval(id, epoch, pg -> pg.scrubs().received(message));
    }

    /** Runs a task for a message, unless the message is from an earlier interval. */
    private void inThisInterval(ShardPgId id, int epoch, Consumer<PlacementGroup> task) {
        with(
                id,
                pg -> pg.writes().inOrder(() -> {
                    if (pg.isOfThisInterval(epoch)) {
                        task.accept(pg);
                    }
                }));
    }

    private static long bytes(OsdPgPush message) {
        return message.pushes().stream().mapToLong(push -> push.data().size()).sum();
    }

    private void with(ShardPgId id, Consumer<PlacementGroup> task) {
        PlacementGroup pg = pgs.get(id);
        if (pg != null) {
            task.accept(pg);
        }
    }

    private void peer(PeeringMessage arrived) {
        PlacementGroup known = pgs.get(arrived.pg());
        PlacementGroup pg = known == null ? makeFor(arrived) : known;
        if (pg != null) {
            pg.writes().inOrder(() -> {
                pg.driver().received(arrived);
                if (pg.driver().isDismissed()) {
                    remove(pg);
                }
            });
        }
    }

    /**
     * Creates the PG that a peer's message is for, unless the message is from an earlier interval or needs no PG. Ceph:
     * handle_pg_create_info.
     */
    private @Nullable PlacementGroup makeFor(PeeringMessage arrived) {
        ShardPgId id = arrived.pg();
        OsdMap now = host.map();
        OsdMap then = host.map(arrived.epochSent());
        if (now.pool(id.pg().pool()) == null
                || then == null
                || then.pool(id.pg().pool()) == null
                || !exists(id.pg())
                || PeeringIntervals.isNew(
                        id.pg().seed(), PgOsdMapView.of(then, id.pg()), PgOsdMapView.of(now, id.pg()))) {
            return null;
        }
        return switch (arrived.content()) {
            case OsdPgQuery2 q -> {
                host.sendToOsd(arrived.from().osd(), PgPeering.answerWithoutPg(id, q.query(), now.epoch()));
                yield null;
            }
            case OsdPgNotify2 n ->
                isPrimary(id)
                        ? create(id, n.peerInfo().info().history(), n.peerInfo().pastIntervals(), then)
                        : null;
            case OsdPgLog l -> create(id, l.info().history(), l.pastIntervals(), then);
            case OsdPgInfo2 i -> create(id, i.info().history(), PastIntervals.EMPTY, then);
            default -> null;
        };
    }
}
