package io.spirula.librados.objecter;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.Message;
import io.spirula.common.message.mon.OsdMapMessage;
import io.spirula.common.message.op.OsdBackoff;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.op.RequestRedirect;
import io.spirula.common.message.op.WatchNotify;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends each operation to the OSD that the newest map names, and sends it again whenever a map change, a broken session
 * or an OSD's request requires it, until it is answered or its timeout has passed. Operations on one object keep their
 * order: they use one session, and are resent in the order of their transaction ids.
 *
 * <p>All methods are called on its reactor, and none blocks. The messenger's dispatcher passes OSD maps and all events
 * of connections to OSDs.
 *
 * <p>Source: Ceph's osdc/Objecter.cc; the names follow it.
 */
public final class Objecter {
    private static final Duration TICK = Duration.ofMillis(250);
    /**
     * The time without a reply after which an operation counts as laggy. Then a newer OSD map is requested, and the
     * connection is probed. Ceph: objecter_timeout.
     */
    private static final Duration LAGGY = Duration.ofSeconds(10);

    /** The time without a monitor that no election explains. */
    private static final Duration WITHOUT_QUORUM = Duration.ofSeconds(12);

    private static final Duration PATIENCE_WITHOUT_QUORUM = Duration.ofSeconds(1);

    private static final int FROM_REPLICAS = OsdOp.FLAG_BALANCE_READS | OsdOp.FLAG_LOCALIZE_READS;

    final Reactor reactor;
    final RandomGenerator random;
    private final OsdMapSource maps;
    private final long features;

    private final InFlightOpTable inFlight = new InFlightOpTable();
    /** The operations that have to be resent because of the maps that are being applied. */
    private final List<Operation> resend = new ArrayList<>();

    private final LingerOpRegistry lingers;
    private final OsdSessions sessions;
    private final ReplicaChoice replicas = new ReplicaChoice();
    private final OsdMapWaiters mapWaiters;
    private @Nullable PgMappingCache placement;
    private long lastTid;
    private int incarnation;
    private boolean ticking;
    private boolean closed;
    private long lastMapRequestNanos;

    private boolean failsFast;
    private boolean hasMonitor = true;
    private long monitorChangedNanos;

    /**
     * Creates an objecter, which has no OSD map before {@link #start}.
     *
     * @param features the features that are announced to OSDs
     */
    public Objecter(Reactor reactor, RandomGenerator random, Messenger messenger, OsdMapSource maps, long features) {
        this.reactor = reactor;
        this.random = random;
        this.maps = maps;
        this.features = features;
        mapWaiters = new OsdMapWaiters(reactor);
        lingers = new LingerOpRegistry(this);
        sessions = new OsdSessions(messenger, this);
    }

    /**
     * Sets the client incarnation, by which OSDs distinguish this process's requests from those of earlier processes
     * with the same name, such as previous holders of an MDS rank. Ceph: set_client_incarnation.
     */
    public void setIncarnation(int number) {
        incarnation = number;
    }

    /**
     * Sets the source of the CRUSH buckets that contain this client, each as {@code type=name}, for localized reads.
     */
    public void locate(Supplier<Set<String>> buckets) {
        replicas.locate(buckets);
    }

    /** Makes operations fail with ENXIO in place of waiting for absent OSDs, and follows every OSD map. */
    public void failFast() {
        failsFast = true;
        requestNewerMap();
    }

    /** Notes whether the client has a session with a monitor. Without one, no map will replace an absent OSD. */
    public void setHasMonitor(boolean now) {
        hasMonitor = now;
        monitorChangedNanos = reactor.clock().nanoTime();
    }

    /** Returns whether no monitor has answered for longer than an election takes. */
    public boolean lacksQuorum() {
        return !hasMonitor && reactor.clock().nanoTime() - monitorChangedNanos > WITHOUT_QUORUM.toNanos();
    }

    private void failUnavailable(Operation op, String reason) {
        inFlight.remove(op);
        op.listener.failed(Errno.ENXIO, reason);
    }

    /** Requests the first OSD map. */
    public void start() {
        maps.request(0, false);
    }

    /** Returns the newest OSD map; null before the first one. */
    public @Nullable OsdMap map() {
        return placement == null ? null : placement.map;
    }

    public OsdMapWaiters mapWaiters() {
        return mapWaiters;
    }

    /** Returns the registrations that outlive an operation: watches, and unanswered notifications. */
    public LingerOpRegistry lingers() {
        return lingers;
    }

    public int inFlight() {
        return inFlight.size();
    }

    /** Submits an operation. Its listener is notified of its end, at the latest when its timeout has passed. */
    public void submit(Operation op) {
        submit(op, reactor.clock().nanoTime());
    }

    /** Submits an operation whose timeout has begun earlier, at a time of the reactor's clock. */
    public void submit(Operation op, long begunNanos) {
        if (closed) {
            op.listener.failed(Errno.ESHUTDOWN, "the client is closed");
            return;
        }
        op.tid = ++lastTid;
        op.deadlineNanos = begunNanos + op.timeout.toNanos();
        if (placement != null) {
            op.resendsSeen = placement.epoch();
        }
        inFlight.add(op);
        startTicking();
        op.calcTarget(placement, false);
        dispatch(op);
    }

    /** Cancels an operation. Its listener is not notified. The OSD may have carried it out. */
    public void cancel(Operation op) {
        inFlight.remove(op);
    }

    boolean isInFlight(Operation op) {
        return inFlight.find(op.tid) == op;
    }

    /**
     * Sends an operation to its PG's primary. If it is paused or has no reachable primary, requests a newer OSD map
     * instead. Fails it if the map forbids requests to its pool.
     */
    private void dispatch(Operation op) {
        PoolAccessError refusal = op.refusal;
        if (refusal != null) {
            op.session = null;
            inFlight.remove(op);
            requestNewerMap();
            op.listener.failed(refusal.errno(), refusal.reason());
            return;
        }
        PgMappingAtEpoch target = op.target;
        if (target == null) {
            op.session = null;
            if (placement != null) {
                checkPoolIsMissing(op);
            }
            return;
        }
        if (target.primary() == PgMappingAtEpoch.NO_PRIMARY) {
            op.session = null;
            requestNewerMap();
            if (failsFast) {
                failUnavailable(op, "no OSD of PG " + target.shard().pg() + " is up");
            }
            return;
        }
        op.session = session(osdFor(op, target));
        if (op.paused || op.session == null) {
            requestNewerMap();
        } else {
            send(op, op.session);
        }
    }

    /** Returns the PG's primary, or the OSD that a balanced or localized read of a replicated pool goes to. */
    private int osdFor(Operation op, PgMappingAtEpoch target) {
        if ((op.flags & FROM_REPLICAS) == 0) {
            return target.primary();
        }
        OsdMap map = Objects.requireNonNull(placement).map;
        PgPool pool = map.pool(target.shard().pg().pool());
        if (pool == null || !pool.isReplicated() || target.osds().acting().isEmpty()) {
            op.flags &= ~FROM_REPLICAS;
            return target.primary();
        }
        return (op.flags & OsdOp.FLAG_BALANCE_READS) != 0
                ? replicas.balanced(target.osds())
                : replicas.nearest(target.osds(), map.crushMap());
    }

    private @Nullable OsdSession session(int osd) {
        return sessions.with(osd, Objects.requireNonNull(placement).map);
    }

    private void send(Operation op, OsdSession session) {
        PgMappingAtEpoch target = Objects.requireNonNull(op.target);
        op.blocked = !session.backoffs.isEmpty() && session.backoffs.covers(target.shard(), op.object);
        Connection connection = session.connection;
        if (op.blocked || connection == null || !op.listener.maySendTo(session.osd)) {
            return;
        }
        op.sentNanos = reactor.clock().nanoTime();
        connection.send(new OsdOp(
                op.tid,
                target.shard(),
                Objects.requireNonNull(placement).epoch(),
                op.flags
                        | OsdOp.FLAG_ONDISK
                        | OsdOp.FLAG_KNOWN_REDIR
                        | OsdOp.FLAG_SUPPORTSPOOLEIO
                        | (failsFast ? OsdOp.FLAG_FAIL_FAST : 0),
                ReqId.NONE,
                incarnation,
                op.mtime,
                op.object.withSnap(op.snap),
                op.ops,
                op.snapContext,
                op.attempts++,
                features));
    }

    // Replies.

    /** Handles a message. Ignores one that does not belong to the objecter. */
    public void dispatch(Connection connection, Message message) {
        switch (message) {
            case OsdOpReply reply -> take(connection, reply);
            case OsdMapMessage map -> take(map);
            case OsdBackoff backoff -> take(connection, backoff);
            case WatchNotify notify -> lingers.take(connection, notify);
            default -> {}
        }
    }

    private void take(Connection connection, OsdOpReply reply) {
        Operation op = inFlight.find(reply.tid());
        if (op == null || op.session == null || op.session.connection != connection) {
            return; // a reply to an earlier attempt
        }
        if (reply.retryAttempt() >= 0 && reply.retryAttempt() != op.attempts - 1) {
            return;
        }
        RequestRedirect redirect = reply.redirect();
        if (redirect != null) {
            resubmitAt(op, redirect);
        } else if (reply.result() == -Errno.EAGAIN) {
            op.flags &= ~FROM_REPLICAS;
            resubmit(op);
        } else if (reply.result() == -Errno.ENXIO && failsFast && op.target != null) {
            failUnavailable(op, "PG " + op.target.shard().pg() + " has too few OSDs");
        } else {
            inFlight.remove(op);
            op.listener.answered(reply);
        }
    }

    private void resubmitAt(Operation op, RequestRedirect redirect) {
        op.flags |= OsdOp.FLAG_REDIRECTED | OsdOp.FLAG_IGNORE_CACHE | OsdOp.FLAG_IGNORE_OVERLAY;
        if (op.currentTarget instanceof OperationTarget.OfObject o) {
            var to = redirect.locator();
            Bytes name = redirect.object().isEmpty() ? o.name() : redirect.object();
            op.currentTarget = new OperationTarget.OfObject(to.pool(), to.namespace(), to.key(), name);
        }
        resubmit(op);
    }

    /** Submits an in-flight operation again with a new transaction id, as if it were a new operation. */
    private void resubmit(Operation op) {
        inFlight.remove(op);
        op.tid = ++lastTid;
        op.attempts = 0;
        op.target = null;
        op.session = null;
        inFlight.add(op);
        op.calcTarget(placement, false);
        dispatch(op);
    }

    private void take(Connection connection, OsdBackoff backoff) {
        if (!(connection.attachment() instanceof OsdSession session) || session.connection != connection) {
            return;
        }
        switch (backoff.op()) {
            case BLOCK -> {
                session.backoffs.block(
                        backoff.pg(), new OsdBackoffRanges.Range(backoff.id(), backoff.begin(), backoff.end()));
                connection.send(new OsdBackoff(
                        backoff.pg(),
                        backoff.epoch(),
                        OsdBackoff.Op.ACK_BLOCK,
                        backoff.id(),
                        backoff.begin(),
                        backoff.end()));
                markBlocked(session);
            }
            case UNBLOCK -> {
                OsdBackoffRanges.Range range = session.backoffs.unblock(backoff.pg(), backoff.id());
                if (range != null) {
                    of(session).stream()
                            .filter(op -> !op.paused && range.covers(op.object))
                            .filter(op -> op.target != null && op.target.shard().equals(backoff.pg()))
                            .forEach(op -> send(op, session));
                }
            }
            case ACK_BLOCK -> {} // only OSDs send this
        }
    }

    /**
     * Marks the operations of an OSD session whose objects are in one of the OSD's backoff ranges. The OSD has dropped
     * these operations, and they are resent when it ends the backoff.
     */
    private void markBlocked(OsdSession session) {
        for (Operation op : of(session)) {
            op.blocked = op.target != null && session.backoffs.covers(op.target.shard(), op.object);
        }
    }

    private List<Operation> of(OsdSession session) {
        List<Operation> ops = inFlight.inOrder();
        ops.removeIf(op -> op.session != session);
        return ops;
    }

    // Maps.

    private void take(OsdMapMessage message) {
        if (closed) {
            return;
        }
        OsdMapMessageDecoder.DecodedMaps delivery;
        try {
            delivery = OsdMapMessageDecoder.read(message, map());
        } catch (MalformedInput e) {
            unreadable(message, e);
            return;
        }
        boolean skipped = delivery.skipped();
        List<Operation> all = inFlight.inOrder();
        resend.clear();
        for (OsdMap map : delivery.maps()) {
            placement = new PgMappingCache(map, null);
            maps.got(map.epoch()); // The caller of an operation that this map fails may look for the reason in it.
            boolean skippedMaps = skipped;
            lingers.scan(
                    registration -> registration.calcTarget(placement, skippedMaps) != Operation.MapChangeEffect.NONE);
            scan(all, map, skipped);
            sessions.mapIs(map);
            skipped = false;
        }
        if (!delivery.maps().isEmpty()) {
            lingers.sendAgain();
            resend.sort(Comparator.comparingLong(op -> op.tid));
            resend.stream().distinct().filter(this::isInFlight).forEach(this::dispatch);
            mapWaiters.reached(delivery.maps().getLast());
        }
        if (delivery.needsFullMap()) {
            maps.request(0, false);
        } else if (delivery.gap() || needsNewerMap(all)) {
            requestNewerMap();
        }
    }

    /**
     * Handles an OSD map that cannot be decoded: fails all in-flight operations and map waiters. New operations fail
     * too, until a decodable map arrives.
     */
    private void unreadable(OsdMapMessage message, MalformedInput why) {
        PoolAccessError refusal =
                new PoolAccessError(Errno.EOPNOTSUPP, "this client cannot decode the OSD map: " + why.getMessage());
        maps.got(message.newest());
        if (placement != null) {
            placement = new PgMappingCache(placement.map, refusal);
            List<Operation> all = inFlight.inOrder();
            all.forEach(op -> op.calcTarget(placement, false));
            all.stream().filter(this::isInFlight).forEach(this::dispatch);
        }
        mapWaiters.fail(refusal.exception());
    }

    /**
     * Recomputes the targets of the in-flight operations for a new OSD map, and collects the operations that must be
     * resent. Ceph: _scan_requests.
     */
    private void scan(List<Operation> all, OsdMap map, boolean skipped) {
        for (Operation op : all) {
            if (!isInFlight(op)) {
                continue; // ended because of an earlier one of these maps
            }
            op.forgetRemovedSnaps(map);
            switch (op.calcTarget(placement, skipped)) {
                case NONE -> {}
                case RESEND -> resend.add(op);
                case NO_POOL -> {
                    op.session = null;
                    checkPoolIsMissing(op);
                }
            }
        }
    }

    private boolean needsNewerMap(List<Operation> all) {
        return placement == null
                || placement.wantsEveryMap()
                || failsFast
                || !mapWaiters.isEmpty()
                || all.stream().anyMatch(op -> op.session == null && isInFlight(op));
    }

    /** Requests OSD maps that are newer than the current one. */
    public void requestNewerMap() {
        lastMapRequestNanos = reactor.clock().nanoTime();
        if (placement == null || placement.outdated != null) {
            maps.request(0, false);
        } else {
            maps.request(placement.epoch() + 1, placement.wantsEveryMap() || failsFast);
        }
    }

    /**
     * Handles an operation whose pool is not in the OSD map. The map may just be too old, so the operation fails with
     * ENOENT only once a recent enough map confirms that the pool does not exist. Ceph: _check_op_pool_dne,
     * _send_op_map_check.
     */
    private void checkPoolIsMissing(Operation op) {
        int epoch = Objects.requireNonNull(placement).epoch();
        if (op.attempts > 0 && op.poolMissingFrom == 0) {
            op.poolMissingFrom = epoch; // the pool existed when the operation was sent, so this map deleted it
        }
        if (op.poolMissingFrom > 0) {
            if (op.poolMissingFrom <= epoch && inFlight.remove(op)) {
                op.listener.failed(Errno.ENOENT, "pool " + op.currentTarget.pool() + " does not exist");
            }
            return;
        }
        if (!op.askedForNewestMap) {
            op.askedForNewestMap = true;
            maps.newestEpoch(newest -> {
                if (isInFlight(op) && op.target == null && placement != null) {
                    op.poolMissingFrom = (int) newest;
                    checkPoolIsMissing(op);
                    requestNewerMap();
                }
            });
        }
    }

    // Sessions.

    boolean needs(OsdSession session) {
        return !of(session).isEmpty() || !lingers.at(session).isEmpty();
    }

    /** Resends the operations and linger ops of an OSD session that has reconnected. */
    void reopened(OsdSession session) {
        List<Operation> ops = of(session);
        lingers.at(session).forEach(LingerOp::send);
        for (Operation op : ops) {
            if (isInFlight(op) && !op.paused) {
                send(op, session);
            }
        }
    }

    /**
     * Handles a session whose OSD is down or has a new address: detaches its operations and marks them for resending.
     */
    void gone(OsdSession session) {
        lingers.sessionIsGone(session);
        for (Operation op : of(session)) {
            op.session = null;
            resend.add(op);
        }
    }

    /** Handles a connection that has been established. Ignores one that is not the objecter's. */
    public void connected(Connection connection) {
        if (connection.attachment() instanceof OsdSession session) {
            session.failures = 0;
        }
    }

    /** Handles a lost connection. Returns false if it was not the objecter's. */
    public boolean reset(Connection connection) {
        return sessions.reset(connection);
    }

    /** Returns the connection to an OSD, and opens it if necessary; null while the OSD cannot be reached. */
    @Nullable
    Connection connectionTo(int osd) {
        OsdSession session = placement == null ? null : session(osd);
        return session == null ? null : session.connection;
    }

    /**
     * Returns an error if this client cannot compute the primaries of a pool's PGs, for example because the placement
     * depends on a feature of a newer Ceph release. Otherwise returns null.
     */
    @Nullable
    PoolAccessError unknownPlacement(long pool) {
        PoolAccessError refusal = placement == null ? null : placement.refusal(pool);
        return refusal == null || refusal.errno() == Errno.EIO ? null : refusal;
    }

    /** Returns the connection to a placement group's primary; null while it cannot be reached. */
    @Nullable
    Connection connectionTo(PgId pg) {
        PgPool pool = placement == null ? null : placement.pool(pg.pool());
        if (placement == null || pool == null || unknownPlacement(pg.pool()) != null) {
            return null;
        }
        int primary = placement.target(pg.pool(), pool, pg.seed()).primary();
        return primary == PgMappingAtEpoch.NO_PRIMARY ? null : connectionTo(primary);
    }

    // Time.

    private void startTicking() {
        if (!ticking) {
            ticking = true;
            reactor.schedule(TICK, this::tick);
        }
    }

    private void tick() {
        ticking = false;
        if (closed || inFlight.isEmpty()) {
            return;
        }
        long now = reactor.clock().nanoTime();
        boolean laggy = false;
        boolean lacksQuorum = failsFast && lacksQuorum();
        for (Operation op : inFlight.inOrder()) {
            if (op.deadlineNanos - now <= 0 && inFlight.remove(op)) {
                op.listener.failed(
                        Errno.ETIMEDOUT, "waited " + op.timeout.toMillis() / 1000.0 + " s for " + op.waitingFor());
            } else if (lacksQuorum && now - op.sentNanos > PATIENCE_WITHOUT_QUORUM.toNanos() && isInFlight(op)) {
                failUnavailable(op, "no monitor answers, and neither does the OSD");
            } else if (op.session == null) {
                laggy = true;
            } else if (now - op.sentNanos > LAGGY.toNanos()) {
                laggy = true;
                op.session.probe(now);
            }
        }
        if (laggy && now - lastMapRequestNanos > LAGGY.toNanos() / 2) {
            requestNewerMap();
        }
        if (!inFlight.isEmpty()) {
            startTicking();
        }
    }

    /** Fails all operations and closes all sessions. */
    public void close() {
        closed = true;
        lingers.close();
        for (Operation op : inFlight.inOrder()) {
            inFlight.remove(op);
            op.listener.failed(Errno.ESHUTDOWN, "the client was closed while waiting for " + op.waitingFor());
        }
        mapWaiters.close();
        sessions.close();
    }
}
