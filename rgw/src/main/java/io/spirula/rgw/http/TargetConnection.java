package io.spirula.rgw.http;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.NotSslRecordException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.replication.send.TargetException;
import io.spirula.rgw.replication.send.TargetTransport;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One connection to a replication target, with at most one request at a time. */
final class TargetConnection extends SimpleChannelInboundHandler<HttpObject> {
    /** The size of a write. Each one that completes counts as progress, so the slowest link still shows some. */
    private static final int WRITE_BYTES = 64 << 10;

    /** The time after which an idle connection is closed. It is shorter than that of the common servers. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(4);

    /** The number of timeouts after which an answer that is kept in memory must have ended, however it trickles. */
    private static final int ANSWER_TIMEOUTS = 20;

    private final Reactor reactor;
    private @Nullable Channel channel;
    private @Nullable Exchange exchange;
    private Reactor.@Nullable Timer timer;
    private long progressNanos;
    private boolean hasTimedOut;

    private static final class Exchange {
        final TargetTransport.Call call;
        final CompletableFuture<TargetTransport.Reply> reply = new CompletableFuture<>();
        final List<Bytes> body = new ArrayList<>();
        long unsent;
        long received;
        long headNanos;

        @Nullable
        HttpResponse head;

        Exchange(TargetTransport.Call call) {
            this.call = call;
            unsent = call.length();
        }
    }

    TargetConnection(Reactor reactor) {
        this.reactor = reactor;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        channel = context.channel();
    }

    boolean isOpen() {
        return channel != null && channel.isActive();
    }

    boolean hasTimedOut() {
        return hasTimedOut;
    }

    CompletableFuture<TargetTransport.Reply> exchange(String host, TargetTransport.Call call) {
        Exchange own = new Exchange(call);
        exchange = own;
        progressNanos = reactor.clock().nanoTime();
        watch(call.timeout());
        return FutureFailures.attempt(() -> send(host, own))
                .exceptionally(error -> {
                    end(own, null, Futures.cause(error));
                    return null;
                })
                .thenCompose(x -> own.reply);
    }

    private CompletableFuture<Void> send(String host, Exchange own) {
        TargetTransport.Call call = own.call;
        HttpRequest request =
                new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(call.method()), call.target());
        request.headers().set("host", host).set("user-agent", "Spirula");
        try {
            call.headers().forEach(request.headers()::set);
        } catch (IllegalArgumentException e) {
            throw new TargetException("the object has metadata that HTTP cannot carry");
        }
        if (call.method().startsWith("P")) {
            request.headers().set("content-length", call.length());
        }
        requireNonNull(channel).write(request).addListener(x -> {});
        return AsyncLoop.whileTrue(() -> own.unsent == 0 || own.reply.isDone()
                        ? completedFuture(false)
                        : call.body().next().thenCompose(piece -> write(own, piece)))
                .thenRun(() -> {
                    if (call.length() == 0) {
                        requireNonNull(channel)
                                .writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT)
                                .addListener(x -> {});
                    }
                });
    }

    /** Writes a piece of the body. Returns false if the connection has failed, which ends the exchange anyway. */
    private CompletableFuture<Boolean> write(Exchange own, Bytes piece) {
        if (own.reply.isDone()) {
            return completedFuture(false);
        }
        if (piece.isEmpty() || piece.size() > own.unsent) {
            throw new IllegalStateException("the data of an object does not have its size");
        }
        own.unsent -= piece.size();
        progressNanos = reactor.clock().nanoTime();
        Channel out = requireNonNull(channel);
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        for (int from = 0; from < piece.size(); from += WRITE_BYTES) {
            int length = Math.min(WRITE_BYTES, piece.size() - from);
            boolean isLast = from + length == piece.size();
            out.write(new DefaultHttpContent(
                            Unpooled.wrappedBuffer(piece.backingArray(), piece.backingOffset() + from, length)))
                    .addListener(result -> {
                        progressNanos = reactor.clock().nanoTime();
                        if (isLast) {
                            written.complete(result.isSuccess());
                        }
                    });
        }
        if (own.unsent == 0) {
            out.write(LastHttpContent.EMPTY_LAST_CONTENT).addListener(x -> {});
        }
        out.flush();
        return written;
    }

    /** Closes the connection when it has made no progress for a time. */
    private void watch(Duration timeout) {
        Optional.ofNullable(timer).ifPresent(Reactor.Timer::cancel);
        Duration left = timeout.minusNanos(reactor.clock().nanoTime() - progressNanos);
        if (left.isPositive()) {
            timer = reactor.schedule(left, () -> watch(timeout));
        } else {
            hasTimedOut = true;
            fail("the target has not answered for " + timeout.toSeconds() + " s");
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        Exchange own = exchange;
        if (own == null || message.decoderResult().isFailure()) {
            fail("the target's answer is not HTTP: is this the port of an S3 server?");
            return;
        }
        if (message instanceof HttpResponse head) {
            own.head = head;
            own.headNanos = reactor.clock().nanoTime();
        }
        HttpResponse head = own.head;
        if (head == null || head.status().code() < 200 || !(message instanceof HttpContent content)) {
            return;
        }
        progressNanos = reactor.clock().nanoTime();
        Bytes piece = Bytes.wrap(ByteBufUtil.getBytes(content.content()));
        Consumer<Bytes> sink = own.call.sink();
        if (sink != null && head.status().code() == 200) {
            sink.accept(piece);
        } else {
            own.received += Math.max(piece.size(), WRITE_BYTES / 1024); // Tiny pieces cost memory, too.
            own.body.add(piece);
        }
        if (own.received > TargetTransport.MAX_REPLY_BYTES) {
            fail("the target's answer has more than " + (TargetTransport.MAX_REPLY_BYTES >> 20) + " MiB");
        } else if (own.unsent > 0 && head.status().code() / 100 == 2) {
            fail("the target has confirmed a request before it had all data");
        } else if (own.received > 0
                && progressNanos - own.headNanos
                        > ANSWER_TIMEOUTS * own.call.timeout().toNanos()) {
            fail("the target's answer does not end");
        } else if (content instanceof LastHttpContent) {
            Headers headers = new Headers();
            head.headers().forEach(header -> headers.add(header.getKey(), header.getValue()));
            end(own, new TargetTransport.Reply(head.status().code(), headers, Bytes.concat(own.body)), null);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail("the target has closed the connection");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable error) {
        List<Throwable> chain =
                Stream.iterate(error, Objects::nonNull, Throwable::getCause).toList();
        String reason = String.valueOf(chain.getLast().getMessage());
        if (chain.stream().anyMatch(CertificateException.class::isInstance)) {
            fail("the target's certificate is not accepted (" + reason + "): name its authority with --ca-file");
        } else {
            fail(
                    chain.getLast() instanceof NotSslRecordException
                            ? "the target does not speak TLS: try http://"
                            : "the connection to the target has failed: " + reason);
        }
    }

    private void fail(String reason) {
        if (exchange != null) {
            end(exchange, null, new TargetException(reason));
        } else {
            close(requireNonNull(channel));
        }
    }

    private void end(Exchange own, TargetTransport.@Nullable Reply reply, @Nullable Throwable error) {
        if (!own.equals(exchange)) {
            return;
        }
        exchange = null;
        // A server may refuse a request before it has read its body.
        if (reply == null
                || reply.status() / 100 != 2 && own.call.length() > 0
                || own.unsent > 0
                || !HttpUtil.isKeepAlive(own.head)) {
            Optional.ofNullable(timer).ifPresent(Reactor.Timer::cancel);
            close(requireNonNull(channel));
        } else {
            watch(IDLE_TIMEOUT);
        }
        FutureFailures.settle(own.reply, reply, error);
    }

    /** Closes a connection at once, without the farewell of TLS, which would wait for the unsent data. */
    static void close(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        (first == null ? channel.close() : first.close()).addListener(x -> {});
    }
}
