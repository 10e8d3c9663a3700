package io.spirula.rgw.http;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.spirula.common.env.Clock;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.Response;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the connection limit of a gateway, for all its ports and reactors together. {@link FairConnectionLimit}
 * chooses the connection that has to go, and this class ends it as gently as it can afford. Thread-safe.
 */
public final class ConnectionAdmission {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionAdmission.class);

    /** The time in which an evicted connection has to finish or to send its request. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    /**
     * The time without a request after which a connection counts as unused. If a new connection counted so at once,
     * clients that reconnect quickly would evict each other before any of them is served.
     */
    private static final Duration UNUSED = Duration.ofSeconds(1);

    private final HttpFrontend.Limits limits;
    private final FairConnectionLimit<Channel> shares;
    /** One permit for each evicted connection whose request may still finish. */
    private final Semaphore finishing;
    /** One permit for each evicted connection that gets SlowDown. A flood of these cuts off no request in flight. */
    private final Semaphore refusing;

    private final AtomicLong open = new AtomicLong();
    private final LogRateLimiter warnings;
    private long evictions;

    public ConnectionAdmission(HttpFrontend.Limits limits, Clock clock) {
        this.limits = limits;
        warnings = new LogRateLimiter(clock, 1);
        shares = new FairConnectionLimit<>(
                limits.maxConnections(), ConnectionAdmission::isUnused, ConnectionAdmission::isSilent);
        finishing = new Semaphore(Math.ceilDiv(limits.maxConnections(), 8));
        refusing = new Semaphore(Math.ceilDiv(limits.maxConnections(), 8));
    }

    public HttpFrontend.Limits limits() {
        return limits;
    }

    /** Returns the number of open connections, including evicted ones that are ending. */
    public long connections() {
        return open.get();
    }

    /** Returns the number of connections that the limit has ended or refused so far. */
    public synchronized long evictions() {
        return evictions;
    }

    /** Counts a new connection. Above the limit, evicts that connection or another. */
    void admit(Channel channel) {
        open.incrementAndGet();
        Channel evicted = channel.remoteAddress() instanceof InetSocketAddress peer
                ? shares.admit(channel, peer.getAddress())
                : channel;
        channel.closeFuture().addListener(unused -> {
            shares.remove(channel);
            open.decrementAndGet();
        });
        if (evicted == null) {
            return;
        }
        countEviction();
        EventLoop loop = evicted.eventLoop();
        if (loop.inEventLoop()) {
            evict(evicted);
        } else {
            loop.execute(() -> evict(evicted));
        }
    }

    private synchronized void countEviction() {
        evictions++;
        warnings.log(
                this,
                LOG::warn,
                () -> "all " + limits.maxConnections() + " connections are in use, and " + evictions
                        + " have been ended or refused so far; more heap and more open files raise the limit");
    }

    /**
     * Ends a connection. A request in flight may finish, or else an overloaded gateway would waste its work. A request
     * that is about to arrive gets SlowDown, because clients expect only an unused connection to be closed.
     */
    private void evict(Channel channel) {
        HttpConnection connection = connectionOf(channel);
        Semaphore permits = connection != null && connection.isIdle() ? refusing : finishing;
        if (connection == null || isUnused(channel) || !permits.tryAcquire()) {
            NettyChannels.close(channel);
            return;
        }
        connection.evict();
        Future<?> deadline =
                channel.eventLoop().schedule(() -> NettyChannels.close(channel), GRACE.toNanos(), TimeUnit.NANOSECONDS);
        channel.closeFuture().addListener(unused -> {
            deadline.cancel(false);
            permits.release();
        });
    }

    /** Returns a handler that counts a connection against the share of the user who sent its latest request. */
    HttpHandler assigning(Channel channel, HttpHandler handler) {
        return new HttpHandler() {
            private String assigned = "";

            @Override
            public CompletableFuture<Response> handle(Request request) {
                CompletableFuture<Response> response = handler.handle(request);
                String sender = request.headers().get(Request.SENDER, assigned);
                if (!sender.equals(assigned)) {
                    assigned = sender;
                    shares.assign(channel, sender);
                }
                return response;
            }
        };
    }

    private static @Nullable HttpConnection connectionOf(Channel channel) {
        return channel.pipeline().get(HttpConnection.class);
    }

    private static boolean isUnused(Channel channel) {
        HttpConnection connection = connectionOf(channel);
        return connection == null
                || connection.isIdleSince(channel.eventLoop().ticker().nanoTime() - UNUSED.toNanos());
    }

    private static boolean isSilent(Channel channel) {
        HttpConnection connection = connectionOf(channel);
        return connection != null && connection.isSilent() && isUnused(channel);
    }
}
