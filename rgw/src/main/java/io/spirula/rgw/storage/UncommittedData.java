package io.spirula.rgw.storage;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Data that a request has written or shared, and is about to commit. */
final class UncommittedData {
    private final String hold;
    private final Instant deadline;
    private final IdGenerator ids;
    private boolean mayBeSent;

    /**
     * @param hold see {@link BlobRef#hold}
     * @param deadline the time from which garbage collection may look for the data
     */
    UncommittedData(String hold, Instant deadline, IdGenerator ids) {
        this.hold = hold;
        this.deadline = deadline;
        this.ids = ids;
    }

    /** Returns some cells together with those that {@link #wasReleased} needs. */
    List<CellAddress> withOwnCells(CellAddress one, CellAddress other) {
        return List.of(one, other, GarbageEntry.fenceCell(hold), GarbageEntry.cell(hold));
    }

    /** Prepares the change that uses the data, and is sent next. */
    void adopt(RowCompareAndSet change) {
        expectNoFence(change);
        markSent();
    }

    void markSent() {
        mayBeSent = true;
    }

    /** Makes the change that uses the data fail if it was fenced, or committed and released. */
    void expectNoFence(RowCompareAndSet change) {
        checkDeadline();
        change.expect(GarbageEntry.fenceCell(hold), null);
        change.expect(GarbageEntry.cell(hold), null);
    }

    /** Fails once garbage collection may have looked for the data, because it would not find further pieces. */
    void checkDeadline() {
        S3Error.SLOW_DOWN.throwIf(!ids.steadyNow().isBefore(deadline), "The upload has taken more than a day.");
    }

    /**
     * Examines the {@linkplain #withOwnCells cells} after a commit that has seemed to fail. Returns true if the data
     * has been committed and released since, and fails with SlowDown if it was fenced.
     */
    boolean wasReleased(Map<CellAddress, Bytes> cells) {
        S3Error.SLOW_DOWN.throwIf(
                cells.containsKey(GarbageEntry.fenceCell(hold)),
                "The data was removed as garbage before its upload ended.");
        return cells.containsKey(GarbageEntry.cell(hold));
    }

    /**
     * Returns whether the data is certainly not committed if its request has failed with an error. A commit whose reply
     * was lost may have seemed to fail, so the key is searched for the data.
     */
    CompletableFuture<Boolean> isRefused(Throwable error, Table index, Bytes key) {
        Throwable cause = Futures.cause(error);
        if (!mayBeSent || cause instanceof StoreException.TableSealed) {
            return completedFuture(true);
        }
        return cause instanceof S3Exception
                        || cause instanceof VersionReplacedException
                        || cause instanceof StoreException.Full
                ? KeyHoldings.find(index, key, Set.of(hold)).thenApply(Map::isEmpty)
                : completedFuture(false);
    }
}
