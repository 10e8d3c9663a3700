package io.spirula.common.msgr;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/**
 * Handles the messages that arrive at a messenger, and the events of its connections. All calls are made on the
 * messenger's reactor, one at a time.
 */
public interface Dispatcher {
    void dispatch(Connection connection, Message message);

    /**
     * Called for a message that the peer's type may not send, before its connection closes. A daemon records it in the
     * audit log.
     */
    default void denied(Connection connection, MessageType<?> type) {}

    /**
     * Called when a session opens on a connection that this side opened, for the first time or again. Ceph:
     * ms_handle_connect.
     */
    default void connected(Connection connection) {}

    /** Called when a session opens on a connection that the peer opened. Ceph: ms_handle_accept. */
    default void accepted(Connection connection) {}

    /**
     * Called when a lossy connection has failed. It is closed, and its queued messages are lost. Ceph: ms_handle_reset.
     */
    default void reset(Connection connection) {}

    /**
     * Called when the peer of a lossless session has lost its state. Messages that were sent before may be lost; queued
     * messages will still be sent. Ceph: ms_handle_remote_reset.
     */
    default void remoteReset(Connection connection) {}

    /** Called when no process listens at the peer's address. Ceph: ms_handle_refused. */
    default void refused(Connection connection) {}
}
