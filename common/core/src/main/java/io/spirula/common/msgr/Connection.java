package io.spirula.common.msgr;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.message.Message;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import org.jspecify.annotations.Nullable;

/**
 * A messenger's session with one peer, which may span several TCP connections (links). May only be used on its
 * messenger's reactor. Two connections are equal only if they are the same object.
 */
public interface Connection {
    /** Queues a message. A closed connection drops it; the dispatcher has already been notified of the reset. */
    void send(Message message);

    EntityType peerType();

    /** Returns the peer's id. Its number is -1 until the session is open; a client's is its authenticated global id. */
    EntityId peerId();

    EntityAddrs peerAddrs();

    /**
     * Returns the source address of the peer's packets, which may differ from the one that the peer claims. The port is
     * meaningless. Returns {@link EntityAddr#NONE} if there is no TCP connection. Ceph: get_peer_socket_addr.
     */
    EntityAddr socketAddr();

    /**
     * Returns the authenticated identity of the peer. Null during the handshake, and on connections that this side
     * opened.
     */
    @Nullable
    AuthenticatedPeer authenticated();

    /** Returns the peer's feature bits, or 0 until the session is open. */
    long peerFeatures();

    /** Returns why the last TCP connection of this session failed, or null if none has failed. */
    default @Nullable ConnectionFailure failure() {
        return null;
    }

    /**
     * Returns the size in bytes of the messages that are queued for the peer or not yet acknowledged. For a lossless
     * session, the caller must limit this size itself. The messenger cannot throttle such a peer by not reading from
     * it, because then it would not receive the peer's acknowledgements either.
     */
    default long undeliveredBytes() {
        return 0;
    }

    boolean isConnected();

    boolean isClosed();

    /** Closes the session without calling {@link Dispatcher#reset}. Ceph: mark_down. */
    void close();

    /** Drops the current TCP connection as a network failure would. The next one has to authenticate again. */
    default void breakLink() {
        close();
    }

    /** Sends a keepalive. {@link #lastKeepaliveAckNanos} returns the time of the peer's answer. */
    void sendKeepalive();

    /**
     * Returns the reactor clock's nanoTime of the peer's last answer to a keepalive, or of the session's start if there
     * is none yet.
     */
    long lastKeepaliveAckNanos();

    /** Returns the object that the dispatcher attached to this connection. */
    @Nullable
    Object attachment();

    void attach(@Nullable Object state);

    /**
     * Charges the message that is being dispatched to the client throttle until {@link #release}. If the total is too
     * large, the messenger stops reading from clients. Returns the number of bytes to release later, or 0 if the
     * message is held already. May only be called during a dispatch.
     *
     * @param replyBytes the expected size of the reply, which needs memory until it is sent
     */
    default int hold(int replyBytes) {
        return 0;
    }

    /** Releases the memory of a message that was {@link #hold held}. Also works on a closed connection. */
    default void release(int heldBytes) {}

    /**
     * Returns a new object that charges the memory and the work of one running request to the client's cephx entity.
     * The request must be {@linkplain #hold held}.
     */
    default RequestCostAccount newRequestCost() {
        return RequestCostAccount.FREE;
    }

    /**
     * Charges the memory of state that outlives a request, such as a watch, to the client's cephx entity. Returns a
     * task that releases the charge and must be run once.
     */
    default Runnable keep(long bytes) {
        return () -> {};
    }
}
