package io.spirula.common.msgr.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides the buffers into which Netty reads the sockets of one event loop. All reads use the same buffer, which stays
 * in the processor's cache, unless a link is filling one of its own.
 */
@SuppressWarnings("deprecation") // Netty has deprecated Handle, but its allocators must return one.
final class ReceiveBuffers {
    /**
     * The maximum size of one read into a link's own buffer, so that the bytes stay in the CPU cache until their
     * checksums are computed.
     */
    private static final int MAX_DIRECT_READ_BYTES = 256 << 10;

    /** The maximum number of consecutive reads from one socket before the event loop serves the others. */
    private static final int MAX_CONSECUTIVE_READS = 16;

    private final int readBytes;

    /** The receive buffer that all sockets share. Allocated by the first read, and freed by the garbage collector. */
    private @Nullable ByteBuf common;

    /**
     * Creates the receive buffers of one event loop.
     *
     * @param readBytes the size in bytes of the shared buffer
     */
    ReceiveBuffers(int readBytes) {
        this.readBytes = readBytes;
    }

    /**
     * Returns Netty's allocator of receive buffers for one socket. The socket's handler must release each buffer before
     * it returns, because all sockets share one.
     *
     * @param filling returns a buffer to read into directly, or null to use the shared buffer
     */
    RecvByteBufAllocator forLink(Supplier<@Nullable ByteBuffer> filling) {
        return new DefaultMaxMessagesRecvByteBufAllocator(MAX_CONSECUTIVE_READS) {
            @Override
            public Handle newHandle() {
                return new MaxMessageHandle() {
                    @Override
                    public ByteBuf allocate(ByteBufAllocator allocator) {
                        ByteBuffer target = filling.get();
                        return target == null ? takeCommon(allocator) : rest(target);
                    }

                    @Override
                    public int guess() {
                        return readBytes;
                    }
                };
            }
        };
    }

    private ByteBuf takeCommon(ByteBufAllocator allocator) {
        if (common == null) {
            common = Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(readBytes));
        }
        return common.refCnt() == 1 ? common.retain().clear() : allocator.ioBuffer(readBytes);
    }

    private static ByteBuf rest(ByteBuffer target) {
        int length = Math.min(target.remaining(), MAX_DIRECT_READ_BYTES);
        return Unpooled.wrappedBuffer(target.slice(target.position(), length)).clear();
    }
}
