package io.spirula.common.msgr;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.types.EntityAddr;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Transfers bytes between endpoints: by sockets in production, and by queues in tests and in the simulator. All calls
 * and callbacks are made on the messenger's reactor.
 */
public interface Transport {
    /** Opens a TCP connection to an address. The handler is called later, never during this call. */
    void connect(EntityAddr target, LinkHandler handler);

    /**
     * Opens a TCP connection to an address and closes it at once.
     *
     * @param reached is told whether the connection was established; later, never during this call
     */
    default void probe(EntityAddr target, Consumer<Boolean> reached) {
        connect(target, new ProbeHandler(reached));
    }

    /**
     * Listens on an address and returns it with the port in use.
     *
     * @throws java.io.UncheckedIOException if the address is not available
     */
    EntityAddr bind(EntityAddr address, Acceptor acceptor);

    /** Stops listening. Open links stay open. */
    void close();

    /** The sending half of a {@link ByteStreamConnection} (a TCP connection). */
    interface ByteSink {
        /** Writes bytes to the link. The caller may reuse the array. */
        void write(byte[] source, int from, int length);

        /** Writes bytes. The link may retain {@linkplain PooledBuffer pooled buffers}, and send them without a copy. */
        default void write(Bytes bytes) {
            write(bytes.backingArray(), bytes.backingOffset(), bytes.size());
        }
    }

    /** A connection that transfers bytes. Written bytes are sent when {@link #flush} is called, or earlier. */
    interface ByteStreamConnection extends ByteSink {
        void flush();

        /**
         * Sends as many buffered bytes as the socket accepts without blocking, and closes the link. The handler gets no
         * further callback.
         */
        void close();

        /**
         * Returns whether the peer reads fast enough. If not, {@link LinkHandler#writable} is called when it has caught
         * up.
         */
        boolean isWritable();

        /** Lowers the send buffer's high-water mark, so that the link stops being writable sooner. */
        default void shrinkSendBuffer() {}

        /** Stops or resumes callbacks for received bytes. Bytes that have arrived meanwhile are delivered first. */
        void setReading(boolean on);

        /**
         * Returns whether the other end is in this process. It then {@linkplain ByteSource#take takes} the very bytes
         * that are written, which nobody can read or damage on the way.
         */
        default boolean isLocal() {
            return false;
        }

        /** Returns the local address of the link. Its port is meaningless. */
        EntityAddr localAddress();

        EntityAddr remoteAddress();
    }

    /** Handles the events of a link (TCP connection). */
    interface LinkHandler {
        void connected(ByteStreamConnection link);

        /**
         * Handles received bytes. Bytes that the handler does not read are delivered again when reading resumes or more
         * bytes arrive.
         */
        void received(ByteSource source);

        void writable();

        /** Called when the link is closed, with the reason. */
        void closed(String reason, boolean refused);
    }

    /** Handles incoming connections on a listening address. */
    @FunctionalInterface
    interface Acceptor {
        /** Returns the handler for an accepted link. {@link LinkHandler#connected} is called next. */
        LinkHandler accept();
    }

    /** The received bytes of a link that have not been read yet. */
    interface ByteSource {
        ByteSource EMPTY = new ByteSource() {
            @Override
            public int available() {
                return 0;
            }

            @Override
            public void read(byte[] target, int at, int count) {}
        };

        int available();

        void read(byte[] target, int at, int count);

        /**
         * Removes the bytes of the sender's next write from a {@linkplain ByteStreamConnection#isLocal local} link,
         * without a copy. Returns null if they have not arrived.
         */
        default @Nullable Bytes take() {
            return null;
        }

        /**
         * Moves received bytes to {@code target} until it is full or none are left. If it is not full yet, the source
         * may keep {@code target} and read later bytes directly into it, before it calls {@link LinkHandler#received}.
         */
        default void fill(ByteBuffer target) {
            byte[] some = new byte[Math.min(available(), target.remaining())];
            read(some, 0, some.length);
            target.put(some);
        }
    }
}
