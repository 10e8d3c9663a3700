package io.spirula.rgw.message;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.stream.ByteAccumulator;
import io.spirula.rgw.stream.ByteSource;
import java.util.concurrent.CompletableFuture;

/**
 * Bounds the memory for request bodies that are buffered completely, such as XML documents. Each user has a separate
 * budget, and anonymous requests share one, so that they cannot lock users out. Small bodies are always accepted.
 */
public final class RequestBodyBudget {
    /** Bodies up to this size are not counted, because the connection limit bounds their memory. */
    private static final int SHORT_BYTES = 16 << 10;

    /** The budget in bytes. Small, because a parsed document needs several times its size. */
    private final long limit;

    private long used;

    /** @param heapBytes the share of the heap of the reactor that uses this budget */
    public RequestBodyBudget(long heapBytes) {
        limit = Math.min(heapBytes / 32, 64 << 20);
    }

    /** Returns an empty reservation for one request, which grows as the body is read. */
    public Reservation share() {
        return new Reservation();
    }

    /** The memory reserved for one request's buffered body. */
    public final class Reservation {
        private int counted;

        private Reservation() {}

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
