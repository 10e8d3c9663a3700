package io.spirula.rgw.store.file;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.store.BackupRetention;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.it.support.Tier;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.MultipartUpload;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.CI)
class StoreBackupsTest {
    private static final NettyReactor REACTOR = NettyReactor.start("store-backups-test");
    private static final int SIZE = 100_000;

    private final Path root;
    private final Path backup;
    private final Gateway live;
    private final List<String> damage = new CopyOnWriteArrayList<>();
    private int restores;

    /** A gateway with one bucket, whose garbage is due at once. */
    private record Gateway(FileStore store, GatewayStorageLayer layer) implements AutoCloseable {
        static Gateway open(Path directory) {
            FileStore store = FileStore.open(directory, REACTOR, false);
            return new Gateway(
                    store,
                    get(() -> GatewayStorageLayer.open(
                            store, REACTOR.clock(), new SecureRandom(), Duration.ZERO, EncryptionSettings.DEFAULT)));
        }

        BucketObjects objects() {
            return layer.storage()
                    .objects(requireNonNull(get(() -> layer.buckets().find("", "bucket"))));
        }

        void put(String key, Bytes data) {
            BucketObjects objects = objects();
            get(() -> objects.put(Bytes.of(key), metadata(data.size()), ByteSource.of(data), _ -> {}));
        }

        void delete(String key) {
            BucketObjects objects = objects();
            get(() -> objects.delete(Bytes.of(key), null, "", _ -> {}));
        }

        MultipartUpload upload(String key, Bytes part) {
            MultipartUploads uploads = objects().uploads();
            MultipartUpload upload = get(() -> uploads.start(Bytes.of(key), metadata(0), ""));
            get(() -> uploads.putPart(Bytes.of(key), upload, 1, part.size(), ByteSource.of(part), null, _ -> Map.of()));
            return upload;
        }

        /** Makes an object that shares a range of another one. */
        void copy(String from, String to, long offset, long length) {
            BucketObjects objects = objects();
            MultipartUploads uploads = objects.uploads();
            MultipartUpload upload = get(() -> uploads.start(Bytes.of(to), metadata(0), ""));
            var sums = CompletableFuture.completedFuture(new MultipartUploads.PartSums("0".repeat(32), Map.of()));
            Optional<UploadedPart> part = get(() -> objects.find(Bytes.of(from), null)
                    .thenCompose(version -> objects.recorded(Bytes.of(from), requireNonNull(version)))
                    .thenCompose(source ->
                            uploads.putSharedPart(Bytes.of(to), upload, 1, source, offset, length, () -> sums)));
            assertThat(part).isPresent();
            complete(to, upload);
        }

        void complete(String key, MultipartUpload upload) {
            MultipartUploads uploads = objects().uploads();
            get(() -> uploads.complete(
                    Bytes.of(key),
                    upload,
                    parts -> new MultipartUploads.ObjectToAssemble(List.copyOf(parts.values()), "etag", Map.of()),
                    _ -> {}));
        }

        void collectGarbage() {
            get(() -> layer.storage().garbageCollector().collect(true));
        }

        /** Returns the data of those keys that exist. */
        Map<String, Bytes> read(String... keys) {
            BucketObjects objects = objects();
            Map<String, Bytes> all = new TreeMap<>();
            for (String key : keys) {
                var version = get(() -> objects.findWithData(Bytes.of(key), null));
                if (version != null) {
                    all.put(
                            key,
                            get(() -> objects.read(Bytes.of(key), version, null, 0, version.size())
                                    .thenCompose(source -> ByteAccumulator.all(source, _ -> {}))));
                }
            }
            return all;
        }

        @Override
        public void close() {
            store.close();
        }
    }

    StoreBackupsTest(@TempDir Path root) throws IOException {
        this.root = root;
        backup = Files.createDirectory(root.resolve("backup"));
        live = Gateway.open(root.resolve("live"));
        Bucket draft = new Bucket("", "bucket", "", "", Instant.EPOCH, Versioning.OFF, false, Bytes.EMPTY, Map.of());
        get(() -> live.layer.buckets().create(draft));
        live.put("a", data(1, SIZE));
    }

    @AfterEach
    void close() {
        live.close();
    }

    @AfterAll
    static void stop() {
        REACTOR.close();
    }

    private static <T> T get(Supplier<CompletableFuture<T>> call) {
        return CompletableFuture.completedFuture(call)
                .thenComposeAsync(Supplier::get, REACTOR)
                .orTimeout(2, TimeUnit.MINUTES)
                .join();
    }

    private static NewObjectMetadata metadata(long size) {
        return new NewObjectMetadata("", "STANDARD", size, Bytes.EMPTY, Map.of(), Map::of);
    }

    private static Bytes data(int seed, int size) {
        byte[] data = new byte[size];
        new Random(seed).nextBytes(data);
        return Bytes.wrap(data);
    }

    /** Returns an observer that passes the number of each report of progress to {@code step}. */
    private StoreBackups.Observer observer(IntConsumer step) {
        return new StoreBackups.Observer() {
            private int steps;

            @Override
            public void progress(long doneBytes, long totalBytes) {
                step.accept(steps++);
            }

            @Override
            public void damaged(String line) {
                damage.add(line);
            }
        };
    }

    private StoreBackups.Result backUp() {
        return live.store.backups().create(backup, false, observer(_ -> {}));
    }

    private long verify(boolean fix) {
        return StoreBackups.verify(backup, fix, observer(_ -> {})).damagedPieces();
    }

    private StoreBackups.Result backUpKeeping(int days) {
        return live.store.backups().create(backup, false, new BackupRetention(days), observer(_ -> {}));
    }

    private Gateway restore() {
        return restore("");
    }

    private Gateway restore(String state) {
        Path store = root.resolve("restored" + restores++);
        assertThat(StoreBackups.restore(backup, state, store, observer(_ -> {})).damagedPieces())
                .isZero();
        return Gateway.open(store);
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(
                            file -> Files.isRegularFile(file) && file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    private static void damage(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[10] ^= 0x55;
        Files.write(file, bytes);
    }

    @Test
    void theBackupHasTheStateOfItsBeginningWhateverClientsAndTheCollectorDoMeanwhile() throws IOException {
        Bytes large = data(2, BlobStore.PIECE_BYTES + 1);
        live.put("large", large);
        live.put("inline", data(3, 5000));
        live.complete("parts", live.upload("parts", data(4, SIZE)));
        MultipartUpload open = live.upload("open", data(5, SIZE));
        String[] keys = {"a", "large", "inline", "parts", "open", "later"};
        Map<String, Bytes> before = live.read(keys);

        live.store.backups().create(backup, false, observer(step -> {
            if (step == 0) {
                live.put("a", data(6, SIZE));
                live.put("later", data(7, SIZE));
                live.complete("open", open);
                Stream.of("large", "inline", "parts", "open").forEach(live::delete);
                live.collectGarbage();
                live.store.db.flush();
                assertThatThrownBy(this::backUp).hasMessageContaining("another backup of this store is running");
            }
        }));

        assertThat(damage).isEmpty();
        assertThat(files(root.resolve("live/blobs"), "")).hasSize(2);
        assertThat(root.resolve("live/new")).isEmptyDirectory();
        assertThat(verify(false)).isZero();
        try (Gateway restored = restore()) {
            assertThat(restored.read(keys)).hasSize(4).isEqualTo(before);
            restored.complete("open", open);
            assertThat(restored.read("open")).containsValue(data(5, SIZE));
        }
    }

    @Test
    void aLaterBackupCopiesOnlyWhatIsNewAndDropsWhatNoStateNeeds() throws IOException {
        live.put("kept", data(2, 10 * SIZE));
        for (int i = 0; i < 30; i++) {
            live.put("inline" + i, data(i, 10_000));
        }
        assertThat(backUp().copiedBytes()).isGreaterThan(14 * SIZE);
        live.put("a", data(3, SIZE));

        assertThat(backUp().copiedBytes()).isBetween((long) SIZE, 2L * SIZE);

        assertThat(files(backup.resolve("blobs"), "")).hasSize(3);
        backUpKeeping(0);
        backUp();
        assertThat(StoreBackups.list(backup)).hasSize(1);
        assertThat(files(backup.resolve("blobs"), "")).hasSize(2);
        try (Gateway restored = restore()) {
            assertThat(restored.read("a", "kept", "inline0")).isEqualTo(live.read("a", "kept", "inline0"));
        }
    }

    @Test
    void sharedDataIsCountedAndCopiedOnceAndItsDamageNamesEachObject() throws IOException {
        Stream.of("b", "c", "d").forEach(key -> live.copy("a", key, 0, SIZE));
        StoreBackups.Result result = backUp();
        assertThat(List.of(result.totalBytes(), result.copiedBytes())).allMatch(bytes -> bytes < 2 * SIZE);
        assertThat(StoreBackups.verify(backup, false, observer(_ -> {})).totalBytes())
                .isLessThan(2 * SIZE);
        try (Gateway restored = restore()) {
            for (String key : List.of("a", "c", "b", "d")) {
                assertThat(restored.read(key)).containsValue(data(1, SIZE));
                restored.delete(key);
                restored.collectGarbage();
            }
            assertThat(files(restored.store.blobDirectory(), "")).isEmpty();
        }
        damage(files(backup.resolve("blobs"), "").getFirst());
        assertThat(verify(false)).isEqualTo(4);
    }

    @Test
    void aRangeNeedsOnlyItsOwnPiecesAndHidesNoneOfAnEarlierState() throws IOException {
        int piece = BlobStore.PIECE_BYTES;
        Bytes large = data(2, 2 * piece + 10);
        live.put("a", large);
        backUp();
        live.copy("a", "range", piece + 5, piece);
        live.delete("a");
        live.collectGarbage();
        backUp();
        assertThat(verify(false)).isZero();
        Path first = files(backup.resolve("blobs"), ".0").getFirst();
        damage(first);
        assertThat(verify(true)).isOne();
        assertThat(damage).singleElement().asString().contains("the object 'a'");
        backUpKeeping(0);
        assertThat(verify(false)).isZero();
        try (Gateway restored = restore()) {
            restored.copy("range", "again", 0, piece);
            restored.delete("range");
            restored.collectGarbage();
            assertThat(restored.read("again")).containsValue(large.slice(piece + 5, piece));
            restored.delete("again");
            restored.collectGarbage();
            assertThat(files(restored.store.blobDirectory(), "")).isEmpty();
        }
    }

    @Test
    void aDeletedObjectOutlivesManyBackups() throws IOException {
        Files.writeString(root.resolve("live/wrapped-by"), "the first key");
        String before = backUp().time().toString().substring(0, 10);
        String first = StoreBackups.list(backup).getFirst();
        Files.writeString(root.resolve("live/wrapped-by"), "the second key");
        live.delete("a");
        live.collectGarbage();
        for (int i = 0; i < 30; i++) {
            backUp();
        }

        assertThat(StoreBackups.list(backup)).hasSizeLessThan(31).endsWith(first);
        assertThat(verify(false)).isZero();
        try (Gateway earlier = restore(first);
                Gateway latest = restore()) {
            assertThat(earlier.read("a")).containsValue(data(1, SIZE));
            assertThat(earlier.store.directory().resolve("wrapped-by")).hasContent("the first key");
            assertThat(latest.read("a")).isEmpty();
            assertThat(latest.store.directory().resolve("wrapped-by")).hasContent("the second key");
        }
        restore(before).close();
        for (String wrong : List.of("2", "1999-01-01", "yesterday")) {
            assertThatThrownBy(() -> restore(wrong)).hasMessageContaining("has no state of");
        }
        damage(files(backup.resolve("blobs"), "").getFirst());
        assertThat(verify(false)).isOne();
        assertThat(damage).singleElement().asString().contains(first, "the object 'a'");
    }

    @Test
    void aDayThatExpiresFreesOnlyThePiecesThatNoOtherStateNeeds() throws IOException {
        for (int day = 1; day <= 3; day++) {
            live.put("a", data(day, SIZE));
            backUpKeeping(1);
            Path checkpoint = backup.resolve("db/backup-checkpoint");
            Files.writeString(checkpoint, Files.readString(checkpoint).replaceFirst("^.{10}", "2001-01-0" + day));
        }

        assertThat(files(backup.resolve("blobs"), "")).hasSize(2);
        try (Gateway earlier = restore("2001-01-02")) {
            assertThat(earlier.read("a")).containsValue(data(2, SIZE));
        }
    }

    @Test
    void aBackupThatIsInterruptedAtAnyStepLeavesTheOldOrTheNewState() throws IOException {
        backUp();
        Map<String, Bytes> old = live.read("a", "b");
        live.delete("a");
        live.put("b", data(2, SIZE));
        live.collectGarbage();
        boolean isComplete = false;
        for (int stop = 0; !isComplete; stop += 2) {
            int last = stop;
            try {
                live.store.backups().create(backup, false, observer(step -> {
                    if (step >= last) {
                        throw new StoreException("interrupted");
                    }
                }));
                isComplete = true;
            } catch (StoreException e) {
                assertThat(e).hasMessage("interrupted");
            }
            try (Gateway restored = restore()) {
                assertThat(restored.read("a", "b")).isIn(isComplete ? live.read("b") : old, live.read("b"));
            }
        }
        try (Gateway earlier = restore(StoreBackups.list(backup).getLast())) {
            assertThat(earlier.read("a", "b")).isEqualTo(old);
        }
        backUpKeeping(0);
        assertThat(files(backup.resolve("blobs"), "")).hasSize(1);
    }

    @Test
    void aCrashInTheSwitchOfTheDatabaseLeavesABackup() throws IOException {
        backUp();
        Files.move(backup.resolve("db"), backup.resolve("db.new"));
        Files.createDirectory(backup.resolve("db.old"));

        assertThat(verify(false)).isZero();
        restore().close();
        backUp();
    }

    @Test
    void noGatewayOpensABackupOrAnIncompleteRestore() {
        backUp();
        Path store = root.resolve("restored" + restores);
        assertThatThrownBy(() -> StoreBackups.restore(backup, "", store, observer(_ -> {
                    throw new StoreException("interrupted");
                })))
                .hasMessage("interrupted");

        assertThatThrownBy(() -> Gateway.open(backup)).hasMessageContaining("has a backup");
        assertThatThrownBy(() -> Gateway.open(store)).hasMessageContaining("a restore that is not complete");
        restore().close();
        assertThatThrownBy(() -> StoreBackups.restore(backup, "", store, observer(_ -> {})))
                .hasMessageContaining("it has a store");
    }

    @Test
    void damageInTheBackupIsFoundAndReplaced() throws IOException {
        backUp();
        damage(files(backup.resolve("blobs"), "").getFirst());
        assertThat(verify(true)).isOne();
        assertThat(damage).singleElement().asString().contains("the object 'a'");
        damage(files(backup, ".sst").getFirst());
        assertThatThrownBy(() -> verify(false)).isInstanceOf(StoreException.class);

        backUp();

        assertThat(verify(true)).as("the earlier state").isOne();
        assertThat(verify(false)).isZero();
    }

    @Test
    void damageInTheStoreIsReportedAndSpoilsNoCopy() throws IOException {
        backUp();
        live.put("b", data(2, SIZE));
        for (Path piece : files(root.resolve("live/blobs"), "")) {
            damage(piece);
        }
        live.put("c", data(3, SIZE));

        assertThat(backUp().damagedPieces()).isOne();

        assertThat(verify(false)).isOne();
        assertThat(damage).hasSize(2).allMatch(line -> line.contains("the object 'b'"));
    }

    @Test
    void anEmptyOrRebuiltStoreDoesNotReplaceTheBackupUnlessForced() throws IOException {
        backUp();
        new DatabaseRebuild(root.resolve("live"), live.store.db, new DamageLog(root, REACTOR.clock()), Instant.EPOCH)
                .run(true, () -> false);
        assertThatThrownBy(this::backUp).hasMessageContaining("before a restore or a rebuild");
        try (Gateway empty = Gateway.open(root.resolve("bare mount point"))) {
            assertThatThrownBy(() -> empty.store.backups().create(backup, false, observer(_ -> {})))
                    .hasMessageContainingAll("of another store", "choose another directory");
        }

        live.store.backups().create(backup, true, observer(_ -> {}));

        assertThat(backUp().copiedBytes()).isLessThan(SIZE);
        try (Gateway restored = restore()) {
            assertThat(restored.read("a")).containsValue(data(1, SIZE));
        }
    }

    @Test
    void nothingIsWrittenToTheMountPointOfAMissingDisk() throws IOException {
        backUp();
        Files.move(backup, root.resolve("unmounted"));
        assertThatThrownBy(this::backUp).hasMessageContaining("no such directory");
        Files.createDirectory(backup);
        assertThatThrownBy(this::backUp).hasMessageContaining("mount its disk");
        assertThat(backup).isEmptyDirectory();
    }

    @Test
    void evenForceDoesNotWriteToAnUnsafeDirectory() throws IOException {
        Gateway.open(root.resolve("other")).close();
        Files.setPosixFilePermissions(backup, PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.createSymbolicLink(root.resolve("link"), root.resolve("live/new"));
        Map.of("other", "not empty", "backup", "all users may write", "link", "inside", ".", "contain")
                .forEach((name, reason) -> assertThatThrownBy(
                                () -> live.store.backups().create(root.resolve(name), true, observer(_ -> {})))
                        .hasMessageContaining(reason));
    }

    @Test
    void aHoldEndsWhenTheDiskIsNearlyFull() throws IOException {
        try (RemovalHold hold = new RemovalHold(backup, 1)) {
            Path first = Files.createFile(root.resolve("x.0"));
            Path second = Files.createFile(root.resolve("x.1"));
            hold.remove(first);
            assertThat(hold.held(first)).exists();
            hold.endIfFreeSpaceIsBelow(Long.MAX_VALUE);
            hold.remove(second);
            assertThat(hold.held(second)).doesNotExist();
        }
    }
}
