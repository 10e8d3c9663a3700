package io.spirula.rgw.storage;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.deployment.S3Pools;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.RunningChecksum;
import io.spirula.rgw.crypt.ChunkCipher;
import io.spirula.rgw.crypt.StreamEncryptor;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.BufferRetention;
import io.spirula.rgw.stream.WorkerPool;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the body of an upload. A short body is returned to the caller, who stores it inline in the bucket index. A
 * longer body is written to a new blob ({@link BlobRef}).
 *
 * <p>The blob's id is {@linkplain BlobReservations reserved}, so that a failed upload leaks no data. Its first piece
 * precedes the others, because only that one is searched for. Its last piece follows all others, so the version that it
 * records is complete.
 *
 * <p>If the pool refuses a piece, the upload moves to the pool that takes writes now, and the client notices nothing.
 */
final class BlobWriter {
    private static final int INLINE_BYTES = 16 << 10;
    private static final int WIDE_INLINE_BYTES = PackSlot.MAX_LENGTH;

    private static final long MAX_BYTES = ObjectStorage.MAX_PUT_BYTES;
    /** The maximum number of piece writes in flight per upload, if the memory budget allows them. */
    private static final int WINDOW = 4;

    /** The minimum size of a data piece (stripe) whose MD5 is computed on a worker thread instead of the reactor. */
    private static final int WORKER_BYTES = 256 << 10;

    private static final int PLAINTEXT_BATCH_BYTES = 2 * WORKER_BYTES;
    private static final String REMOVE = "remove the data of a failed upload";

    /**
     * A stream that has been received.
     *
     * @param size the number of bytes before the encryption
     * @param md5 the MD5 of these bytes in hexadecimal digits
     * @param inline the data itself, if there is no blob
     */
    record WriteResult(
            long size, String md5, Bytes inline, @Nullable ReceivedBlob blob) {}

    private final ObjectDataContext store;
    private final BlobReservations reservations;
    private final IdGenerator names;
    private final String bucketId;
    private final Bytes key;
    private final String storageClass;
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

    private boolean ended;
    private long size;
    private long storedSize;
    private long pieces;
    private int writing;

    /** Whether the write of a piece has failed, and so may still arrive. */
    private boolean hasFailedWrite;
    /** The reason why the pool has refused a piece, until the upload has moved. */
    private StoreException.@Nullable Unavailable refusal;

    /** The data of the refused pieces, by their numbers. The window bounds them. */
    private final Map<Long, Bytes> refused = new HashMap<>();

    /** The piece writes in flight, oldest first. */
    private final Queue<CompletableFuture<Void>> writes = new ArrayDeque<>();

    BlobWriter(
            ObjectDataContext store,
            BlobReservations reservations,
            IdGenerator names,
            String bucketId,
            Bytes key,
            String storageClass,
            ByteSource source,
            @Nullable ChunkCipher cipher) {
        this.encrypts = cipher != null;
        this.store = store;
        this.reservations = reservations;
        this.names = names;
        this.bucketId = bucketId;
        this.key = key;
        this.storageClass = storageClass;
        this.source = cipher == null ? source : new StreamEncryptor(cipher, source, this::observePlaintext);
    }

    /**
     * Returns the size of the largest object that is stored inline in the bucket index, and then in a pack. In a blob
     * of its own, an object of less than two wide stripes would waste parity, and occupy all disks for its write.
     */
    static int inlineBytes(int stripeBytes) {
        return stripeBytes <= INLINE_BYTES ? INLINE_BYTES : Math.min(WIDE_INLINE_BYTES, 2 * stripeBytes);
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

    /**
     * Reads the stream to its end and stores it.
     *
     * @param expectedLength the stream's length, or -1 if it is not known
     * @param inlineLimit the size in bytes up to which the data is returned instead of being written to a blob
     * @param use {@linkplain ReceivedBlob#finish finishes} the blob, and commits it. If it fails, the data is removed.
     *     It runs again if the blob has to move to another pool first.
     */
    <T> CompletableFuture<T> write(
            long expectedLength, int inlineLimit, Function<WriteResult, CompletableFuture<T>> use) {
        return write(expectedLength, inlineLimit).thenCompose(written -> {
            ReceivedBlob blob = written.blob;
            CompletableFuture<T> used = FutureFailures.attempt(() -> use.apply(written))
                    .exceptionallyCompose(error -> blob == null || refusal == null
                            ? failedFuture(error)
                            : blob.moveIfRefused().thenCompose(x -> use.apply(written)));
            return blob == null
                    ? used
                    : used.thenApply(result -> {
                                blob.id.settle().run();
                                return result;
                            })
                            .exceptionallyCompose(error -> blob.abandon(error).thenCompose(x -> failedFuture(error)));
        });
    }

    private CompletableFuture<WriteResult> write(long expectedLength, int inlineLimit) {
        S3Error.ENTITY_TOO_LARGE.throwIf(expectedLength > MAX_BYTES);
        piece = new ByteAccumulator((int) Math.min(inlineLimit + 1, expectedLength < 0 ? 0 : stored(expectedLength)));
        return fill(inlineLimit + 1, false)
                .thenCompose(x -> piece.size() <= inlineLimit
                        ? digest(piece.toBytes())
                                .thenApply(y -> new WriteResult(
                                        size, md5.value().hex(), piece.toBytes().compact(), null))
                        : writeBlob(expectedLength, store.placeForWrites(storageClass)))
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

    private CompletableFuture<WriteResult> writeBlob(long expectedLength, String place) {
        return reservations.reserve(bucketId, place).thenCompose(id -> writeBlob(expectedLength, place, id));
    }

    private CompletableFuture<WriteResult> writeBlob(
            long expectedLength, String place, BlobReservations.ReservedId id) {
        long expected = stored(expectedLength < 0 ? MAX_BYTES : expectedLength);
        StreamBuffers.Reservation memory = store.memory().upload(BlobStore.PIECE_BYTES, expected);
        int pieceBytes = memory.pieceBytes();
        // An upload gets smaller pieces if memory is short.
        batchesPlaintext = pieceBytes == BlobStore.PIECE_BYTES && expected > PLAINTEXT_BATCH_BYTES;
        BlobRef planned = new BlobRef(place, id.id(), expected, pieceBytes);
        if (expectedLength >= 0) { // Otherwise the first piece grows, because most objects are short.
            Bytes begun = piece.toBytes();
            beginPiece((int) Math.min(pieceBytes, expected));
            piece.add(begun);
        }
        ReceivedBlob blob = new ReceivedBlob(planned, id, memory);
        return FutureFailures.attempt(() -> stream(blob, memory))
                .thenCompose(x -> digested)
                .thenApply(x -> new WriteResult(size, md5.value().hex(), Bytes.EMPTY, blob))
                .exceptionallyCompose(error -> blob.abandon(error).thenCompose(x -> failedFuture(error)));
    }

    /** Reads the stream to its end, and starts the write of each piece but the last. */
    private CompletableFuture<Void> stream(ReceivedBlob blob, StreamBuffers.Reservation memory) {
        int pieceBytes = blob.planned.pieceBytes();
        return AsyncLoop.whileTrue(() -> fill(pieceBytes, true).thenCompose(y -> {
            S3Error.ENTITY_TOO_LARGE.throwIf(size > MAX_BYTES);
            blob.uncommitted.checkDeadline();
            // Pieces are digested and written while the next one arrives.
            CompletableFuture<Void> digest = digest(piece.toBytes());
            if (ended && rest.isEmpty()) {
                return CompletableFuture.completedFuture(false);
            }
            return awaitWriteSlot(memory).thenCompose(z -> blob.moveIfRefused()).thenApply(z -> {
                track(CompletableFuture.allOf(writePiece(blob.planned, Map.of()), digest), memory);
                beginPiece(Math.clamp(blob.planned.length() - storedSize, 0, pieceBytes));
                return true;
            });
        }));
    }

    /** The upload's blob. It holds the upload's memory until it is durable or abandoned. */
    final class ReceivedBlob {
        private final StreamBuffers.Reservation memory;
        private BlobRef planned;
        private BlobReservations.ReservedId id;
        private UncommittedData uncommitted;
        private boolean hasRecord;
        private boolean isDurable;

        private ReceivedBlob(BlobRef planned, BlobReservations.ReservedId id, StreamBuffers.Reservation memory) {
            this.planned = planned;
            this.id = id;
            this.memory = memory;
            uncommitted = new UncommittedData(id.id(), id.deadline(), names);
        }

        BlobRef ref() {
            return new BlobRef(planned.place(), planned.id(), storedSize, planned.pieceBytes());
        }

        /**
         * Makes the blob durable.
         *
         * @param version the version that will be committed, from which a rebuild can restore it; null for a part
         */
        CompletableFuture<UncommittedData> finish(@Nullable ObjectVersion version) {
            return written()
                    .thenCompose(x -> {
                        requireNoRefusal();
                        hasRecord = version != null && store.driver().repair().isPresent();
                        if (piece.size() > 0) {
                            track(
                                    writePiece(
                                            planned,
                                            version == null || !hasRecord
                                                    ? Map.of()
                                                    : Map.of(
                                                            Backtrace.UPLOAD,
                                                            RecordedVersion.CODEC.toBytes(
                                                                    new RecordedVersion(version, Bytes.EMPTY)))),
                                    memory);
                        }
                        return written();
                    })
                    .thenApply(x -> {
                        if (refusal != null) {
                            refused.remove(--pieces); // The last piece has the version, which names the blob.
                        }
                        requireNoRefusal();
                        piece.release();
                        isDurable = true;
                        memory.release();
                        return uncommitted;
                    });
        }

        private void requireNoRefusal() {
            if (refusal != null) {
                throw refusal;
            }
        }

        /**
         * Writes the pieces so far again as another blob, if the pool has refused one. The first blob is left to
         * garbage collection, like that of a gateway that has died.
         */
        private CompletableFuture<Void> moveIfRefused() {
            return refusal == null ? CompletableFuture.allOf() : written().thenCompose(x -> move());
        }

        private CompletableFuture<Void> move() {
            BlobRef old = planned;
            String place = store.placeForWrites(storageClass);
            if (store.driver().isSamePool(place, old.place())) {
                requireNoRefusal();
            }
            return reservations.reserve(bucketId, place).thenCompose(next -> {
                planned = new BlobRef(place, next.id(), old.length(), old.pieceBytes());
                id = next;
                uncommitted = new UncommittedData(next.id(), next.deadline(), names);
                hasRecord = false;
                refusal = null;
                return AsyncLoop.each(() -> LongStream.range(0, pieces).iterator(), (Long index) -> copy(old, index))
                        .thenRun(() -> hasFailedWrite = false)
                        .thenCompose(x -> removeIfClosed(old));
            });
        }

        /** Spares the deletion of a closed pool the wait for garbage collection. */
        private CompletableFuture<Void> removeIfClosed(BlobRef old) {
            return store.placement().isClosed(StorageClassPlacement.poolOfPlace(old.place(), S3Pools.DATA))
                    ? store.blobs(old.place())
                            .remove(old.id(), 0, pieces + 1)
                            .exceptionallyCompose(FutureFailures.ignoring(StoreException.class))
                    : CompletableFuture.allOf();
        }

        private CompletableFuture<Void> copy(BlobRef old, long index) {
            Bytes kept = refused.remove(index);
            return (kept != null
                            ? completedFuture(kept)
                            : store.blobs(old.place()).read(old.id(), index, 0, old.pieceBytes()))
                    .thenCompose(data -> planned.owner(bucketId, key)
                            .write(store.driver(), planned.address(), index, data, Map.of()));
        }

        /** Frees the memory of a failed upload, and removes its data now, because the space may be needed. */
        private CompletableFuture<Void> abandon(Throwable error) {
            memory.release();
            piece.release();

            // The writes must have ended first. Their failure is the upload's, which the client sees.
            CompletableFuture<Void> removed = store.background()
                    .run(
                            REMOVE,
                            () -> written()
                                    .handle((x, failure) -> !hasFailedWrite)
                                    .thenCompose(areKnown -> uncommitted
                                            .isRefused(error, store.driver().table(Bucket.tableOf(bucketId)), key)
                                            .thenCompose(isRefused -> isRefused ? remove() : completedFuture(false))
                                            .thenAccept(isRemoved -> {
                                                if (areKnown && isRemoved) {
                                                    id.settle().run();
                                                }
                                            })));
            return isDurable ? removed : CompletableFuture.allOf();
        }

        /**
         * Removes the blob, unless a repair has made an object of its record. If a piece may still arrive, the first
         * one stays for garbage collection.
         */
        private CompletableFuture<Boolean> remove() {

            return (hasRecord ? SharedData.claimUnused(store.driver(), planned) : completedFuture(true))
                    .thenCompose(held -> !held || pieces == 0
                            ? completedFuture(held)
                            : hasFailedWrite && pieces > 1
                                    ? store.blobs(planned.place())
                                            .remove(planned.id(), 1, pieces)
                                            .thenApply(x -> false)
                                    : SharedData.removeUnused(store.driver(), ref()));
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
                                        .write(store.driver(), blob.address(), index, data, attributes))
                        .exceptionallyCompose(error -> {
                            if (!(Futures.cause(error) instanceof StoreException.Unavailable reason)) {
                                return failedFuture(error);
                            }
                            hasFailedWrite = true;
                            refusal = reason;
                            refused.put(index, Bytes.wrap(data.toArray()));
                            return CompletableFuture.allOf();
                        }));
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

    /** Completes when the write window and the memory budget allow another piece to be written. */
    private CompletableFuture<Void> awaitWriteSlot(StreamBuffers.Reservation memory) {
        return AsyncLoop.whileTrue(() -> {
            CompletableFuture<Void> oldest = writes.peek();
            return oldest == null || !oldest.isDone() && pieces > 1 && writes.size() < WINDOW && memory.borrow(writing)
                    ? CompletableFuture.completedFuture(false)
                    : writes.remove().thenApply(x -> true);
        });
    }

    /** Tracks a piece write in flight. Each write beyond the first needs memory borrowed from the budget. */
    private void track(CompletableFuture<Void> write, StreamBuffers.Reservation memory) {
        writing++;
        writes.add(write.whenComplete((x, error) -> {
            writing--;
            hasFailedWrite |= error != null && !(Futures.cause(error) instanceof StoreException.Full);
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
