package io.spirula.common.msgr.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.unix.Errors.NativeIoException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.msgr.Transport;
import io.spirula.common.types.EntityAddr;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.NotYetConnectedException;
import org.jspecify.annotations.Nullable;

/**
 * A messenger's link over one Netty socket channel. Collects written bytes in large buffers that are sent together, and
 * passes received bytes on without copying them.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write reaches exceptionCaught. Closing needs no result.
final class NettyLink extends ChannelInboundHandlerAdapter
        implements Transport.ByteStreamConnection, Transport.ByteSource {
    /** The largest buffer that Netty's pool caches for a thread. */
    private static final int CHUNK_BYTES = 32 << 10;
    /** The number of bytes after which a long message is flushed, while its copied bytes are still in the CPU cache. */
    private static final int FLUSH_INTERVAL_BYTES = 256 << 10;

    private final NettyReactor reactor;
    private final Transport.LinkHandler handler;
    private @Nullable Channel channel;
    private @Nullable ByteBuf chunk;
    private @Nullable ByteBuf arrived;

    /** The handler's buffer into which the socket is read directly, or null. */
    private @Nullable ByteBuffer filling;

    private boolean reading = true;
    private boolean closed;
    private int unsent;
    /** Whether a write flushes the socket, and so the handler is in the middle of a frame. */
    private boolean isWithinFrame;

    /** Whether the socket did not take all bytes of the last flush. */
    private boolean backedUp;

    NettyLink(NettyReactor reactor, Transport.LinkHandler handler) {
        this.reactor = reactor;
        this.handler = handler;
    }

    // ---- writing

    @Override
    public void write(byte[] source, int from, int length) {
        Channel to = channel;
        if (closed || to == null) {
            return;
        }
        int at = from;
        int left = length;
        while (left > 0) {
            ByteBuf buffer = chunk;
            if (buffer == null) {
                buffer = to.alloc().directBuffer(CHUNK_BYTES, CHUNK_BYTES);
                chunk = buffer;
            }
            int count = Math.min(left, buffer.writableBytes());
            buffer.writeBytes(source, at, count);
            at += count;
            left -= count;
            if (!buffer.isWritable()) {
                chunk = null;
                to.write(buffer, to.voidPromise());
                unsent += CHUNK_BYTES;
                if (unsent >= FLUSH_INTERVAL_BYTES) {
                    unsent = 0;
                    isWithinFrame = true;
                    to.flush();
                    isWithinFrame = false;
                }
            }
        }
    }

    @Override
    public void write(Bytes bytes) {
        if (bytes.size() <= CHUNK_BYTES) {
            write(bytes.backingArray(), bytes.backingOffset(), bytes.size());
            return;
        }
        GatheringByteBuf.split(
                bytes, this::writeLent, (view, from, length) -> write(view.array(), view.arrayOffset() + from, length));
    }

    /** Writes ranges of pooled buffers to the socket without a copy, which releases them. */
    private void writeLent(ByteBuf ranges) {
        Channel to = channel;
        if (closed || to == null) {
            ranges.release();
            return;
        }
        if (chunk != null) {
            // Pooled ranges may alternate with others, each of which would otherwise keep a whole chunk.
            to.write(chunk.capacity(chunk.writerIndex()), to.voidPromise());
            chunk = null;
        }
        to.write(ranges, to.voidPromise());
    }

    @Override
    public void flush() {
        Channel to = channel;
        if (closed || to == null) {
            return;
        }
        ByteBuf last = chunk;
        chunk = null;
        unsent = 0;
        if (last != null) {
            // Netty counts the bytes of a waiting buffer, not its capacity.
            to.writeAndFlush(backedUp ? last.capacity(last.writerIndex()) : last, to.voidPromise());
        } else {
            to.flush();
        }
        backedUp = to.bytesBeforeUnwritable() < to.config().getWriteBufferHighWaterMark();
    }

    @Override
    public void shrinkSendBuffer() {
        if (channel != null) {
            channel.config().setWriteBufferWaterMark(WriteBufferWaterMark.DEFAULT);
        }
    }

    @Override
    public boolean isWritable() {
        return channel != null && channel.isWritable();
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        Channel to = channel;
        ByteBuf last = chunk;
        chunk = null;
        filling = null;
        closed = true;
        if (to == null) {
            return;
        }
        if (last != null) {
            to.writeAndFlush(last);
        }
        to.close(); // A peer that does not read must not keep the buffers.
    }

    // ---- reading

    @Override
    public void setReading(boolean on) {
        reading = on;
        Channel from = channel;
        if (closed || from == null) {
            return;
        }
        if (on && arrived != null) {
            deliver();
        }
        from.config().setAutoRead(reading);
    }

    @Override
    public int available() {
        return arrived == null ? 0 : arrived.readableBytes();
    }

    @Override
    public void read(byte[] target, int at, int count) {
        if (arrived != null) {
            arrived.readBytes(target, at, count);
        }
    }

    @Override
    public void fill(ByteBuffer target) {
        if (arrived != null) {
            int end = target.limit();
            arrived.readBytes(target.limit(Math.min(end, target.position() + available())));
            target.limit(end);
        }
        filling = target.hasRemaining() ? target : null;
    }

    /** Returns the allocator of the buffers into which the socket is read. */
    RecvByteBufAllocator receiveBuffers(ReceiveBuffers buffers) {
        return buffers.forLink(() -> filling);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        channel = context.channel();
        if (hasEnded()) {
            context.close();
        } else {
            handler.connected(this);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (hasEnded()) {
            bytes.release();
            return;
        }
        ByteBuf before = arrived;
        ByteBuffer target = filling;
        if (target != null) {
            filling = target.position(target.position() + bytes.readableBytes()).hasRemaining() ? target : null;
            bytes.release();
        } else if (before == null) {
            arrived = bytes;
        } else {
            before.discardReadBytes().writeBytes(bytes);
            bytes.release();
        }
        if (reading) {
            deliver();
        }
        if (arrived == bytes) { // The next read of any socket needs this buffer.
            arrived = context.alloc().buffer(bytes.readableBytes()).writeBytes(bytes);
            bytes.release();
        }
    }

    /** Returns whether the handler gets no more events. */
    private boolean hasEnded() {
        return closed || reactor.isAborted();
    }

    /** Passes received bytes to the handler. Keeps those that it does not read. */
    private void deliver() {
        try {
            handler.received(this);
        } finally {
            ByteBuf rest = arrived;
            if (rest != null && (closed || !rest.isReadable())) {
                arrived = null;
                rest.release();
            }
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (isWithinFrame) { // The handler would write its next frame into the current one.
            context.executor().execute(context.pipeline()::fireChannelWritabilityChanged);
        } else if (!hasEnded() && context.channel().isWritable()) {
            handler.writable();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        release();
        if (!hasEnded()) {
            closed = true;
            handler.closed("the peer closed the connection", false);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!isNetworkError(cause)) {
            reactor.failed(cause);
        }
        if (!hasEnded()) {
            closed = true;
            context.close();
            handler.closed(cause.getMessage() == null ? cause.toString() : cause.getMessage(), false);
        }
    }

    /**
     * Returns whether an exception means that the connection ended. Netty throws a NotYetConnectedException, which is
     * not an IOException, if a socket is reset before it is connected. It also wraps the errors of epoll.
     */
    private static boolean isNetworkError(Throwable cause) {
        return cause instanceof IOException
                || cause instanceof NotYetConnectedException
                || cause instanceof ChannelException
                || (cause instanceof UncheckedIOException && cause.getCause() instanceof NativeIoException);
    }

    private void release() {
        if (chunk != null) {
            chunk.release();
            chunk = null;
        }
        if (arrived != null) {
            arrived.release();
            arrived = null;
        }
    }

    // ---- addresses

    @Override
    public EntityAddr localAddress() {
        return address(channel == null ? null : channel.localAddress());
    }

    @Override
    public EntityAddr remoteAddress() {
        return address(channel == null ? null : channel.remoteAddress());
    }

    private static EntityAddr address(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress inet ? EntityAddr.msgr2(inet, 0) : EntityAddr.NONE;
    }
}
