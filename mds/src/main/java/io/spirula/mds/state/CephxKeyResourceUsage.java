package io.spirula.mds.state;

import io.spirula.common.invariant.Invariant;
import io.spirula.common.message.Message;
import io.spirula.common.message.cephfs.ClientCaps;
import io.spirula.common.msgr.Connection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The resources that all sessions of one cephx key use. Its memory consists of the inodes that its capabilities keep in
 * the cache, its sessions with their unsent messages, and its items in the purge queue.
 */
public final class CephxKeyResourceUsage {
    /**
     * A session with fewer caps than this may still start requests when its cephx key is slightly over its share of the
     * MDS's memory.
     */
    private static final int FEW_CAPS = 1000;

    /** The bytes of unacknowledged messages up to which a connection is not charged to its cephx key. */
    public static final int FREE_UNDELIVERED_BYTES = 32 << 10;

    /**
     * The number of ticks for which unacknowledged messages may overdraw a cephx key. A migration, a snapshot or a
     * failover sends a client a message for each of its caps at once.
     */
    private static final int BACKLOG_TICKS = 10;

    public final String key;
    final Set<MdsSession> sessions = new LinkedHashSet<>();
    final CephxKeyUsageTable accounts;
    ClientWorkQueue.@Nullable Share work;
    long usedBytes;

    private final Map<Connection, Long> undelivered = new LinkedHashMap<>();
    private long undeliveredBytes;
    private long queuedCapBytes;
    private int overdrawnTicks;
    private long requestBytes;
    private int leaseCount;
    private int lockCount;
    private long reclaimsRestoredAtNanos = Long.MIN_VALUE;

    CephxKeyResourceUsage(CephxKeyUsageTable accounts, String key) {
        this.accounts = accounts;
        this.key = key;
    }

    /** Returns a read-only view of the cephx key's sessions. */
    public Set<MdsSession> sessions() {
        return Collections.unmodifiableSet(sessions);
    }

    /** Returns the memory in bytes of this cephx key's requests in flight. */
    public long requestBytes() {
        return requestBytes;
    }

    public void addRequestBytes(long added) {
        requestBytes += added;
        Invariant.check(requestBytes >= 0, "a request is refunded once", key);
    }

    public int leaseCount() {
        return leaseCount;
    }

    public void addLeases(int added) {
        leaseCount += added;
        Invariant.check(leaseCount >= 0, "a lease ends once", key);
    }

    public int lockCount() {
        return lockCount;
    }

    public void addLocks(int added) {
        lockCount += added;
        Invariant.check(lockCount >= 0, "a file lock ends once", key);
    }

    /**
     * Returns the state of this cephx key's rate limit on session reclaims: the time at which the key may again make a
     * full burst of them.
     */
    public long reclaimsRestoredAtNanos() {
        return reclaimsRestoredAtNanos;
    }

    public void setReclaimsRestoredAtNanos(long nanos) {
        reclaimsRestoredAtNanos = nanos;
    }

    /** Charges memory other than that of inodes to this cephx key. A negative size refunds it. */
    public void charge(long bytes) {
        usedBytes += bytes;
        accounts.otherBytes += bytes;
    }

    /**
     * Charges or refunds the memory of a message that waits for the journal.
     *
     * @param sign 1 if the message begins to wait, or -1
     */
    void countQueued(Message message, int sign) {
        long bytes = sign * MessageMemoryEstimator.of(message);
        charge(bytes);
        if (message instanceof ClientCaps m && m.op() != ClientCaps.FLUSH_ACK && m.op() != ClientCaps.FLUSHSNAP_ACK) {
            queuedCapBytes += bytes;
        }
    }

    /**
     * Sends a message, and charges its memory to this cephx key until the client has acknowledged it, even after its
     * session has ended.
     */
    public void send(Connection client, Message message) {
        client.send(message);
        weigh(client);
    }

    /**
     * Charges this cephx key for the messages that a client has not acknowledged yet. Closes the connection if this
     * backlog is large and the key has used far too much memory for a while, or all keys together endanger the heap.
     */
    private void weigh(Connection client) {
        long bytes = client.undeliveredBytes();
        if (bytes > FREE_UNDELIVERED_BYTES) {
            countUndelivered(bytes - Objects.requireNonNullElse(undelivered.put(client, bytes), 0L));
            boolean endangersHeap =
                    accounts.usedBytes() > accounts.poolBytes * 3 / 2 && undeliveredBytes > accounts.poolBytes / 64;
            if (!endangersHeap && !(overdrawnTicks >= BACKLOG_TICKS && isOverdrawnWithout(0))) {
                return;
            }
            client.close();
        }
        countUndelivered(-Objects.requireNonNullElse(undelivered.remove(client), 0L));
    }

    private void countUndelivered(long bytes) {
        undeliveredBytes += bytes;
        charge(bytes);
    }

    void tick() {
        List.copyOf(undelivered.keySet()).forEach(this::weigh);
        overdrawnTicks = isOverdrawnWithout(0) ? overdrawnTicks + 1 : 0;
    }

    public long usedBytes() {
        return usedBytes;
    }

    /**
     * Returns the bytes of MDS memory that this cephx key may use: two thirds of what the other keys leave free, but at
     * least a small reserve.
     */
    private long shareBytes() {
        long pool = accounts.poolBytes;
        long all = accounts.usedBytes();
        long reserve = all < pool * 5 / 4 ? pool / 16 : pool / 1024;
        return Math.max(reserve, (pool - (all - usedBytes)) * 2 / 3);
    }

    /**
     * Returns the fraction of their caps that this cephx key's clients should release to get down to 75 % of its memory
     * share.
     */
    public double excess() {
        return Math.max(0, 1 - 0.75 * shareBytes() / Math.max(1, usedBytes));
    }

    public boolean isFull() {
        return usedBytes > shareBytes();
    }

    /**
     * Returns whether a session may start requests within its cephx key's memory share. A session with few caps may
     * exceed the share slightly, so that one large client does not block it.
     */
    public boolean hasRoomFor(MdsSession session) {
        return !isFull() || session.caps().size() < FEW_CAPS && usedBytes < shareBytes() * 9 / 8;
    }

    /**
     * Returns whether this cephx key's caps may migrate to this rank. The limit is well below that of
     * {@link #isOverdrawn}, because the clients have no say in an import, and must not be evicted for it.
     */
    public boolean hasRoomForImport() {
        return !isFull() || accounts.usedBytes() <= accounts.poolBytes;
    }

    /**
     * Returns whether this cephx key is so far over its share of the MDS's memory that its clients must be evicted.
     * Requests wait long before that point, so only messages that cannot be refused, such as cap flushes, can cause
     * this. Unacknowledged messages do not count, because {@link #weigh} limits them. Neither do the grants and
     * revocations that wait for the journal, as after an import or a failover, unless they endanger the heap.
     */
    public boolean isOverdrawn() {
        return isOverdrawnWithout(undeliveredBytes + Math.min(queuedCapBytes, accounts.poolBytes * 3 / 8));
    }

    private boolean isOverdrawnWithout(long ignoredBytes) {
        return usedBytes - ignoredBytes > Math.max(shareBytes(), accounts.poolBytes / 2)
                && accounts.usedBytes() - ignoredBytes > accounts.poolBytes * 9 / 8;
    }

    boolean isIdle() {
        return sessions.isEmpty()
                && usedBytes == 0
                && requestBytes == 0
                && leaseCount == 0
                && (work == null || work.isIdle());
    }
}
