package io.spirula.rgw.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.ReferenceCountUtil;
import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.message.Headers;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.stream.ByteSource;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection. Handles one request at a time: the next one is read when the response has been sent. The socket is
 * read only when a request or more of a body is wanted.
 */
final class HttpConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    /** The most that is read of a body that the handler did not want, to keep the connection. */
    private static final long MAX_UNWANTED_BYTES = 16 << 20;

    private final HttpHandler handler;
    private final boolean secure;
    /** Parts of requests that arrived with one read of the socket. */
    private final Queue<HttpObject> arrived = new ArrayDeque<>();

    private @Nullable Body body;
    private boolean reading;

    HttpConnection(HttpHandler handler, boolean secure) {
        this.handler = handler;
        this.secure = secure;
    }

    /** A request's body, whose pieces are taken from the connection. */
    private final class Body implements ByteSource {
        private final ChannelHandlerContext context;
        private boolean expectsContinue;
        private boolean ended;
        private @Nullable CompletableFuture<Bytes> wanted;
        private @Nullable RuntimeException failure;

        Body(ChannelHandlerContext context, boolean expectsContinue) {
            this.context = context;
            this.expectsContinue = expectsContinue;
        }

        @Override
        public CompletableFuture<Bytes> next() {
            if (failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            if (ended) {
                return CompletableFuture.completedFuture(Bytes.EMPTY);
            }
            if (expectsContinue) {
                expectsContinue = false;
                context.writeAndFlush(new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
            }
            CompletableFuture<Bytes> result = new CompletableFuture<>();
            wanted = result;
            deliver();
            return result;
        }

        /** Completes the wanted piece if it has arrived, and reads more otherwise. */
        void deliver() {
            while (wanted != null) {
                if (!(arrived.peek() instanceof HttpContent content)) {
                    read(context);
                    return;
                }
                arrived.remove();
                CompletableFuture<Bytes> result = wanted;
                Bytes data = copy(content.content());
                boolean broken = content.decoderResult().isFailure();
                ended = content instanceof LastHttpContent;
                content.release();
                if (broken) {
                    fail(new S3Exception(S3Error.INVALID_REQUEST, "The body's chunks are malformed."));
                } else if (!data.isEmpty() || ended) {
                    wanted = null;
                    result.complete(data);
                }
            }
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

    private static Bytes copy(ByteBuf data) {
        if (!data.isReadable()) {
            return Bytes.EMPTY;
        }
        byte[] copy = new byte[data.readableBytes()];
        data.readBytes(copy);
        return Bytes.wrap(copy);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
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
        arrived.add((HttpObject) message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        reading = false;
        advance(context);
    }

    /** Continues with what has arrived. */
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
        if (request.decoderResult().isFailure()) {
            refuse(context, request.decoderResult().cause());
            return;
        }
        Headers headers = new Headers();
        request.headers().forEach(h -> headers.add(h.getKey(), h.getValue()));
        Body source = new Body(context, HttpUtil.is100ContinueExpected(request));
        body = source;
        ResponseWriter writer = new ResponseWriter(context, request);
        CompletableFuture<Response> answer;
        try {
            answer = handler.handle(toRequest(context.channel(), request, headers, source));
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        answer.whenComplete((response, error) -> {
            if (error != null) {
                LOG.error("{} {} failed", request.method(), request.uri(), error);
            }
            Response sent = error == null ? response : Response.of(500);
            boolean keep = error == null && HttpUtil.isKeepAlive(request) && mayRead(source, request);
            writer.send(sent, keep).whenComplete((x, failure) -> {
                if (failure != null || !keep) {
                    context.close();
                } else {
                    finish(context, source, 0);
                }
            });
        });
    }

    private Request toRequest(Channel channel, HttpRequest request, Headers headers, ByteSource source) {
        String uri = request.uri();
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
    private static boolean mayRead(Body source, HttpRequest request) {
        // A client that still waits for "100 Continue" may send its body or not.
        return source.ended || !source.expectsContinue && HttpUtil.getContentLength(request, 0L) <= MAX_UNWANTED_BYTES;
    }

    /** Reads the unread rest of the body, then continues with the next request. */
    private void finish(ChannelHandlerContext context, Body source, long unwanted) {
        if (source.ended || source.failure != null || unwanted > MAX_UNWANTED_BYTES) {
            body = null;
            if (source.ended) {
                advance(context);
            } else {
                context.close();
            }
            return;
        }
        source.next().whenComplete((data, error) -> {
            if (error != null) {
                context.close();
            } else {
                finish(context, source, unwanted + data.size());
            }
        });
    }

    /** Answers a request that could not be parsed. Netty drops everything that follows it on the connection. */
    private static void refuse(ChannelHandlerContext context, Throwable why) {
        HttpResponseStatus status = why instanceof TooLongHttpLineException
                ? HttpResponseStatus.REQUEST_URI_TOO_LONG
                : why instanceof TooLongHttpHeaderException
                        ? HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE
                        : HttpResponseStatus.BAD_REQUEST;
        DefaultFullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.EMPTY_BUFFER);
        response.headers().set("content-length", 0).set("connection", "close");
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent) {
            if (body != null) {
                body.fail(new S3Exception(S3Error.REQUEST_TIMEOUT));
            }
            context.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        arrived.forEach(ReferenceCountUtil::release);
        arrived.clear();
        if (body != null) {
            body.fail(new S3Exception(S3Error.INCOMPLETE_BODY));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("connection {} failed: {}", context.channel().remoteAddress(), cause.toString());
        context.close();
    }
}
