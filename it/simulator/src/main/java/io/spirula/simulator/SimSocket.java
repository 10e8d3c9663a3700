package io.spirula.simulator;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.common.msgr.Transport;
import io.spirula.common.types.EntityAddr;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One end of a simulated TCP connection. Flushed bytes reach the peer in order, in segments with random delays and
 * boundaries. A cut link holds them back until the sender times out.
 *
 * <p>As in TCP, one end may be gone while the other is still open (a half-open connection). The open end learns of that
 * only when it sends something, which is answered with a reset.
 *
 * <p>A {@linkplain #isLocal local} link lends the written pieces to its peer. It has the same faults, except flipped
 * bits.
 */
final class SimSocket implements Transport.ByteStreamConnection, Transport.ByteSource {
    /** Bytes in flight. A segment without bytes is the end of the stream (FIN). */
    private record Segment(List<Bytes> pieces, long arrivalNanos) {}

    private final SimTransport transport;
    private final SimNetwork network;
    private final Simulation simulation;
    final SimHost host;
    private final EntityAddr local;
    private final EntityAddr remote;
    private @Nullable SimSocket peer;
    /** The handler of this socket's events; null until the process has accepted the connection. */
    private Transport.@Nullable LinkHandler handler;

    /** True once the process has closed the socket, or has been told that the connection has ended. */
    private boolean closed;
    /** True once this end neither sends nor receives. The process may not know that yet. */
    private boolean dead;

    private boolean isLocal;
    private final List<Bytes> unflushed = new ArrayList<>();
    private long unflushedBytes;
    private final ArrayDeque<Segment> inFlight = new ArrayDeque<>(2);
    /** The number of flushed bytes that the peer has not read yet. */
    private long backlogBytes;

    private long lastArrivalNanos;
    /** The time for which the oldest segment has been retransmitted. */
    private long retransmittedNanos;
    /** The number of the one event that may deliver the oldest segment. Events with other numbers are outdated. */
    private long arrivalEvent;

    private boolean awaitsWritable;

    private final ArrayDeque<Bytes> unread = new ArrayDeque<>(2);
    private int readOffset;
    private boolean reading = true;
    private boolean peerHasClosed;

    private SimSocket(SimTransport transport, EntityAddr local, EntityAddr remote) {
        this.transport = transport;
        this.local = local;
        this.remote = remote;
        network = transport.network;
        simulation = network.simulation();
        host = transport.host;
        transport.opened(this);
    }

    /** Creates both ends of a connection, and returns the end of the client. */
    static SimSocket pair(SimTransport client, EntityAddr clientAddr, SimTransport server, EntityAddr serverAddr) {
        SimSocket near = new SimSocket(client, clientAddr, serverAddr);
        SimSocket far = new SimSocket(server, serverAddr, clientAddr);
        near.peer = far;
        far.peer = near;
        near.isLocal = client.network.drawLocal();
        far.isLocal = near.isLocal;
        return near;
    }

    SimSocket peer() {
        return Objects.requireNonNull(peer);
    }

    /** Hands the socket to its process. */
    void open(Transport.LinkHandler linkHandler) {
        handler = linkHandler;
        linkHandler.connected(this);
        deliver();
    }

    boolean isClosed() {
        return closed;
    }

    /** Returns whether this end may still read bytes that its peer has flushed. */
    boolean awaitsBytes() {
        return !dead && (!unread.isEmpty() || !peer().inFlight.isEmpty());
    }

    // ---- sending

    @Override
    public void write(byte[] source, int from, int length) {
        write(Bytes.wrap(Arrays.copyOfRange(source, from, from + length)));
    }

    @Override
    public void write(Bytes bytes) {
        if (!dead && !bytes.isEmpty()) {
            unflushed.add(isLocal ? PooledBuffer.lend(bytes) : bytes.isOnHeap() ? bytes : copy(bytes));
            unflushedBytes += bytes.size();
        }
    }

    /** Copies pooled bytes as the kernel does, which leaves no copy with their sender. */
    private static Bytes copy(Bytes bytes) {
        ByteBuffer copy = ByteBuffer.allocate(bytes.size());
        ScatteredBytes.gather(bytes, copy);
        return Bytes.wrap(copy.array());
    }

    @Override
    public boolean isLocal() {
        return isLocal;
    }

    @Override
    public void flush() {
        if (dead || unflushed.isEmpty()) {
            return;
        }
        backlogBytes += unflushedBytes;
        if (isLocal) {
            send(List.copyOf(unflushed));
        } else {
            sendSplit(Bytes.concat(unflushed));
        }
        unflushed.clear();
        unflushedBytes = 0;
    }

    private void dropUnflushed() {
        unflushed.forEach(PooledBuffer::discard);
        unflushed.clear();
        unflushedBytes = 0;
    }

    private void sendSplit(Bytes bytes) {
        Bytes rest = bytes;
        while (rest.size() > 1 && network.random().nextInt(network.tcp().splitOneIn()) == 0) {
            int length = network.random().nextInt(1, rest.size());
            send(List.of(rest.slice(0, length)));
            rest = rest.slice(length, rest.size() - length);
        }
        send(List.of(rest));
    }

    private void send(List<Bytes> pieces) {
        lastArrivalNanos = Math.max(lastArrivalNanos, simulation.nowNanos() + network.delayNanos());
        inFlight.add(new Segment(pieces, lastArrivalNanos));
        if (inFlight.size() == 1) {
            scheduleArrival();
        }
    }

    private void scheduleArrival() {
        Segment oldest = inFlight.peek();
        if (oldest != null) {
            scheduleArrival(oldest.arrivalNanos - simulation.nowNanos());
        }
    }

    /** Schedules the arrival of the oldest segment. The event belongs to the host whose process will notice it. */
    private void scheduleArrival(long delayNanos) {
        long event = ++arrivalEvent;
        simulation.after(delayNanos, peer().dead ? host : peer().host, () -> {
            if (event == arrivalEvent) {
                arrive();
            }
        });
    }

    private void arrive() {
        SimSocket to = peer();
        if (dead && to.dead) {
            dropInFlight();
            return;
        }
        if (network.isCut(host, to.host)
                || network.isBlocked(host, to.host, remoteAddress().port(), true)
                || to.dead && network.isCut(to.host, host)) {
            retransmit();
            return;
        }
        if (to.dead) {
            abort("Connection reset by peer");
            return;
        }
        retransmittedNanos = 0;
        List<Bytes> pieces = inFlight.remove().pieces;
        scheduleArrival();
        SimNetwork.StreamFault fault = pieces.isEmpty() ? null : network.drawFault(host, to.host);
        if (fault == null) {
            to.receive(pieces);
        } else if (isLocal) {
            endAfter(pieces.subList(0, 1 + network.random().nextInt(pieces.size())), fault);
        } else {
            arriveDamaged(pieces.getFirst().toArray(), fault);
        }
    }

    private void arriveDamaged(byte[] bytes, SimNetwork.StreamFault fault) {
        int at = network.random().nextInt(bytes.length);
        if (fault == SimNetwork.StreamFault.FLIPPED_BIT) {
            bytes[at] ^= (byte) (1 << network.random().nextInt(Byte.SIZE));
            peer().receive(List.of(Bytes.wrap(bytes)));
        } else {
            endAfter(List.of(Bytes.wrap(bytes, 0, network.random().nextBoolean() ? bytes.length : at + 1)), fault);
        }
    }

    private void endAfter(List<Bytes> last, SimNetwork.StreamFault fault) {
        peer().receive(last);
        dropInFlight();
        if (fault == SimNetwork.StreamFault.RESET) {
            reset();
        } else {
            abort("Connection timed out");
        }
    }

    private void retransmit() {
        TcpSettings tcp = network.tcp();
        if (retransmittedNanos > tcp.timeout().toNanos()) {
            abort("Connection timed out");
            return;
        }
        long pauseNanos = Math.clamp(
                retransmittedNanos,
                TcpSettings.FIRST_RETRANSMIT.toNanos(),
                tcp.retransmitMax().toNanos());
        retransmittedNanos += pauseNanos;
        scheduleArrival(pauseNanos);
    }

    private void dropInFlight() {
        inFlight.forEach(segment -> segment.pieces.forEach(PooledBuffer::discard));
        inFlight.clear();
        arrivalEvent++;
    }

    @Override
    public boolean isWritable() {
        boolean writable = hasWindow();
        awaitsWritable |= !writable;
        return writable;
    }

    private boolean hasWindow() {
        return backlogBytes + unflushedBytes < network.tcp().windowBytes();
    }

    /** Tells a blocked sender, after a network delay, that its peer has read enough. */
    private void updateWindow() {
        if (awaitsWritable && !dead && hasWindow()) {
            awaitsWritable = false;
            simulation.after(network.delayNanos(), host, () -> {
                if (!dead && handler != null && isWritable()) {
                    handler.writable();
                }
            });
        }
    }

    // ---- receiving

    private void receive(List<Bytes> pieces) {
        if (pieces.isEmpty()) {
            peerHasClosed = true;
        } else {
            unread.addAll(pieces);
        }
        deliver();
    }

    private void deliver() {
        if (dead || !reading || handler == null) {
            return;
        }
        if (!unread.isEmpty()) {
            handler.received(this);
            peer().updateWindow();
        }
        if (peerHasClosed && unread.isEmpty() && !dead) {
            die();
            report(0, "the peer closed the connection");
        }
    }

    @Override
    public void setReading(boolean on) {
        reading = on;
        deliver();
    }

    @Override
    public int available() {
        Bytes first = unread.peek();
        return first == null ? 0 : first.size() - readOffset;
    }

    @Override
    public void read(byte[] target, int at, int count) {
        if (count == 0) {
            return;
        }
        Bytes first = unread.element();
        System.arraycopy(first.backingArray(), first.backingOffset() + readOffset, target, at, count);
        peer().backlogBytes -= count;
        readOffset += count;
        if (readOffset == first.size()) {
            unread.remove();
            readOffset = 0;
        }
    }

    @Override
    public @Nullable Bytes take() {
        peer().backlogBytes -= available();
        return unread.poll();
    }

    // ---- ending

    @Override
    public void close() {
        if (!dead) {
            flush();
            send(List.of());
            die();
        }
        closed = true;
    }

    /**
     * Closes the socket of a process that has crashed. Behind a cut link, the peer is not told, as after a power loss.
     */
    void crash() {
        dropUnflushed();
        boolean silent = network.isCut(host, peer().host);
        if (silent || !network.tcp().sendsAfterCrash()) {
            dropInFlight();
        }
        if (silent) {
            die();
        }
        close();
    }

    /** Breaks the connection, with the bytes in flight. Each end notices that after a network delay. */
    void reset() {
        abort("Connection reset by peer");
        peer().abort("Connection reset by peer");
    }

    /** Ends the connection at this end only. */
    private void abort(String reason) {
        dropInFlight();
        if (!dead) {
            die();
            report(network.delayNanos(), reason);
        }
    }

    private void die() {
        dead = true;
        dropUnflushed();
        unread.forEach(PooledBuffer::discard);
        unread.clear();
        transport.forget(this);
        peer().scheduleArrival(); // The peer's segments now cause an event on its own host.
    }

    private void report(long delayNanos, String reason) {
        simulation.after(delayNanos, host, () -> {
            boolean isNews = !closed;
            closed = true;
            if (isNews && handler != null) {
                handler.closed(reason, false);
            }
        });
    }

    @Override
    public EntityAddr localAddress() {
        return local;
    }

    @Override
    public EntityAddr remoteAddress() {
        return remote;
    }
}
