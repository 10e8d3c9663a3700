package io.spirula.rgw.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.it.support.Tier;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.RunningChecksum;
import io.spirula.rgw.crypt.ChunkCipher;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.store.SlowStore;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.stream.BackgroundTasks;
import io.spirula.rgw.stream.WorkerPool;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamBuffersTest {
    private static final int PIECE = 4 << 20;
    private static final long UNKNOWN = 5L << 30;

    private final ThrottleLedger ledger = new ThrottleLedger(new FixedClock());

    @Test
    void manyUploadsGetSmallPiecesAndNeverMoreThanTheLimit() {
        StreamBuffers memory = new StreamBuffers(64 << 20, ledger);
        List<StreamBuffers.Reservation> shares = new ArrayList<>();
        assertThatThrownBy(() -> {
                    while (true) {
                        shares.add(memory.upload(PIECE, UNKNOWN));
                    }
                })
                .isInstanceOf(S3Exception.class)
                .hasMessage("Too many uploads are in progress.");

        assertThat(shares.getFirst().pieceBytes()).isEqualTo(PIECE);
        assertThat(shares.getLast().pieceBytes()).isEqualTo(PIECE / 64);
        assertThat(shares.stream()
                        .mapToLong(StreamBuffers.Reservation::pieceBytes)
                        .sum())
                .isBetween(63L << 20, 64L << 20);
        assertThat(shares).hasSizeGreaterThan(400);

        shares.forEach(StreamBuffers.Reservation::release);
        shares.forEach(StreamBuffers.Reservation::release);
        assertThat(memory.upload(PIECE, UNKNOWN).pieceBytes()).isEqualTo(PIECE);
    }

    @Test
    void slowClientsInLargeNumbersLeaveMemoryForOthers() {
        StreamBuffers memory = new StreamBuffers(32 << 20, ledger); // with a heap of 256 MiB
        for (int i = 0; i < 200; i++) {
            memory.upload(PIECE, UNKNOWN);
            memory.download(PIECE, UNKNOWN);
        }
        assertThat(memory.upload(PIECE, 8 << 20).pieceBytes()).isEqualTo(PIECE / 64);
    }

    @Test
    void shortUploadsCountAsWhatTheyNeed() {
        StreamBuffers memory = new StreamBuffers(64 << 20, ledger);
        for (int i = 0; i < 500; i++) {
            assertThat(memory.upload(PIECE, 30_000).pieceBytes()).isEqualTo(PIECE);
        }
    }

    @Test
    void aBlobOfSmallPiecesIsReadInAnyRange() {
        MemoryStore driver = new MemoryStore();
        StreamBuffers memory = new StreamBuffers(4 << 20, ledger);
        ObjectDataContext store = new ObjectDataContext(
                driver,
                () -> StorageClassPlacement.of(Map.of()),
                memory,
                WorkerPool.NONE,
                new BackgroundTasks(new FixedClock()));
        Bytes data = random(300_000);

        StreamBuffers.Reservation others = memory.upload(PIECE, 3 << 20); // leaves a quarter
        BlobRef blob = writer(store, data, null)
                .write(40_000, 0, StreamBuffersTest::finish)
                .join();
        others.release();

        assertThat(blob).isNotNull();
        assertThat(blob.pieceBytes()).isEqualTo(PIECE / 64);
        assertThat(blob.pieces()).isEqualTo(5);
        for (int[] range :
                new int[][] {{0, 300_000}, {65_535, 2}, {65_536, 65_536}, {299_999, 1}, {100_000, 150_000}}) {
            ByteSource reader = new BlobReader(store, List.of(blob), range[0], range[1]);
            assertThat(all(reader)).isEqualTo(data.slice(range[0], range[1]));
        }
        assertThat(memory.upload(PIECE, 10).pieceBytes()).isEqualTo(PIECE);
    }

    private static BlobWriter writer(ObjectDataContext store, Bytes data, @Nullable ChunkCipher cipher) {
        IdGenerator ids = new IdGenerator(new FixedClock(), new Random(2));
        return new BlobWriter(
                store,
                new BlobReservations(store.driver(), ids, store.background(), bucket -> {}),
                ids,
                "bucket",
                Bytes.of("key"),
                "STANDARD",
                ByteSource.of(data),
                cipher);
    }

    private static CompletableFuture<BlobRef> write(ObjectDataContext store, Bytes data, @Nullable ChunkCipher cipher) {
        return writer(store, data, cipher).write(data.size(), 0, StreamBuffersTest::finish);
    }

    private static CompletableFuture<BlobRef> finish(BlobWriter.WriteResult written) {
        BlobWriter.ReceivedBlob blob = requireNonNull(written.blob());
        return blob.finish(null).thenApply(durable -> blob.ref());
    }

    private static Bytes random(int size) {
        byte[] bytes = new byte[size];
        new Random(1).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private static Bytes all(ByteSource source) {
        List<Bytes> pieces = new ArrayList<>();
        AsyncLoop.whileTrue(() -> source.next().thenApply(piece -> pieces.add(piece) && !piece.isEmpty()))
                .join();
        return Bytes.concat(pieces);
    }

    @Test
    void encryptedPartsReleaseTheirMemory() {
        StreamBuffers memory = new StreamBuffers(1 << 20, ledger);
        ObjectDataContext store = new ObjectDataContext(
                new MemoryStore(),
                () -> StorageClassPlacement.of(Map.of()),
                memory,
                WorkerPool.NONE,
                new BackgroundTasks(new FixedClock()));
        DataKey key = new DataKey(random(DataKey.BYTES));
        Bytes data = random(100_000);
        BlobRef blob = write(store, data, key.cipher("")).join();
        UploadedPart part = new UploadedPart(1, List.of(blob), data.size(), "", "", Instant.EPOCH, Map.of());

        ByteSource parts = new MultipartDecryptingSource(store, Collections.nCopies(5, part), key, 0, 5L * data.size());
        assertThat(all(parts).size()).isEqualTo(5 * data.size());
        parts.close();

        assertThat(memory.download(PIECE, 10).pieceBytes()).isEqualTo(PIECE);
    }

    @ParameterizedTest
    @CsvSource({"false, 25165825, 6", "true, 1500000, 3", "true, 589824, 1", "true, 400000, 0"})
    void anUploadWaitsForWorkersThatGetItsPiecesOneAfterTheOther(boolean encrypts, int size, int pieces) {
        Queue<Runnable> tasks = new ArrayDeque<>();
        WorkerPool workers = task -> CompletableFuture.runAsync(task, tasks::add);
        StreamBuffers memory = new StreamBuffers(256 << 20, ledger);
        ObjectDataContext store = new ObjectDataContext(
                new MemoryStore(),
                () -> StorageClassPlacement.of(Map.of()),
                memory,
                workers,
                new BackgroundTasks(new FixedClock()));
        Bytes data = random(size);
        ChunkCipher cipher = encrypts ? new DataKey(random(DataKey.BYTES)).cipher("") : null;
        RunningChecksum expected = ChecksumAlgorithm.MD5.start();
        expected.update(data);

        CompletableFuture<BlobWriter.WriteResult> written =
                writer(store, data, cipher).write(data.size(), 0, CompletableFuture::completedFuture);
        for (int piece = 0; piece < pieces; piece++) {
            assertThat(written).isNotDone();
            assertThat(tasks).hasSize(1);
            tasks.remove().run();
        }

        assertThat(tasks).isEmpty();
        assertThat(written.join().md5()).isEqualTo(expected.value().hex());
    }

    /** Half of the limit can be borrowed. */
    @ParameterizedTest
    @CsvSource({"256, 4", "8, 2", "4, 1"})
    @Tag(Tier.CI)
    void asManyPiecesAreWrittenAtATimeAsTheMemoryAllows(int limitMiB, int window) {
        SlowStore driver = new SlowStore(new MemoryStore());
        ObjectDataContext store = new ObjectDataContext(
                driver,
                () -> StorageClassPlacement.of(Map.of()),
                new StreamBuffers(limitMiB << 20, ledger),
                WorkerPool.NONE,
                new BackgroundTasks(new FixedClock()));
        Bytes data = random(6 * PIECE + 1);
        for (int round = 0; round < 2; round++) {
            driver.holdsBlobs = true;
            CompletableFuture<BlobRef> blob = write(store, data, null);
            assertThat(driver.waiting())
                    .as("the first piece precedes all others")
                    .isOne();
            driver.releaseOne();
            assertThat(driver.waiting()).isEqualTo(window);
            driver.releaseOne();
            assertThat(driver.waiting()).isEqualTo(window);
            driver.release();
            assertThat(all(new BlobReader(store, List.of(blob.join()), 0, data.size())))
                    .isEqualTo(data);
        }
    }

    @ParameterizedTest
    @CsvSource({"256, 0, 4, 4096", "256, 6, 4, 1024", "8, 0, 2, 4096", "4, 0, 1, 4096"})
    @Tag(Tier.CI)
    void asManyPiecesAreReadAtATimeAsTheMemoryAllows(int limitMiB, int others, int window, int pieceKiB) {
        SlowStore driver = new SlowStore(new MemoryStore());
        Bytes data = random(5 * PIECE);
        BlobRef blob = write(
                        new ObjectDataContext(
                                driver,
                                () -> StorageClassPlacement.of(Map.of()),
                                new StreamBuffers(64 << 20, ledger),
                                WorkerPool.NONE,
                                new BackgroundTasks(new FixedClock())),
                        data,
                        null)
                .join();
        ObjectDataContext store = new ObjectDataContext(
                driver,
                () -> StorageClassPlacement.of(Map.of()),
                new StreamBuffers(limitMiB << 20, ledger),
                WorkerPool.NONE,
                new BackgroundTasks(new FixedClock()));
        for (int i = 0; i < others; i++) {
            store.memory().download(PIECE, UNKNOWN);
        }

        for (int round = 0; round < 2; round++) {
            driver.holdsBlobs = true;
            ByteSource reader = new BlobReader(store, List.of(blob), 0, data.size());
            CompletableFuture<Bytes> first = reader.next();
            assertThat(driver.waiting()).isEqualTo(window);
            reader.close(); // The client has gone.
            driver.release();
            assertThat(first).isCompletedWithValue(data.slice(0, pieceKiB << 10));
            assertThat(reader.next()).isCompletedExceptionally();
        }
    }

    @Test
    void oneUserCannotKeepAnotherFromUploading() {
        StreamBuffers memory = new StreamBuffers(64 << 20, ledger);
        assertThatThrownBy(() -> {
                    while (true) {
                        memory.upload(PIECE, UNKNOWN);
                    }
                })
                .isInstanceOf(S3Exception.class);

        assertThat(memory.of(() -> "other").upload(PIECE, UNKNOWN).pieceBytes()).isEqualTo(PIECE / 4);
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aCopyReadsItsSourcesShardsInPlaceAndReturnsThem(boolean encrypts) {
        ObjectDataContext store = new ObjectDataContext(
                new MemoryStore(),
                () -> StorageClassPlacement.of(Map.of()),
                new StreamBuffers(1 << 20, ledger),
                WorkerPool.NONE,
                new BackgroundTasks(new FixedClock()));
        DataBufferPool pool = DataBufferPool.of(1 << 20);
        Bytes data = random(700_000);
        Bytes pooled = requireNonNull(pool.acquire(600_000));
        ScatteredBytes.gather(data.slice(0, 600_000), PooledBuffer.view(pooled));
        Bytes source = ScatteredBytes.join(List.of(pooled, data.slice(600_000, 100_000)));
        RunningChecksum expected = ChecksumAlgorithm.MD5.start();
        expected.update(data);

        BlobWriter.WriteResult written = writer(
                        store, source, encrypts ? new DataKey(random(DataKey.BYTES)).cipher("") : null)
                .write(data.size(), 0, CompletableFuture::completedFuture)
                .join();

        assertThat(written.md5()).isEqualTo(expected.value().hex());
        assertThat(pool.usedBytes()).isZero();
        assertThatThrownBy(source::toArray, "the source has a copy on the heap")
                .isInstanceOf(IllegalStateException.class);
    }
}
