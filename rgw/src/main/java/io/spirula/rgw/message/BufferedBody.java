package io.spirula.rgw.message;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.tenant.SharedBudget;
import io.spirula.common.tenant.ThrottleLedger;
import java.util.concurrent.CompletableFuture;

/** Reads a request body that is needed as a whole, such as an XML document, and charges it to its sender's account. */
public final class BufferedBody {
    /** Bodies up to this size are not counted, because the connection limit bounds their memory. */
    private static final int SHORT_BYTES = 16 << 10;

    private final SharedBudget.Reservation memory;

    public BufferedBody(SharedBudget.Account sender) {
        memory = sender.reserve(0);
    }

    /**
     * Creates a budget for buffered bodies. It is small, because a parsed document needs several times its size.
     *
     * @param heapBytes the share of the heap of the reactor that uses the budget
     */
    public static SharedBudget newBudget(long heapBytes, ThrottleLedger ledger) {
        return new SharedBudget("documents", Math.min(heapBytes / 32, 64 << 20), SharedBudget.Rule.SEPARATE, ledger);
    }

    /**
     * Reads a whole body. Fails with MaxMessageLengthExceeded if it is too long, and with SlowDown if other requests
     * leave no memory for it.
     */
    public CompletableFuture<Bytes> read(ByteSource body, int maxBytes) {
        return ByteAccumulator.all(body, size -> {
            S3Error.MAX_MESSAGE_LENGTH_EXCEEDED.throwIf(size > maxBytes);
            if (size > SHORT_BYTES && size > memory.amount()) {
                release();
                S3Error.SLOW_DOWN.throwUnless(
                        memory.account().admits(size), "Too many long documents are in progress.");
                memory.resize(size);
            }
        });
    }

    /** Releases the memory. May be called more than once. */
    public void release() {
        memory.release();
    }
}
