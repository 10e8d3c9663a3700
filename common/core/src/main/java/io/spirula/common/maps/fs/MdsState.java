package io.spirula.common.maps.fs;

import io.spirula.common.encoding.Decoder;

/** The state of a metadata server. Ceph: MDSMap::DaemonState. */
public enum MdsState {
    NULL(-10, "null"),
    /** The MDS tails the journal of a rank in order to take it over quickly. */
    STANDBY_REPLAY(-8, "up:standby-replay"),
    /** The MDS starts a rank that was stopped cleanly. */
    STARTING(-7, "up:starting"),
    /** The MDS creates the RADOS objects of a new rank. */
    CREATING(-6, "up:creating"),
    STANDBY(-5, "up:standby"),
    /** The MDS asks the monitors to add it to the map. */
    BOOT(-4, "up:boot"),
    STOPPED(-1, "down:stopped"),
    /** The MDS asks the monitors to remove it from the map, because it is shutting down. */
    DNE(0, "down:dne"),
    REPLAY(8, "up:replay"),
    RESOLVE(9, "up:resolve"),
    RECONNECT(10, "up:reconnect"),
    REJOIN(11, "up:rejoin"),
    CLIENTREPLAY(12, "up:clientreplay"),
    ACTIVE(13, "up:active"),
    STOPPING(14, "up:stopping"),
    DAMAGED(15, "down:damaged");

    private final int code;
    private final String text;

    MdsState(int code, String text) {
        this.code = code;
        this.text = text;
    }

    /**
     * Returns the MDS state with a CEPH_MDS_STATE_* code.
     *
     * @throws io.spirula.common.encoding.MalformedInput if there is none
     */
    public static MdsState of(int code) {
        return Decoder.constant(values(), MdsState::code, code, "state of a metadata server has the number");
    }

    public int code() {
        return code;
    }

    /** Returns whether a daemon in this state recovers a rank after a failure. */
    public boolean isRecovering() {
        return code >= REPLAY.code && code <= CLIENTREPLAY.code;
    }

    /** Returns whether an MDS in this state may request the state {@code next} in a beacon. */
    public boolean mayRequest(MdsState next) {
        return next == this
                || next == DAMAGED && this != STANDBY
                || switch (this) {
                    case CREATING, STARTING, CLIENTREPLAY -> next == ACTIVE;
                    case REPLAY -> next == RESOLVE || next == RECONNECT;
                    case RESOLVE -> next == RECONNECT;
                    case RECONNECT -> next == REJOIN;
                    case REJOIN -> next == CLIENTREPLAY || next == ACTIVE || next == STOPPED;
                    case ACTIVE -> next == STOPPING;
                    case STOPPING -> next == STOPPED;
                    case NULL, STANDBY_REPLAY, STANDBY, BOOT, STOPPED, DNE, DAMAGED -> false;
                };
    }

    @Override
    public String toString() {
        return text;
    }
}
