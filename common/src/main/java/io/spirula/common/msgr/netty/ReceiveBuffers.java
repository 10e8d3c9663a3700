package io.spirula.common.msgr.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Provides the buffers into which Netty reads one socket: its own, or the rest of one that a link is filling. */
@SuppressWarnings("deprecation") // Netty has deprecated Handle, but its allocators must return one.
final class ReceiveBuffers extends AdaptiveRecvByteBufAllocator {
    /** So many bytes stay in the processor's cache until their checksums are computed. */
    private static final int FILLED_AT_ONCE_BYTES = 256 << 10;

    private final Supplier<@Nullable ByteBuffer> filling;

    /** @param largest the size in bytes of the largest of Netty's own buffers */
    ReceiveBuffers(Supplier<@Nullable ByteBuffer> filling, int largest) {
        super(512, 16 << 10, largest);
        this.filling = filling;
    }

    @Override
    public Handle newHandle() {
        return new Reading((ExtendedHandle) super.newHandle());
    }

    private final class Reading extends RecvByteBufAllocator.DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle adaptive;

        Reading(ExtendedHandle adaptive) {
            super(adaptive);
            this.adaptive = adaptive;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            ByteBuffer target = filling.get();
            return target == null
                    ? adaptive.allocate(allocator)
                    : Unpooled.wrappedBuffer(
                                    target.slice(target.position(), Math.min(target.remaining(), FILLED_AT_ONCE_BYTES)))
                            .clear();
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
            return adaptive.continueReading(mayHaveMore);
        }
    }
}
