package io.spirula.common.http;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.util.function.IntSupplier;

/**
 * A Netty receive buffer allocator that asks the connection for the size of each read, so that a waiting request
 * buffers little of its body.
 */
final class ReadSizeAllocator extends DefaultMaxMessagesRecvByteBufAllocator {
    private final IntSupplier next;

    ReadSizeAllocator(IntSupplier next) {
        this.next = next;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public int guess() {
                return next.getAsInt();
            }
        };
    }
}
