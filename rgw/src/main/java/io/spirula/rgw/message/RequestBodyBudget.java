package io.spirula.rgw.message;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.stream.ByteAccumulator;
import io.spirula.rgw.stream.ByteSource;
import java.util.concurrent.CompletableFuture;

/**
 * Bounds the memory for the bodies of requests that are read as a whole, such as XML documents. Each kind of senders
 * has one of its own, so that strangers cannot keep users out. Short documents are always read.
 */
public final class RequestBodyBudget {
    /** Up to this size, the limit of connections bounds the memory. */
    private static final int SHORT_BYTES = 16 << 10;

    /** Small, because a parsed document needs several times its size. */
    private final long limit = Math.min(Runtime.getRuntime().maxMemory() / 32, 64 << 20);

    private long used;

    /** Returns the share of a request, which is empty until its body is read. */
    public Share share() {
        return new Share();
    }

    /** The memory of one request's document until it is released. */
    public final class Share {
        private int counted;

        private Share() {}

        /**
         * Reads a whole body. Fails with MaxMessageLengthExceeded if it is too long, and with SlowDown if other
         * requests leave no memory for it.
         */
        public CompletableFuture<Bytes> read(ByteSource body, int maxBytes) {
            return ByteAccumulator.all(body, size -> {
                S3Error.MAX_MESSAGE_LENGTH_EXCEEDED.throwIf(size > maxBytes);
                if (size > SHORT_BYTES && size > counted) {
                    release();
                    if (used > 0 && used + size > limit) {
                        throw S3Error.SLOW_DOWN.exception("Too many long documents are in progress.");
                    }
                    counted = size;
                    used += size;
                }
            });
        }

        /** Releases the memory. May be called more than once. */
        public void release() {
            used -= counted;
            counted = 0;
        }
    }
}
