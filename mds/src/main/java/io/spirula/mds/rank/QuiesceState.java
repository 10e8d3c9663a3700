package io.spirula.mds.rank;

/**
 * The state of a quiesce set or of one of its members. Ceph's RELEASING does not occur, because rank 0 holds all
 * quiesce locks and releases them in one step. Source: mds/QuiesceDb.h.
 */
enum QuiesceState {
    QUIESCING,
    QUIESCED,
    RELEASED,
    EXPIRED,
    /** A member's directory does not exist, or was changed or unlocked while it should have been quiesced. */
    FAILED,
    CANCELED,
    TIMEDOUT;

    boolean isActive() {
        return this == QUIESCING || this == QUIESCED;
    }
}
