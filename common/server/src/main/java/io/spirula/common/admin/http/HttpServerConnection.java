package io.spirula.common.admin.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpChunkedInput;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.stream.ChunkedStream;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.netty.util.ReferenceCountUtil;
import io.spirula.common.env.LogRateLimiter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ProtocolException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of an {@link HttpServer}. It answers one request at a time, and meanwhile reads only what the handler
 * takes of a streamed body. All methods but {@link #handle} and {@link #stream} run on the server's event loop.
 */
final class HttpServerConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);
    private static final int MAX_BODY_BYTES = 1 << 20;
    private static final int MAX_DRAINED_BYTES = 16 * MAX_BODY_BYTES;
    /**
     * The maximum number of queued heads and body chunks of pipelined requests. Beyond it, the connection is closed and
     * the client must resend.
     */
    private static final int MAX_WAITING_PARTS = 128;

    /** The chunks of a streamed body after which reading pauses, until the handler has taken them all. */
    private static final int READ_AHEAD_PARTS = 4;

    private static final int SEND_CHUNK_BYTES = 32 << 10;
    private static final int STREAM_CHUNK_BYTES = 128 << 10;
    private static final int RECEIVE_SECONDS = 30;
    private static final int SEND_SECONDS = 60;

    /** The phases of an HTTP request, in order. Each has a timeout, except for {@code HANDLING}. */
    private enum Phase {
        HEAD,
        BODY,
        HANDLING,
        SENDING,
        CLOSING
    }

    /** An HTTP request whose headers have arrived and whose body is being received. */
    private record IncomingRequest(HttpRequest head, URI target, ByteArrayOutputStream body) {}

    /** The consequences of a response's head for its body and for the connection. */
    private record Framing(boolean sendsBody, boolean keepAlive) {}

    private final Channel channel;
    private final InetAddress client;
    private final PerAddressLimiter requests;
    private final HttpServer.Handler handler;
    private final Executor handlerThreads;
    private final Queue<HttpObject> waiting = new ArrayDeque<>();
    private Phase phase = Phase.HEAD;
    private @Nullable Future<?> deadline;
    private @Nullable IncomingRequest incoming;
    /** The streamed body of the current request, until its end has arrived. */
    private @Nullable BodyPipe upload;

    private int partsAhead;
    private boolean holdsSlot;
    private boolean inputEnded;
    /**
     * Whether input from the client was discarded, so that the connection must be closed after the current response.
     */
    private boolean inputDropped;

    private HttpServerConnection(
            Channel channel,
            InetAddress client,
            PerAddressLimiter requests,
            HttpServer.Handler handler,
            Executor handlerThreads) {
        this.channel = channel;
        this.client = client;
        this.requests = requests;
        this.handler = handler;
        this.handlerThreads = handlerThreads;
    }

    /** Adds the HTTP codec and a connection handler to the pipeline of a new channel. */
    static void addTo(
            ChannelPipeline pipeline,
            InetAddress client,
            PerAddressLimiter requests,
            HttpServer.Handler handler,
            Executor handlerThreads) {
        var connection = new HttpServerConnection(pipeline.channel(), client, requests, handler, handlerThreads);
        pipeline.addLast(new StrictRequestDecoder(), new HttpResponseEncoder(), new ChunkedWriteHandler(), connection);
        connection.enter(Phase.HEAD);
    }

    private void enter(Phase next) {
        phase = next;
        cancelDeadline();
        if (next != Phase.HANDLING) {
            int seconds = next == Phase.SENDING ? SEND_SECONDS : RECEIVE_SECONDS;
            deadline = channel.eventLoop().schedule(() -> close("timeout in " + next), seconds, TimeUnit.SECONDS);
        }
        channel.config().setAutoRead(next != Phase.HANDLING && next != Phase.SENDING);
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object part) {
        inputDropped |= waiting.size() >= MAX_WAITING_PARTS;
        if (inputDropped || phase == Phase.CLOSING) {
            ReferenceCountUtil.release(part);
        } else {
            waiting.add((HttpObject) part);
            readWaiting();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            readWaiting();
        }
    }

    private void readWaiting() {
        while ((phase == Phase.HEAD || phase == Phase.BODY || upload != null) && !waiting.isEmpty()) {
            HttpObject part = waiting.remove();
            try {
                StrictRequestDecoder.checkDecoded(part);
                if (part instanceof HttpRequest head) {
                    begin(head);
                } else if (upload != null) {
                    deliver(upload, (HttpContent) part);
                } else {
                    append(Objects.requireNonNull(incoming), (HttpContent) part);
                }
            } catch (ProtocolException e) {
                if (upload == null) {
                    refuse(400, "bad_request", String.valueOf(e.getMessage()));
                } else {
                    abortUpload(String.valueOf(e.getMessage()));
                }
            } finally {
                ReferenceCountUtil.release(part);
            }
        }
        if (inputEnded && upload != null) {
            abortUpload("the client has stopped sending");
        } else if (inputEnded && phase == Phase.BODY) {
            refuse(400, "bad_request", "incomplete body");
        } else if (inputEnded && (phase == Phase.HEAD || phase == Phase.CLOSING)) {
            close("end of input");
        }
    }

    private void begin(HttpRequest head) throws ProtocolException {
        var request = new IncomingRequest(head, StrictRequestDecoder.checkHead(head), new ByteArrayOutputStream());
        incoming = request;
        boolean streamed = handler.streamsBody(head.method().name(), request.target.getPath());
        holdsSlot = requests.tryAcquire(client);
        if (!holdsSlot) {
            refuse(503, "unavailable", "too many requests at a time");
        } else if (!streamed && HttpUtil.getContentLength(head, 0L) > MAX_BODY_BYTES) {
            refuseLargeBody();
        } else {
            enter(Phase.BODY);
            if (HttpUtil.is100ContinueExpected(head)) {
                channel.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE))
                        .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
            }
            if (streamed) {
                // A body that the handler leaves unread ends the connection after the response.
                upload = new BodyPipe(
                        Duration.ofSeconds(RECEIVE_SECONDS), () -> onEventLoop(this::resumeUpload), () -> {});
                startHandler(request);
            }
        }
    }

    private void resumeUpload() {
        if (upload != null) {
            partsAhead = 0;
            channel.config().setAutoRead(true);
        }
    }

    private void deliver(BodyPipe pipe, HttpContent part) {
        if (++partsAhead >= READ_AHEAD_PARTS || part instanceof LastHttpContent) {
            channel.config().setAutoRead(false);
        }
        pipe.deliver(List.of(ByteBuffer.wrap(ByteBufUtil.getBytes(part.content()))));
        if (part instanceof LastHttpContent) {
            upload = null;
            pipe.end(null);
        }
    }

    private void abortUpload(String why) {
        if (upload != null) {
            upload.end(new EOFException(why));
            upload = null;
            inputDropped = true;
            channel.config().setAutoRead(false);
        }
    }

    private void startHandler(IncomingRequest request) {
        HttpServerRequest parsed = parsed(request);
        enter(Phase.HANDLING);
        handlerThreads.execute(() -> handle(parsed));
    }

    private void append(IncomingRequest request, HttpContent part) {
        if (part.content().readableBytes() > MAX_BODY_BYTES - request.body.size()) {
            refuseLargeBody();
            return;
        }
        request.body.writeBytes(ByteBufUtil.getBytes(part.content()));
        if (part instanceof LastHttpContent) {
            startHandler(request);
        }
    }

    private HttpServerRequest parsed(IncomingRequest request) {
        Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Map.Entry<String, String> header : request.head.headers()) {
            headers.computeIfAbsent(header.getKey(), name -> new ArrayList<>()).add(header.getValue());
        }
        return new HttpServerRequest(
                request.head.method().name(),
                request.target.getRawPath(),
                Objects.requireNonNullElse(request.target.getRawQuery(), ""),
                headers,
                request.body.toByteArray(),
                client.getHostAddress(),
                upload);
    }

    /** Calls the handler on a thread that may block. The client gets a response whatever the handler throws. */
    private void handle(HttpServerRequest request) {
        HttpServerResponse response =
                HttpServerResponse.error(500, "internal_error", "internal error, see the daemon's log");
        try {
            response = handler.handle(request);
        } catch (RuntimeException e) {
            LOG.error("{} {} failed", request.method(), LogRateLimiter.printable(request.path()), e);
        } finally {
            respond(response);
        }
    }

    private void respond(HttpServerResponse response) {
        InputStream body = response.stream();
        if (body == null) {
            onEventLoop(() -> send(response));
        } else {
            stream(response, body);
        }
    }

    private void onEventLoop(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the server has stopped before it could answer {}", client);
        }
    }

    private void refuseLargeBody() {
        refuse(413, "too_large", "the body is larger than " + MAX_BODY_BYTES + " bytes");
    }

    private void refuse(int status, String code, String why) {
        inputDropped = true;
        send(HttpServerResponse.error(status, code, why));
    }

    private void send(HttpServerResponse response) {
        enter(Phase.SENDING);
        Framing framing = sendHead(response);
        // In pieces, because Netty copies what it is given to direct memory, which the daemon's messengers need.
        var body = new ChunkedStream(
                new ByteArrayInputStream(framing.sendsBody ? response.body() : new byte[0]), SEND_CHUNK_BYTES);
        channel.writeAndFlush(new HttpChunkedInput(body))
                .addListener(result -> channel.eventLoop().execute(() -> sent(result.isSuccess(), framing.keepAlive)));
    }

    private Framing sendHead(HttpServerResponse response) {
        abortUpload("the response has begun");
        HttpRequest request = incoming == null ? null : incoming.head;
        incoming = null;
        boolean isHttp11 = request != null && request.protocolVersion().isKeepAliveDefault();
        boolean keepAlive = !inputDropped && isHttp11 && HttpUtil.isKeepAlive(request);
        boolean hasBody = response.status() != 204 && response.status() != 304;
        boolean sendsBody = hasBody && (request == null || !request.method().equals(HttpMethod.HEAD));
        HttpResponse head =
                new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()));
        response.headers()
                .forEach((name, value) -> head.headers()
                        .add(name, value.replaceAll("\\p{Cntrl}", " ").strip()));
        if (hasBody && response.stream() == null) {
            head.headers().set("Content-Length", response.body().length);
        } else if (sendsBody && isHttp11 && !HttpUtil.isContentLengthSet(head)) {
            HttpUtil.setTransferEncodingChunked(head, true);
        }
        if (!keepAlive) {
            head.headers().set("Connection", "close");
        }
        channel.write(head).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        return new Framing(sendsBody, keepAlive);
    }

    /**
     * Sends a streamed response from the handler's thread, with one piece in memory at a time. If the stream fails, the
     * connection is closed, so that the client does not take a part of the body for the whole.
     */
    private void stream(HttpServerResponse response, InputStream body) {
        Runnable end = () -> sent(false, false);
        try (body) {
            Framing framing =
                    channel.eventLoop().submit(() -> sendHead(response)).get(SEND_SECONDS, TimeUnit.SECONDS);
            byte[] piece = new byte[STREAM_CHUNK_BYTES];
            int count;
            while (framing.sendsBody && (count = body.read(piece)) >= 0) {
                channel.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(piece, 0, count)))
                        .get(SEND_SECONDS, TimeUnit.SECONDS);
            }
            channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT).get(SEND_SECONDS, TimeUnit.SECONDS);
            end = () -> sent(true, framing.keepAlive);
        } catch (IOException e) {
            LOG.warn("a response to {} broke off: {}", client, e.getMessage());
        } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
            LOG.debug("{} has not taken its response: {}", client, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            onEventLoop(end);
        }
    }

    private void sent(boolean success, boolean keepAlive) {
        releaseSlot();
        if (!success || !channel.isActive()) {
            close("the response was not sent");
        } else if (keepAlive && !inputDropped) {
            enter(Phase.HEAD);
            readWaiting();
        } else if (!inputEnded && (inputDropped || !waiting.isEmpty())) {
            drain();
        } else {
            close("last response sent");
        }
    }

    /**
     * Begins to close the connection after the last response, and discards any further bytes from the client. Closing a
     * socket with unread bytes would send a TCP reset, and the client could lose the response.
     */
    private void drain() {
        channel.pipeline().addFirst(new SimpleChannelInboundHandler<ByteBuf>() {
            private int drained;

            @Override
            protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
                drained += bytes.readableBytes();
                if (drained > MAX_DRAINED_BYTES) {
                    close("too many bytes after the last response");
                }
            }
        });
        enter(Phase.CLOSING);
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        (tls == null ? channel.newSucceededFuture() : tls.closeOutbound()).addListener(notified -> {
            if (channel instanceof DuplexChannel socket) {
                socket.shutdownOutput().addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
            }
        });
    }

    private void close(String why) {
        if (phase != Phase.HANDLING) {
            phase = Phase.CLOSING;
        }
        cancelDeadline();
        channel.close().addListener(closed -> LOG.debug("the connection of {} has ended: {}", client, why));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        close(cause.toString());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        cancelDeadline();
        abortUpload("the connection has ended");
        waiting.forEach(ReferenceCountUtil::release);
        waiting.clear();
        if (phase != Phase.HANDLING) { // A running handler keeps its slot, so clients that leave cannot start more.
            releaseSlot();
        }
    }

    private void releaseSlot() {
        if (holdsSlot) {
            holdsSlot = false;
            requests.release(client);
        }
    }
}
