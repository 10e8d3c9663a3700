package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.types.ObjectId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The flags, steps and encodings of the OSD protocol that applications do not need.
 *
 * <p>This class is not part of the public API, and may change in any release.
 *
 * @hidden
 */
@SuppressWarnings("doclint:missing")
public final class RawOperations {
    private RawOperations() {}

    /**
     * Runs a write operation with additional OSD op flags.
     *
     * @param flags additional flags {@code OsdOp.FLAG_*}, such as FLAG_FULL_TRY
     */
    public static OperationResult operate(IoCtx io, Bytes object, WriteOperation operation, int flags) {
        return io.await(() -> io.async.operate(object, operation, flags));
    }

    /**
     * Runs a write operation with additional OSD op flags.
     *
     * @param flags additional flags {@code OsdOp.FLAG_*}, such as FLAG_FULL_TRY
     */
    public static CompletableFuture<OperationResult> operate(
            AsyncIoCtx io, Bytes object, WriteOperation operation, int flags) {
        return io.operate(object, operation, flags);
    }

    /**
     * Adds a step that sets an object's size as CephFS clients do: by an empty write with the truncate_size
     * {@code sizeBytes}. Unlike {@link WriteOperation#truncate}, this can also extend an empty object in an
     * erasure-coded pool without overwrites.
     */
    public static void announceTruncation(WriteOperation operation, long sizeBytes) {
        operation.add(new ObjectOp(
                OsdOpCode.WRITE, new ObjectOpArgs.Extent(0, 0, sizeBytes, Integer.MAX_VALUE), Bytes.EMPTY));
    }

    /** Adds a step like {@link WriteOperation#setXattr}, with a name that need not be UTF-8. */
    public static void setXattr(WriteOperation operation, Bytes name, Bytes value) {
        operation.add(ObjectOperation.xattr(OsdOpCode.SETXATTR, name, value, 0, 0));
    }

    /** A page of an omap. Its keys and values share the memory of the whole reply. */
    public record OmapPairs(List<Map.Entry<Bytes, Bytes>> pairs, boolean more) {}

    /** Adds a step like {@link ReadOperation#omap}, whose result is cheaper because it has no lookup by key. */
    public static Step<OmapPairs> omapPairs(ReadOperation operation, Bytes after, Bytes prefix, int max) {
        return operation.omap(after, prefix, max, in -> {
            int count = in.count(2 * Integer.BYTES);
            List<Map.Entry<Bytes, Bytes>> pairs = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                pairs.add(Map.entry(in.bytes(), in.bytes()));
            }
            return new OmapPairs(pairs, in.hasRemaining() && in.bool());
        });
    }

    /** Returns the stored form of a position in a pool's listing, with which another process can continue it. */
    public static Bytes encodeCursor(ObjectCursor cursor) {
        return ObjectId.CODEC.toBytes(cursor.position);
    }

    /** Returns the position that {@link #encodeCursor} has stored. */
    public static ObjectCursor decodeCursor(Bytes stored) {
        return new ObjectCursor(ObjectId.CODEC.fromBytes(stored));
    }
}
