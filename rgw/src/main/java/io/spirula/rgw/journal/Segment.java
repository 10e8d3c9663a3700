package io.spirula.rgw.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sorted entries of a journal.
 *
 * @param sequence the number of the last append that it has
 * @param transients the number of the entries that are transient
 * @param newest the latest time of an entry
 * @param batch the block of the entries if they are in the head; otherwise empty
 * @param run the id of the blob with a block in each piece; empty for a batch
 */
record Segment(long sequence, long entries, long transients, Instant newest, Bytes batch, String run, long pieces) {
    static final Codec<Segment> CODEC = Codec.of(
            (segment, out) -> out.u64(segment.sequence)
                    .u64(segment.entries)
                    .u64(segment.transients)
                    .time(segment.newest)
                    .bytes(segment.batch)
                    .string(segment.run)
                    .u64(segment.pieces),
            in -> new Segment(in.u64(), in.u64(), in.u64(), in.time(), in.bytes(), in.string(), in.u64()));

    boolean isBatch() {
        return run.isEmpty();
    }

    /** Returns the entries of segments, which are ordered from the oldest to the newest, in a range of keys. */
    static EntryStream read(List<Segment> segments, BlobStore blobs, StoreRepair.RowRange range) {
        return read(segments, blobs, range, false);
    }

    static EntryStream read(List<Segment> segments, BlobStore blobs, StoreRepair.RowRange range, boolean skipsDamage) {
        EntryStream newer = EntryStream.EMPTY;
        for (Segment segment : segments.reversed()) {
            newer = segment.new Reader(blobs, range, skipsDamage).under(newer);
        }
        return newer;
    }

    /** Fails with {@link StoreException.TableOrBlobNotFound} if a compaction has removed the run. */
    private final class Reader implements EntryStream {
        private final BlobStore blobs;
        private final StoreRepair.RowRange range;
        private final boolean skipsDamage;

        /** The next piece lies in this range, including its ends. A binary search narrows it. */
        private long low;

        private long high;

        Reader(BlobStore blobs, StoreRepair.RowRange range, boolean skipsDamage) {
            this.skipsDamage = skipsDamage;
            this.blobs = blobs;
            this.range = range;
            high = range.from().isEmpty() || skipsDamage ? 0 : pieces - 1;
        }

        @Override
        public CompletableFuture<List<JournalEntry>> next() {
            return AsyncLoop.retry(number -> low >= pieces
                    ? completedFuture(AttemptOutcome.done(List.of()))
                    : low < high
                            ? narrow().thenApply(x -> AttemptOutcome.again())
                            : block(low).thenApply(this::take));
        }

        private CompletableFuture<Void> narrow() {
            long middle = (low + high) / 2;
            return block(middle).thenAccept(found -> {
                if (found.getLast().key().compareTo(range.from()) < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            });
        }

        private AttemptOutcome<List<JournalEntry>> take(List<JournalEntry> block) {
            low = !block.isEmpty() && range.endsBefore(block.getLast().key()) ? pieces : low + 1;
            List<JournalEntry> wanted = block.stream()
                    .filter(entry -> entry.key().compareTo(range.from()) >= 0 && !range.endsBefore(entry.key()))
                    .toList();
            return AttemptOutcome.doneIf(!wanted.isEmpty(), wanted);
        }

        private CompletableFuture<List<JournalEntry>> block(long piece) {
            return (isBatch()
                            ? completedFuture(batch)
                            : blobs.read(run, piece, 0, BlobStore.PIECE_BYTES).thenApply(PooledBuffer::keep))
                    .thenApply(JournalEntry::ofBlock)
                    .exceptionallyCompose(DamagedJournalException::translate)
                    .exceptionallyCompose(error -> skipsDamage
                                    && (Futures.cause(error) instanceof DamagedJournalException
                                            || Futures.cause(error) instanceof StoreException.TableOrBlobNotFound)
                            ? completedFuture(List.of())
                            : failedFuture(error));
        }
    }
}
