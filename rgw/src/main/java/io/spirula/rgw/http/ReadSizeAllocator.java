package io.spirula.rgw.http;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.util.function.IntSupplier;

/** Lets a connection choose the size of each read, so that a request that waits holds little of its body. */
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
