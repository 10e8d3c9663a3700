package io.spirula.common.msgr;

import io.spirula.common.types.EntityAddr;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated network on one thread. Bytes arrive late and in pieces, but in order. When a link breaks, the bytes in
 * transit are lost in both directions, and each end is notified at a different time.
 */
final class VirtualNetwork {
    private final VirtualReactor reactor;
    private final RandomGenerator random;
    private final Map<Integer, Transport.Acceptor> listeners = new HashMap<>();
    private final List<Pipe> pipes = new ArrayList<>();
    private int nextPort = 40000;
    /** The probability that a delivery breaks its link. */
    double breakChance;
    /** The probability that one bit of a delivery is flipped. */
    double damageChance;
    /** The number of the delivery at which the link breaks, counted over the whole network; negative for none. */
    long breakAtDelivery = -1;

    long deliveries;
    int broken;
    /** The number of unread bytes at which a link stops being writable. */
    int windowBytes = Integer.MAX_VALUE;

    /** The number of bytes of each flush that arrive. */
    int flushedBytesMax = Integer.MAX_VALUE;
    /** True while the connecting ends read received bytes. */
    private boolean clientsRead = true;

    VirtualNetwork(VirtualReactor reactor, RandomGenerator random) {
        this.reactor = reactor;
        this.random = random;
    }

    Transport transport() {
        return new Transport() {
            private final List<Integer> ports = new ArrayList<>();

            @Override
            public void connect(EntityAddr target, LinkHandler handler) {
                reactor.schedule(delay(), () -> {
                    Transport.Acceptor acceptor = listeners.get(target.port());
                    if (acceptor == null) {
                        handler.closed("connection refused", true);
                        return;
                    }
                    Pipe pipe = new Pipe();
                    pipes.add(pipe);
                    int port = nextPort++;
                    pipe.a = new End(pipe, handler, port, target.port());
                    pipe.b = new End(pipe, acceptor.accept(), target.port(), port);
                    pipe.a.other = pipe.b;
                    pipe.b.other = pipe.a;
                    pipe.b.handler.connected(pipe.b);
                    pipe.a.handler.connected(pipe.a);
                });
            }

            @Override
            public EntityAddr bind(EntityAddr address, Acceptor acceptor) {
                listeners.put(address.port(), acceptor);
                ports.add(address.port());
                return address;
            }

            @Override
            public void close() {
                ports.forEach(listeners::remove);
            }
        };
    }

    private Duration delay() {
        return Duration.ofNanos(random.nextInt(1, 2_000_000));
    }

    void breakAll() {
        for (Pipe pipe : new ArrayList<>(pipes)) {
            pipe.breakNow();
        }
    }

    /** Makes the connecting ends read received bytes, or stop reading. */
    void setClientsRead(boolean on) {
        clientsRead = on;
        if (on) {
            List.copyOf(pipes)
                    .forEach(pipe -> java.util.Objects.requireNonNull(pipe.a).read());
        }
    }

    /** Limits the speed at which the links that are open now carry bytes to their connecting ends. */
    void slowDownClients(int bytesPerSecond) {
        pipes.forEach(pipe -> java.util.Objects.requireNonNull(pipe.b).nanosPerByte = 1_000_000_000 / bytesPerSecond);
    }

    private final class Pipe {
        private @Nullable End a;
        private @Nullable End b;
        private boolean broken;

        void breakNow() {
            if (!broken) {
                broken = true;
                VirtualNetwork.this.broken++;
                pipes.remove(this);
                for (End end : List.of(java.util.Objects.requireNonNull(a), java.util.Objects.requireNonNull(b))) {
                    long nanos = random.nextInt(4) == 0 ? random.nextLong(400_000_000) : random.nextLong(2_000_000);
                    reactor.schedule(Duration.ofNanos(nanos), end::hearClosed);
                }
            }
        }
    }

    private final class End implements Transport.ByteStreamConnection, Transport.ByteSource {
        private final Pipe pipe;
        private final Transport.LinkHandler handler;
        private final int localPort;
        private final int remotePort;
        private final ByteArrayOutputStream written = new ByteArrayOutputStream();
        private final ArrayDeque<byte[]> arrived = new ArrayDeque<>();
        private @Nullable End other;
        private byte[] current = new byte[0];
        private int at;
        private boolean reading = true;
        private boolean closed;
        private long lastArrivalNanos;
        private int unreadBytes;
        private long nanosPerByte;

        End(Pipe pipe, Transport.LinkHandler handler, int localPort, int remotePort) {
            this.pipe = pipe;
            this.handler = handler;
            this.localPort = localPort;
            this.remotePort = remotePort;
        }

        @Override
        public void write(byte[] source, int from, int length) {
            if (!closed) {
                written.write(source, from, length);
            }
        }

        @Override
        public void flush() {
            byte[] bytes = java.util.Arrays.copyOf(written.toByteArray(), Math.min(written.size(), flushedBytesMax));
            written.reset();
            java.util.Objects.requireNonNull(other).unreadBytes += bytes.length;
            int from = 0;
            while (from < bytes.length) {
                int length = Math.min(bytes.length - from, random.nextInt(1, 4000));
                byte[] piece = java.util.Arrays.copyOfRange(bytes, from, from + length);
                from += length;
                long now = reactor.clock().nanoTime();
                lastArrivalNanos = Math.max(lastArrivalNanos, now + delay().toNanos()) + length * nanosPerByte;
                End target = java.util.Objects.requireNonNull(other);
                reactor.schedule(Duration.ofNanos(lastArrivalNanos - now), () -> target.deliver(piece));
            }
        }

        private void deliver(byte[] piece) {
            if (pipe.broken || closed) {
                return;
            }
            boolean breaks = deliveries++ == breakAtDelivery || random.nextDouble() < breakChance;
            if (breaks) {
                pipe.breakNow();
                return;
            }
            if (random.nextDouble() < damageChance) {
                piece[random.nextInt(piece.length)] ^= (byte) (1 << random.nextInt(8));
            }
            arrived.add(piece);
            read();
        }

        private void read() {
            if (reading && !closed && (clientsRead || pipe.a != this) && available() > 0) {
                boolean wasFull = unreadBytes >= windowBytes;
                handler.received(this);
                End sender = java.util.Objects.requireNonNull(other);
                if (wasFull && sender.isWritable() && !sender.closed) {
                    reactor.execute(sender.handler::writable);
                }
            }
        }

        @Override
        public int available() {
            if (at == current.length && !arrived.isEmpty()) {
                current = arrived.remove();
                at = 0;
            }
            return current.length - at;
        }

        @Override
        public void read(byte[] target, int to, int count) {
            System.arraycopy(current, at, target, to, count);
            at += count;
            unreadBytes -= count;
        }

        void hearClosed() {
            if (!closed) {
                closed = true;
                handler.closed("the link broke", false);
            }
        }

        @Override
        public void close() {
            if (!closed) {
                flush();
                closed = true;
                // The far end is notified after it has received the bytes that were sent before.
                End target = java.util.Objects.requireNonNull(other);
                long now = reactor.clock().nanoTime();
                long at = Math.max(lastArrivalNanos, now) + 1;
                reactor.schedule(Duration.ofNanos(at - now), target::hearClosed);
            }
        }

        @Override
        public boolean isWritable() {
            return java.util.Objects.requireNonNull(other).unreadBytes + written.size() < windowBytes;
        }

        @Override
        public void setReading(boolean on) {
            reading = on;
            read();
        }

        @Override
        public EntityAddr localAddress() {
            return EntityAddr.msgr2("127.0.0.1", localPort, 0);
        }

        @Override
        public EntityAddr remoteAddress() {
            return EntityAddr.msgr2("127.0.0.1", remotePort, 0);
        }
    }
}
