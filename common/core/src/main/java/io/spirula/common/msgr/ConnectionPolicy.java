package io.spirula.common.msgr;

/**
 * The rules for sessions with one type of peer. Ceph: Messenger's policy.
 *
 * @param lossy whether the session ends when a link fails; otherwise it continues on a new link without losing messages
 * @param server whether only the peer reconnects after a failure
 * @param standby whether a session without messages to send waits, after a failure, until either side needs it
 * @param resetCheck whether this side resets the session and notifies the dispatcher if the peer has lost its state
 */
public record ConnectionPolicy(boolean lossy, boolean server, boolean standby, boolean resetCheck) {
    public static final ConnectionPolicy LOSSY_CLIENT = new ConnectionPolicy(true, false, false, false);
    public static final ConnectionPolicy STATELESS_SERVER = new ConnectionPolicy(true, true, false, false);
    public static final ConnectionPolicy STATEFUL_SERVER = new ConnectionPolicy(false, true, true, true);
    public static final ConnectionPolicy LOSSLESS_PEER = new ConnectionPolicy(false, false, true, false);
    public static final ConnectionPolicy LOSSLESS_PEER_REUSE = new ConnectionPolicy(false, false, true, true);
    public static final ConnectionPolicy LOSSLESS_CLIENT = new ConnectionPolicy(false, false, false, true);

    /**
     * Returns whether the peer is a client of this daemon. Clients are throttled if too many requests are in flight.
     * Other daemons are never throttled, because the requests in flight may need their messages to complete.
     */
    boolean isOfClient() {
        return lossy && server;
    }
}
