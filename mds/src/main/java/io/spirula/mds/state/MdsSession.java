package io.spirula.mds.state;

import static java.util.Objects.requireNonNull;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.invariant.Invariant;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.message.Message;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.InlineData;
import io.spirula.common.message.mon.MdsMapMessage;
import io.spirula.common.monclient.AuditLog;
import io.spirula.common.msgr.Connection;
import io.spirula.common.types.EntityAddr;
import io.spirula.mds.store.Journal;
import io.spirula.mds.store.OmapTable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's session with an MDS rank. Messages to the client are sent in order, and are held back until the changes
 * that they reveal would survive a failover. A change survives if it is durable, or if this client made it and would
 * replay it.
 */
public final class MdsSession implements Journal.Journalable {
    /** The key in the metadata for the name with which the client has authenticated. */
    public static final String ENTITY = "entity_name";

    /** The number of finished requests and flushes that are remembered for a client that never confirms any. */
    private static final int MAX_COMPLETED = 20_000;

    /** The number of a client's first opens in a pool and namespace, among which its first read or write is assumed. */
    private static final int EARLY_OPENS = 32;

    private static final int COMPLETED_BYTES = 80;
    private static final int SESSION_BYTES = 4096;

    /** The states of a session. A session passes them in this order, and may skip some. */
    public enum State {
        /** Loaded from the session table after a failover; the client has not reconnected yet. */
        RECONNECTING,
        OPEN,
        /** The client is being evicted: its messages are ignored, but it keeps its caps until it is blocklisted. */
        EVICTING,
        CLOSED
    }

    private record QueuedMessage(long batch, Message message) {}

    public final long id;
    public final CephxKeyResourceUsage account;
    public final EntityAddr address;
    final PreallocatedInodes numbers = new PreallocatedInodes();

    private final Map<String, String> metadata;

    /** The completed requests by transaction id, each with the number of the inode that it created, or 0. */
    private final NavigableMap<Long, Long> completedRequests = new TreeMap<>();

    private final NavigableSet<Long> completedFlushes = new TreeSet<>();
    private final Map<Long, Cap> caps = new LinkedHashMap<>();

    /** The transaction ids of the requests that are in flight. */
    private final Set<Long> requests = new HashSet<>();

    private final Journal journal;
    private final AuditLog audit;
    private final ClientWorkQueue scheduler;
    private final long metadataBytes;
    private final Deque<QueuedMessage> outbox = new ArrayDeque<>();
    private final Deque<QueuedMessage> acknowledgements = new ArrayDeque<>();
    private State state = State.RECONNECTING;
    private long renewedAtNanos;
    private long features;
    private int epochBarrier;
    private @Nullable Connection connection;
    private @Nullable ClientPermissions access;
    private EntityAddr socket = EntityAddr.NONE;
    private long barrier;
    private long chargedBytes;
    private int mdsMapEpoch;
    private long savedIn;
    private boolean hasExpired;
    private long expiredIn;
    private FileLayout lastOpened = FileLayout.NONE;
    private long opensInNamespace;

    /** Creates the sessions of a rank. */
    public record Factory(Journal journal, AuditLog audit, ClientWorkQueue scheduler, CephxKeyUsageTable accounts) {
        /**
         * Creates a session in the state RECONNECTING.
         *
         * @param metadata the client's metadata, with the name of its cephx key as {@link MdsSession#ENTITY}
         */
        public MdsSession create(long id, EntityAddr address, Map<String, String> metadata, long features) {
            return new MdsSession(this, id, address, metadata, features);
        }
    }

    private MdsSession(Factory factory, long id, EntityAddr address, Map<String, String> metadata, long features) {
        this.features = features;
        journal = factory.journal;
        audit = factory.audit;
        scheduler = factory.scheduler;
        this.id = id;
        this.address = address;
        this.metadata = new TreeMap<>(metadata);
        metadataBytes = MessageMemoryEstimator.of(metadata);
        account = factory.accounts.of(metadata.getOrDefault(ENTITY, ""));
        account.sessions.add(this);
    }

    public State state() {
        return state;
    }

    private void enter(State next) {
        Invariant.check(next.compareTo(state) > 0, "a session never returns to a state", this);
        state = next;
    }

    /** Opens a session that is new, or whose client has reconnected. */
    public void open(long nowNanos) {
        enter(State.OPEN);
        renew(nowNanos);
    }

    /** Stops the service for a client that is about to be blocklisted. */
    public void beginEviction() {
        enter(State.EVICTING);
    }

    public void renew(long nowNanos) {
        renewedAtNanos = nowNanos;
    }

    public long renewedAtNanos() {
        return renewedAtNanos;
    }

    /** Returns the feature bits with which the client has opened the session. A reconnect does not repeat them. */
    public long features() {
        return features;
    }

    /** Returns the newest epoch barrier that the client was sent. */
    public int epochBarrier() {
        return epochBarrier;
    }

    public void setEpochBarrier(int epoch) {
        epochBarrier = epoch;
    }

    /** Returns a read-only view of the client's metadata. */
    public Map<String, String> metadata() {
        return Collections.unmodifiableMap(metadata);
    }

    /** Stores the id by which a later instance of the client can reclaim the session. */
    public void setUuid(String uuid) {
        metadata.put("uuid", uuid);
        changed();
    }

    /**
     * Returns whether an inode number is preallocated to this session, so that its client may replay a create with it.
     */
    public boolean hasReserved(long ino) {
        return numbers.contains(ino);
    }

    /** Returns a read-only view of the client's capabilities by inode number. */
    public Map<Long, Cap> caps() {
        return Collections.unmodifiableMap(caps);
    }

    /** Returns the client's capability on an inode, or null. */
    public @Nullable Cap capOn(long ino) {
        return caps.get(ino);
    }

    /** Adds a capability to the session and to its inode, and charges the key for it. */
    public Cap addCap(Inode inode, long capId, int bits, boolean writable) {
        Invariant.check(state != State.CLOSED, "a closed session gets no capability", this);
        var cap = new Cap(this, inode, capId, bits, writable);
        Invariant.check(caps.put(inode.ino, cap) == null, "a session has one capability on an inode", inode);
        inode.addCap(cap);
        InodeMemoryCharge.add(cap);
        return cap;
    }

    /** Undoes {@link #addCap}. */
    public void removeCap(Cap cap) {
        Invariant.check(caps.remove(cap.inode.ino, cap), "a capability ends once", cap.inode);
        cap.inode.removeCap(cap);
        InodeMemoryCharge.remove(cap);
    }

    /** Records that a request is in flight. Returns false if it is already. */
    public boolean beginRequest(long tid) {
        return requests.add(tid);
    }

    public void endRequest(long tid) {
        Invariant.check(requests.remove(tid), "a request ends once", this);
    }

    public int requestCount() {
        return requests.size();
    }

    /**
     * Looks up a completed request. Returns the inode that it created, 0 if it created none, or null if it is not known
     * as completed.
     */
    public @Nullable Long completedRequest(long tid) {
        return completedRequests.get(tid);
    }

    /** Journals a request as completed, so that resending it has no effect. */
    public void completeRequest(long tid, long createdIno) {
        completedRequests.put(tid, createdIno);
        changed();
    }

    /** Forgets the completed requests below a transaction id, whose replies the client has received. */
    public void trimCompletedRequests(long oldestTid) {
        completedRequests.headMap(oldestTid).clear();
        weigh();
    }

    public int completedRequestCount() {
        return completedRequests.size();
    }

    public boolean hasCompletedFlush(long tid) {
        return completedFlushes.contains(tid);
    }

    /** Journals a cap flush as applied, so that resending it has no effect. */
    public void completeFlush(long tid) {
        completedFlushes.add(tid);
        changed();
    }

    /** Forgets the flushes before a transaction id, whose acknowledgements the client has. */
    public void trimCompletedFlushes(long oldestTid) {
        completedFlushes.headSet(oldestTid).clear();
    }

    public int completedFlushCount() {
        return completedFlushes.size();
    }

    /** Updates the memory that the session itself charges to its cephx key. */
    private void weigh() {
        long bytes = state == State.CLOSED ? 0 : SESSION_BYTES + metadataBytes + COMPLETED_BYTES * completed();
        account.charge(bytes - chargedBytes);
        chargedBytes = bytes;
    }

    private long completed() {
        return (long) completedRequests.size() + completedFlushes.size();
    }

    /** Ends the session, and frees its memory: inodes and leases may refer to it for a long time. */
    public void close() {
        enter(State.CLOSED);
        account.sessions.remove(this);
        metadata.clear();
        completedRequests.clear();
        completedFlushes.clear();
        weigh();
    }

    public static OmapTable tableOf(Journal journal) {
        return new OmapTable(OmapTable.Kind.SESSIONS, journal.rank());
    }

    public void attach(Connection link, ClientPermissions permissions) {
        connection = link;
        access = permissions;
        socket = link.isConnected() ? link.socketAddr() : socket;
    }

    /**
     * Returns the socket address from which the client has last connected, which may differ from the address that it
     * states.
     */
    public EntityAddr socket() {
        return socket;
    }

    public @Nullable Connection connection() {
        return connection;
    }

    /** Returns the permissions of a client that has connected. */
    public ClientPermissions access() {
        return requireNonNull(access);
    }

    /** Writes a line about a denied message to the audit log. */
    public void denied(Supplier<String> what) {
        audit.denied(requireNonNull(connection), what);
    }

    /** Returns a file's inline data for a message to the client, or omits it if the client may not read the file. */
    public InlineData inlineDataOf(Inode inode, InodeAttributes attributes) {
        boolean shown = attributes.inline().data().isEmpty() || inode.maxSizeOf(id) != 0 || access().mayReadData(inode);
        return shown ? attributes.inline() : InlineData.OMITTED;
    }

    /**
     * Counts the opening of a file, and returns whether the client may check its permissions at the OSDs with that
     * file. Before its first read or write in a pool and namespace, a client creates the file's first object for that
     * purpose. Source: Client::check_pool_perm in Ceph.
     */
    public boolean countEarlyOpen(FileLayout layout) {
        if (layout.pool() != lastOpened.pool() || !layout.namespace().equals(lastOpened.namespace())) {
            lastOpened = layout;
            opensInNamespace = 0;
        }
        return opensInNamespace++ < EARLY_OPENS;
    }

    /** Returns whether the client is that of the Linux kernel. */
    public boolean isKernel() {
        return metadata.containsKey("kernel_version");
    }

    public boolean isOpen() {
        return state == State.OPEN;
    }

    /**
     * Returns the session timeout. A client such as an NFS server may ask for a longer one than the file system's, up
     * to the autoclose time.
     */
    public Duration timeout(MdsMap settings) {
        String asked = metadata.get("timeout");
        long usual = settings.sessionTimeoutSeconds();
        long most = settings.sessionAutocloseSeconds();
        boolean isValid = asked != null && asked.matches("\\d{1,9}");
        return Duration.ofSeconds(isValid ? Math.max(usual, Math.min(Long.parseLong(asked), most)) : usual);
    }

    /**
     * Returns whether the MDS has ever taken caps from this client without an acknowledgement, because the session had
     * timed out.
     */
    public boolean hasExpired() {
        return hasExpired;
    }

    /**
     * Journals that the session has timed out, so that the MDS may take the client's caps without an acknowledgement.
     * Returns whether that record is durable yet.
     */
    public boolean expire() {
        if (!hasExpired) {
            hasExpired = true;
            changed();
            expiredIn = journal.openBatch();
            journal.hurry(expiredIn);
        }
        return journal.isDurable(expiredIn);
    }

    /** Delays all further messages to the client until a journal batch is durable. */
    public void dependOn(long batch) {
        barrier = Math.max(barrier, batch);
    }

    /**
     * Delays all further messages to the client until an inode's last change is durable, unless this client made that
     * change and would replay it.
     */
    public void observe(Inode inode) {
        if (inode.changedBy != this) {
            dependOn(inode.changedIn());
        }
    }

    public boolean isHeldBack() {
        return !journal.isDurable(barrier);
    }

    public void send(Message message) {
        if (outbox.isEmpty() && !isHeldBack()) {
            transmit(message);
            return;
        }
        boolean awaited = !outbox.isEmpty() && outbox.getLast().batch == barrier;
        enqueue(outbox, barrier, message);
        if (!awaited) {
            journal.hurry(barrier);
            journal.whenDurable(barrier, this::drain);
        }
    }

    /** Sends a message that refers to another rank, preceded by the current MDS map if the client lacks it. */
    public void sendAfterMap(RankClusterAccess cluster, Message message) {
        if (mdsMapEpoch != cluster.mdsMap().epoch()) {
            mdsMapEpoch = cluster.mdsMap().epoch();
            send(MdsMapMessage.of(cluster.osdMap().fsid(), cluster.mdsMap().forClients()));
        }
        send(message);
    }

    /**
     * Sends the acknowledgement of a cap flush when all changes so far are durable. Acknowledgements keep their order,
     * because libcephfs forgets a flush that a later one overtakes, and counts its caps as dirty forever.
     *
     * @param holdsBack whether all later messages have to wait for it
     */
    public void acknowledge(Message acknowledgement, boolean holdsBack) {
        long batch = journal.newestBatch();
        enqueue(acknowledgements, batch, acknowledgement);
        if (holdsBack) {
            dependOn(batch);
            sendAcknowledgements(batch);
        } else {
            journal.whenDurable(batch, () -> sendAcknowledgements(batch));
        }
    }

    /** Makes the pending acknowledgements of cap flushes precede all later messages. */
    public void sendAcknowledgementsNext() {
        if (!acknowledgements.isEmpty()) {
            dependOn(acknowledgements.getLast().batch);
            sendAcknowledgements(barrier);
        }
    }

    private void sendAcknowledgements(long lastBatch) {
        while (!acknowledgements.isEmpty() && acknowledgements.getFirst().batch <= lastBatch) {
            send(dequeue(acknowledgements));
        }
    }

    private void drain() {
        while (!outbox.isEmpty() && journal.isDurable(outbox.getFirst().batch)) {
            transmit(dequeue(outbox));
        }
    }

    private void enqueue(Deque<QueuedMessage> queue, long batch, Message message) {
        queue.add(new QueuedMessage(batch, message));
        account.countQueued(message, 1);
    }

    private Message dequeue(Deque<QueuedMessage> queue) {
        Message message = queue.removeFirst().message;
        account.countQueued(message, -1);
        return message;
    }

    private void transmit(Message message) {
        if (connection != null) {
            account.send(connection, message);
        }
    }

    /** Marks the session dirty, so that the open journal batch stores it. */
    public void changed() {
        if (completedRequests.size() > MAX_COMPLETED) {
            completedRequests.pollFirstEntry();
        }
        if (completedFlushes.size() > MAX_COMPLETED) {
            completedFlushes.pollFirst();
        }
        weigh();
        if (savedIn != journal.openBatch()) {
            long recordBytes = metadataBytes / 4 + 16 * completed();
            journal.expect(recordBytes);
            scheduler.spend(recordBytes);
            savedIn = journal.openBatch();
            journal.saveLater(this);
        }
    }

    @Override
    public void save(Journal into) {
        if (state != State.CLOSED) {
            Encoder record = new Encoder().struct(4, 4, this::encode);
            into.put(tableOf(into), OmapTable.key(id), record.toBytes());
        }
    }

    private void encode(Encoder out) {
        out.put(EntityAddr.CODEC, address).map(metadata, (k, o) -> o.string(k), (v, o) -> o.string(v));
        out.map(completedRequests, (tid, o) -> o.u64(tid), (ino, o) -> o.u64(ino));
        out.list(completedFlushes, (tid, o) -> o.u64(tid)).bool(hasExpired).u64(features);
        numbers.encode(out);
    }

    public static MdsSession decode(Factory factory, Bytes key, Bytes record) {
        return new Decoder(record).struct(4, (in, version) -> {
            var session = factory.create(
                    OmapTable.number(key), in.get(EntityAddr.CODEC), in.map(Decoder::string, Decoder::string), 0);
            session.completedRequests.putAll(in.map(Decoder::u64, Decoder::u64));
            session.completedFlushes.addAll(in.list(Decoder::u64));
            session.hasExpired = in.bool();
            session.features = in.u64();
            session.numbers.decode(in);
            session.weigh();
            return session;
        });
    }

    /** Returns the name by which operators know the client. */
    @Override
    public String toString() {
        String user = account.key.substring(account.key.indexOf('.') + 1);
        String host = metadata.getOrDefault("hostname", "client") + (user.equals("admin") ? "" : ":" + user);
        return CommandInvocation.shown(host) + " (" + id + ")";
    }
}
