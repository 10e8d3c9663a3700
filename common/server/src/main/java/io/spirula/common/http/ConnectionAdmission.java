package io.spirula.common.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.util.AttributeKey;
import io.spirula.common.env.Clock;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.env.Reactor;
import io.spirula.common.tenant.AddressTenants;
import io.spirula.common.tenant.EvictingLimit;
import io.spirula.common.tenant.ThrottleLedger;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the limits of connections, for any number of ports and reactors together. An {@link EvictingLimit} chooses
 * the connection that has to go, and this class ends it as gently as it can afford. Thread-safe.
 */
public final class ConnectionAdmission {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionAdmission.class);

    /** The time in which an evicted connection has to finish or to send its request. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    /** The most connections that a browser opens at once. */
    private static final int BROWSER_CONNECTIONS = 8;

    /** The receive buffer of an upload beyond {@link #autotuned}. Linux doubles the number, for its own overhead. */
    static final int FIXED_RECEIVE_BYTES = 128 << 10;

    private static final AttributeKey<Boolean> HAS_FIXED_BUFFER =
            AttributeKey.valueOf(ConnectionAdmission.class, "hasFixedBuffer");

    private static final AttributeKey<Boolean> AWAITS_CLIENT =
            AttributeKey.valueOf(ConnectionAdmission.class, "awaitsClient");

    private final HttpServer.Limits limits;
    private final EvictingLimit<Channel> shares;
    private final EvictingLimit<Channel> heads;
    /** One permit for each evicted connection whose request may still finish. */
    private final Semaphore finishing;
    /** One permit for each evicted connection that gets status 503. A flood of these cuts off no request in flight. */
    private final Semaphore refusing;

    /** One permit for each large upload whose receive buffer may grow. */
    private final Semaphore autotuned;

    private final AtomicLong open = new AtomicLong();
    private final LogRateLimiter warnings;
    private long evictions;

    public ConnectionAdmission(HttpServer.Limits limits, Clock clock, ThrottleLedger ledger) {
        this.limits = limits;
        warnings = new LogRateLimiter(clock, 1);
        shares = new EvictingLimit<>(
                "connections", limits.maxConnections(), BROWSER_CONNECTIONS, this::isUnused, ledger);
        heads = new EvictingLimit<>("request headers", limits.headBytes(), 256 << 10, channel -> true, ledger);
        finishing = new Semaphore(Math.ceilDiv(limits.maxConnections(), 8));
        autotuned = new Semaphore(limits.maxAutotunedUploads());
        refusing = new Semaphore(Math.ceilDiv(limits.maxConnections(), 8));
    }

    public HttpServer.Limits limits() {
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
        List<Channel> evicted = shares.hold(channel, AddressTenants.beforeRequest(NettyChannels.peer(channel)), 1);
        channel.closeFuture().addListener(unused -> {
            shares.release(channel);
            open.decrementAndGet();
        });
        for (Channel victim : evicted) {
            countEviction(channel);
            if (victim.eventLoop().inEventLoop()) {
                evict(victim);
            } else {
                victim.eventLoop().execute(() -> evict(victim));
            }
        }
    }

    /**
     * Bounds the kernel's memory for an upload. Linux grows a socket's receive buffer to several MiB, an upload that
     * waits for its turn fills it, and cgroup v2 charges it to the container. A connection keeps a fixed size for good.
     *
     * @param lengthBytes the length of the request's body, or -1 if it is unknown
     * @return what to run once at the end of the request
     */
    Runnable beginUpload(Channel channel, long lengthBytes) {
        if (lengthBytes < 0 || lengthBytes > 2L * FIXED_RECEIVE_BYTES) {
            if (!channel.hasAttr(HAS_FIXED_BUFFER) && autotuned.tryAcquire()) {
                return autotuned::release;
            }
            if (channel.isOpen()) {
                channel.attr(HAS_FIXED_BUFFER).set(true);
                channel.config().setOption(ChannelOption.SO_RCVBUF, FIXED_RECEIVE_BYTES);
            }
        }
        return () -> {};
    }

    /** Returns whether a connection should end after its response, because a new one could grow its buffer again. */
    boolean isWorthRenewing(Channel channel) {
        return channel.hasAttr(HAS_FIXED_BUFFER) && 2 * autotuned.availablePermits() >= limits.maxAutotunedUploads();
    }

    /** Returns the limit for the memory of large request heads. */
    EvictingLimit<Channel> heads() {
        return heads;
    }

    private synchronized void countEviction(Channel newest) {
        evictions++;
        warnings.log(
                this,
                LOG::warn,
                () -> "all " + limits.maxConnections() + " connections are in use at " + newest.localAddress()
                        + ", and " + evictions
                        + " have been ended or refused so far; for S3, more heap and more open files raise the limit");
    }

    /**
     * Ends a connection. A request in flight may finish, or else an overloaded server would waste its work. A request
     * that is about to arrive gets status 503, because clients expect only an unused connection to be closed.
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

    IncomingRequest.Sender senderOf(Channel channel) {
        return new IncomingRequest.Sender() {
            private String assigned = "";

            @Override
            public void assignTo(String tenant) {
                if (!tenant.equals(assigned)) { // All reactors share the limit's lock.
                    assigned = tenant;
                    shares.assign(channel, tenant);
                }
            }

            @Override
            public void disconnect() {
                NettyChannels.close(channel);
            }

            @Override
            public Reactor.Timer disconnectAfter(Duration delay) {
                Future<?> timer = channel.eventLoop().schedule(this::disconnect, delay.toNanos(), TimeUnit.NANOSECONDS);
                channel.attr(AWAITS_CLIENT).set(true);
                return () -> {
                    channel.attr(AWAITS_CLIENT).set(false);
                    timer.cancel(false);
                };
            }
        };
    }

    private static @Nullable HttpConnection connectionOf(Channel channel) {
        return channel.pipeline().get(HttpConnection.class);
    }

    private boolean isUnused(Channel channel) {
        HttpConnection connection = connectionOf(channel);
        long now = channel.eventLoop().ticker().nanoTime();
        return connection == null
                || Boolean.TRUE.equals(channel.attr(AWAITS_CLIENT).get())
                || connection.isIdleSince(now - limits.unusedAfter().toNanos())
                || connection.isStarvedSince(now - GRACE.toNanos());
    }
}
