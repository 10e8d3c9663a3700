package io.spirula.mon.quorum;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.quorum.MonSync;
import io.spirula.common.msgr.Connection;
import io.spirula.common.timer.SingleTaskTimer;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import io.spirula.mon.paxos.PaxosDriver;
import io.spirula.mon.paxos.PersistentPaxosState;
import io.spirula.mon.store.AsyncStoreCommitter;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the whole store of one monitor to another that is too far behind. Ceph: Monitor::sync_start and handle_sync_*.
 *
 * <p>The source continues to commit during the copy, so the copied keys are from different times. Therefore the Paxos
 * transactions that are committed meanwhile are copied, too, and are replayed in order at the end. They only set and
 * erase keys, so replaying them makes the copy equal to the source. The receiver's store is marked as incomplete during
 * the copy. A marked store is never used, and an interrupted copy starts again. Keys that belong to a single monitor,
 * about its elections and its promises in Paxos, are not copied.
 */
public final class StoreSync {
    private static final Logger LOG = LoggerFactory.getLogger(StoreSync.class);
    private static final String PREFIX = "mon_sync";
    private static final String IN_SYNC = "in_sync";
    private static final String FORCE_SYNC = "force_sync";
    private static final Set<String> OWN = Set.of(PREFIX, "monitor", "mkfs", "spirula_mon_store");
    /** The limits of one store sync chunk. Ceph: mon_sync_max_payload_size and mon_sync_max_payload_keys. */
    private static final int CHUNK_BYTES = 1 << 20;

    private static final int CHUNK_KEYS = 2_000;
    private static final int MAX_READERS = 16;
    /**
     * The time for which a store sync waits for an answer before it gives up on the source monitor. A timeout is needed
     * because a failed host, unlike a failed process, does not refuse connections.
     */
    private static final Duration SOURCE_SILENCE = Duration.ofSeconds(10);

    /** A monitor that copies this monitor's store. */
    private static final class SyncRequester {
        private final Connection to;
        private String prefix = "";
        private String key = "";
        private long sentVersion;
        private long deadlineNanos;

        SyncRequester(Connection to, long version) {
            this.to = to;
            sentVersion = version;
        }
    }

    private record SyncInProgress(Connection from, long sinceNanos, long cookie, long startVersion) {}

    private final KeyValueStore store;
    private final AsyncStoreCommitter committer;
    private final Reactor reactor;
    private final RandomGenerator random;
    private final PaxosDriver paxos;
    private final Runnable whenCopied;
    private final Consumer<String> whenFailed;
    private final Duration timeout;
    private final Map<Long, SyncRequester> readers = new TreeMap<>();
    private @Nullable SyncInProgress copying;
    private final SingleTaskTimer timer;

    public StoreSync(
            KeyValueStore store,
            AsyncStoreCommitter committer,
            Reactor reactor,
            RandomGenerator random,
            PaxosDriver paxos,
            Runnable whenCopied,
            Consumer<String> whenFailed,
            Duration timeout) {
        this.store = store;
        this.committer = committer;
        this.reactor = reactor;
        timer = new SingleTaskTimer(reactor);
        this.random = random;
        this.paxos = paxos;
        this.whenCopied = whenCopied;
        this.whenFailed = whenFailed;
        this.timeout = timeout;
    }

    /** Returns whether a store is an incomplete copy, whose contents must not be used. */
    public static boolean isUnfinished(KeyValueStore store) {
        return store.get(PREFIX, IN_SYNC) != null;
    }

    /** Returns whether an operator has asked that the store be replaced at the monitor's next start. */
    public static boolean isForced(KeyValueStore store) {
        return store.get(PREFIX, FORCE_SYNC) != null;
    }

    /** Returns the transaction that sets or clears the mark of {@link #isForced}. */
    static StoreTransaction forcing(boolean forced) {
        StoreTransaction change = new StoreTransaction();
        return forced ? change.put(PREFIX, FORCE_SYNC, 1) : change.erase(PREFIX, FORCE_SYNC);
    }

    /**
     * Returns whether a store key is local to one monitor, such as its election epoch or Paxos promise, and is
     * therefore not synchronized.
     */
    public static boolean isOwn(String prefix, String key) {
        return OWN.contains(prefix) || PersistentPaxosState.isOwnPromise(prefix, key);
    }

    // ---- the receiving monitor

    /**
     * Erases this monitor's store and starts a full sync from another monitor.
     *
     * @param kept the data needed to restart after an interruption; it is written together with the {@code in_sync}
     *     marker
     */
    public void start(Connection from, StoreTransaction kept) {
        cancel();
        LOG.info("synchronizing the store from the monitor at {}", from.peerAddrs());
        copying = new SyncInProgress(from, reactor.clock().nanoTime(), 0, 0);
        readers.clear(); // The source must have all data that is erased here.
        rearm();
        committer.commit(kept.put(PREFIX, IN_SYNC, 1), () -> {
            if (copying != null && copying.from == from && copying.cookie == 0) {
                erase(from);
            }
        });
    }

    private void erase(Connection from) {
        StoreTransaction erasing = new StoreTransaction();
        store.scanAll("", "", (prefix, key, value) -> {
            if (!isOwn(prefix, key)) {
                erasing.erase(prefix, key);
            }
            return true;
        });
        committer.commit(erasing, () -> {
            if (copying != null && copying.from == from && copying.cookie == 0) {
                from.send(message(MonSync.GET_COOKIE_FULL, 0, 0, Bytes.EMPTY));
            }
        });
    }

    /** Cancels the store sync. The store remains marked as incomplete. */
    public void cancel() {
        copying = null;
        timer.cancel();
    }

    /**
     * Sends a keepalive to the sync provider. This monitor only waits for chunks, so nothing else would detect a broken
     * link.
     */
    public void ping() {
        SyncInProgress c = copying;
        if (c == null) {
            return;
        }
        long silence = reactor.clock().nanoTime() - Math.max(c.from.lastKeepaliveAckNanos(), c.sinceNanos);
        if (silence > SOURCE_SILENCE.toNanos()) {
            fail("the other monitor does not answer");
        } else {
            c.from.sendKeepalive();
        }
    }

    /**
     * Fails the store sync if the given connection led to the monitor that provides the store. That monitor's process
     * has ended or restarted, so it cannot continue the sync.
     */
    public void lost(Connection connection) {
        if (copying != null && copying.from == connection) {
            fail("the other monitor's process has ended");
        }
    }

    private void rearm() {
        timer.set(timeout, () -> fail("no message from the other monitor for " + timeout));
    }

    private void fail(String why) {
        cancel();
        whenFailed.accept(why);
    }

    private static MonSync message(int op, long cookie, long lastCommitted, Bytes chunk) {
        return new MonSync(op, cookie, lastCommitted, "", "", chunk, new EntityId(EntityType.MON, -1), EntityAddr.NONE);
    }

    private void chunk(SyncInProgress c, MonSync m) {
        rearm();
        boolean last = m.op() == MonSync.LAST_CHUNK;
        StoreTransaction t = m.chunk().isEmpty() ? new StoreTransaction() : StoreTransaction.CODEC.fromBytes(m.chunk());
        committer.commit(t, () -> {
            if (copying != c) {
                return;
            }
            if (last) {
                finish(c, m.lastCommitted());
            } else {
                c.from.send(message(MonSync.GET_CHUNK, c.cookie, 0, Bytes.EMPTY));
            }
        });
    }

    private void finish(SyncInProgress c, long lastCommitted) {
        StoreTransaction t = new StoreTransaction();
        for (long v = c.startVersion + 1; v <= lastCommitted; v++) {
            Bytes value = store.get(PersistentPaxosState.PREFIX, Long.toString(v));
            if (value == null) {
                fail("version " + v + " was not sent");
                return;
            }
            t.append(StoreTransaction.CODEC.fromBytes(value));
        }
        t.put(PersistentPaxosState.PREFIX, PersistentPaxosState.LAST_COMMITTED, lastCommitted);
        t.erase(PREFIX, IN_SYNC).erase(PREFIX, FORCE_SYNC);
        committer.commit(t, () -> {
            if (copying == c) {
                cancel();
                LOG.info("the store is synchronized up to version {}", lastCommitted);
                whenCopied.run();
            }
        });
    }

    // ---- the source

    private void cookie(Connection to) {
        long now = reactor.clock().nanoTime();
        readers.values().removeIf(r -> r.to == to || r.deadlineNanos - now < 0);
        if (readers.size() >= MAX_READERS || copying != null || isUnfinished(store)) {
            to.send(message(MonSync.NO_COOKIE, 0, 0, Bytes.EMPTY));
            return;
        }
        long cookie = random.nextLong(1, Long.MAX_VALUE);
        SyncRequester reader = new SyncRequester(to, paxos.lastCommitted());
        reader.deadlineNanos = now + timeout.toNanos();
        readers.put(cookie, reader);
        to.send(message(MonSync.COOKIE, cookie, paxos.lastCommitted(), Bytes.EMPTY));
    }

    private void nextChunk(Connection to, long cookie) {
        SyncRequester reader = readers.get(cookie);
        if (reader == null || reader.to != to) {
            to.send(message(MonSync.NO_COOKIE, cookie, 0, Bytes.EMPTY));
            return;
        }
        reader.deadlineNanos = reactor.clock().nanoTime() + timeout.toNanos();
        StoreTransaction t = new StoreTransaction();
        while (reader.sentVersion < paxos.lastCommitted()) {
            Bytes value = store.get(PersistentPaxosState.PREFIX, Long.toString(++reader.sentVersion));
            if (value != null) {
                t.put(PersistentPaxosState.PREFIX, Long.toString(reader.sentVersion), value);
            }
        }
        boolean more = scanInto(reader, t);
        if (!more) {
            readers.remove(cookie);
        }
        to.send(message(
                more ? MonSync.CHUNK : MonSync.LAST_CHUNK,
                cookie,
                reader.sentVersion,
                StoreTransaction.CODEC.toBytes(t)));
    }

    private static boolean isFull(StoreTransaction t, long bytes) {
        return bytes >= CHUNK_BYTES || t.changes().size() >= CHUNK_KEYS;
    }

    /** Adds the next store keys to a sync chunk. Returns true if more keys remain. */
    private boolean scanInto(SyncRequester reader, StoreTransaction t) {
        long[] bytes = {0};
        boolean[] more = {false};
        store.scanAll(reader.prefix, reader.key, (prefix, key, value) -> {
            if (isFull(t, bytes[0])) {
                reader.prefix = prefix;
                reader.key = key;
                more[0] = true;
                return false;
            }
            if (!isOwn(prefix, key)) {
                t.put(prefix, key, value);
                bytes[0] += prefix.length() + key.length() + value.size();
            }
            return true;
        });
        return more[0];
    }

    // ---- both

    public void receive(Connection connection, MonSync m) {
        switch (m.op()) {
            case MonSync.GET_COOKIE_FULL, MonSync.GET_COOKIE_RECENT -> cookie(connection);
            case MonSync.GET_CHUNK -> nextChunk(connection, m.cookie());
            default -> {
                SyncInProgress c = copying;
                if (c != null && c.from == connection) {
                    received(c, m);
                }
            }
        }
    }

    private void received(SyncInProgress c, MonSync m) {
        switch (m.op()) {
            case MonSync.COOKIE -> {
                if (c.cookie == 0) {
                    copying = new SyncInProgress(c.from, c.sinceNanos, m.cookie(), m.lastCommitted());
                    rearm();
                    c.from.send(message(MonSync.GET_CHUNK, m.cookie(), 0, Bytes.EMPTY));
                }
            }
            case MonSync.CHUNK, MonSync.LAST_CHUNK -> {
                if (m.cookie() == c.cookie) {
                    chunk(c, m);
                }
            }
            case MonSync.NO_COOKIE -> fail("the other monitor cannot send its store now");
            default -> {}
        }
    }
}
