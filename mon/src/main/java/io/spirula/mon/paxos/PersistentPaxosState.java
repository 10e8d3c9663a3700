package io.spirula.mon.paxos;

import io.spirula.common.encoding.Bytes;
import io.spirula.mon.store.KeyValueStore;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of a member of the quorum. Key names follow Ceph's monitor store.
 *
 * @param acceptedPn the highest proposal number that this member has accepted
 * @param lastPn the highest proposal number that this member has created
 * @param uncommitted an accepted value that may or may not have been committed
 */
public record PersistentPaxosState(
        long firstCommitted,
        long lastCommitted,
        long acceptedPn,
        long lastPn,
        @Nullable UncommittedValue uncommitted) {
    public static final String PREFIX = "paxos";
    public static final String FIRST_COMMITTED = "first_committed";
    public static final String LAST_COMMITTED = "last_committed";
    public static final String ACCEPTED_PN = "accepted_pn";
    public static final String LAST_PN = "last_pn";
    public static final String PENDING_V = "pending_v";
    public static final String PENDING_PN = "pending_pn";

    /** An accepted value with its version and its proposal number. */
    public record UncommittedValue(long version, long pn, Bytes value) {}

    public static PersistentPaxosState load(KeyValueStore store) {
        long last = store.number(PREFIX, LAST_COMMITTED);
        long pendingVersion = store.number(PREFIX, PENDING_V);
        Bytes value = pendingVersion == last + 1 ? store.get(PREFIX, Long.toString(pendingVersion)) : null;
        return new PersistentPaxosState(
                store.number(PREFIX, FIRST_COMMITTED),
                last,
                store.number(PREFIX, ACCEPTED_PN),
                store.number(PREFIX, LAST_PN),
                value == null ? null : new UncommittedValue(pendingVersion, store.number(PREFIX, PENDING_PN), value));
    }

    /**
     * Returns whether a store key holds this monitor's own Paxos promise (a proposal number). A store sync must not
     * overwrite such a key with another monitor's value.
     */
    public static boolean isOwnPromise(String prefix, String key) {
        return prefix.equals(PREFIX)
                && (key.equals(ACCEPTED_PN) || key.equals(LAST_PN) || key.equals(PENDING_V) || key.equals(PENDING_PN));
    }

    PersistentPaxosState promising(long pn) {
        return new PersistentPaxosState(firstCommitted, lastCommitted, pn, lastPn, uncommitted);
    }

    PersistentPaxosState proposing(long pn) {
        return new PersistentPaxosState(firstCommitted, lastCommitted, pn, pn, uncommitted);
    }

    PersistentPaxosState accepting(@Nullable UncommittedValue value) {
        return new PersistentPaxosState(firstCommitted, lastCommitted, acceptedPn, lastPn, value);
    }
}
