package io.spirula.rgw.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.rgw.message.Headers;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.message.UriEncoding;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.AsyncLoop;
import io.spirula.rgw.stream.ByteSource;
import io.spirula.rgw.xml.ErrorDocument;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one HTTP/1.1 connection. Handles one request at a time: the next one is read when the response has been sent.
 * The socket is read only when a request or more of a body is wanted.
 */
final class HttpConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    /** The maximum time for draining an unread request body after the response was sent. */
    private static final int LINGER_SECONDS = 30;

    /** The largest Content-Length of an unread request body for which the connection is kept alive. */
    private static final long MAX_UNWANTED_BYTES = 16 << 20;
    /**
     * The size below which received body chunks are coalesced, because a queued chunk needs far more memory than its
     * few bytes.
     */
    private static final int SHORT_CHUNK_BYTES = 1 << 10;
    /** The maximum number of queued decoded HTTP messages. Only pipelining hundreds of requests reaches it. */
    static final int MAX_ARRIVED = 1024;

    /** The minimum upload rate of a request body, as time per byte: 500 bytes per second. */
    private static final long NANOS_PER_BYTE = 2_000_000;

    private static final int MIN_READ_BYTES = 8 << 10;
    private static final int MAX_PARAMETERS = 200;
    private static final int MAX_HEADERS = 1000;

    private static final ByteBuffer NO_SPACE = ByteBuffer.allocate(0);

    private final HttpHandler handler;
    private final IdleStateHandler idle;
    private final boolean secure;
    /** The decoded request heads and body chunks that have not been consumed yet. */
    private final Deque<HttpObject> arrived = new ArrayDeque<>();

    private @Nullable RequestBody body;
    private @Nullable ResponseWriter writer;
    private boolean reading;
    private long decodedParts;
    private volatile boolean isSilent = true;
    private boolean isClosing;

    /** The estimated memory of the largest request head so far, whose buffer the decoder retains. */
    private long largestHeadBytes;

    /** The time at which the connection was opened or sent its last response; null while a request is in flight. */
    private volatile @Nullable Long unusedSinceNanos;

    HttpConnection(HttpHandler handler, IdleStateHandler idle, boolean secure) {
        this.idle = idle;
        this.handler = handler;
        this.secure = secure;
    }

    /** Consecutive small body chunks, coalesced into one buffer. */
    private static final class CoalescedChunks extends DefaultHttpContent {
        CoalescedChunks() {
            super(Unpooled.buffer());
        }
    }

    /** A request's body, whose pieces are taken from the connection. */
    private final class RequestBody implements ByteSource {
        private final ChannelHandlerContext context;
        private boolean expectsContinue;
        private boolean ended;
        private long receivedBytes;
        private @Nullable CompletableFuture<Bytes> wanted;
        private ByteBuffer space = NO_SPACE;
        private @Nullable RuntimeException failure;
        private long wantedSinceNanos;
        /** The time by which the client lags behind the minimum upload rate. */
        private long lateNanos;

        RequestBody(ChannelHandlerContext context, boolean expectsContinue) {
            this.context = context;
            this.expectsContinue = expectsContinue;
        }

        @Override
        public CompletableFuture<Bytes> next() {
            return nextInto(NO_SPACE);
        }

        @Override
        public CompletableFuture<Bytes> nextInto(ByteBuffer offered) {
            if (failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            if (ended) {
                return CompletableFuture.completedFuture(Bytes.EMPTY);
            }
            if (expectsContinue) {
                expectsContinue = false;
                // If this write fails, the connection ends, which fails the body.
                var unusedFuture = context.writeAndFlush(new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
            }
            CompletableFuture<Bytes> result = new CompletableFuture<>();
            wanted = result;
            space = offered;
            wantedSinceNanos = context.executor().ticker().nanoTime();
            idle.resetReadTimeout(); // The time in which the gateway has worked does not count.
            deliver();
            return result;
        }

        /** Completes the pending read of the body if data has arrived, and reads from the socket otherwise. */
        void deliver() {
            while (wanted != null) {
                if (!(arrived.peek() instanceof HttpContent content)) {
                    read(context);
                    return;
                }
                CompletableFuture<Bytes> result = wanted;
                Bytes data = copy(content.content(), space);
                receivedBytes += data.size();
                boolean broken = content.decoderResult().isFailure();
                if (!content.content().isReadable()) {
                    arrived.remove();
                    ended = content instanceof LastHttpContent;
                    content.release();
                }
                if (broken) {
                    fail(S3Error.INVALID_REQUEST.exception("The body's chunks are malformed."));
                } else if (!ended && !data.isEmpty() && isTooSlow(data.size())) {
                    fail(S3Error.REQUEST_TIMEOUT.exception());
                } else if (!data.isEmpty() || ended) {
                    wanted = null;
                    space = NO_SPACE;
                    result.complete(data);
                }
            }
        }

        /**
         * Accounts for received bytes, and returns whether the client is below the minimum upload rate. A client that
         * trickles bytes would otherwise hold its memory forever.
         */
        private boolean isTooSlow(int bytes) {
            long waited = context.executor().ticker().nanoTime() - wantedSinceNanos;
            lateNanos = Math.max(0, lateNanos + waited - bytes * NANOS_PER_BYTE);
            return lateNanos > longestDelayNanos();
        }

        void fail(RuntimeException why) {
            failure = why;
            CompletableFuture<Bytes> result = wanted;
            wanted = null;
            if (result != null) {
                result.completeExceptionally(why);
            }
        }
    }

    /**
     * Copies received body bytes out of a Netty buffer, and returns the copy. Copies as much as fits into
     * {@code space}. If {@code space} is full, copies everything into a new buffer.
     */
    private static Bytes copy(ByteBuf data, ByteBuffer space) {
        if (!data.isReadable()) {
            return Bytes.EMPTY;
        }
        ByteBuffer target = space.hasRemaining() ? space : ByteBuffer.allocate(data.readableBytes());
        ByteBuffer part = target.slice(target.position(), Math.min(data.readableBytes(), target.remaining()));
        data.readBytes(part.duplicate());
        return ByteSource.viewOf(part);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        unusedSinceNanos = context.executor().ticker().nanoTime();
        read(context);
    }

    private void read(ChannelHandlerContext context) {
        if (!reading) {
            reading = true;
            context.read();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (decodedParts++ == 0) {
            isSilent = false;
        }
        if (arrived.size() >= MAX_ARRIVED || !context.channel().isActive()) {
            ReferenceCountUtil.release(message);
            NettyChannels.close(context);
        } else if (message instanceof HttpContent chunk
                && !(chunk instanceof LastHttpContent)
                && chunk.content().readableBytes() < SHORT_CHUNK_BYTES) {
            if (!(arrived.peekLast() instanceof CoalescedChunks)) {
                arrived.add(new CoalescedChunks());
            }
            ((CoalescedChunks) arrived.getLast()).content().writeBytes(chunk.content());
            chunk.release();
        } else {
            arrived.add((HttpObject) message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        reading = false;
        advance(context);
        // A client that sends a byte now and then is never idle, and would keep its connection without a request.
        Long since = unusedSinceNanos;
        if (since != null && context.executor().ticker().nanoTime() - since > longestDelayNanos()) {
            NettyChannels.close(context);
        }
    }

    /** Returns whether no request has arrived yet. Any thread may call this. */
    boolean isSilent() {
        return isSilent;
    }

    /** Returns whether no request is being answered. Any thread may call this. */
    boolean isIdle() {
        return isSilent || unusedSinceNanos != null;
    }

    /** Returns whether no request has been in flight since a time of the loop's ticker. Any thread may call this. */
    boolean isIdleSince(long nanos) {
        Long since = unusedSinceNanos;
        return since != null && since - nanos <= 0;
    }

    /** Ends the connection after its current response, or refuses its next request. */
    void evict() {
        isClosing = true;
    }

    /** Returns the number of request heads and body chunks decoded on this connection so far. */
    long decodedParts() {
        return decodedParts;
    }

    /** Estimates the memory for decoded request lines and headers, including those of pipelined requests. */
    long headBytes() {
        long bytes = largestHeadBytes;
        for (HttpObject part : arrived) {
            if (part instanceof HttpRequest request) {
                bytes += request.uri().length() + (3L + request.headers().size()) * Request.FIELD_BYTES;
            }
        }
        return bytes;
    }

    /** Returns the size of the next read, which grows with the part of a body that the handler has taken. */
    int readBytes() {
        return Math.clamp(body == null ? 0 : 4 * body.receivedBytes, MIN_READ_BYTES, HttpFrontend.MAX_CHUNK_BYTES);
    }

    private long longestDelayNanos() {
        return TimeUnit.MILLISECONDS.toNanos(2 * idle.getAllIdleTimeInMillis());
    }

    /**
     * Delivers queued data to the current request body, or starts the next queued request, or reads from the socket.
     */
    private void advance(ChannelHandlerContext context) {
        if (body != null) {
            body.deliver();
            return;
        }
        // What is left is the end of the request before. An unparseable request is also a content.
        while (arrived.peek() instanceof HttpContent rest && !(rest instanceof HttpRequest)) {
            arrived.remove();
            rest.release();
        }
        if (arrived.poll() instanceof HttpRequest request) {
            start(context, request);
        } else {
            read(context);
        }
    }

    private void start(ChannelHandlerContext context, HttpRequest request) {
        unusedSinceNanos = null;
        if (request.decoderResult().isFailure()) {
            refuse(context, request.decoderResult().cause());
            return;
        }
        Headers headers = new Headers();
        request.headers().forEach(h -> headers.add(h.getKey(), h.getValue()));
        RequestBody source = new RequestBody(context, HttpUtil.is100ContinueExpected(request));
        body = source;
        ResponseWriter out = new ResponseWriter(context, request);
        writer = out;
        CompletableFuture<Response> answer;
        try {
            largestHeadBytes = Math.max(
                    largestHeadBytes,
                    2L * request.uri().length()
                            + (long) Request.FIELD_BYTES * request.headers().size());
            S3Error.REQUEST_HEADER_SECTION_TOO_LARGE.throwIf(request.headers().size() > MAX_HEADERS
                    || request.uri().split("&", MAX_PARAMETERS + 1).length > MAX_PARAMETERS);
            if (isClosing) {
                throw S3Error.SLOW_DOWN.exception("The gateway has too many connections.");
            }
            Request parsed = toRequest(context.channel(), request, headers, source);
            largestHeadBytes = Math.max(largestHeadBytes, parsed.headBytes());
            answer = handler.handle(parsed);
        } catch (S3Exception refusal) {
            answer = CompletableFuture.completedFuture(ErrorDocument.of(refusal, ""));
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<Boolean> answered = answer.handle((response, error) -> {
                    if (error != null) {
                        // The query can contain signatures and secret keys.
                        LOG.error(
                                "{} {} failed", request.method(), request.uri().split("\\?", 2)[0], error);
                    }
                    return Optional.ofNullable(response);
                })
                .thenCompose(response -> {
                    Response sent = response.orElseGet(() -> Response.of(500));
                    boolean keep = response.isPresent()
                            && !isClosing
                            && HttpUtil.isKeepAlive(request)
                            && mayRead(source, request)
                            && out.canDelimit(sent);
                    return out.send(sent, keep).thenApply(x -> keep);
                });
        Futures.whenDone(answered, (keep, failure) -> {
            if (failure == null) {
                finish(context, source, keep);
            } else {
                if (Futures.cause(failure) instanceof StoreException e) { // The client sees only a short body.
                    LOG.warn(
                            "{} {} broke off: {}",
                            request.method(),
                            request.uri().split("\\?", 2)[0],
                            e.getMessage());
                }
                exceptionCaught(context, Futures.cause(failure));
            }
        });
    }

    private Request toRequest(Channel channel, HttpRequest request, Headers headers, ByteSource source) {
        String uri = UriEncoding.toAscii(request.uri());
        int scheme = uri.startsWith("/") ? -1 : uri.indexOf("://");
        if (scheme >= 0) { // a proxy's form of the request line
            int path = uri.indexOf('/', scheme + 3);
            uri = path < 0 ? "/" : uri.substring(path);
        }
        int query = uri.indexOf('?');
        String peer = channel.remoteAddress() instanceof InetSocketAddress address
                ? address.getAddress().getHostAddress()
                : "";
        return new Request(
                request.method().name(),
                query < 0 ? uri : uri.substring(0, query),
                query < 0 ? "" : uri.substring(query + 1),
                headers,
                source,
                peer,
                secure);
    }

    /** Returns whether the rest of a body can be read after the response. */
    private static boolean mayRead(RequestBody source, HttpRequest request) {
        // A client that still waits for "100 Continue" may send its body or not.
        return source.ended
                || source.failure == null
                        && !source.expectsContinue
                        && HttpUtil.getContentLength(request, 0L) <= MAX_UNWANTED_BYTES;
    }

    /**
     * Drains the unread rest of a request body, then continues with the next request or closes the connection. Without
     * draining, the client could miss the response: many clients send their whole body before they read, and closing a
     * socket with unread data resets it.
     */
    private void finish(ChannelHandlerContext context, RequestBody source, boolean keep) {
        unusedSinceNanos = context.executor().ticker().nanoTime();
        source.expectsContinue = false;
        CompletableFuture<Void> rest = AsyncLoop.whileTrue(() -> source.next().thenApply(data -> !source.ended));
        if (!rest.isDone()) {
            Future<?> timeout =
                    context.executor().schedule(() -> NettyChannels.close(context), LINGER_SECONDS, TimeUnit.SECONDS);
            Futures.whenDone(rest, (x, error) -> timeout.cancel(false));
            if (!keep && !secure && context.channel() instanceof DuplexChannel socket) {
                var unusedFuture = socket.shutdownOutput(); // The timeout closes the connection in any case.
            }
        }
        Futures.whenDone(rest, (x, error) -> {
            body = null;
            if (error != null || !keep || isClosing) {
                NettyChannels.close(context);
            } else if (arrived.isEmpty()) {
                advance(context);
            } else {
                context.executor().execute(() -> advance(context)); // The stack must not grow with the requests.
            }
        });
    }

    /** Answers a request that could not be parsed. Netty drops everything that follows it on the connection. */
    private static void refuse(ChannelHandlerContext context, Throwable why) {
        Response error = ErrorDocument.of(
                new S3Exception(
                        why instanceof TooLongFrameException
                                ? S3Error.REQUEST_HEADER_SECTION_TOO_LARGE
                                : S3Error.BAD_REQUEST),
                "");
        HttpRequest unknown = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
        Futures.whenDone(
                new ResponseWriter(context, unknown).send(error, false), (x, failure) -> NettyChannels.close(context));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        boolean gatewayWorks = body != null && body.wanted == null && writer != null && !writer.waitsForClient();
        if (event instanceof IdleStateEvent && !gatewayWorks) {
            if (body != null) {
                body.fail(S3Error.REQUEST_TIMEOUT.exception());
            }
            NettyChannels.close(context);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        arrived.forEach(ReferenceCountUtil::release);
        arrived.clear();
        if (body != null) {
            body.fail(S3Error.INCOMPLETE_BODY.exception());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("connection {} failed: {}", context.channel().remoteAddress(), cause.toString());
        NettyChannels.close(context);
    }
}
