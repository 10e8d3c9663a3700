package io.spirula.simulator.fs;

import static java.util.Objects.requireNonNull;

import io.spirula.common.auth.CephxClientAuthenticator;
import io.spirula.common.auth.Keyring;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.message.Message;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.CapAuth;
import io.spirula.common.message.cephfs.ClientCaps;
import io.spirula.common.message.cephfs.ClientLease;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.ClientRequestForward;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.common.message.cephfs.ClientSnap;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.message.mon.MdsMapMessage;
import io.spirula.common.monclient.MonClient;
import io.spirula.common.monclient.MonClientListener;
import io.spirula.common.monclient.MonClientSettings;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.ConnectionPolicy;
import io.spirula.common.msgr.Dispatcher;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimMessenger;
import io.spirula.simulator.SimulationFailure;
import io.spirula.testing.rados.ClusterBlueprint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated CephFS client: its MDS sessions and requests. It behaves like libcephfs, including failover, or like the
 * kernel client. It checks all replies with {@link KernelReplyChecker}.
 */
final class SimCephFsClient implements Dispatcher, MonClientListener {
    static final Duration SESSION_TIMEOUT = Duration.ofSeconds(30);

    private static final int MAX_FORWARDS = 128;
    private static final Duration RENEWAL = Duration.ofSeconds(10);

    /** An MDS request that has not got its safe reply yet. */
    private static final class PendingMdsRequest {
        final ClientRequest request;
        final Consumer<ClientReply> answered;
        final Runnable durable;
        final long startNanos;
        int rank = -1;
        int attempts;
        int forwards;
        long createdIno = -1;

        PendingMdsRequest(ClientRequest request, Consumer<ClientReply> answered, Runnable durable, long startNanos) {
            this.request = request;
            this.answered = answered;
            this.durable = durable;
            this.startNanos = startNanos;
        }

        boolean isAnswered() {
            return createdIno >= 0;
        }
    }

    /** The session with one rank. It has no connection while the rank has no daemon. */
    private static final class RankSession {
        @Nullable
        Connection connection;

        long gid;
        boolean isOpen;
        long validUntilNanos;
    }

    final SimHost host;
    final ClientCache cache = new ClientCache(this::send, this::isLost);

    final FileDataIo data;
    final Map<String, String> metadata = new TreeMap<>();
    boolean ignoresRevocations;
    boolean ignoresRecalls;
    long lastTid;

    /** The time that the client takes to answer a FLUSHMSG. */
    Duration flushDelay = Duration.ZERO;

    /** The MDS auth caps from the last message that opened a session. */
    List<CapAuth> capAuths = List.of();

    private final SimCluster cluster;
    private final Messenger messenger;
    private final MonClient monitors;
    private final NavigableMap<Long, PendingMdsRequest> calls = new TreeMap<>();
    private final NavigableMap<Integer, RankSession> sessions = new TreeMap<>();
    private final RandomGenerator random;
    private MdsMap map = MdsMap.EMPTY;

    SimCephFsClient(SimCluster cluster, int number) {
        this(
                cluster,
                number,
                cluster.keyOf("user" + number),
                cluster.blueprint().keyring());
    }

    SimCephFsClient(SimCluster cluster, int number, EntityName name, Keyring keyring) {

        this.cluster = cluster;
        host = new SimHost(cluster.simulation(), "user" + number);
        metadata.put("hostname", host.name());
        random = cluster.simulation().newRandom();
        ClusterBlueprint blueprint = cluster.blueprint();

        var auth = new CephxClientAuthenticator(
                blueprint.authSettings(name),
                name,
                keyring,
                List.of(EntityType.MON, EntityType.MDS, EntityType.OSD),
                random,
                host);
        MessengerOptions options =
                MessengerOptions.client().withPolicy(EntityType.MDS, ConnectionPolicy.LOSSLESS_CLIENT);
        messenger = new SimMessenger(cluster.network(), host, new EntityId(EntityType.CLIENT, -1), options, auth, null);
        var settings = MonClientSettings.of(blueprint.config(name));
        monitors = new MonClient(settings, MonInfo.unnamed(blueprint.monitors()), host, random, messenger, auth, this);
        data = new FileDataIo(cluster, host, random, messenger, monitors);
        messenger.setDispatcher(this);
        cluster.network().assignAddress(host, "10.0.3." + (number + 1)); // for a range that can be blocklisted
        host.execute(() -> {
            monitors.start();
            monitors.subscribe("mdsmap", 0);
            renewRegularly();
        });
    }

    /** Makes this client behave like the kernel client. Must be called before it opens a session. */
    SimCephFsClient asKernel() {
        metadata.put("kernel_version", "6.1.0");
        cache.isKernel = true;
        return this;
    }

    /** Returns whether the client has crashed or has been evicted, even if it does not know that yet. */
    boolean isLost() {
        return !host.isUp() || cluster.osdMap().isBlocklisted(messenger.addrs());
    }

    /** Returns whether the client may use the capabilities and leases of a rank. */
    boolean mayUseCache(int rank) {
        RankSession session = sessions.get(rank);
        return session != null && session.isOpen && host.nanoTime() < session.validUntilNanos;
    }

    void call(
            MdsOp op,
            int uid,
            RequestArgs args,
            FilePath path,
            FilePath path2,
            Consumer<ClientReply> answered,
            Runnable durable) {
        var request = ClientRequest.of(
                ++lastTid, op, new CallerCredentials(uid, 0, List.of()), args, path, path2, host.now(), Bytes.EMPTY);
        start(request, answered, durable);
    }

    /** Sends an MDS request as the user root, with {@code data} in the message's data segment. */
    CompletableFuture<ClientReply> call(MdsOp op, RequestArgs args, String path, String path2, String data) {
        CompletableFuture<ClientReply> reply = new CompletableFuture<>();
        FilePath first = FilePath.of(FilePath.ROOT_INO, path);
        FilePath second = FilePath.of(FilePath.ROOT_INO, path2);
        var request = ClientRequest.of(
                ++lastTid, op, CallerCredentials.ROOT, args, first, second, host.now(), Bytes.of(data));
        start(request, reply::complete, () -> {});
        return reply;
    }

    void start(ClientRequest request, Consumer<ClientReply> answered, Runnable durable) {
        calls.put(request.tid(), new PendingMdsRequest(request, answered, durable, host.nanoTime()));
        sendNewCalls();
    }

    /** @throws SimulationFailure if a reply has an error */
    void expectSuccess(ClientReply reply) {
        if (reply.result() != 0) {
            throw new SimulationFailure(
                    this + " fails to " + MdsOp.of(reply.code()) + ": " + Errno.nameOf(-reply.result()));
        }
    }

    private void sendNewCalls() {
        for (PendingMdsRequest call : calls.values()) {
            if (call.attempts == 0 && !map.in().isEmpty()) {
                call.rank = map.in().contains(call.rank)
                        ? call.rank
                        : choose(call.request.path().ino());
                if (serves(call.rank) && open(call.rank).isOpen) {
                    send(call);
                }
            }
        }
    }

    private int choose(long ino) {
        ClientCache.CachedInode node = cache.nodes.get(ino);
        return node != null && map.in().contains(node.rank)
                ? node.rank
                : List.copyOf(map.in()).get(random.nextInt(map.in().size()));
    }

    private boolean serves(int rank) {
        MdsInfo holder = map.holder(rank);
        return holder != null && (holder.state() == MdsState.ACTIVE || holder.state() == MdsState.STOPPING);
    }

    /** Returns the session with a rank that has a daemon, and asks for one if there is none. */
    private RankSession open(int rank) {
        RankSession session = sessions.get(rank);
        if (session == null) {
            session = new RankSession();
            sessions.put(rank, session);
            connect(session, requireNonNull(map.holder(rank)));
            send(rank, ClientSession.requestOpen(metadata));
        }
        return session;
    }

    private void connect(RankSession session, MdsInfo holder) {
        session.gid = holder.gid();
        session.connection = messenger.connect(EntityType.MDS, holder.addrs());
    }

    private void send(PendingMdsRequest call) {
        ClientRequest r = call.request;
        int flags = (call.isAnswered() ? ClientRequest.FLAG_REPLAY : 0)
                | (wantsDentry(r) ? ClientRequest.FLAG_WANT_DENTRY : 0);
        List<ClientRequest.CapRelease> releases = call.attempts == 0 ? cache.releaseFor(call.rank, r) : List.of();
        send(
                call.rank,
                new ClientRequest(
                        r.tid(),
                        calls.firstKey(),
                        0,
                        flags,
                        call.attempts++,
                        call.forwards,
                        r.code(),
                        r.caller(),
                        Math.max(0, call.createdIno),
                        r.args(),
                        r.path(),
                        r.path2(),
                        releases,
                        r.stamp(),
                        r.data(),
                        r.encryption()));
    }

    private boolean wantsDentry(ClientRequest request) {
        return cache.isKernel
                && request.op() == MdsOp.OPEN
                && !request.path().path().isEmpty();
    }

    private void send(int rank, Message message) {
        RankSession session = sessions.get(rank);
        if (session != null && session.connection != null) {
            session.connection.send(message);
        }
    }

    private void renewRegularly() {
        sessions.forEach(this::renew);
        host.schedule(RENEWAL, this::renewRegularly);
    }

    /** Sends a request to renew the session's capabilities. Its sequence number is the time of sending. */
    private void renew(int rank, RankSession session) {
        if (session.isOpen) {
            send(rank, ClientSession.of(ClientSession.REQUEST_RENEWCAPS, host.nanoTime()));
        }
    }

    /** Returns the rank of a session's connection, or -1. */
    private int rankOf(Connection connection) {
        return sessions.entrySet().stream()
                .filter(e -> e.getValue().connection == connection)
                .mapToInt(Map.Entry::getKey)
                .findFirst()
                .orElse(-1);
    }

    @Override
    public void dispatch(Connection from, Message message) {
        int rank = rankOf(from);
        if (monitors.dispatch(from, message) || from.peerType() == EntityType.MDS && rank < 0) {
            return;
        }
        switch (message) {
            case MdsMapMessage m when m.epoch() > map.epoch() -> follow(m.decoded());
            case ClientSession m -> handle(rank, m);
            case ClientReply m -> handle(rank, m);
            case ClientRequestForward m -> handle(m);
            case ClientCaps m
            when !ignoresRevocations -> {
                if (m.op() == ClientCaps.EXPORT
                        && m.move().id() != 0
                        && map.holder(m.move().rank()) != null) {
                    open(m.move().rank());
                }
                data.raiseEpochBarrier(m.epochBarrier());
                cache.handle(rank, m);
            }
            case ClientLease m -> cache.handle(rank, m);
            case ClientSnap m -> cache.realms.handle(m);
            default -> data.objecter.dispatch(from, message);
        }
    }

    private void follow(MdsMap next) {
        map = next;
        monitors.got("mdsmap", map.epoch());
        new TreeMap<>(sessions).forEach(this::follow);
        if (serves(0)) {
            open(0);
        }
        sendNewCalls();
    }

    private void follow(int rank, RankSession session) {
        MdsInfo holder = map.holder(rank);
        if (session.connection != null && (holder == null || holder.gid() != session.gid)) {
            session.connection.close();
            session.connection = null;
        }
        if (session.connection != null) {
            return;
        }
        if (holder != null && holder.state() == MdsState.RECONNECT) {
            connect(session, holder);
            calls.values().stream()
                    .filter(call -> call.rank == rank && call.attempts > 0)
                    .forEach(this::send);
            cache.reconnect(rank);
        } else if (holder == null ? hasStopped(rank) : holder.state().code() > MdsState.RECONNECT.code()) {
            if (!close(rank)) {
                host.crash(); // It has missed the reconnection.
            }
        }
    }

    /** Returns whether a rank without a daemon counts as stopped. libcephfs infers that from max_mds. */
    private boolean hasStopped(int rank) {
        return rank >= map.maxMds() || !map.in().contains(rank);
    }

    /**
     * Drops the session with an MDS rank. Returns true if that loses no client state, such as a capability in use or a
     * request that has only an unsafe reply. Closing an open session with rank 0 always counts as a loss.
     */
    private boolean close(int rank) {
        RankSession session = requireNonNull(sessions.remove(rank));
        if (session.connection != null) {
            session.connection.close();
        }
        boolean harmless = cache.closed(rank) && (rank > 0 || !session.isOpen);
        for (PendingMdsRequest call : calls.values()) {
            if (call.rank == rank) {
                harmless &= !call.isAnswered();
                call.rank = -1;
                call.attempts = 0;
            }
        }
        return harmless;
    }

    private void handle(int rank, ClientSession message) {
        RankSession session = requireNonNull(sessions.get(rank));
        switch (message.op()) {
            case ClientSession.OPEN -> {
                session.isOpen = true;
                capAuths = message.capAuths();
                renew(rank, session);
                sendNewCalls();
            }
            case ClientSession.RENEWCAPS -> session.validUntilNanos = message.seq() + SESSION_TIMEOUT.toNanos();
            case ClientSession.FLUSHMSG -> {
                Connection asker = requireNonNull(session.connection);
                host.schedule(
                        flushDelay, () -> asker.send(ClientSession.of(ClientSession.FLUSHMSG_ACK, message.seq())));
            }
            case ClientSession.RECALL_STATE -> {
                if (!ignoresRecalls) {
                    cache.trim();
                }
            }
            case ClientSession.CLOSE, ClientSession.REJECT -> {
                if (isLost()) {
                    host.crash();
                } else if (close(rank) && message.op() == ClientSession.CLOSE) {
                    sendNewCalls();
                } else {
                    throw new SimulationFailure(this + " has lost its session without being blocklisted");
                }
            }
            default -> {}
        }
    }

    private void handle(ClientRequestForward message) {
        PendingMdsRequest call = calls.get(message.tid());
        if (call == null
                || call.isAnswered()
                || message.forwards() <= call.forwards
                || message.forwards() >= MAX_FORWARDS) {
            throw new SimulationFailure(this + " cannot follow " + message);
        }
        call.forwards = message.forwards();
        call.rank = message.rank();
        call.attempts = 0;
        sendNewCalls();
    }

    private void handle(int rank, ClientReply reply) {
        PendingMdsRequest call = calls.get(reply.tid());

        if (call == null || call.isAnswered() && (reply.result() != 0 || !reply.safe())) {
            throw new SimulationFailure(this + " gets a reply that contradicts an earlier one: " + reply);
        }
        if (reply.safe()) {
            calls.remove(reply.tid());
            call.durable.run();
        }
        if (!call.isAnswered()) {
            KernelReplyChecker.check(call.request, wantsDentry(call.request), reply);
            call.createdIno = reply.target() == null ? 0 : reply.target().ino();
            cache.take(rank, reply, call.startNanos);
            call.answered.accept(reply);
        }
    }

    @Override
    public void sessionOpened(long globalId) {
        messenger.setSelf(new EntityId(EntityType.CLIENT, globalId));
    }

    @Override
    public void connected(Connection to) {
        if (!monitors.connected(to)) {
            data.objecter.connected(to);
        }
    }

    @Override
    public void reset(Connection to) {
        if (!monitors.reset(to)) {
            data.objecter.reset(to);
        }
    }

    @Override
    public void refused(Connection to) {
        reset(to);
    }

    @Override
    public void remoteReset(Connection to) {
        int rank = rankOf(to);
        if (rank >= 0 && requireNonNull(sessions.get(rank)).isOpen) {
            host.crash();
        } else if (rank >= 0) {
            send(rank, ClientSession.requestOpen(metadata));
        }
    }

    @Override
    public String toString() {
        return host.name();
    }
}
