package io.spirula.common.http.client;

import static java.util.Objects.requireNonNull;

import io.netty.channel.Channel;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP/1.1 client, on Netty's codec. It reuses connections, and uses no proxy. Any thread may call it. Its futures
 * complete on its reactor, and fail with the error of the request's body, or with an {@link IOException} of one line
 * without the URL. After a {@link ConnectException}, the server has not got the request.
 *
 * <p>The JDK's clients cannot do this job. They resolve a name again after its addresses were checked, try only the
 * first one, refuse names with underscores, and change header values that are not ASCII.
 */
public final class HttpClient implements AutoCloseable {
    /** The time after which an idle connection is closed. It is shorter than that of the common servers. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(4);

    /** The number of silences after which a body that is kept in memory must have ended, however it trickles. */
    private static final int BODY_SILENCES_MAX = 20;

    final Connector connector;

    /** The name of the client's own thread; null if it has been given a reactor. */
    private final @Nullable String name;

    private final int maxCalls;
    private volatile @Nullable NettyReactor reactor;

    /** The number of calls and connections, which keep the client's own thread alive. */
    private int users;

    private volatile boolean isClosed;

    // Only the reactor uses these.
    private final Set<Exchange> exchanges = new HashSet<>();
    private final Map<Origin, Deque<ClientConnection>> idle = new HashMap<>();

    /** Creates a client with a thread that runs only while it has connections, so it need not be closed. */
    public HttpClient(String threadName) {
        this(threadName, Integer.MAX_VALUE);
    }

    /** Creates such a client, whose calls fail while {@code maxCalls} are in flight. */
    public HttpClient(String threadName, int maxCalls) {
        this(threadName, null, maxCalls, InetAddress::getAllByName);
    }

    public HttpClient(NettyReactor reactor) {
        this(null, reactor, Integer.MAX_VALUE, InetAddress::getAllByName);
    }

    HttpClient(@Nullable String name, @Nullable NettyReactor reactor, int maxCalls, Connector.Resolver resolver) {
        this.maxCalls = maxCalls;
        this.name = name;
        this.reactor = reactor;
        connector = new Connector(resolver);
    }

    /** Sends a request, and returns the head of the response. The caller must read the body to its end, or close it. */
    public CompletableFuture<HttpReply<ByteSource>> open(HttpCall call) {
        NettyReactor own = acquire();
        Exchange exchange = new Exchange(this, own, call);
        try {
            own.execute(() -> {
                exchanges.add(exchange);
                if (isClosed) {
                    exchange.end(closed());
                } else if (exchanges.size() > maxCalls) {
                    exchange.end(new ConnectException("too many requests are in flight"));
                } else {
                    exchange.start();
                }
            });
        } catch (RejectedExecutionException e) {
            exchange.reply.completeExceptionally(closed());
        }
        return exchange.reply;
    }

    /** Sends a request on a connection of its own, and returns the status without waiting for the body. */
    public CompletableFuture<Integer> status(HttpCall call) {
        return open(call.header("Connection", "close")).thenApply(reply -> {
            reply.body().close();
            return reply.status();
        });
    }

    /** Sends a request, and reads the whole response. */
    public CompletableFuture<HttpReply<Bytes>> fetch(HttpCall call, int maxBytes) {
        return open(call).thenCompose(reply -> collect(reply, maxBytes, call.silence));
    }

    /** Reads the body of a response into memory, within 20 times the call's {@code silence}. */
    public static CompletableFuture<HttpReply<Bytes>> collect(
            HttpReply<ByteSource> reply, int maxBytes, Duration silence) {

        long endNanos = System.nanoTime() + BODY_SILENCES_MAX * silence.toNanos();
        return ByteAccumulator.all(reply.body(), size -> {
                    if (size > maxBytes) {
                        throw new CompletionException(new IOException("the answer exceeds " + maxBytes + " bytes"));
                    } else if (System.nanoTime() - endNanos > 0) {
                        throw new CompletionException(new IOException("the answer does not end"));
                    }
                })
                .whenComplete((x, error) -> reply.body().close())
                .thenApply(reply::with);
    }

    /** Like {@link #fetch}, but blocks. */
    public HttpReply<Bytes> await(HttpCall call, int maxBytes) throws IOException {
        return await(fetch(call, maxBytes));
    }

    /** Blocks until a future of a client or of a response's body completes, or the thread is interrupted. */
    public static <T> T await(CompletableFuture<T> result) throws IOException {
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException known ? known : new IOException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the request was interrupted");
        }
    }

    private synchronized NettyReactor acquire() {
        if (users++ == 0 && name != null) {
            reactor = NettyReactor.start(name);
        }
        return requireNonNull(reactor);
    }

    private synchronized void release() {
        if (--users == 0 && name != null) {
            requireNonNull(reactor).close();
        }
    }

    void ended(Exchange exchange) {
        exchanges.remove(exchange);
        release();
    }

    ClientConnection adopt(Channel channel, Origin origin) {
        ClientConnection connection = new ClientConnection(channel, origin);
        acquire();
        channel.closeFuture().addListener(x -> {
            forget(connection);
            release();
        });
        return connection;
    }

    void keepIdle(ClientConnection connection) {
        Channel channel = connection.channel;
        if (!channel.isActive()) {
            return;
        }
        channel.config().setAutoRead(true);
        idle.computeIfAbsent(connection.origin, x -> new ArrayDeque<>()).add(connection);
        connection.idleTimer = requireNonNull(reactor).schedule(IDLE_TIMEOUT, () -> {
            forget(connection);
            connection.closeInOrder();
        });
    }

    private void forget(ClientConnection connection) {
        connection.idleTimer.cancel();
        idle.computeIfPresent(
                connection.origin,
                (origin, pool) -> pool.removeLastOccurrence(connection) && pool.isEmpty() ? null : pool);
    }

    /** Returns the most recently used connection to an origin, if it has an allowed address. */
    @Nullable
    ClientConnection takeIdle(Origin origin, HttpCall.AddressCheck check) {
        Deque<ClientConnection> pool = idle.get(origin);
        ClientConnection last = pool == null ? null : pool.getLast();
        if (last == null || !last.channel.isActive() || !last.passes(check)) {
            return null;
        }
        forget(last);
        return last;
    }

    void closeIdle(Origin origin) {
        Deque<ClientConnection> pool = idle.remove(origin);
        if (pool != null) {
            pool.forEach(ClientConnection::closeInOrder);
        }
    }

    private static IOException closed() {
        return new IOException("the client is closed");
    }

    /** Closes the connections. The calls in flight and all later ones fail. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (users > 0) {
            acquire().execute(() -> {
                List.copyOf(exchanges).forEach(exchange -> exchange.end(closed()));
                List.copyOf(idle.keySet()).forEach(this::closeIdle);
                release();
            });
        }
    }
}
