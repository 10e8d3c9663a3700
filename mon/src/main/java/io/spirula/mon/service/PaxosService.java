package io.spirula.mon.service;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import org.jspecify.annotations.Nullable;

/**
 * A service whose data has versions that Paxos commits, such as a cluster map. Changes are collected in a pending
 * state, which {@link PaxosProposalQueue} commits as the next version. After every commit, a new pending state is
 * created. Ceph: PaxosService.
 */
public abstract class PaxosService {
    public static final String FIRST_COMMITTED = "first_committed";
    public static final String LAST_COMMITTED = "last_committed";

    private final String prefix;
    private final KeyValueStore store;
    private @Nullable PaxosProposalQueue proposals;
    private boolean dirty;
    private boolean loaded;
    private long firstCommitted;
    private long lastCommitted;

    protected PaxosService(String prefix, KeyValueStore store) {
        this.prefix = prefix;
        this.store = store;
    }

    final void attach(PaxosProposalQueue to) {
        proposals = to;
    }

    /** Reads the newest version from the store. */
    protected abstract void updateFromPaxos(long version);

    /** Creates an empty pending state on top of the newest version. */
    protected abstract void createPending();

    /** Writes the pending state as the given version. The caller writes {@link #LAST_COMMITTED}. */
    protected abstract void encodePending(StoreTransaction transaction, long version);

    /** Creates the first version of a new cluster in the pending state. Unless overridden, that version is empty. */
    protected void createInitial() {
        propose();
    }

    /** Called after a commit, when this service has been read again. Notifies subscribers. */
    protected void afterCommit() {}

    /** Does the service's periodic work. The monitor calls it at regular intervals. */
    public void tick() {}

    /** Returns the minimum number of versions to keep. Older versions are removed. */
    protected long versionsKept() {
        return 500;
    }

    /** Returns the oldest version that must remain if those before {@code wanted} are due to be trimmed. */
    protected long trimFloor(long wanted) {
        return wanted;
    }

    /** Returns whether the pending state is so large that further requests must wait for the next version. */
    protected boolean isFull() {
        return false;
    }

    /** Returns how much longer the pending state collects changes. It is proposed if the result is not positive. */
    protected long proposalDelayNanos() {
        return 0;
    }

    /** Removes the data of one version from the store. */
    protected void eraseVersion(StoreTransaction transaction, long version) {
        transaction.erase(prefix, Long.toString(version));
    }

    /**
     * Requests a commit of the pending state. Must be called before the state is changed, because it throws a
     * CommandException if changes are not allowed.
     */
    protected final void propose() {
        if (proposals != null) {
            proposals.throwIfClosed();
            proposals.request();
        }
        dirty = true;
    }

    /**
     * Requests a commit of the pending state together with other changes, or after a short time. See {@link #propose}.
     */
    protected final void proposeSoon() {
        if (proposals != null) {
            proposals.throwIfClosed();
            proposals.requestSoon();
        }
        dirty = true;
    }

    public final boolean isDirty() {
        return dirty;
    }

    /** Returns whether there is no committed version yet. */
    public final boolean isNew() {
        return lastCommitted == 0;
    }

    public final long firstCommitted() {
        return firstCommitted;
    }

    public final long version() {
        return lastCommitted;
    }

    public final String prefix() {
        return prefix;
    }

    protected final KeyValueStore store() {
        return store;
    }

    protected final @Nullable Bytes stored(String key) {
        return store.get(prefix, key);
    }

    protected final <T> @Nullable T stored(String key, Codec<T> codec) {
        Bytes value = stored(key);
        return value == null ? null : codec.fromBytes(value);
    }

    /** Discards the pending state. */
    public void forget() {
        dirty = false;
        createPending();
    }

    /** Reads the committed data. Returns whether there was a new version. */
    final boolean refresh() {
        long newest = store.number(prefix, LAST_COMMITTED);
        firstCommitted = store.number(prefix, FIRST_COMMITTED);
        if (loaded && newest == lastCommitted) {
            return false;
        }
        loaded = true;
        lastCommitted = newest;
        if (newest > 0) {
            updateFromPaxos(newest);
        }
        createPending();
        return true;
    }

    /** Adds the pending state as the next version to a transaction, and removes old versions. */
    final void encodeInto(StoreTransaction transaction) {
        dirty = false;
        long version = lastCommitted + 1;
        encodePending(transaction, version);
        transaction.put(prefix, LAST_COMMITTED, version);
        if (firstCommitted == 0) {
            transaction.put(prefix, FIRST_COMMITTED, version);
        }
        trim(transaction);
    }

    private void trim(StoreTransaction transaction) {
        long end = trimFloor(Math.min(lastCommitted - versionsKept(), firstCommitted + 100));
        if (firstCommitted == 0 || end <= firstCommitted) {
            return;
        }
        for (long v = firstCommitted; v < end; v++) {
            eraseVersion(transaction, v);
        }
        transaction.put(prefix, FIRST_COMMITTED, end);
    }
}
