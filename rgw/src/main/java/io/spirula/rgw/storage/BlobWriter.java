package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.backtrace.ProvisionalUpload;
import io.spirula.rgw.backtrace.UploadClaim;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.RunningChecksum;
import io.spirula.rgw.crypt.ChunkCipher;
import io.spirula.rgw.crypt.StreamEncryptor;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.stream.BufferRetention;
import io.spirula.rgw.stream.WorkerPool;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Stores the body of an upload. A short body is returned to the caller, who stores it inline in the bucket index. A
 * longer body is written to a new blob ({@link BlobRef}).
 *
 * <p>A garbage collection entry for the blob is stored first, so that a failed upload leaks no data. The index update
 * that links the blob to its object removes that entry. The update fails if the blob has been collected meanwhile.
 */
final class BlobWriter {
    /** The largest object whose data is stored inline in the bucket index. */
    static final int INLINE_BYTES = 16 << 10;

    private static final long MAX_BYTES = ObjectStorage.MAX_PUT_BYTES;
    /** The maximum number of piece writes in flight per upload, if the memory budget allows them. */
    private static final int WINDOW = 4;

    /** The minimum size of a data piece (stripe) whose MD5 is computed on a worker thread instead of the reactor. */
    private static final int WORKER_BYTES = 256 << 10;

    private static final int PLAINTEXT_BATCH_BYTES = 2 * WORKER_BYTES;
    private static final String REMOVE = "remove the data of a failed upload";

    /**
     * The result of storing a stream.
     *
     * @param size the number of bytes before the encryption
     * @param md5 the MD5 of these bytes in hexadecimal digits
     * @param inline the data itself, if there is no blob
     * @param intent the garbage collection entry that covers the blob until an object refers to it
     * @param deferred the blob, if the caller has yet to {@linkplain #deferDurability make it durable}
     */
    record WriteResult(
            long size,
            String md5,
            Bytes inline,
            @Nullable BlobRef blob,
            GarbageEntry.@Nullable PreUploadGcEntry intent,
            @Nullable DeferredBlob deferred) {
        /**
         * Adds the removal of the upload's garbage collection entry to the bucket index update that stores the object,
         * so that the data is kept.
         */
        void adopt(RowCompareAndSet change) {
            if (intent != null) {
                intent.adopt(change);
            }
        }
    }

    private final ObjectDataContext store;
    private final Table table;
    private final IdGenerator names;
    private final String bucketId;
    private final Bytes key;
    private final String place;
    private final ByteSource source;
    private final boolean encrypts;
    private final RunningChecksum md5 = ChecksumAlgorithm.MD5.start();
    /** Completes when all data received so far has been added to {@link #md5}. */
    private CompletableFuture<Void> digested = CompletableFuture.allOf();

    /** The piece that is being filled from the stream. */
    private ByteAccumulator piece = new ByteAccumulator(0);
    /** Received bytes that did not fit into the current piece. */
    private Bytes rest = Bytes.EMPTY;

    /** The plaintext of an encrypted upload that a worker will add to {@link #md5}. */
    private ByteAccumulator plaintext = new ByteAccumulator(0);
    /** Whether {@link #plaintext} is in use. Until then, the reactor hashes each chunk. */
    private boolean batchesPlaintext;

    private boolean defers;
    private boolean ended;
    private long size;
    private long storedSize;
    private long pieces;
    private int writing;
    /** The piece writes in flight, oldest first. */
    private final Queue<CompletableFuture<Void>> writes = new ArrayDeque<>();

    BlobWriter(
            ObjectDataContext store,
            Table table,
            IdGenerator names,
            String bucketId,
            Bytes key,
            String storageClass,
            ByteSource source,
            @Nullable ChunkCipher cipher) {
        this.encrypts = cipher != null;
        this.store = store;
        this.table = table;
        this.names = names;
        this.bucketId = bucketId;
        this.key = key;
        this.place = store.placement().place(storageClass);
        this.source = cipher == null ? source : new StreamEncryptor(cipher, source, this::observePlaintext);
    }

    /** Adds a chunk of an encrypted upload to its MD5. One batch is hashed while the next one arrives. */
    private CompletableFuture<Void> observePlaintext(Bytes chunk) {
        size += chunk.size();
        if (!batchesPlaintext) {
            md5.update(chunk);
            return digested;
        }
        if (plaintext.size() == 0 && !chunk.isEmpty()) {
            plaintext =
                    new ByteAccumulator(PLAINTEXT_BATCH_BYTES, store.driver().buffers());
        }
        plaintext.add(chunk);
        if (plaintext.size() < PLAINTEXT_BATCH_BYTES && !chunk.isEmpty()) {
            return CompletableFuture.allOf();
        }
        CompletableFuture<Void> previous = digested;
        hash(plaintext.toBytes());
        plaintext.release();
        return chunk.isEmpty() ? digested : previous;
    }

    /** Makes {@link #write} pass on a blob as soon as it has been received. A single piece is not even sent. */
    void deferDurability() {
        defers = true;
    }

    /**
     * Reads the stream to its end and stores it.
     *
     * @param expectedLength the stream's length, or -1 if it is not known
     * @param inlineLimit the size in bytes up to which the data is returned instead of being written to a blob
     * @param use makes the data part of an object. If it fails, the data is removed.
     */
    <T> CompletableFuture<T> write(
            long expectedLength, int inlineLimit, Function<WriteResult, CompletableFuture<T>> use) {
        return write(expectedLength, inlineLimit)
                .thenCompose(written -> CompletableFuture.completedFuture(written)
                        .thenCompose(use)
                        .exceptionallyCompose(error -> {
                            Throwable cause = Futures.cause(error);
                            if (written.deferred != null && !written.deferred.isDurable) {
                                written.deferred.abandon();
                                return CompletableFuture.failedFuture(cause);
                            }
                            return written.intent == null
                                    ? CompletableFuture.failedFuture(cause)
                                    : discard(written.intent, cause);
                        }));
    }

    /**
     * Removes the data of a failed upload, and then fails with {@code error}. Keeps the data if the bucket index refers
     * to it, because the index update may have succeeded although its reply was lost.
     */
    private <T> CompletableFuture<T> discard(GarbageEntry.PreUploadGcEntry intent, Throwable error) {
        return table.commit(intent.withdraw(key))
                .exceptionally(failure -> {
                    store.background().failed(REMOVE, failure);
                    return false;
                })
                .thenCompose(held -> {
                    if (held) {
                        return removeAndFail(intent, error);
                    }
                    return error instanceof S3Exception refusal && refusal.error() == S3Error.OPERATION_ABORTED
                            ? discardIfCollected(intent)
                            : CompletableFuture.failedFuture(error);
                });
    }

    /**
     * Fails an upload whose garbage collection entry has changed. The collector keeps such an entry until it is due. So
     * if the entry is gone earlier, the upload's own commit has removed it, and the data belongs to an object.
     */
    private <T> CompletableFuture<T> discardIfCollected(GarbageEntry.PreUploadGcEntry intent) {
        return table.read(key, List.of(intent.cell())).thenCompose(cells -> {
            S3Error.SLOW_DOWN.throwIf(
                    cells.isEmpty() && !intent.isDue(names.steadyNow()), "The outcome of the upload is not known.");
            return removeAndFail(
                    intent, S3Error.SLOW_DOWN.exception("The data was removed as garbage before its upload ended."));
        });
    }

    private <T> CompletableFuture<T> removeAndFail(GarbageEntry.PreUploadGcEntry intent, Throwable error) {
        return store.background()
                .run(REMOVE, () -> remove(intent))
                .thenCompose(unused -> CompletableFuture.failedFuture(error));
    }

    private CompletableFuture<WriteResult> write(long expectedLength, int inlineLimit) {
        S3Error.ENTITY_TOO_LARGE.throwIf(expectedLength > MAX_BYTES);
        piece = new ByteAccumulator((int) Math.min(inlineLimit + 1, expectedLength < 0 ? 0 : stored(expectedLength)));
        return fill(inlineLimit + 1, false)
                .thenCompose(x -> piece.size() <= inlineLimit
                        ? digest(piece.toBytes())
                                .thenApply(y -> new WriteResult(
                                        size, md5.value().hex(), piece.toBytes().compact(), null, null, null))
                        : writeBlob(expectedLength))
                .whenComplete((written, error) -> {
                    plaintext.release();
                    PooledBuffer.discard(rest);
                    source.close();
                });
    }

    /** Returns the number of bytes that are stored for a stream of this length. */
    private long stored(long length) {
        return encrypts ? ChunkCipher.sealedLength(length) : length;
    }

    private CompletableFuture<WriteResult> writeBlob(long expectedLength) {
        long expected = stored(expectedLength < 0 ? MAX_BYTES : expectedLength);
        StreamBuffers.Reservation memory = store.memory().upload(BlobStore.PIECE_BYTES, expected);
        int pieceBytes = memory.pieceBytes();
        // An upload gets smaller pieces if memory is short.
        batchesPlaintext = pieceBytes == BlobStore.PIECE_BYTES && expected > PLAINTEXT_BATCH_BYTES;
        String id = names.blob(bucketId);
        BlobRef planned = new BlobRef(place, id, expected, pieceBytes);
        GarbageEntry.PreUploadGcEntry intent = GarbageEntry.PreUploadGcEntry.of(planned, names.steadyNow());
        if (expectedLength >= 0) { // Otherwise the first piece grows, because most objects are short.
            Bytes begun = piece.toBytes();
            beginPiece((int) Math.min(pieceBytes, expected));
            piece.add(begun);
        }
        DeferredBlob blob = new DeferredBlob(planned, intent, memory);
        boolean mayBuffer = defers && (expectedLength < 0 || expected <= pieceBytes);
        CompletableFuture<WriteResult> result = (mayBuffer ? fill(pieceBytes, true) : CompletableFuture.allOf())
                .thenCompose(x -> mayBuffer && ended && rest.isEmpty()
                        ? digest(piece.toBytes())
                        : blob.announce(new RowCompareAndSet(key)).thenCompose(y -> stream(planned, memory)))
                .thenCompose(x -> defers ? digested : blob.write(Map.of()))
                .thenApply(x -> new WriteResult(
                        size,
                        md5.value().hex(),
                        Bytes.EMPTY,
                        new BlobRef(place, id, storedSize, pieceBytes),
                        intent,
                        defers ? blob : null));
        Futures.whenDone(result, (written, error) -> {
            if (error != null) {
                blob.abandon();
            }
        });
        return result;
    }

    /** Reads the stream to its end, and starts the write of each piece. */
    private CompletableFuture<Void> stream(BlobRef planned, StreamBuffers.Reservation memory) {
        int pieceBytes = planned.pieceBytes();
        return AsyncLoop.whileTrue(() -> fill(pieceBytes, false).thenCompose(y -> {
            S3Error.ENTITY_TOO_LARGE.throwIf(size > MAX_BYTES);
            if (piece.size() == 0) {
                return CompletableFuture.completedFuture(false);
            }
            // Pieces are digested and written while the next one arrives.
            CompletableFuture<Void> digest = digest(piece.toBytes());
            return awaitWriteSlot(memory).thenApply(z -> {
                track(CompletableFuture.allOf(writePiece(planned, Map.of()), digest), memory);
                beginPiece(ended && rest.isEmpty() ? 0 : Math.clamp(planned.length() - storedSize, 0, pieceBytes));
                return true;
            });
        }));
    }

    /** The upload's blob. It holds the upload's memory until it is durable or abandoned. */
    final class DeferredBlob implements ProvisionalUpload.ReceivedBlob {
        private final BlobRef planned;
        private final GarbageEntry.PreUploadGcEntry intent;
        private final StreamBuffers.Reservation memory;
        private boolean mayBeAnnounced;
        private boolean isAnnounced;
        private boolean mayHaveRecord;
        private boolean isDurable;

        private DeferredBlob(BlobRef planned, GarbageEntry.PreUploadGcEntry intent, StreamBuffers.Reservation memory) {
            this.planned = planned;
            this.intent = intent;
            this.memory = memory;
        }

        @Override
        public BlobAddress address() {
            return planned.address();
        }

        @Override
        public boolean isBuffered() {
            return pieces == 0;
        }

        @Override
        public CompletableFuture<Boolean> announce(RowCompareAndSet change) {
            if (isAnnounced) {
                change.expect(intent.cell(), intent.listed());
            } else {
                change.addAll(intent.announce(key));
            }
            mayBeAnnounced = true;
            return table.commit(change).thenApply(held -> {
                isAnnounced |= held;
                return held;
            });
        }

        @Override
        public CompletableFuture<Void> write(Map<String, Bytes> attributes) {
            if (piece.size() > 0) {
                mayHaveRecord = !attributes.isEmpty();
                track(writePiece(planned, attributes), memory);
            }
            piece.release();
            return written().thenRun(() -> {
                isDurable = true;
                memory.release();
            });
        }

        /** Frees the memory of an upload that has failed before its commit, and starts to remove its data. */
        private void abandon() {
            memory.release();
            piece.release();
            if (mayBeAnnounced) {
                // The writes must have ended first. Their failure is the upload's, which the client sees.
                store.background()
                        .start(
                                REMOVE,
                                () -> written().exceptionally(failure -> null).thenCompose(x -> removeUnused()));
            }
        }

        /** Removes the blob, unless a rebuild of the index may have made an object of its record. */
        private CompletableFuture<Boolean> removeUnused() {
            return (mayHaveRecord ? table.commit(intent.withdraw(key)) : CompletableFuture.completedFuture(true))
                    .thenCompose(held -> held ? remove(intent) : CompletableFuture.completedFuture(false));
        }
    }

    private void beginPiece(int capacity) {
        piece.release();
        piece = new ByteAccumulator(capacity, store.driver().buffers());
    }

    private CompletableFuture<Void> writePiece(BlobRef blob, Map<String, Bytes> attributes) {
        long index = pieces++;
        Bytes data = piece.toBytes();
        return BufferRetention.during(
                data,
                () -> store.throttle()
                        .call(
                                data.size(),
                                () -> blob.owner(bucketId, key)
                                        .write(store.blobs(place), blob.id(), index, data, attributes)));
    }

    /**
     * Adds the next piece of an upload to the MD5 for its ETag. Does nothing for an encrypted upload, whose plaintext
     * is hashed instead.
     */
    private CompletableFuture<Void> digest(Bytes complete) {
        if (!encrypts) {
            hash(complete);
        }
        return digested;
    }

    private void hash(Bytes data) {
        WorkerPool workers = data.size() < WORKER_BYTES ? WorkerPool.NONE : store.workers();
        digested = BufferRetention.during(data, () -> digested.thenCompose(x -> workers.run(() -> md5.update(data))));
    }

    /**
     * Removes the blob of a failed upload now, without waiting for garbage collection, because its space may be needed.
     */
    private CompletableFuture<Boolean> remove(GarbageEntry.PreUploadGcEntry intent) {
        String id = intent.cell().column().utf8();
        RowCompareAndSet removal = new RowCompareAndSet(key).remove(intent.cell());
        return store.blobs(place)
                .remove(id, pieces)
                .thenCompose(x -> defers ? UploadClaim.release(table, id, removal) : table.commit(removal));
    }

    /** Completes when the write window and the memory budget allow another piece to be written. */
    private CompletableFuture<Void> awaitWriteSlot(StreamBuffers.Reservation memory) {
        return AsyncLoop.whileTrue(() -> {
            CompletableFuture<Void> oldest = writes.peek();
            return oldest == null || !oldest.isDone() && writes.size() < WINDOW && memory.borrow(writing)
                    ? CompletableFuture.completedFuture(false)
                    : writes.remove().thenApply(x -> true);
        });
    }

    /** Tracks a piece write in flight. Each write beyond the first needs memory borrowed from the budget. */
    private void track(CompletableFuture<Void> write, StreamBuffers.Reservation memory) {
        writing++;
        writes.add(write.whenComplete((x, error) -> {
            writing--;
            memory.borrow(Math.max(0, writing - 1));
        }));
    }

    /** Completes when all piece writes in flight have completed. */
    private CompletableFuture<Void> written() {
        return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new));
    }

    /**
     * Reads until the piece has {@code limit} bytes or the stream has ended.
     *
     * @param peeks whether to find out if any bytes follow a full piece
     */
    private CompletableFuture<Void> fill(int limit, boolean peeks) {
        return AsyncLoop.whileTrue(() -> {
            int fitting = Math.min(rest.size(), limit - piece.size());
            piece.add(rest.slice(0, fitting));
            if (fitting == rest.size()) {
                PooledBuffer.discard(rest);
            }
            rest = rest.slice(fitting, rest.size() - fitting);
            storedSize += fitting;
            if (piece.size() == limit && !(peeks && rest.isEmpty()) || ended) {
                return CompletableFuture.completedFuture(false);
            }
            return (piece.size() < limit ? source.nextInto(piece.space()) : source.next()).thenApply(data -> {
                ended = data.isEmpty();
                if (!encrypts) {
                    size += data.size();
                }
                rest = data;
                return true;
            });
        });
    }
}
