package io.spirula.osd.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;

/**
 * An effect of an operation on the watchers of its object. It takes place when the op vector has succeeded and is
 * durable.
 */
public sealed interface WatchEffect {
    /**
     * Registers a watch, or continues it over another connection. If {@code pings} is false, the client sends no pings,
     * and the watch lasts as long as its connection.
     */
    record Connect(long cookie, boolean pings) implements WatchEffect {}

    record Disconnect(long cookie) implements WatchEffect {}

    /** A watcher's ping. */
    record Ping(long cookie) implements WatchEffect {}

    /** Ends all watches, because the object was removed. */
    record DisconnectAll() implements WatchEffect {}

    /** Sends a notification to all watchers, and a completion to the notifier once they have replied. */
    record Notify(long notifyId, long cookie, int timeoutSeconds, Bytes payload) implements WatchEffect {}

    /** A watcher's reply to the notification {@code notifyId}. */
    record NotifyAck(long notifyId, long watchCookie, Bytes reply) implements WatchEffect {}

    /** Estimates the bytes of memory that the OSD holds for a watch on an object. */
    static long watchBytes(ObjectId object) {
        return 1024L + object.nameBytes();
    }

    /**
     * Estimates the bytes of memory that the OSD holds for a notification, including one copy of the payload for each
     * watcher.
     */
    static long notifyBytes(Bytes payload, int watchers) {
        return 512 + (256L + payload.size()) * (watchers + 1);
    }
}
