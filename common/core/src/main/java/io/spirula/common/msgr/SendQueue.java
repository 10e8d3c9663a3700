package io.spirula.common.msgr;

import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.message.Payload;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * The outgoing messages of a session: queued ones, and sent ones that may have to be repeated. Messages are numbered
 * from 1.
 */
final class SendQueue {
    /** The memory that a message takes besides its payload. */
    private static final int OVERHEAD_BYTES = 256;

    /** The messages to write next. A message that already has a sequence number is being resent. */
    private final ArrayDeque<OutgoingMessage> waiting = new ArrayDeque<>();
    /** The messages that were written and are not acknowledged yet. */
    private final ArrayDeque<OutgoingMessage> sent = new ArrayDeque<>();

    private long lastSeq;
    private long bytes;

    /**
     * A queued or sent message with its sequence number. Its pooled buffers are {@linkplain PooledBuffer#retain
     * retained}, because the message may still have to be sent or resent.
     */
    private record OutgoingMessage(long seq, Payload payload) {}

    private OutgoingMessage retain(long seq, Payload payload) {
        PooledBuffer.retain(payload.data());
        bytes += OVERHEAD_BYTES + payload.size();
        return new OutgoingMessage(seq, payload);
    }

    private void release(OutgoingMessage message) {
        bytes -= OVERHEAD_BYTES + message.payload.size();
        PooledBuffer.release(message.payload.data());
    }

    /** Returns the memory in bytes of all queued and unacknowledged messages. */
    long bytes() {
        return bytes;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    int size() {
        return waiting.size();
    }

    /** Returns the sequence number of the last message that was written. */
    long lastSeq() {
        return lastSeq;
    }

    void add(Payload payload) {
        waiting.add(retain(0, payload));
    }

    /**
     * Assigns the next sequence number to the next message, and passes the message to {@code writer}.
     *
     * @param keep whether to keep the message until it is acknowledged
     */
    void writeNext(boolean keep, Consumer<Payload> writer) {
        OutgoingMessage next = waiting.remove();
        lastSeq++;
        if (keep) {
            sent.add(retain(lastSeq, next.payload));
        }
        writer.accept(next.payload);
        release(next);
    }

    /** Removes the sent messages up to {@code seq}, which the peer has acknowledged. */
    void acknowledged(long seq) {
        while (!sent.isEmpty() && sent.peek().seq <= seq) {
            release(sent.remove());
        }
    }

    /** Requeues the unacknowledged messages with the same sequence numbers, after the TCP connection has failed. */
    void requeueSent() {
        lastSeq -= sent.size();
        while (!sent.isEmpty()) {
            waiting.addFirst(sent.removeLast());
        }
    }

    /** Drops the requeued messages up to sequence number {@code seq}, because the peer has already received them. */
    void discardUpTo(long seq) {
        while (!waiting.isEmpty() && waiting.peek().seq != 0 && waiting.peek().seq <= seq) {
            release(waiting.remove());
            lastSeq++;
        }
    }

    void clear() {
        waiting.forEach(this::release);
        sent.forEach(this::release);
        waiting.clear();
        sent.clear();
    }

    /**
     * Resets the queue for a new session, after the peer has lost the old one. Messages that were already sent are
     * dropped, because they may have arrived. Unlike in Ceph, unsent messages are kept for the new session.
     */
    void reset() {
        requeueSent();
        waiting.stream().filter(o -> o.seq != 0).forEach(this::release);
        waiting.removeIf(o -> o.seq != 0);
        lastSeq = 0;
    }
}
