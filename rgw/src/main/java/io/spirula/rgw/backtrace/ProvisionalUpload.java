package io.spirula.rgw.backtrace;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.ForwardingTable;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One attempt to store a new current version in three round trips, and the bucket index as that attempt sees it.
 *
 * <ol>
 *   <li>The garbage entry and the {@link UploadClaim} are stored while the key's row is read.
 *   <li>The data is written with the version's record while the previous version gets its pending mark.
 *   <li>The commit adds the version, and removes the garbage entry and the claim.
 * </ol>
 *
 * <p>A rebuild cannot tell whether the third step has happened. So an attempt that does not commit removes its record
 * before it ends. If its gateway dies instead, {@link ClaimRevokingTable} handles the record.
 */
public final class ProvisionalUpload implements ForwardingTable {
    /** A blob whose bytes have all been received, but may not be durable yet. */
    public interface ReceivedBlob {
        BlobAddress address();

        /** Returns whether the blob has one piece, which only {@link #write} sends. */
        boolean isBuffered();

        /** Commits a change that also stores the blob's garbage entry, or expects it if it was stored before. */
        CompletableFuture<Boolean> announce(RowCompareAndSet change);

        /** Makes an announced blob durable. Only a buffered one gets the attributes. */
        CompletableFuture<Void> write(Map<String, Bytes> attributes);
    }

    private final BacktraceKeepingTable index;
    private final Bytes key;
    private final ReceivedBlob blob;
    private final Supplier<CompletableFuture<Void>> guard;
    private final Bytes claim;
    private CompletableFuture<Boolean> claimed = completedFuture(false);
    private boolean mayHaveRecord;

    /**
     * Prepares the attempt.
     *
     * @param guard runs between the write of the data and the commit, and fails to refuse the upload
     */
    public ProvisionalUpload(
            BacktraceKeepingTable index, Bytes key, ReceivedBlob blob, Supplier<CompletableFuture<Void>> guard) {
        this.index = index;
        this.key = key;
        this.blob = blob;
        this.guard = guard;
        claim = UploadClaim.CODEC.toBytes(new UploadClaim(blob.address(), false));
    }

    /**
     * Runs an insertion that reads and commits through this table. After a conflict, the blob has neither a record nor
     * a claim, and may be unwritten. After a failure, the claim must be released with the blob's garbage entry.
     */
    public <T> CompletableFuture<AttemptOutcome<T>> run(Supplier<CompletableFuture<AttemptOutcome<T>>> insertion) {
        claimed = blob.announce(new RowCompareAndSet(key).replace(UploadClaim.CELL, null, claim));
        return FutureFailures.attempt(insertion)
                .thenCombine(claimed, (outcome, held) -> outcome)
                .exceptionallyCompose(error -> removeRecord().thenCompose(x -> CompletableFuture.failedFuture(error)))
                .thenCompose(outcome -> outcome instanceof AttemptOutcome.Done
                        ? completedFuture(outcome)
                        : removeRecord()
                                .thenCompose(x -> UploadClaim.release(
                                        index, blob.address().id(), new RowCompareAndSet(key)))
                                .thenApply(x -> outcome));
    }

    @Override
    public Table table() {
        return index;
    }

    @Override
    public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        return claimed.thenCompose(
                held -> held ? index.commit(change.remove(UploadClaim.CELL, claim), this) : completedFuture(false));
    }

    /** Makes the data and the record of an encoded version durable. The record never precedes any of the data. */
    CompletableFuture<Void> write(Bytes version) {
        Bytes record = Backtrace.VersionRecord.CODEC.toBytes(new Backtrace.VersionRecord(version, true, List.of()));
        Map<String, Bytes> attributes = new TreeMap<>();
        attributes.put(Backtrace.VERSION, record);
        attributes.put(Backtrace.REVISION, Backtrace.SET);
        attributes.put(Backtrace.PROVISIONAL, Backtrace.SET);
        boolean isBuffered = blob.isBuffered();
        return blob.write(attributes)
                .thenCompose(x -> {
                    mayHaveRecord = true;
                    return isBuffered
                            ? completedFuture(true)
                            : change(new StoreRepair.AttributeChange(Map.of(), attributes, List.of()));
                })
                .thenCompose(x -> guard.get());
    }

    /** Removes the record, whether it is revoked or not. Keeps one that a later change has written. */
    private CompletableFuture<Boolean> removeRecord() {
        return mayHaveRecord
                ? removeRecord(Backtrace.SET)
                        .thenCompose(held -> held ? completedFuture(true) : removeRecord(Bytes.EMPTY))
                : completedFuture(false);
    }

    private CompletableFuture<Boolean> removeRecord(Bytes revision) {
        return change(new StoreRepair.AttributeChange(
                Map.of(Backtrace.REVISION, revision),
                Map.of(),
                List.of(Backtrace.VERSION, Backtrace.REVISION, Backtrace.PROVISIONAL)));
    }

    private CompletableFuture<Boolean> change(StoreRepair.AttributeChange change) {
        return index.backtraces()
                .driver()
                .changeAttributes(blob.address().place(), blob.address().id(), change);
    }
}
