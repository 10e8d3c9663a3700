package io.spirula.common.msgr.local;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.env.Reactor;
import io.spirula.common.msgr.Transport;
import io.spirula.common.types.EntityAddr;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One end of a link within a process. A flush passes the written pieces to the other end's reactor in one task. Neither
 * end ever waits for the other, and they share no lock, so a daemon that hangs cannot block its peers.
 */
final class LocalLink implements Transport.ByteStreamConnection, Transport.ByteSource {
    /** The unread bytes from which the link is not writable. Linux lets a socket's send buffer grow to as much. */
    private static final int WINDOW_BYTES = 4 << 20;

    private static final int SHRUNK_WINDOW_BYTES = 64 << 10;

    private final Reactor reactor;
    private final EntityAddr address;
    private final Consumer<LocalLink> onClose;
    private LocalLink peer = this;
    private Transport.@Nullable LinkHandler handler;
    private volatile boolean isClosed;

    private List<Bytes> unflushed = new ArrayList<>();
    /** The bytes that this end has written, and the other has not read. */
    private final AtomicLong unreadBytes = new AtomicLong();

    private volatile int windowBytes = WINDOW_BYTES;

    private final ArrayDeque<Bytes> arrived = new ArrayDeque<>();
    /** The read bytes of the first piece in {@link #arrived}. */
    private int position;
    /** The read bytes that still count for the other end's window. */
    private long consumedBytes;

    private boolean isReading = true;

    LocalLink(Reactor reactor, EntityAddr address, Consumer<LocalLink> onClose) {
        this.reactor = reactor;
        this.address = address;
        this.onClose = onClose;
    }

    /** Joins two ends, each of which gets its handler on its own reactor. Must be called on that of {@code near}. */
    static void connect(LocalLink near, Transport.Acceptor client, LocalLink far, Transport.Acceptor server) {
        near.peer = far;
        far.peer = near;
        near.post(() -> near.open(client));
        far.post(() -> far.open(server));
    }

    private void open(Transport.Acceptor handlers) {
        handler = handlers.accept();
        handler.connected(this);
    }

    /** Runs a task on this end's reactor. Returns false if that has ended. */
    private boolean post(Runnable task) {
        try {
            reactor.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false; // The network aborts this end.
        }
    }

    @Override
    public boolean isLocal() {
        return true;
    }

    // ---- writing

    @Override
    public void write(byte[] source, int from, int length) {
        write(Bytes.wrap(Arrays.copyOfRange(source, from, from + length)));
    }

    @Override
    public void write(Bytes bytes) {
        if (!isClosed && !bytes.isEmpty()) {
            unflushed.add(PooledBuffer.lend(bytes));
            unreadBytes.addAndGet(bytes.size());
        }
    }

    @Override
    public void flush() {
        List<Bytes> pieces = unflushed;
        if (!pieces.isEmpty()) {
            unflushed = new ArrayList<>();
            if (peer.isClosed || !peer.post(() -> peer.arrive(pieces))) {
                pieces.forEach(PooledBuffer::discard);
            }
        }
    }

    @Override
    public boolean isWritable() {
        return unreadBytes.get() < windowBytes;
    }

    @Override
    public void shrinkSendBuffer() {
        windowBytes = SHRUNK_WINDOW_BYTES;
    }

    /** Opens the window by bytes that the other end has read. Called on that end's reactor. */
    private void acknowledge(long bytes) {
        long left = unreadBytes.addAndGet(-bytes);
        int window = windowBytes;
        if (left < window && left + bytes >= window) {
            post(() -> {
                if (!isClosed && handler != null && isWritable()) {
                    handler.writable();
                }
            });
        }
    }

    // ---- reading

    private void arrive(List<Bytes> pieces) {
        pieces.forEach(isClosed ? PooledBuffer::discard : arrived::add);
        deliver();
    }

    private void deliver() {
        if (isReading && !isClosed && handler != null && !arrived.isEmpty()) {
            handler.received(this);
            peer.acknowledge(consumedBytes);
            consumedBytes = 0;
        }
    }

    @Override
    public void setReading(boolean on) {
        isReading = on;
        deliver();
    }

    @Override
    public int available() {
        return arrived.isEmpty() ? 0 : arrived.peek().size() - position;
    }

    @Override
    public void read(byte[] target, int at, int count) {
        if (count == 0) {
            return;
        }
        Bytes piece = arrived.element();
        System.arraycopy(piece.backingArray(), piece.backingOffset() + position, target, at, count);
        position += count;
        consumedBytes += count;
        if (position == piece.size()) {
            arrived.remove();
            position = 0;
        }
    }

    @Override
    public @Nullable Bytes take() {
        consumedBytes += available();
        return arrived.poll();
    }

    // ---- closing

    @Override
    public void close() {
        flush();
        abort();
        arrived.forEach(PooledBuffer::discard);
        arrived.clear();
        handler = null; // The other end may live on, and must not keep this daemon in memory.
    }

    /** Closes this end from any thread. The garbage collector returns the buffers that it still has. */
    void abort() {
        isClosed = true;
        onClose.accept(this);
        if (!peer.isClosed) {
            peer.post(peer::peerClosed);
        }
    }

    boolean isClosed() {
        return isClosed;
    }

    private void peerClosed() {
        Transport.LinkHandler last = handler;
        if (!isClosed && last != null) {
            close();
            last.closed("the peer closed the connection", false);
        }
    }

    @Override
    public EntityAddr localAddress() {
        return address;
    }

    @Override
    public EntityAddr remoteAddress() {
        return peer.address;
    }
}
