package io.spirula.osd.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.msgr.RequestCostAccount;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethodHelpers;
import io.spirula.osd.store.ObjectChange;
import java.util.Collection;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes that one client request reads, returns and writes, enforces limits on them, and charges them to the
 * client's cephx user. Small items that cost more than their size, such as omap entries, have a fixed cost.
 */
public final class OpResourceBudget {
    /** The heap overhead in bytes of a decoded omap entry, without its key and value. */
    static final int PAIR_BYTES = 128;

    /** The fixed cost in bytes of each op and each change: one block of the store. */
    private static final int STEP_BYTES = 4096;

    /**
     * The cost of removing an omap range, as a number of ordinary changes. The store's work grows quadratically with
     * overlapping ranges.
     */
    private static final long RANGE_STEPS = 64;

    /** For cost accounting: this many nanoseconds in a class method count as much work as one byte of I/O. */
    private static final int NANOS_PER_BYTE = 2;

    private static final int PAIR_WORK_BYTES = 1024;

    /** The cost of a byte that is checksummed, compared or decoded, relative to one that is only copied. */
    private static final int COMPUTED_FACTOR = 4;

    /**
     * The maximum bytes of omap and xattr changes in one request. They travel to the replicas in a message segment of
     * at most 64 MiB.
     */
    private static final long METADATA_BYTES_MAX = 32 << 20;

    /**
     * The bytes that a request may use without being charged. Such small requests are throttled only by their number.
     */
    private static final long UNCHARGED_BYTES = 64 << 10;

    final RequestCostAccount cost;
    private final OpLimits limits;
    private final BiConsumer<String, @Nullable Throwable> log;
    private long inputBytes;
    private long readBytes;
    private long outputBytes;
    private long writtenBytes;
    private long metadataBytes;
    private long keptBytes;
    private long changes;
    private long chargedBytes = UNCHARGED_BYTES;

    /**
     * Creates the budget for one execution of a request.
     *
     * @param log writes a warning that the op vector has caused
     */
    public OpResourceBudget(OpLimits limits, RequestCostAccount cost, BiConsumer<String, @Nullable Throwable> log) {
        this.limits = limits;
        this.cost = cost;
        this.log = log;
    }

    void warn(String line, @Nullable Throwable cause) {
        log.accept(line, cause);
    }

    /**
     * Accounts for one op of the request: charges its fixed cost, and records the size of its input. The input's memory
     * is not charged here, because the messenger has already done that.
     */
    void carried(int bytes) {
        inputBytes += bytes;
        cost.work(STEP_BYTES);
    }

    /** Charges bytes that are about to be read. Returns false if they would exceed the request's read limit. */
    boolean mayRead(long bytes) {
        if (bytes > limits.maxRequestBytes() || readBytes + bytes > 2 * limits.maxRequestBytes()) {
            return false;
        }
        readBytes += bytes;
        charge();
        return true;
    }

    boolean mayWrite(long bytes) {
        return writtenBytes + bytes <= limits.maxChangedBytes();
    }

    /**
     * Reserves memory for state that outlives the request, such as a watch. Returns false if the client's limit would
     * be exceeded.
     */
    boolean mayKeep(long bytes) {
        if (!cost.mayKeep(keptBytes + bytes)) {
            return false;
        }
        keptBytes += bytes; // They count as the request's memory until it has taken effect.
        return true;
    }

    /**
     * Charges the decoding of a list of omap keys and returns a decoder for it.
     *
     * @throws io.spirula.osd.cls.ClassMethodException with EMSGSIZE if there are too many keys
     */
    Decoder keys(Bytes input) {
        long count = new Decoder(input).count(Integer.BYTES);
        ClassMethodHelpers.require(count * PAIR_BYTES <= limits.maxRequestBytes() / 2, Errno.EMSGSIZE);
        cost.work(count * PAIR_WORK_BYTES);
        return new Decoder(input);
    }

    /**
     * Charges the decoding of a value and returns the value.
     *
     * @throws io.spirula.osd.cls.ClassMethodException with EMSGSIZE if it is too long
     */
    Bytes decoded(Bytes value) {
        ClassMethodHelpers.require(value.size() <= limits.maxDecodedBytes(), Errno.EMSGSIZE);
        computed(value.size());
        return value;
    }

    void computed(long bytes) {
        cost.work(COMPUTED_FACTOR * bytes);
    }

    /** Charges the time of a class method, whose work cannot be counted. */
    void ran(long nanos) {
        cost.work(nanos / NANOS_PER_BYTE);
    }

    void returned(int bytes) {
        outputBytes += bytes;
        charge();
    }

    boolean hasOutput() {
        return outputBytes > 0;
    }

    /** Counts extra bytes that the backend will write for a change, such as zeros that must be erasure-coded. */
    void written(long bytes) {
        writtenBytes += bytes;
    }

    /**
     * Adds a change to the request's write totals ({@code sign} 1), or subtracts it when it is undone ({@code sign}
     * -1).
     */
    void changed(ObjectChange change, int sign) {
        long metadata = switch (change) {
            case ObjectChange.OmapSet o -> o.pairs().size();
            case ObjectChange.OmapSetHeader o -> o.header().size();
            case ObjectChange.OmapRemove o -> size(o.keys()) + (long) o.keys().size() * PAIR_BYTES / 2;
            case ObjectChange.OmapRemoveRange o ->
                (long) o.first().size() + o.last().size();
            case ObjectChange.SetAttributes o -> o.encoded().size();
            case ObjectChange.RemoveAttribute o -> o.name().size();
            default -> 0;
        };
        boolean isRange = change instanceof ObjectChange.OmapRemoveRange || change instanceof ObjectChange.OmapClear;
        changes += sign * (isRange ? RANGE_STEPS : 1);
        metadataBytes += sign * metadata;
        writtenBytes +=
                sign * (change instanceof ObjectChange.Write o ? o.data().size() : metadata);
    }

    static long size(Collection<Bytes> all) {
        long size = 0;
        for (Bytes one : all) {
            size += one.size();
        }
        return size;
    }

    boolean isExceeded() {
        return outputBytes > limits.maxRequestBytes()
                || !mayWrite(0)
                || metadataBytes > Math.min(METADATA_BYTES_MAX, limits.maxRequestBytes() / 2)
                || changes * STEP_BYTES > limits.maxRequestBytes();
    }

    private void charge() {
        // Metadata is copied into the message to the replicas and into the store's batch.
        long bytes = Math.max(readBytes, outputBytes)
                + Math.max(0, writtenBytes - inputBytes)
                + keptBytes
                + 2 * metadataBytes
                + changes * STEP_BYTES;
        if (bytes > chargedBytes) {
            cost.allocate(bytes - chargedBytes);
            cost.work(bytes - chargedBytes);
            chargedBytes = bytes;
        }
    }
}
