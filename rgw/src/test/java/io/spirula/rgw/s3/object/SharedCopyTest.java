package io.spirula.rgw.s3.object;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.it.support.Tier;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.BlobTable;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.store.ObservedStore;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.file.FileStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies that share the data of their sources, on the drivers that keep the attributes of blobs in a table. */
@ParameterizedClass
@ValueSource(strings = {"memory", "file"})
class SharedCopyTest {
    private static final NettyReactor REACTOR = NettyReactor.start("shared-copy-test");
    private static final int MIB = 1 << 20;
    private static final String SOURCE = "x-amz-copy-source";
    private static final String SSE = "x-amz-server-side-encryption";
    private static final String KEY = SSE + "-customer-";
    private static final String SOURCE_KEY = SOURCE + "-server-side-encryption-customer-";
    private static final String DATA = text(1, 100_000);

    private final Set<String> pieces = new HashSet<>();

    /** The contents of the objects, by their paths. */
    private final Map<String, String> expected = new TreeMap<>();

    private final GatewayStore driver;
    private ObservedStore observed;
    private S3Fixture s3;
    private int starts;

    SharedCopyTest(String kind, @TempDir Path directory) {
        driver = kind.equals("file") ? FileStore.open(directory, REACTOR, false) : new MemoryStore();
        observed = new ObservedStore(driver, pieces);
        s3 = new S3Fixture(observed.store, starts);
        s3.secure = true;
        s3.user("alice");
        send("PUT", "/one", "");
        send("PUT", "/two", "");
    }

    @AfterEach
    void close() {
        driver.close();
    }

    @AfterAll
    static void stop() {
        REACTOR.close();
    }

    private void restart() {
        var now = s3.now;
        observed = new ObservedStore(driver, pieces);
        s3 = new S3Fixture(observed.store, ++starts);
        s3.now = now;
        s3.secure = true;
    }

    private static String text(int seed, int length) {
        byte[] data = new byte[length];
        new Random(seed).nextBytes(data);
        return new String(Base64.getEncoder().encode(data), 0, length, StandardCharsets.US_ASCII);
    }

    private static String[] and(String[] first, String... second) {
        return Stream.concat(Stream.of(first), Stream.of(second)).toArray(String[]::new);
    }

    private static String[] customer(String prefix, String letter) {
        Bytes key = Bytes.of(letter.repeat(32));
        Base64.Encoder base64 = Base64.getEncoder();
        String md5 = base64.encodeToString(ChecksumAlgorithm.MD5.of(key).toArray());
        return new String[] {
            prefix + "algorithm",
            "AES256",
            prefix + "key",
            base64.encodeToString(key.toArray()),
            prefix + "key-md5",
            md5
        };
    }

    private Answer send(String method, String target, String body, String... headers) {
        Answer answer = s3.sendAs("alice", method, target, body, headers);
        assertThat(answer.code()).as("%s %s", method, target).isEmpty();
        return answer;
    }

    private void put(String path, String data, String... headers) {
        send("PUT", path, data, headers);
        expected.put(path, data);
    }

    /** Copies an object, and returns the number of pieces that this has written. */
    private int copy(String from, String to, String... headers) {
        int before = observed.writes;
        send("PUT", to, "", and(headers, SOURCE, from));
        expected.put(to, requireNonNull(expected.get(from)));
        return observed.writes - before;
    }

    private String startUpload(String path, String... headers) {
        return path + "?uploadId="
                + send("POST", path + "?uploads", "", headers)
                        .xml("InitiateMultipartUploadResult")
                        .required("UploadId");
    }

    private static String completion(List<String> parts) {
        return IntStream.range(0, parts.size())
                .mapToObj(i -> "<Part><PartNumber>" + (i + 1) + "</PartNumber><ETag>"
                        + ChecksumAlgorithm.MD5.of(Bytes.of(parts.get(i))).hex() + "</ETag></Part>")
                .collect(Collectors.joining("", "<CompleteMultipartUpload>", "</CompleteMultipartUpload>"));
    }

    private String putParts(String path, List<String> parts, String... headers) {
        String upload = startUpload(path, headers);
        for (int i = 0; i < parts.size(); i++) {
            send("PUT", upload + "&partNumber=" + (i + 1), parts.get(i));
        }
        send("POST", upload, completion(parts));
        expected.put(path, String.join("", parts));
        return upload;
    }

    /** Makes an object of the ranges between some offsets of another one. The completion checks their ETags. */
    private void copyRanges(String from, String to, int... offsets) {
        String upload = startUpload(to);
        List<String> parts = new ArrayList<>();
        for (int i = 1; i < offsets.length; i++) {
            String range = "bytes=" + offsets[i - 1] + "-" + (offsets[i] - 1);
            send("PUT", upload + "&partNumber=" + i, "", SOURCE, from, SOURCE + "-range", range);
            parts.add(requireNonNull(expected.get(from)).substring(offsets[i - 1], offsets[i]));
        }
        send("POST", upload, completion(parts));
        expected.put(to, String.join("", parts));
    }

    private CompletableFuture<?> collect() {
        return s3.gateway.storage().garbageCollector().collect(false);
    }

    private void delete(String path) {
        send("DELETE", path, "");
        expected.remove(path);
        collect().join();
    }

    /** Deletes the objects in a random order. Each must be readable until then, and nothing may remain. */
    private void deleteAll(int seed, String... headers) {
        List<String> paths = new ArrayList<>(expected.keySet());
        Collections.shuffle(paths, new Random(seed));
        for (String path : paths) {
            expected.forEach((other, data) -> assertThat(
                            send("GET", other, "", headers).body().equals(data))
                    .as("%s before the deletion of %s in %s", other, path, paths)
                    .isTrue());
            delete(path);
        }
        assertThat(pieces).isEmpty();
        List<Table.Entry> attributes = new ArrayList<>();
        new BlobTable(observed.store)
                .each(ScanPosition.start(TableSection.ATTRIBUTES), attributes::add, entry -> CompletableFuture.allOf())
                .join();
        assertThat(attributes).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "SSE-S3", "SSE-C"})
    void copiesWriteNoDataAndTheLastOneFreesIt(String encryption) {
        String[] key = encryption.equals("SSE-C") ? customer(KEY, "k") : new String[0];
        String[] write = encryption.equals("SSE-S3") ? and(key, SSE, "AES256") : key;
        String[] both = key.length > 0 ? and(key, customer(SOURCE_KEY, "k")) : write;
        for (int seed = 0; seed < 6; seed++) {
            put("/one/a", DATA, write);
            assertThat(copy("/one/a", "/one/b", both)).isZero();
            assertThat(copy("/one/a", "/two/c", both)).isZero();
            assertThat(copy("/two/c", "/one/d", both)).isZero();
            assertThat(copy("/one/d", seed % 2 == 0 ? "/one/b" : "/one/a", both))
                    .isZero();
            assertThat(send("HEAD", "/one/d", "", key).headers().get("etag"))
                    .isEqualTo(send("HEAD", "/one/a", "", key).headers().get("etag"));
            deleteAll(seed, key);
        }
    }

    @Test
    void anotherPoolOrEncryptionGetsDataOfItsOwn() {
        s3.gateway
                .settings()
                .replace(GatewayMetadata.GLOBAL, StorageClassPlacement.SETTING + "COLD", null, "ec")
                .join();
        restart();
        put("/one/a", DATA);
        assertThat(copy("/one/a", "/one/cold", "x-amz-storage-class", "COLD")).isOne();
        assertThat(copy("/one/a", "/one/sealed", SSE, "AES256")).isOne();
        assertThat(copy("/one/sealed", "/one/plain")).isOne();
        assertThat(copy("/one/sealed", "/one/k", customer(KEY, "k"))).isOne();
        String[] next = customer(KEY, "n");
        assertThat(s3.send("PUT", "/one/n", and(and(next, customer(SOURCE_KEY, "n")), SOURCE, "/one/k"))
                        .status())
                .isBetween(400, 403);
        assertThat(copy("/one/k", "/one/n", and(next, customer(SOURCE_KEY, "k"))))
                .isOne();
        delete("/one/k");
        assertThat(send("GET", "/one/n", "", next).body()).isEqualTo(DATA);
        delete("/one/n");
        deleteAll(1);
    }

    @Test
    void aMoveDoesNotShareMovedDataThatLacksAPiece() {
        s3.gateway
                .settings()
                .replace(GatewayMetadata.GLOBAL, StorageClassPlacement.SETTING + "COLD", null, "ec")
                .join();
        restart();
        String data = text(2, BlobStore.PIECE_BYTES + 1000);
        put("/one/a", data);
        copy("/one/a", "/one/b");
        BucketObjects objects = s3.gateway
                .storage()
                .objects(s3.gateway.buckets().find("", "one").join());
        Function<Bytes, ObjectVersion> move = key ->
                objects.transition(key, objects.find(key, null).join(), "COLD").join();
        BlobRef moved = requireNonNull(move.apply(Bytes.of("a")).content().blob());
        observed.store.blobs(moved.place()).remove(moved.id(), 1, 2).join();

        assertThat(move.apply(Bytes.of("b")).storageClass()).isEqualTo("COLD");

        assertThat(send("GET", "/one/b", "").body().equals(data)).isTrue();
    }

    @Test
    void aCopyHasThePartsAndChecksumsOfItsSource() {
        putParts("/one/a", List.of(text(2, 5 * MIB), DATA), "x-amz-checksum-algorithm", "SHA256", SSE, "AES256");
        assertThat(copy("/one/a", "/two/b", SSE, "AES256")).isZero();
        for (String query : List.of("", "?partNumber=2")) {
            Answer source = send("HEAD", "/one/a" + query, "", "x-amz-checksum-mode", "ENABLED");
            Answer copy = send("HEAD", "/two/b" + query, "", "x-amz-checksum-mode", "ENABLED");
            for (String name : List.of("etag", "x-amz-checksum-sha256")) {
                assertThat(copy.headers().get(name))
                        .as(name)
                        .isNotNull()
                        .isEqualTo(source.headers().get(name));
            }
        }
        delete("/one/a");
        Answer part = send("GET", "/two/b?partNumber=2", "");
        assertThat(part.body()).isEqualTo(DATA);
        assertThat(part.headers().get("x-amz-mp-parts-count")).isEqualTo("2");
        deleteAll(1);
    }

    @Tag(Tier.CI)
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void rangesAreSharedAndKeepOnlyTheirPieces(int seed) {
        putParts("/one/a", List.of(text(2, 9 * MIB), text(3, 5 * MIB)));
        int written = observed.writes;
        copyRanges("/one/a", "/one/aligned", 9 * MIB, 14 * MIB);
        copyRanges("/one/a", "/two/unaligned", 4 * MIB + 1, 9 * MIB + 7, 14 * MIB - 3);
        copyRanges("/two/unaligned", "/one/again", MIB, 6 * MIB);
        copy("/one/again", "/two/whole");
        assertThat(observed.writes).isEqualTo(written);
        if (seed == 1) {
            delete("/one/a");
            delete("/two/unaligned");
            delete("/one/again");
            copy("/two/whole", "/one/late");
            delete("/one/aligned");
            assertThat(pieces).as("three with data, and the anchor").hasSize(4);
        }
        deleteAll(seed);
    }

    @Test
    void anUnfinishedUploadKeepsThePartThatItShares() {
        put("/one/a", DATA);
        String completed = startUpload("/two/b");
        String aborted = startUpload("/two/c");
        Stream.of(completed, aborted).forEach(upload -> send("PUT", upload + "&partNumber=1", "", SOURCE, "/one/a"));
        delete("/one/a");
        send("DELETE", aborted, "");
        collect().join();
        send("POST", completed, completion(List.of(DATA)));
        expected.put("/two/b", DATA);
        assertThat(observed.writes).isOne();
        deleteAll(1);
    }

    @Test
    void quotasCountEachCopy() {
        Bucket two = requireNonNull(s3.gateway.buckets().find("", "two").join());
        s3.gateway
                .buckets()
                .update(two, old -> old.withDocument(Quota.OF_BUCKET, new Quota(true, 250_000, -1).text()))
                .join();
        put("/two/a", DATA);
        assertThat(copy("/two/a", "/two/b")).isZero();
        assertThat(s3.send("PUT", "/two/c", SOURCE, "/two/a").code()).isEqualTo("QuotaExceeded");
        assertThat(s3.send("PUT", startUpload("/two/c") + "&partNumber=1", SOURCE, "/two/a")
                        .code())
                .isEqualTo("QuotaExceeded");
        deleteAll(1);
    }

    @Test
    void aRepeatedCompletionSucceedsWhileItsVersionExists() {
        send("PUT", "/one?versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        String upload = putParts("/one/a", List.of(DATA));
        String id = send("HEAD", "/one/a", "").headers().get("x-amz-version-id");
        for (int newer = 0; newer < 3; newer++) {
            assertThat(send("POST", upload, completion(List.of(DATA))).headers().get("x-amz-version-id"))
                    .isEqualTo(id);
            send(newer == 1 ? "DELETE" : "PUT", "/one/a", "");
        }
        assertThat(s3.sendAs("alice", "POST", upload, completion(List.of("other")))
                        .code())
                .isEqualTo("NoSuchUpload");
        send("DELETE", "/one/a?versionId=" + id, "");
        assertThat(s3.sendAs("alice", "POST", upload, completion(List.of(DATA))).code())
                .isEqualTo("NoSuchUpload");
    }

    /** Stops a copy, and the collection of its deleted source, at all pairs of their store calls. */
    @Test
    void aCopyThatRacesWithTheRemovalOfItsSourceFailsOrHasTheData() {
        S3Fixture copier = new S3Fixture(observed.store, -1);
        for (int copyCalls = 0; copyCalls < 8; copyCalls++) {
            for (int removalCalls = 0; removalCalls < 6; removalCalls++) {
                put("/one/a", DATA);
                copier.slow.holdsChanges = true;
                copier.slow.holdsBlobs = true;
                copier.slow.holdsReads = _ -> true;
                var copy = copier.start("alice", "PUT", "/two/b", "", SOURCE, "/one/a");
                step(copier, copyCalls);
                send("DELETE", "/one/a", "");
                expected.clear();
                s3.slow.holdsChanges = true;
                s3.slow.holdsRemovals = true;
                s3.slow.holdsReads = row -> row.utf8().contains("_");
                CompletableFuture<?> collection = collect();
                step(s3, removalCalls);
                copier.slow.release();
                s3.slow.release();
                collection.join();
                if (S3Fixture.read(copy.join()).code().isEmpty()) {
                    expected.put("/two/b", DATA);
                }
                deleteAll(1);
            }
        }
    }

    private static void step(S3Fixture gateway, int calls) {
        for (int i = 0; i < calls && gateway.slow.waiting() > 0; i++) {
            gateway.slow.releaseOne();
        }
    }

    @Tag(Tier.CI)
    @Test
    void aGatewayThatIsKilledAfterAnyChangeLeaksNothing() {
        String data = text(2, 4 * MIB + 1);
        List<Supplier<CompletableFuture<?>>> steps = List.of(
                () -> s3.start("alice", "PUT", "/one/a", data),
                () -> s3.start("alice", "PUT", "/two/b", "", SOURCE, "/one/a"),
                () -> s3.start("alice", "DELETE", "/one/a", ""),
                this::collect,
                () -> s3.start("alice", "DELETE", "/two/b", ""),
                this::collect);
        boolean hasEnded = false;
        for (int changes = 1; !hasEnded; changes++) {
            observed.changesUntilKill = changes;
            hasEnded = steps.stream().allMatch(step -> step.get().isDone());
            restart();
            s3.now = s3.now.plus(Duration.ofDays(2));
            collect().join();
            Stream.of("/one/a", "/two/b")
                    .filter(path -> s3.send("HEAD", path).status() == 200)
                    .forEach(path -> expected.put(path, data));
            deleteAll(changes);
        }
    }
}
