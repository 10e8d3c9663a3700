package io.spirula.common.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Response;
import io.spirula.common.msgr.netty.GatheringByteBuf;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends one HTTP response with backpressure: reads at most one body buffer ahead of the socket. */
final class ResponseWriter {
    /**
     * The maximum size of one write. Netty copies heap buffers to direct memory, and TLS encrypts a whole write at
     * once. This much stays in the CPU cache until it is sent.
     */
    private static final int WRITE_BYTES = 256 << 10;

    /** Creates headers that Netty does not check, because {@link ResponseHeaders} does. */
    private static final HttpHeadersFactory HEADERS =
            DefaultHttpHeadersFactory.headersFactory().withValidation(false);

    private final ChannelHandlerContext context;
    private final boolean head;
    private final boolean old;
    private final boolean secure;
    private ChannelFuture lastWrite;
    /** The bytes of the last body buffer that have not been written to the socket yet. They are retained. */
    private Bytes rest = Bytes.EMPTY;

    /** The status line and the headers while they wait for the first bytes of the body. */
    private @Nullable HttpResponse unsentHead;

    ResponseWriter(ChannelHandlerContext context, HttpRequest request, boolean secure) {
        this.secure = secure;
        this.context = context;
        this.head = request.method().equals(HttpMethod.HEAD);
        this.old = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
        this.lastWrite = context.newSucceededFuture();
    }

    /** Returns whether a client can tell the end of a response while the connection stays open. */
    boolean canDelimit(Response response) {
        return !old || response.length() >= 0;
    }

    /** Returns whether the last write is still pending because the client is not reading fast enough. */
    boolean waitsForClient() {
        return !lastWrite.isDone();
    }

    /** Returns whether the body has yielded nothing yet. If it fails then, another response can take its place. */
    boolean isHeadUnsent() {
        return unsentHead != null;
    }

    private void writeHead() {
        if (unsentHead != null) {
            var unusedFuture = context.write(unsentHead); // If this write fails, so do those of the body.
            unsentHead = null;
        }
    }

    private ChannelFuture write(Object part) {
        lastWrite = context.writeAndFlush(part);
        return lastWrite;
    }

    /**
     * Sends a response. The future fails if the connection or the body's source does. Then the connection must end,
     * unless {@linkplain #isHeadUnsent nothing was sent}.
     */
    CompletableFuture<Void> send(Response response, boolean keep) {
        unsentHead = null;
        if (response.status() == Response.NO_ANSWER) {
            return CompletableFuture.failedFuture(new ClosedChannelException());
        }
        boolean empty = head || response.length() == 0 || response.status() == 204 || response.status() == 304;
        HttpResponseStatus status = HttpResponseStatus.valueOf(response.status());
        HttpResponse first = empty
                ? new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.EMPTY_BUFFER, HEADERS, HEADERS)
                : new DefaultHttpResponse(HttpVersion.HTTP_1_1, status, HEADERS);
        ResponseHeaders.copy(response.headers(), first.headers());
        if (response.length() >= 0 && response.status() != 204 && response.status() != 304) {
            if (!response.headers().has("content-length")) {
                first.headers().set("Content-Length", response.length());
            }
        } else if (!empty && !old) {
            first.headers().set("Transfer-Encoding", "chunked");
        }
        if (!keep) {
            first.headers().set("Connection", "close");
        } else if (old) {
            first.headers().set("Connection", "keep-alive");
        }
        // The client of a request that had to wait may have left. Then the write fails, and no data is read in vain.
        if (empty || !context.channel().isActive()) {
            response.body().close();
            return done(write(first));
        }
        unsentHead = first;
        return body(response);
    }

    private CompletableFuture<Void> body(Response response) {
        CompletableFuture<Void> sent = AsyncLoop.follow(
                response.length(),
                left -> next(response.body()).thenCompose(piece -> {
                    if (piece.isEmpty() && left > 0) {
                        throw new IllegalStateException("the body ended " + left + " bytes too early");
                    }
                    writeHead();
                    if (piece.isEmpty()) {
                        return done(write(LastHttpContent.EMPTY_LAST_CONTENT)).thenApply(x -> Optional.empty());
                    }
                    long remaining = left - piece.size();
                    ChannelFuture before = lastWrite;
                    ChannelFuture written = writeData(piece);
                    // A source counts its memory until its end is read, so that waits until everything is sent.
                    ChannelFuture awaited = remaining == 0 ? written : before;
                    return context.channel().isWritable()
                            ? CompletableFuture.completedFuture(Optional.of(remaining))
                            : done(awaited).thenApply(x -> Optional.of(remaining));
                }));
        Futures.whenDone(sent, (x, error) -> {
            PooledBuffer.release(rest);
            response.body().close();
        });
        // The connection is closed after a failure. The client first gets the bytes from before it.
        return sent.exceptionallyCompose(
                error -> done(lastWrite).handle((x, late) -> error).thenCompose(CompletableFuture::failedFuture));
    }

    /** Returns the next bytes of a body, which are retained for {@link #writeData}. */
    private CompletableFuture<Bytes> next(ByteSource body) {
        return (rest.isEmpty() ? body.next() : CompletableFuture.completedFuture(rest)).thenApply(piece -> {
            if (rest.isEmpty()) {
                PooledBuffer.retain(piece);
            }
            int size = PooledBuffer.isPooled(piece) && !secure ? piece.size() : Math.min(piece.size(), WRITE_BYTES);
            rest = piece.slice(size, piece.size() - size);
            PooledBuffer.retain(rest);
            return piece.slice(0, size);
        });
    }

    private ChannelFuture writeData(Bytes piece) {
        Consumer<ByteBuf> queue = part -> lastWrite = context.write(new DefaultHttpContent(part));
        GatheringByteBuf.split(
                piece, queue, (view, from, length) -> queue.accept(Unpooled.wrappedBuffer(view.slice(from, length))));
        PooledBuffer.release(piece);
        ChannelFuture written = lastWrite;
        context.flush();
        return written;
    }

    @SuppressWarnings("NullAway") // the only value of Void
    private static CompletableFuture<Void> done(ChannelFuture written) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        written.addListener(f -> {
            if (f.isSuccess()) {
                result.complete(null);
            } else {
                result.completeExceptionally(f.cause());
            }
        });
        return result;
    }
}
