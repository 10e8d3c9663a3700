package io.spirula.rgw.store.file;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Crc32c;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.store.repair.LogFileCorrection;
import io.spirula.common.store.repair.SecondChecksums;
import io.spirula.common.store.repair.TableFileScrub;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.it.support.Tier;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.MultipartUpload;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.RecordedVersion;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.BlobTable;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.WriteBatch;

/**
 * Damages copies of one store. The store's older SST file has a first version of each object, its newer one has the
 * second versions and the bucket's policy, and its log has the third version of the first object.
 */
@Tag(Tier.CI)
class DatabaseRepairTest {
    private static final NettyReactor REACTOR = NettyReactor.start("database-repair-test");
    private static final int OBJECTS = 120;
    private static final List<Integer> ALL = IntStream.range(0, OBJECTS).boxed().toList();

    /** A text that compression leaves as it is, so that the two copies of the policy can be found in an SST file. */
    private static final String MARK = "ZQXJKWVYPG";

    /** The outer characters may become part of a match, because the bytes next to them also precede times and ids. */
    private static final String POLICY = "BFHM" + MARK + "NRTC";

    @TempDir
    static Path original;

    @TempDir
    Path directory;

    /** A gateway on an open store, with the objects of its only bucket. */
    private record Gateway(FileStore store, GatewayStorageLayer layer) implements AutoCloseable {
        static Gateway open(Path directory) {
            FileStore store = FileStore.open(directory, REACTOR, directory.equals(original));
            return new Gateway(
                    store,
                    get(() -> GatewayStorageLayer.open(
                            store, REACTOR.clock(), new Random(1), Duration.ZERO, EncryptionSettings.DEFAULT)));
        }

        Bucket bucket() {
            return requireNonNull(get(() -> layer.buckets().find("", "bucket")));
        }

        BucketObjects objects() {
            return layer.storage().objects(bucket());
        }

        void put(List<Integer> numbers, int round) {
            BucketObjects objects = objects();
            get(() -> AsyncLoop.each(numbers, 60, i -> {
                Bytes data = data(i, round);
                var metadata = new NewObjectMetadata("", "STANDARD", data.size(), Bytes.EMPTY, Map.of(), Map::of);
                return objects.put(key(i), metadata, ByteSource.of(data), _ -> {});
            }));
        }

        /** Returns the numbers of the objects that cannot be read. Fails if an object has old or wrong data. */
        List<Integer> lost() {
            BucketObjects objects = objects();
            List<Integer> lost = new ArrayList<>();
            for (int i : ALL) {
                Bytes read = get(() -> objects.findWithData(key(i), null)
                        .thenCompose(version -> objects.read(key(i), requireNonNull(version), null, 0, version.size()))
                        .thenCompose(source -> ByteAccumulator.all(source, _ -> {}))
                        .exceptionally(_ -> Bytes.EMPTY));
                if (read.isEmpty()) {
                    lost.add(i);
                } else {
                    assertThat(read).as("object %d", i).isEqualTo(data(i, i == 0 ? 3 : 2));
                }
            }
            return lost;
        }

        @Override
        public void close() {
            store.close();
        }
    }

    private static <T> T get(Supplier<CompletableFuture<T>> call) {
        return CompletableFuture.completedFuture(call)
                .thenComposeAsync(Supplier::get, REACTOR)
                .orTimeout(2, TimeUnit.MINUTES)
                .join();
    }

    private static Bytes key(int number) {
        return Bytes.of("key%03d".formatted(number));
    }

    /** Returns the data of an object. That of every tenth one is so large that RocksDB keeps it in a blob file. */
    private static Bytes data(int number, int round) {
        byte[] data = new byte[number % 10 == 5 ? 5000 : 200];
        new Random(number * 10L + round).nextBytes(data);
        return Bytes.wrap(data);
    }

    @BeforeAll
    static void fill() {
        try (Gateway gateway = Gateway.open(original)) {
            Bucket draft =
                    new Bucket("", "bucket", "", "", Instant.EPOCH, Versioning.ENABLED, false, Bytes.EMPTY, Map.of());
            get(() -> gateway.layer.buckets().create(draft));
            gateway.put(ALL, 1);
            gateway.store.db.flush();
            gateway.put(ALL, 2);
            Bucket bucket = gateway.bucket();
            get(() -> gateway.layer.buckets().update(bucket, old -> old.withDocument("policy", POLICY)));
            gateway.store.db.flush();
            for (int i = 0; i < 8; i++) { // The log gets several blocks.
                gateway.put(List.of(5), 2);
            }
            gateway.put(List.of(0), 3);
        }
    }

    @BeforeEach
    void copy() throws IOException {
        try (Stream<Path> all = Files.walk(original)) {
            for (Path file : all.skip(1).toList()) {
                Files.copy(file, directory.resolve(original.relativize(file)));
            }
        }
    }

    @AfterAll
    static void stop() {
        REACTOR.close();
    }

    /** Returns the database's files whose names contain a text. */
    private List<Path> all(String part) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("db"))) {
            return files.filter(file -> file.getFileName().toString().contains(part))
                    .toList();
        }
    }

    private Path newest(String part) throws IOException {
        return Collections.max(all(part));
    }

    private static void flip(Path file, long bit) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[(int) (bit / 8)] ^= (byte) (1 << bit % 8);
        Files.write(file, content);
    }

    /** Damages a file beyond correction. */
    private static void spoil(Path file, long offset) throws IOException {
        flip(file, 8 * offset);
        flip(file, 8 * offset + 1);
    }

    private static String text(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    private String damageLog() throws IOException {
        return Files.readString(directory.resolve("damage.log"));
    }

    /** Does to a file what a power failure or a repair of the file system may do. */
    private static void lose(Path file, String how) throws IOException {
        switch (how) {
            case "removed" -> Files.delete(file);
            case "empty" -> Files.write(file, new byte[0]);
            case "zeros" -> Files.write(file, new byte[(int) Files.size(file)]);
            default -> Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) / 2));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"removed", "empty", "zeros", "halved"})
    void theFileThatNamesTheManifestIsRestored(String how) throws IOException {
        lose(newest("CURRENT"), how);
        try (Gateway gateway = Gateway.open(directory)) {
            assertThat(gateway.lost()).isEmpty();
        }
        assertThat(damageLog()).contains("CURRENT");
    }

    @ParameterizedTest
    @ValueSource(strings = {"removed", "empty", "zeros", "halved"})
    void theLossOfAnOlderLogIsNoticed(String how) throws IOException {
        Path older = newest(".log");
        try (Gateway gateway = Gateway.open(directory)) {
            gateway.put(List.of(1), 2);
        }
        lose(older, how);
        assertThatThrownBy(() -> Gateway.open(directory).close()).hasMessageContaining("are missing in its log");
    }

    @Test
    void aManifestThatHasLostItsEndIsNoticedBeforeAnyFileIsDeleted() throws IOException {
        byte[] beforeFlush;
        try (Gateway gateway = Gateway.open(directory)) {
            beforeFlush = Files.readAllBytes(newest("MANIFEST"));
            gateway.store.db.flush();
            gateway.put(List.of(1), 2);
        }
        List<Path> files = all(".sst");
        Files.write(newest("MANIFEST"), beforeFlush);
        assertThatThrownBy(() -> Gateway.open(directory).close()).hasMessageContaining("are missing in its log");
        assertThat(all(".sst")).containsExactlyInAnyOrderElementsOf(files);
    }

    @Test
    void aMissingFileIsGivenUpOnlyWhenAnEmptyOneTakesItsPlace() throws IOException {
        Path file = newest(".blob");
        Files.delete(file);
        Gateway.open(directory).close();
        assertThat(damageLog()).contains(file + ": No such file").doesNotContain("rebuilt");
        Files.createFile(file);
        try (Gateway gateway = Gateway.open(directory)) {
            assertThat(gateway.lost()).isNotEmpty().allMatch(number -> number % 10 == 5);
        }
        assertThat(damageLog()).contains("rebuilt the database");
    }

    @Test
    void anIntactStoreHasNoDamageLog() {
        try (Gateway gateway = Gateway.open(directory)) {
            assertThat(gateway.lost()).isEmpty();
            assertThat(gateway.store.backgroundFailures()).isZero();
        }
        assertThat(directory.resolve("damage.log")).doesNotExist();
    }

    /** Flips bits in the first record, in the footer, and all over the rest. */
    @ParameterizedTest
    @ValueSource(strings = {".sst", ".blob", ".log", "MANIFEST", "CURRENT"})
    void aFlippedBitIsCorrectedWhereverItIs(String kind) throws IOException {
        deleteAll(".tail");
        Path file = newest(kind);
        byte[] intact = Files.readAllBytes(file);
        int footer = kind.equals(".sst") ? intact.length - 53 : 0;
        Random random = new Random(1);
        for (int at = 0; at < intact.length; at++) {
            boolean isPadding = footer > 0 && at > footer && at <= footer + 40 && intact[at] == 0;
            if (!isPadding && (at < 64 || at > intact.length - 54 || random.nextInt(intact.length) < 20)) {
                // With its highest bit set, the last byte of a varint takes a zero of the padding, and keeps its value.
                boolean endsHandles = footer > 0 && at > footer && at < footer + 40 && intact[at + 1] == 0;
                flip(file, 8L * at + random.nextInt(endsHandles ? 7 : 8));
                if (TableFileScrub.handles(file)) {
                    assertThat(TableFileScrub.run(file, _ -> {}))
                            .as("byte %d", at)
                            .isTrue();
                    deleteAll(".tail");
                } else {
                    LogFileCorrection.correctManifest(directory.resolve("db"), _ -> {});
                    LogFileCorrection.correctLogs(directory.resolve("db"), () -> true, _ -> {});
                }
                assertThat(Arrays.mismatch(Files.readAllBytes(file), intact))
                        .as("byte %d", at)
                        .isEqualTo(-1);
            }
        }
    }

    /** A negative offset after the colon counts from the end: an SST file's footer, properties and index are there. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                ".sst:9000",
                ".sst:-50",
                ".sst:-300",
                ".sst:-1300",
                ".blob:9000",
                ".log:30",
                "MANIFEST:-9",
                "CURRENT:3"
            })
    void aStoreWithAFlippedBitLosesNothing(String place) throws IOException {
        Path file = newest(place.substring(0, place.indexOf(':')));
        flip(file, 8 * Math.floorMod(Long.parseLong(place.substring(place.indexOf(':') + 1)), Files.size(file)) + 2);
        try (Gateway gateway = Gateway.open(directory)) {
            assertThat(gateway.lost()).isEmpty();
            get(gateway.store::checkWritable);
        }
        assertThat(damageLog()).contains("nothing is lost").hasLineCount(1);
    }

    /** Damages several bytes so that a CRC32C takes them for one flipped bit. */
    private static void imitateFlippedBit(Path file, long offset) throws IOException {
        long polynomial = 0x105ec76f1L; // These flips together do not change a CRC32C.
        for (int bit = 0; bit < Long.SIZE; bit++) {
            if ((polynomial >> bit & 1) != 0) {
                flip(file, 8 * offset + bit);
            }
        }
        flip(file, 8 * (offset + 6));
    }

    private void deleteAll(String part) throws IOException {
        for (Path file : all(part)) {
            Files.delete(file);
        }
    }

    @ParameterizedTest
    @CsvSource({".sst, true", ".blob, true", ".sst, false", ".blob, false"})
    void damageThatLooksLikeAFlippedBitIsNotCorrected(String kind, boolean hasSecondChecksums) throws IOException {
        if (!hasSecondChecksums) {
            deleteAll(".sums");
        }
        imitateFlippedBit(newest(kind), 9000);
        try (Gateway gateway = Gateway.open(directory)) {
            assertThat(gateway.lost()).hasSizeBetween(1, 20);
        }
        assertThat(damageLog()).contains("rebuilt the database").doesNotContain("nothing is lost");
    }

    @ParameterizedTest
    @CsvSource({".log, 3000", ".log, 32800", "MANIFEST, 12"})
    void damageOfALogThatLooksLikeAFlippedBitIsNotCorrected(String kind, int offset) throws IOException {
        imitateFlippedBit(newest(kind), offset);
        assertThatThrownBy(() -> Gateway.open(directory)).hasMessageContaining("restore it from a backup");
        assertThat(directory.resolve("damage.log")).doesNotExist();
    }

    @Test
    void flippedBitsInTwoFragmentsOfOneWriteAreCorrected() throws IOException {
        flip(newest(".log"), 8 * 32_760);
        flip(newest(".log"), 8 * 32_780);
        try (Gateway gateway = Gateway.open(directory)) {
            assertThat(gateway.lost()).isEmpty();
        }
        assertThat(damageLog()).hasLineCount(2);
    }

    @Test
    void theFilesOfAFlushCanBeCorrectedWithoutAScrubOrAClose() throws IOException {
        try (MetadataDatabase db = MetadataDatabase.open(directory, false, new DamageLog(directory, REACTOR.clock()))) {
            db.flush();
            List<Path> files = List.of(newest(".sst"), newest("MANIFEST"));
            List<String> corrections = new ArrayList<>();
            flip(files.getFirst(), 8 * 100);
            assertThat(TableFileScrub.run(files.getFirst(), corrections::add)).isTrue();
            flip(files.getLast(), 8 * 12);
            LogFileCorrection.correctManifest(directory.resolve("db"), corrections::add);
            assertThat(corrections).hasSize(2);
        }
    }

    /** In a reused file, RocksDB would look for a further record in what a client has uploaded earlier. */
    @Test
    void aLogHasNoBytesOfAnEarlierLog() throws IOException {
        try (Gateway gateway = Gateway.open(directory)) {
            for (int i = 0; i < 3; i++) {
                gateway.put(List.of(5), 2);
                gateway.store.db.flush();
            }
            assertThat(text(newest(".log"))).doesNotContain(key(5).utf8());
        }
    }

    @Test
    void theSecondChecksumsOfADeletedFileAreDeleted() throws IOException {
        Path obsolete = Files.createFile(directory.resolve("db/000001.sums"));
        Gateway.open(directory).close();
        assertThat(obsolete).doesNotExist();
        assertThat(SecondChecksums.exist(newest(".sst"))).isTrue();
    }

    @Test
    void theTornEndOfALogIsNotTakenForAFlippedBit() throws IOException {
        try (Gateway gateway = Gateway.open(directory)) {
            gateway.put(List.of(1), 4); // Nothing is synced in this copy of the store.
        }
        Path log = newest(".log");
        flip(log, 8 * (Files.size(log) - 1));
        try (Gateway gateway = Gateway.open(directory)) {
            assertThat(gateway.lost()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {".log", "MANIFEST"})
    void largerDamageOfALogDoesNotUndoItsChanges(String kind) throws IOException {
        spoil(newest(kind), 20);
        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> Gateway.open(directory)).hasMessageContaining("restore it from a backup");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 35_000})
    void aHoleInTheLogIsFoundThoughAPowerFailureHasLostTheSyncMark(int offset) throws IOException {
        Files.delete(directory.resolve("synced"));
        spoil(newest(".log"), offset);
        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> Gateway.open(directory)).hasMessageContaining("restore it from a backup");
        }
    }

    @Test
    void aFlippedBitInTheLogIsCorrectedThoughAPowerFailureHasLostTheSyncMark() throws IOException {
        Files.delete(directory.resolve("synced"));
        flip(newest(".log"), 8 * 35_000);
        try (Gateway gateway = Gateway.open(directory)) {
            assertThat(gateway.lost()).isEmpty();
        }
    }

    /** The file's range of keys includes both copies of the users and buckets. */
    @Test
    void aLostSectorWithTheIndexOfAnSstFileLosesNothing() throws IOException {
        Path file = newest(".sst");
        byte[] intact = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(Arrays.copyOf(intact, intact.length - 1300), intact.length));
        try (Gateway gateway = Gateway.open(directory)) {
            assertThat(gateway.lost()).isEmpty();
        }
        assertThat(file).hasBinaryContent(intact);
        assertThat(damageLog()).contains("nothing is lost").hasLineCount(1);
    }

    @Test
    void aDamagedCopyOfAnIndexIsReplacedAndNotUsed() throws IOException {
        Path copy = newest(".tail");
        byte[] intact = Files.readAllBytes(copy);
        spoil(copy, 100);
        Gateway.open(directory).close();
        assertThat(copy).hasBinaryContent(intact);
        assertThat(directory.resolve("damage.log")).doesNotExist();
    }

    @Test
    void aMalformedBlockWithAValidChecksumLeadsToARebuild() throws IOException {
        Path file = Collections.min(all(".sst"));
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
        int end = 1;
        while (content.getInt(end) != maskedCrc(content, end)) { // Finds the checksum of the first block.
            end++;
        }
        content.putInt(end - 5, 0xffffff).put(end - 1, (byte) 0); // uncompressed, with too many restart points
        Files.write(file, content.putInt(end, maskedCrc(content, end)).array());
        try (Gateway gateway = Gateway.open(directory)) {
            assertThat(gateway.bucket().document("policy")).isEqualTo(POLICY);
            assertThat(gateway.lost()).isEmpty();
            get(gateway.store::checkWritable);
        }
        assertThat(damageLog()).contains("rebuilt the database");
    }

    private static int maskedCrc(ByteBuffer content, int length) {
        return Integer.rotateRight(~Crc32c.of(-1, content.array(), content.arrayOffset(), length), 15) + 0xa282ead8;
    }

    @Test
    void aHoleInTheLogIsNotSkippedAlongWithADamagedTableFile() throws IOException {
        deleteAll(".tail");
        spoil(newest(".log"), 20);
        spoil(newest(".sst"), Files.size(newest(".sst")) - 2);
        assertThatThrownBy(() -> Gateway.open(directory)).hasMessageContaining("restore it from a backup");
    }

    @ParameterizedTest
    @ValueSource(strings = {".sst", ".blob"})
    void aDamagedBlockCostsOnlyItsObjectsAndTheyAreNamed(String kind) throws IOException {
        spoil(newest(kind), 9000);
        List<Integer> lost;
        try (Gateway gateway = Gateway.open(directory)) {
            lost = gateway.lost();
            assertThat(lost).hasSizeBetween(1, kind.equals(".blob") ? 1 : 20);
            for (int i : lost) {
                assertThat(damageLog()).contains("bucket bucket: the data of '" + key(i).utf8() + "'");
            }
            get(gateway.store::checkWritable);
            assertThat(gateway.store.db.instance().toleratesDamage()).isFalse();
        }
        String report = damageLog();
        try (Gateway gateway = Gateway.open(directory)) {
            assertThat(gateway.lost()).isEqualTo(lost);
        }
        assertThat(damageLog()).isEqualTo(report);
    }

    @Test
    void aRebuildMovesOnlyTheDataFilesOfLostObjects() throws IOException {
        Bytes large = Bytes.zeros(20_000);
        var metadata = new NewObjectMetadata("", "STANDARD", large.size(), Bytes.EMPTY, Map.of(), Map::of);
        String lost;
        try (Gateway gateway = Gateway.open(directory)) {
            BucketObjects objects = gateway.objects();
            Function<String, ObjectVersion> put =
                    key -> get(() -> objects.put(Bytes.of(key), metadata, ByteSource.of(large), _ -> {}));
            lost = requireNonNull(put.apply("lost").content().blob()).id() + ".0";
            gateway.store.db.flush();
            assertThat(put.apply("noncurrent")).isNotEqualTo(put.apply("noncurrent"));
            String garbage = put.apply("garbage").id();
            get(() -> objects.delete(Bytes.of("garbage"), garbage, "", _ -> {}));
            MultipartUploads uploads = objects.uploads();
            for (Bytes key : List.of(Bytes.of("unfinished"), Bytes.of("completed"))) {
                MultipartUpload upload = get(() -> uploads.start(key, metadata, ""));
                get(() -> uploads.putPart(key, upload, 1, large.size(), ByteSource.of(large), null, _ -> Map.of()));
                if (key.utf8().equals("completed")) {
                    get(() -> uploads.complete(
                            key,
                            upload,
                            parts -> new MultipartUploads.ObjectToAssemble(List.copyOf(parts.values()), "", Map.of()),
                            _ -> {}));
                }
            }
        }
        List<String> kept = new ArrayList<>(fileNames("blobs"));
        assertThat(kept.remove(lost)).isTrue();
        for (Path file : all(".sst")) { // A compaction may have written a newer file than the flush.
            if (text(file).contains("BLOB")) {
                spoil(file, text(file).indexOf("BLOB"));
            }
        }
        Gateway.open(directory).close();
        assertThat(fileNames("blobs")).hasSize(5).hasSameElementsAs(kept);
        assertThat(fileNames("blobs.lost")).containsExactly(lost);
        assertThat(damageLog()).contains("blobs.lost");
    }

    /** The rows that a gap would take are removed, and the gap is elsewhere. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sharedDataGoesWithItsLastCopyThoughItsReferencesOrItsOwnerAreLost(boolean losesOwner) throws IOException {
        Path file = newest(".sst");
        Bytes large = Bytes.zeros(20_000);
        var metadata = new NewObjectMetadata("", "STANDARD", large.size(), Bytes.EMPTY, Map.of(), Map::of);
        List<Bytes> keys = Stream.of("owner", "first", "second").map(Bytes::of).toList();
        try (Gateway gateway = Gateway.open(directory)) {
            BucketObjects objects = gateway.objects();
            var source = new RecordedVersion(
                    get(() -> objects.put(keys.getFirst(), metadata, ByteSource.of(large), _ -> {})), Bytes.EMPTY);
            for (Bytes key : keys.subList(1, 3)) {
                assertThat(get(() -> objects.putShared(key, metadata, source, _ -> {}, false)))
                        .isPresent();
            }
            Table index = gateway.layer.storage().index(gateway.bucket());
            get(() -> losesOwner
                    ? index.commit(new RowCompareAndSet(keys.getFirst()).remove(BucketIndexEntry.CELL))
                            .thenAccept(_ -> {})
                    : gateway.store.dropTable(BlobTable.NAME));
        }
        spoil(file, 9000);
        try (Gateway gateway = Gateway.open(directory)) {
            assertThat(damageLog()).contains("rebuilt the database");
            BucketObjects objects = gateway.objects();
            for (Bytes key : keys.subList(losesOwner ? 1 : 0, 3)) {
                assertThat(fileNames("blobs")).hasSize(1);
                String id = requireNonNull(get(() -> objects.find(key, null))).id();
                get(() -> objects.delete(key, id, "", _ -> {}));
                get(() -> gateway.layer.storage().garbageCollector().collect(true));
            }
            assertThat(fileNames("blobs")).isEmpty();
        }
    }

    @Test
    void anUploadThatOutlastsARebuildKeepsItsFiles() throws IOException {
        Bytes key = Bytes.of("slow");
        Bytes start = Bytes.zeros(BlobStore.PIECE_BYTES + 1);
        var metadata = new NewObjectMetadata("", "STANDARD", start.size(), Bytes.EMPTY, Map.of(), Map::of);
        try (Gateway gateway = Gateway.open(directory)) {
            BucketObjects objects = gateway.objects();
            CompletableFuture<Bytes> end = new CompletableFuture<>();
            var chunks = List.of(CompletableFuture.completedFuture(start), end).iterator();
            var upload = CompletableFuture.completedFuture(key)
                    .thenComposeAsync(_ -> objects.put(key, metadata, chunks::next, _ -> {}), REACTOR);
            awaitUntil(() -> directory.resolve("blobs").toFile().list().length > 0);
            spoil(newest(".sst"), 9000);
            gateway.store.scrubDatabase();
            assertThat(damageLog()).contains("rebuilt the database");
            REACTOR.execute(() -> end.complete(Bytes.EMPTY));
            get(() -> upload);
            assertThat(fileNames("blobs")).hasSize(2);
        }
    }

    private static void awaitUntil(BooleanSupplier condition) {
        get(() -> AsyncLoop.whileTrue(
                () -> AsyncLoop.pause(REACTOR, Duration.ofMillis(20)).thenApply(_ -> !condition.getAsBoolean())));
    }

    @Test
    void anInterruptedMoveOfTheDataFilesOfLostObjectsIsCompleted() throws IOException {
        Files.createFile(
                Files.createDirectories(directory.resolve("blobs/STANDARD/00")).resolve("b.0"));
        Files.writeString(directory.resolve("db/lost-blobs"), "STANDARD/00/a.0\nSTANDARD/00/b.0\n");
        Gateway.open(directory).close();
        assertThat(fileNames("blobs.lost")).containsExactly("b.0");
        assertThat(directory.resolve("db/lost-blobs")).doesNotExist();
    }

    private List<String> fileNames(String below) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(below))) {
            return files.filter(Files::isRegularFile)
                    .map(file -> file.getFileName().toString())
                    .toList();
        }
    }

    @Test
    void aLostCurrentVersionUncoversNoOlderOneAndTheOlderOnesStay() throws IOException {
        Path file = newest(".sst");
        spoil(file, text(file).indexOf("INLINE") + 2500);
        try (Gateway gateway = Gateway.open(directory)) {
            List<Integer> lost = gateway.lost();
            assertThat(lost).hasSizeBetween(1, 30);
            BucketObjects objects = gateway.objects();
            List<ObjectVersion> versions =
                    get(() -> objects.listVersions(ObjectListing.Query.first(Bytes.EMPTY, 1000))).entries().stream()
                            .map(ObjectListing.Entry::version)
                            .toList();
            assertThat(versions).hasSize(2 * OBJECTS + 9);
            assertThat(versions).filteredOn(ObjectVersion::deleteMarker).hasSameSizeAs(lost);
            assertThat(get(objects::usage).objects()).isEqualTo(versions.size() - lost.size());
            for (int i : lost) {
                assertThat(damageLog()).contains("the current version of '" + key(i).utf8() + "' is lost");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theBucketsPolicySurvivesTheLossOfOneCopy(boolean first) throws IOException {
        Path file = newest(".sst");
        spoil(file, first ? text(file).indexOf(MARK) : text(file).lastIndexOf(MARK));
        try (Gateway gateway = Gateway.open(directory)) {
            assertThat(gateway.bucket().document("policy")).isEqualTo(POLICY);
            assertThat(gateway.lost()).hasSizeLessThan(20);
            assertThat(get(gateway.objects()::usage).objects()).isPositive();
        }
        assertThat(damageLog()).contains("rebuilt the database");
    }

    @Test
    void withoutBothCopiesOfAPolicyNeitherTheOldOneNorNoneApplies() throws IOException {
        Path file = newest(".sst");
        String content = text(file);
        assertThat(content.indexOf(MARK)).isLessThan(content.lastIndexOf(MARK));
        spoil(file, content.indexOf(MARK));
        spoil(file, content.lastIndexOf(MARK));
        try (FileStore store = FileStore.open(directory, REACTOR, false)) {
            var buckets = store.table(GatewayMetadata.ROOT);
            assertThatThrownBy(() ->
                            get(() -> buckets.read(BucketRegistry.row(), List.of(BucketRegistry.cell("", "bucket")))))
                    .hasMessageContaining("is damaged");
        } catch (StoreException e) {
            assertThat(e).hasMessageContaining("is damaged");
        }
        assertThat(damageLog()).contains("restore a backup");
    }

    @Test
    void aRebuildRestoresTheIdsOfImportedVersions() throws IOException {
        Path file = newest(".sst");
        Bytes key = Bytes.of("imported");
        try (Gateway gateway = Gateway.open(directory)) {
            Table index = gateway.layer.storage().index(gateway.bucket());
            for (String id : List.of("1", "2")) {
                BucketObjects objects = gateway.objects()
                        .importing(new BucketObjects.Origin(id.repeat(32), false, false, Instant.EPOCH));
                var metadata = new NewObjectMetadata(
                        "",
                        "STANDARD",
                        0,
                        Bytes.EMPTY,
                        Map.of(),
                        () -> Map.of(ObjectAttributeNames.IMPORTED, "", ObjectAttributeNames.VERSION_ID, id));
                get(() -> objects.put(key, metadata, ByteSource.EMPTY, _ -> {}));
                get(() -> index.commit(new RowCompareAndSet(key).remove(BucketIndexEntry.orderOf(id))));
            }
        }
        spoil(file, text(file).indexOf("INLINE") + 2500);
        try (Gateway gateway = Gateway.open(directory)) {
            assertThat(gateway.lost()).isNotEmpty();
            BucketObjects objects = gateway.objects();
            assertThat(get(() -> objects.find(key, "2"))).isNotNull();
        }
    }

    @Test
    void aRunningStoreRepairsItself() throws IOException {
        try (Gateway gateway = Gateway.open(directory)) {
            spoil(newest(".sst"), 9000);
            assertThat(gateway.lost()).isNotEmpty();
            awaitUntil(() -> gateway.store.backgroundFailures() >= 2);
            assertThat(damageLog()).contains("rebuilt the database");
            assertThat(gateway.lost()).hasSizeBetween(1, 20);
            gateway.put(ALL.subList(1, OBJECTS), 2);
            assertThat(gateway.lost()).isEmpty();
        }
    }

    @Test
    void theHealthCheckFailsWhileWritesAreRefused() {
        try (Gateway gateway = Gateway.open(directory)) {
            gateway.store.db.instance().refuseWrites();
            assertThatThrownBy(() -> get(gateway.store::checkWritable)).hasMessageContaining("is being repaired");
            assertThat(gateway.lost()).isEmpty();
        }
    }

    /** With a large database, a start that read all data would take hours. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStartCorrectsOnlyTheBitThatPreventsIt(boolean isInIndex) throws IOException {
        Path file = newest(".sst");
        flip(file, 8 * (isInIndex ? Files.size(file) - 1300 : text(file).lastIndexOf(MARK)));
        flip(newest(".blob"), 8 * 9000);
        DamageLog log = new DamageLog(directory, REACTOR.clock());
        try (MetadataDatabase db = MetadataDatabase.open(directory, false, log)) {
            new DatabaseScrubber(directory, db, log, REACTOR.clock()).makeRootReadable();
            assertThat(db.canReadRoot()).isTrue();
        }
        assertThat(damageLog()).contains(file + "; nothing is lost").hasLineCount(1);
    }

    @Test
    void aCancelledRebuildLeavesTheOldDatabase() {
        try (Gateway gateway = Gateway.open(directory)) {
            var log = new DamageLog(directory, REACTOR.clock());
            var rebuild = new DatabaseRebuild(directory, gateway.store.db, log, Instant.EPOCH);
            assertThatThrownBy(() -> rebuild.run(true, () -> true)).hasMessageContaining("cancelled");
            assertThat(directory.resolve("db.new")).doesNotExist();
            assertThat(gateway.lost()).isEmpty();
            get(gateway.store::checkWritable);
        }
    }

    @Test
    void aChangeFailsIfARepairMayHaveBroughtBackAFailedWriteSinceItsCheck() throws Exception {
        Bytes key = Bytes.of("k");
        // This batch fails, because its second put is for an unknown column family.
        byte[] failing = {0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0, 0, 1, 1, 'k', 1, 'v', 5, 9, 1, 'k', 1, 'v'};
        try (MetadataDatabase db = MetadataDatabase.open(directory, true, new DamageLog(directory, REACTOR.clock()));
                WriteBatch first = new WriteBatch(failing);
                CommitBatch second = new CommitBatch(db)) {
            assertThatThrownBy(() -> db.write(first, db.generation())).isInstanceOf(StoreException.class);
            assertThat(second.find(key)).isNull();
            db.instance().reopen(false);
            second.put(key, Bytes.of("w"));
            assertThatThrownBy(second::write).hasMessageContaining("is being repaired");
        }
    }

    @Test
    void aRequestedScrubOfTheDatabaseHasEndedWhenItReturns() throws IOException {
        try (Gateway gateway = Gateway.open(directory)) {
            flip(newest(".blob"), 8 * 9000);
            gateway.store.scrubDatabase();
            assertThat(gateway.lost()).isEmpty();
        }
    }

    @Test
    void anInterruptedSwitchToARebuiltDatabaseIsCompleted() throws IOException {
        Files.move(directory.resolve("db"), directory.resolve("db.new"));
        Files.createDirectory(directory.resolve("db.old"));
        try (Gateway gateway = Gateway.open(directory)) {
            assertThat(gateway.lost()).isEmpty();
        }
    }
}
