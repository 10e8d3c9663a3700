package io.spirula.mds.rank;

import static java.util.Objects.requireNonNull;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.message.Message;
import io.spirula.common.message.cephfs.CapAuth;
import io.spirula.common.message.cephfs.ClientReclaim;
import io.spirula.common.message.cephfs.ClientReclaimReply;
import io.spirula.common.message.cephfs.ClientReconnect;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.common.msgr.Connection;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Errno;
import io.spirula.mds.caps.CoherenceServices;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.CephxKeyResourceUsage;
import io.spirula.mds.state.ClientPermissions;
import io.spirula.mds.state.InodeAllocator;
import io.spirula.mds.state.InodeCache;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.MdsSettings;
import io.spirula.mds.state.MessageMemoryEstimator;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.store.Journal;
import io.spirula.mds.store.OmapTable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The sessions of all clients of a rank. Opens, closes and evicts them. Ceph: SessionMap. */
final class SessionMap {
    static final ClientSession CLOSED = ClientSession.of(ClientSession.CLOSE, 0);

    private static final int MAX_METADATA_BYTES = 32_768;

    /**
     * The rate limit of session reclaims: on average, a cephx key may reclaim one session in this time. Each reclaim
     * blocklists the earlier client, which creates a new OSD map.
     */
    private static final long RECLAIM_NANOS = Duration.ofSeconds(10).toNanos();

    private static final int RECLAIM_BURST = 32;

    private final InodeCache cache;
    private final InodeAllocator numbers;
    private final Journal journal;
    private final RankClusterAccess cluster;
    private final Reactor reactor;
    private final MdsSettings settings;
    private final MdsSession.Factory factory;
    private final CoherenceServices coherence;
    private final SortedMap<Long, MdsSession> byId;

    SessionMap(
            InodeCache cache,
            InodeAllocator numbers,
            Journal journal,
            RankClusterAccess cluster,
            Reactor reactor,
            MdsSettings settings,
            MdsSession.Factory factory,
            CoherenceServices coherence,
            SortedMap<Long, MdsSession> byId) {
        this.cache = cache;
        this.numbers = numbers;
        this.journal = journal;
        this.cluster = cluster;
        this.reactor = reactor;
        this.settings = settings;
        this.factory = factory;
        this.coherence = coherence;
        this.byId = byId;
    }

    /**
     * Returns the OPEN message that confirms a session. It includes the client's MDS auth caps if the client has to
     * check them itself, because it may open files without asking the MDS. The kernel does that for cached files, and
     * libcephfs for files that another of its users has open.
     */
    static ClientSession opened(MdsSession session) {
        ClientPermissions access = session.access();
        List<CapAuth> rules = session.isKernel() || !access.ignoresUsers() ? access.capAuths() : List.of();
        long features = ClientSession.FEATURES | ClientSession.NEW_SNAPREALM_INFO | ClientSession.BLOCKDIFF;
        return new ClientSession(ClientSession.OPEN, 0, Instant.EPOCH, 0, Map.of(), features, rules);
    }

    List<MdsSession> all() {
        return List.copyOf(byId.values());
    }

    /**
     * Returns whether a connection is the current one of a session. A client can open any number of other connections
     * with the same ticket.
     */
    boolean uses(Connection client) {
        MdsSession session = find(client);
        return session != null && session.connection() == client;
    }

    /**
     * Returns the session with a connection's global id and cephx key, or null. The key is compared because monitors
     * with {@code auth_allow_insecure_global_id_reclaim} give any key the global id that it asks for.
     */
    private @Nullable MdsSession find(Connection client) {
        AuthenticatedPeer peer = client.authenticated();
        if (peer == null) {
            return null;
        }
        MdsSession session = byId.get(peer.globalId());
        return session != null && session.account.key.equals(peer.name().toString()) ? session : null;
    }

    /** Returns the open session of a client, or null. */
    @Nullable
    MdsSession open(long id) {
        MdsSession session = byId.get(id);
        return session != null && session.isOpen() ? session : null;
    }

    void load(Map<Bytes, Bytes> records) {
        records.forEach((key, record) -> byId.put(OmapTable.number(key), MdsSession.decode(factory, key, record)));
    }

    /** Returns the session of the client at the other end of a connection, or null if it has none. */
    @Nullable
    MdsSession of(Connection client) {
        MdsSession session = find(client);
        if (session != null && session.connection() != client && session.state() != MdsSession.State.EVICTING) {
            attach(session, client);
        }
        return session;
    }

    void renewAccess(Connection client) {
        MdsSession session = find(client);
        if (session != null && (session.connection() == client || session.connection() == null)) {
            attach(session, client);
        }
    }

    /**
     * Binds a session to a connection, and takes the permissions from its ticket. If they have changed, a kernel client
     * gets another OPEN message with the new auth caps.
     */
    private void attach(MdsSession session, Connection client) {
        ClientSession told = session.isOpen() && session.isKernel() ? opened(session) : null;
        session.attach(client, cluster.accessOf(client).withLinksIn(cache));
        if (told != null && !told.equals(opened(session))) {
            session.send(opened(session));
        }
    }

    CephxKeyResourceUsage accountOf(Connection client) {
        AuthenticatedPeer peer = requireNonNull(client.authenticated());
        MdsSession session = find(client);
        return session != null
                ? session.account
                : factory.accounts().of(peer.name().toString());
    }

    /** Evicts a client if its cephx key uses far more than its share of memory. */
    void evictIfOverdrawn(MdsSession session) {
        if (session.account.isOverdrawn() && session.state() != MdsSession.State.EVICTING) {
            evict(session, "whose key " + session.account.key + " uses too much memory", () -> {});
        }
    }

    void open(Connection client, ClientSession request) {
        AuthenticatedPeer peer = requireNonNull(client.authenticated());
        ClientPermissions access = cluster.accessOf(client);
        MdsSession earlier = byId.get(peer.globalId());
        String refusal = earlier != null && earlier.state() == MdsSession.State.EVICTING
                ? "blocklisted"
                : refusal(client, request, access);
        if (refusal != null) {
            cluster.audit().denied(client, () -> "session: " + refusal);
            cluster.logLimit()
                    .log(
                            peer.name().toString(),
                            cluster.log()::warn,
                            () -> "client session of " + peer.name() + " denied: " + CommandInvocation.shown(refusal));
            accountOf(client)
                    .send(
                            client,
                            new ClientSession(
                                    ClientSession.REJECT, 0, Instant.EPOCH, 0, Map.of("error_string", refusal), 0));
            return;
        }
        if (earlier != null) {
            end(List.of(earlier)); // The client has forgotten it.
        }
        Map<String, String> metadata = new TreeMap<>(request.metadata());
        metadata.put(MdsSession.ENTITY, peer.name().toString());
        MdsSession session = factory.create(peer.globalId(), client.peerAddrs().front(), metadata, request.features());
        session.attach(client, access.withLinksIn(cache));
        session.open(reactor.clock().nanoTime());
        byId.put(session.id, session);
        numbers.replenish(session);
        session.changed();
        session.dependOn(journal.openBatch());
        session.send(opened(session));
    }

    private @Nullable String refusal(Connection client, ClientSession request, ClientPermissions access) {
        Map<String, String> metadata = request.metadata();
        String root = metadata.getOrDefault("root", "/");
        long missing = (cluster.mdsMap().requiredClientFeatures() | ClientSession.REPLY_ENCODING) & ~request.features();
        if (cluster.mdsMap().has(MdsMap.REFUSE_CLIENT_SESSION)) {
            return "new sessions are not permitted, enable again via"
                    + " `ceph fs set <fs_name> refuse_client_session false`";
        } else if (isBlocklisted(client)) {
            return "blocklisted (blacklisted)";
        } else if (find(client)
                != byId.get(requireNonNull(client.authenticated()).globalId())) {
            return "the global id belongs to a session of another key";
        } else if (!hasOwnAddress(client)) {
            return "the address " + client.peerAddrs() + " does not name this client alone";
        } else if (!isAtStatedHost(client, access)) {
            return "the client states the address " + client.peerAddrs() + ", but connects from "
                    + client.socketAddr().host() + ": see mds_allow_translated_addresses";
        } else if (missing != 0) {
            return "missing required features '0x" + Long.toHexString(missing) + "'";
        } else if (MessageMemoryEstimator.of(metadata) > MAX_METADATA_BYTES) {
            return "the client's metadata is too large";
        } else if (accountOf(client).sessions().size() >= settings.limits().sessionsPerKey()) {
            return "the key has too many sessions";
        }
        return access.mayMount(root) ? null : "non-allowable root '" + root + "'";
    }

    /**
     * Returns whether the address that a client claims belongs to this client alone. An eviction blocklists that
     * address, so it must not match a whole host, an MDS daemon, or a client with another cephx key.
     */
    private boolean hasOwnAddress(Connection client) {
        EntityAddr stated = client.peerAddrs().front();
        CephxKeyResourceUsage account = accountOf(client);
        Stream<EntityAddr> others = Stream.concat(
                cluster.mdsMap().daemons().values().stream().flatMap(daemon -> daemon.addrs().list().stream()),
                byId.values().stream().filter(other -> other.account != account).map(other -> other.address));
        return stated.nonce() != 0
                && stated.ip() != null
                && others.noneMatch(other -> other.nonce() == stated.nonce()
                        && other.port() == stated.port()
                        && other.host().equals(stated.host()));
    }

    /**
     * Returns whether a client connects from the host in the address that it claims, or is allowed to be behind NAT.
     * Otherwise its eviction could blocklist a process on another host. NAT is never allowed for an address with a
     * port, which might be a daemon's.
     */
    private boolean isAtStatedHost(Connection client, ClientPermissions access) {
        EntityAddr stated = client.peerAddrs().front();
        return stated.host().equals(client.socketAddr().host())
                || stated.port() == 0 && (access.allowsAll() || settings.allowsTranslatedAddresses());
    }

    /** Closes the session of a client that has flushed everything. */
    void close(MdsSession session) {
        List.copyOf(session.caps().values()).forEach(coherence.caps()::release);
        dismiss(session);
    }

    /** Closes a session and tells the client. */
    void dismiss(MdsSession session) {
        end(List.of(session));
        session.dependOn(journal.openBatch());
        session.send(CLOSED);
    }

    /** Evicts a client that may still be running. Its caps go to other clients only after it is blocklisted. */
    void evict(MdsSession session, String why, Runnable then) {
        if (session.state() == MdsSession.State.CLOSED) {
            reactor.execute(then);
            return;
        }
        if (session.state() != MdsSession.State.EVICTING) {
            cluster.log().warn("evicting client " + session + ", " + why);
            session.beginEviction();
        }
        cluster.blocklist(session.address, () -> {
            if (session.state() != MdsSession.State.CLOSED) {
                endBlocklisted(session);
            }
            journal.sync(then);
        });
    }

    /**
     * Answers a reconnect outside a recovery, which the kernel sends after a connection reset that may have lost
     * messages. Evicts the client. If its cephx key has exceeded its rate of evictions, the client is only told to drop
     * its state, as in Ceph; its caps then last until it opens a new session or times out.
     */
    void refuseReconnect(MdsSession session) {
        if (takeReclaim(session.account)) {
            evict(session, "which reconnects outside a recovery", () -> {});
        } else {
            session.send(CLOSED);
        }
    }

    /** Ends the sessions of the clients that the OSD map blocklists. */
    void endBlocklisted() {
        endBlocklisted(null);
    }

    /**
     * Ends the sessions of the blocklisted clients.
     *
     * @param evicted a session that ends even if its blocklist entry has been removed again
     */
    private void endBlocklisted(@Nullable MdsSession evicted) {
        OsdMap map = cluster.osdMap();
        List<MdsSession> fenced = byId.values().stream()
                .filter(session -> session == evicted || map.isBlocklisted(session.address, session.socket()))
                .toList();
        if (!fenced.isEmpty()) {
            coherence.caps().raiseEpochBarrier(map.epoch());
            end(fenced);
            // The reset makes a client read the OSD map, and fail with ESHUTDOWN. After a CLOSE it would ask for a new
            // session, and fail with EPERM.
            fenced.stream().map(MdsSession::connection).filter(Objects::nonNull).forEach(Connection::close);
        }
    }

    /**
     * Sends CLOSE to a client that has no session. A blocklisted client gets it only for a reconnect or a close
     * request, and otherwise learns of its eviction from the OSD map.
     */
    void answerUnknown(Connection client, Message message) {
        boolean asks = message instanceof ClientReconnect
                || message instanceof ClientSession m && m.op() == ClientSession.REQUEST_CLOSE;
        if (asks || !isBlocklisted(client)) {
            accountOf(client).send(client, CLOSED);
        }
    }

    private boolean isBlocklisted(Connection client) {
        OsdMap map = cluster.osdMap();
        return client.peerAddrs().list().stream().anyMatch(stated -> map.isBlocklisted(stated, client.socketAddr()));
    }

    /**
     * Closes several sessions in one step, so that the inodes and file locks which they share are re-evaluated only
     * once.
     */
    private void end(List<MdsSession> sessions) {
        List<Cap> caps = new ArrayList<>();
        Set<Long> ids = new HashSet<>();
        for (MdsSession session : sessions) {
            if (session.state() != MdsSession.State.CLOSED) {
                session.close();
                byId.remove(session.id);
                journal.remove(MdsSession.tableOf(journal), OmapTable.key(session.id));
                caps.addAll(session.caps().values());
                ids.add(session.id);
            }
        }
        coherence.caps().remove(caps);
        coherence.locks().removeClients(ids);
    }

    /**
     * Handles a session reclaim: evicts the earlier instance of a restarted client, so that its caps and locks are
     * freed immediately.
     */
    void reclaim(MdsSession session, ClientReclaim request) {
        if (request.flags() == ClientReclaim.FINISH) {
            return;
        }
        MdsSession earlier = byId.values().stream()
                .filter(other -> other != session
                        && request.uuid().equals(other.metadata().get("uuid")))
                .min(Comparator.comparing(other -> other.account != session.account))
                .orElse(null);
        // Without the address, libcephfs reports that there was no such session.
        IntConsumer reply = errno -> session.send(new ClientReclaimReply(
                -errno,
                cluster.osdMap().epoch(),
                errno == 0 && earlier != null ? EntityAddrs.of(earlier.address) : EntityAddrs.NONE));
        if (request.flags() != ClientReclaim.RESET) {
            reply.accept(Errno.EOPNOTSUPP);
        } else if (earlier != null && !AcceptedClientMessage.mayReclaim(session, earlier)) {
            reply.accept(Errno.EPERM);
        } else if (earlier != null && !takeReclaim(session.account)) {
            reply.accept(Errno.EBUSY);
        } else {
            session.setUuid(CommandInvocation.shown(request.uuid()));
            if (earlier == null) {
                reply.accept(0);
            } else {
                evict(earlier, "because it has been restarted", () -> reply.accept(0));
            }
        }
    }

    private boolean takeReclaim(CephxKeyResourceUsage account) {
        long restoredAt =
                Math.max(account.reclaimsRestoredAtNanos(), reactor.clock().nanoTime()) + RECLAIM_NANOS;
        boolean granted = restoredAt - reactor.clock().nanoTime() <= RECLAIM_BURST * RECLAIM_NANOS;
        if (granted) {
            account.setReclaimsRestoredAtNanos(restoredAt);
            account.charge(1); // An account that uses nothing is forgotten.
            reactor.schedule(Duration.ofNanos(restoredAt - reactor.clock().nanoTime()), () -> account.charge(-1));
        }
        return granted;
    }
}
