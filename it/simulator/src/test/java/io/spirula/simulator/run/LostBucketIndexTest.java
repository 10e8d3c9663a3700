package io.spirula.simulator.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.format.Formatter;
import io.spirula.common.json.JsonFormatter;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.librados.RawOperations;
import io.spirula.librados.WriteOperation;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.BucketAdmin;
import io.spirula.rgw.admin.BucketCheck;
import io.spirula.rgw.admin.GatewayMetadataBackup;
import io.spirula.rgw.auth.Authenticator;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.iam.CredentialLookup;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.packer.PackMaintenance;
import io.spirula.rgw.packer.PackSettings;
import io.spirula.rgw.repair.BucketIndexRepair;
import io.spirula.rgw.repair.DamagedIndexMonitor;
import io.spirula.rgw.repair.RepairProgress;
import io.spirula.rgw.s3.RequestTargetParser;
import io.spirula.rgw.s3.S3Service;
import io.spirula.rgw.s3.S3ServiceOptions;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.MultipartUpload;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.StoreRepair.DamagedRange;
import io.spirula.rgw.store.copy.CopyPools;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.run.S3Client.BufferedResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests S3 on a simulated cluster whose bucket index loses shards, and the rebuild by {@code bucket check --fix}. */
@Tag(Tier.CI)
class LostBucketIndexTest {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final RadosStoreSettings SMALL_SHARDS = RadosStoreSettings.DEFAULT.withShardBytes(12 << 10);

    private final Simulation simulation = new Simulation(1);
    private final SimCluster cluster = new SimCluster(
            simulation, 1, new TreeMap<>(Map.of("osd pool default size", "1", "osd pool default min size", "1")));
    private final List<String> progress = new ArrayList<>();
    private final Map<String, Bytes> stored = new TreeMap<>();
    private final Random random = new Random(1);
    private int processes;
    private Rados operator;
    private Gateway s3;

    /** A gateway process with a cold cache. */
    private final class Gateway {
        final SimHost host = new SimHost(simulation, "rgw." + processes++);
        final GatewayStorageLayer layer;
        final S3Client client;
        final RoundTripCounter counter = new RoundTripCounter();

        Gateway() {
            RadosEnvironment environment = cluster.network().environment(host);
            layer = get(cluster.client(host)
                    .environment(environment)
                    .connectAsync()
                    .thenCompose(rados -> RadosStore.open(rados, environment, SMALL_SHARDS))
                    .thenApply(counter::watch)
                    .thenCompose(store -> GatewayStorageLayer.open(
                            store, host, environment.random(), Duration.ofHours(2), EncryptionSettings.DEFAULT)));
            var authenticator =
                    new Authenticator(new CredentialLookup(layer.users(), layer.keyRing(), layer.ids()), host);
            var addressing = new RequestTargetParser(List.of(), List.of());
            client = new S3Client(
                    host, random, new S3Service(layer, host, authenticator, addressing, S3ServiceOptions.DEFAULT));
        }

        BufferedResponse send(String method, String target, Bytes body, String... headers) {
            return get(client.send(method, target, body, headers));
        }

        BufferedResponse send(String method, String target) {
            return send(method, target, Bytes.EMPTY);
        }

        Bucket bucket() {
            return requireNonNull(get(layer.buckets().find("", "bkt")));
        }

        /** Starts {@code bucket check}, with options such as "fix" or "doubtful=delete". */
        CompletableFuture<String> startCheck(String... options) {
            Formatter out = JsonFormatter.compact();
            return new BucketCheck(
                            layer.metadata(),
                            layer.storage(),
                            layer.ids(),
                            bucket(),
                            parameters(options),
                            progress::add)
                    .run(out)
                    .thenApply(x -> out.toString());
        }

        String check(String... options) {
            return get(startCheck(options));
        }

        /** Kills the process after so many events of the simulation. Returns false if a task has ended before. */
        boolean diesDuring(CompletableFuture<?> task, int events) {
            for (int i = 0; i < events && !task.isDone(); i++) {
                simulation.step();
            }
            host.crash();
            simulation.runFor(Duration.ofMillis(200));
            return !task.isDone();
        }
    }

    private static AdminParameters parameters(String... options) {
        Map<String, String> values = new TreeMap<>(Map.of("bucket", "bkt"));
        Stream.of(options)
                .forEach(option -> values.put(option.replaceAll("=.*", ""), option.replaceAll("^[^=]*=?", "")));
        return new AdminParameters(values);
    }

    private <T> T get(CompletableFuture<T> future) {
        assertThat(simulation.runUntil(future::isDone, PATIENCE)).isTrue();
        return future.join();
    }

    @BeforeEach
    void createBucket() {
        assertThat(simulation.runUntil(cluster::isClean, PATIENCE)).isTrue();
        operator = get(cluster.connect(new SimHost(simulation, "client.operator")));
        get(GatewayWorkload.createPools(operator));
        s3 = new Gateway();
        get(s3.layer.users().replace(null, S3Client.USER));
        s3.send("PUT", "/bkt").expect(200, "the bucket's creation");
    }

    private Bytes data(int size) {
        byte[] data = new byte[size];
        random.nextBytes(data);
        return Bytes.wrap(data);
    }

    /** Stores an object with a blob, and returns its version id. */
    private String put(String key, String... headers) {
        stored.put(key, data(17 << 10));
        return s3.send("PUT", "/bkt/" + key, stored.get(key), headers)
                .expect(200, "a PUT")
                .headers()
                .get("x-amz-version-id", "");
    }

    private void putMany() {
        IntStream.range(10, 70).forEach(i -> put("key" + i));
        simulation.runFor(Duration.ofSeconds(1));
        assertThat(names(GatewayPools.INDEX)).hasSizeGreaterThan(3);
    }

    private void setVersioning(String status) {
        s3.send(
                        "PUT",
                        "/bkt?versioning",
                        Bytes.of("<VersioningConfiguration><Status>" + status + "</Status></VersioningConfiguration>"))
                .expect(200, "versioning");
    }

    private AsyncIoCtx pool(String name) {
        return get(operator.async().ioCtx(name)).async();
    }

    private List<String> names(String pool) {
        return get(GatewayWorkload.names(pool(pool), ObjectCursor.START, new ArrayList<>())).stream()
                .sorted()
                .toList();
    }

    private Bytes firstRow(String shard) {
        Bytes key = Bytes.of("\0r");
        return get(pool(GatewayPools.INDEX).omap(Bytes.of(shard), Bytes.EMPTY, 1000))
                .entries()
                .getOrDefault(key, Bytes.EMPTY);
    }

    private List<String> shardsInOrder() {
        return names(GatewayPools.INDEX).stream()
                .sorted(Comparator.comparing(this::firstRow))
                .toList();
    }

    private void lose(List<String> shards) {
        shards.forEach(name -> get(pool(GatewayPools.INDEX).remove(Bytes.of(name))));
    }

    private void loseIndex() {
        simulation.runFor(Duration.ofMillis(200));
        lose(names(GatewayPools.INDEX));
    }

    private void assertAllReadable(Gateway gateway) {
        stored.forEach((key, data) -> assertThat(
                        gateway.send("GET", "/bkt/" + key).expect(200, key).body())
                .isEqualTo(data));
    }

    private void packAndCompact() {
        get(new PackMaintenance(s3.layer.buckets(), s3.layer.storage(), s3.layer.ids(), PackSettings.DEFAULT)
                .runAllNow());
    }

    private void collectGarbage() {
        get(s3.layer.storage().garbageCollector().collect(true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1", "2", "0 1", "1 2 3"})
    void lostShardsFailOnlyTheirKeysUntilTheyAreRebuilt(String indexes) {
        putMany();
        List<String> shards = names(GatewayPools.INDEX);
        lose(Stream.of(indexes.split(" "))
                .map(i -> shards.get(Integer.parseInt(i)))
                .toList());

        Gateway cold = new Gateway();
        List<DamagedRange> ranges = get(cold.layer
                .store()
                .repair()
                .orElseThrow()
                .findDamage(cold.bucket().table(), () -> {}));
        for (Gateway gateway : List.of(s3, cold)) {
            Map<Integer, Integer> statuses = new TreeMap<>();
            for (String key : stored.keySet()) {
                int expected = ranges.stream().anyMatch(range -> range.contains(Bytes.of(key))) ? 503 : 200;
                gateway.send("GET", "/bkt/" + key).expect(expected, key);
                gateway.send("DELETE", "/bkt/" + key + "-absent").expect(expected == 503 ? 503 : 204, key);
                statuses.merge(expected, 1, Integer::sum);
            }
            assertThat(statuses).containsOnlyKeys(200, 503);
            gateway.send("GET", "/bkt").expect(503, "a listing");
            gateway.send("DELETE", "/bkt").expect(indexes.startsWith("0") ? 503 : 409, "the bucket's deletion");
        }
        get(s3.layer.storage().garbageCollector().collect(true).handle((result, error) -> true));
        assertThat(cold.check()).contains("damaged_ranges");

        assertThat(cold.check("fix")).contains("rebuilt_ranges").doesNotContain("doubtful");
        assertAllReadable(s3);
        assertAllReadable(cold);
        assertThat(get(s3.layer.buckets().usage(s3.bucket())).objects()).isEqualTo(stored.size());
    }

    @Test
    void importedVersionsReturnWithTheIdsOfTheirSource() {
        setVersioning("Enabled");
        Bytes data = data(17 << 10);
        for (int age = 1; age <= 3; age++) {
            var origin = new BucketObjects.Origin("7fff%028x".formatted(age), false, false, Instant.EPOCH);
            var attributes = Map.of(ObjectAttributeNames.IMPORTED, "", ObjectAttributeNames.VERSION_ID, "id-" + age);
            var draft = new NewObjectMetadata(
                    s3.bucket().owner(), "STANDARD", data.size(), Bytes.EMPTY, Map.of(), () -> attributes);
            get(s3.layer
                    .storage()
                    .objects(s3.bucket())
                    .importing(origin)
                    .put(Bytes.of("key"), draft, ByteSource.of(data), _ -> {}));
        }
        Bytes listing = s3.send("GET", "/bkt?versions").body();
        loseIndex();
        new Gateway().check("fix", "yes-i-really-mean-it");
        Gateway cold = new Gateway();
        assertThat(cold.send("GET", "/bkt?versions").body()).isEqualTo(listing);
        assertThat(cold.send("GET", "/bkt/key?versionId=id-2").body()).isEqualTo(data);
    }

    @Test
    void versionsAndDeleteMarkersReturnWithTheirIds() {
        put("null");
        setVersioning("Enabled");
        put("null");
        put("hidden");
        s3.send("DELETE", "/bkt/hidden");
        String marker = s3.send("DELETE", "/bkt/hidden").headers().get("x-amz-version-id", "");
        s3.send("DELETE", "/bkt/hidden");
        s3.send("DELETE", "/bkt/hidden?versionId=" + marker).expect(204, "a marker's deletion");
        stored.remove("hidden");
        put("again");
        s3.send("DELETE", "/bkt/again");
        String middle = put("again");
        put("again");
        s3.send("DELETE", "/bkt/again?versionId=" + middle).expect(204, "a version's deletion");
        put("uncovered");
        s3.send(
                "DELETE",
                "/bkt/uncovered?versionId="
                        + s3.send("DELETE", "/bkt/uncovered").headers().get("x-amz-version-id"));
        setVersioning("Suspended");
        put("again");
        String versions =
                s3.send("GET", "/bkt?versions").expect(200, "a listing").body().utf8();

        loseIndex();
        assertThat(s3.check("fix")).doesNotContain("doubtful");

        assertThat(s3.send("GET", "/bkt?versions").body().utf8()).isEqualTo(versions);
        assertAllReadable(s3);
    }

    @Test
    void aVersionThatALostSmallObjectHadReplacedStaysHiddenAndIsReported() {
        setVersioning("Enabled");
        String old = put("key");
        s3.send("PUT", "/bkt/key", Bytes.of("small")).expect(200, "a PUT");

        loseIndex();
        assertThat(s3.check("fix")).contains("newest_version_lost");

        s3.send("GET", "/bkt/key").expect(404, "the key");
        assertThat(s3.send("GET", "/bkt/key?versionId=" + old).body()).isEqualTo(stored.get("key"));
    }

    @Test
    void deletedAndReplacedDataBecomesGarbageAgain() {
        List.of("deleted", "replaced", "replaced", "shrunk").forEach(this::put);
        s3.send("DELETE", "/bkt/deleted");
        s3.send("PUT", "/bkt/shrunk", Bytes.of("small"));
        stored.keySet().retainAll(List.of("replaced"));

        loseIndex();
        assertThat(s3.check("fix")).doesNotContain("doubtful");
        collectGarbage();

        s3.send("GET", "/bkt/deleted").expect(404, "the deleted key");
        s3.send("GET", "/bkt/shrunk").expect(404, "the small object");
        assertAllReadable(s3);
        assertThat(names(GatewayPools.DATA)).hasSize(1);
    }

    private List<UploadedPart> putParts(String name, int count) {
        Bytes key = Bytes.of(name);
        MultipartUploads uploads = s3.layer.storage().objects(s3.bucket()).uploads();
        var draft = new NewObjectMetadata("anna", "STANDARD", -1, Bytes.EMPTY, Map.of(), Map::of);
        MultipartUpload upload = get(uploads.start(key, draft, "anna"));
        List<Bytes> parts = Stream.generate(() -> data(10)).limit(count).toList();
        List<UploadedPart> uploaded = IntStream.range(0, parts.size())
                .mapToObj(i -> get(
                        uploads.putPart(key, upload, i + 1, 10, ByteSource.of(parts.get(i)), null, md5 -> Map.of())))
                .toList();
        get(uploads.complete(
                key, upload, all -> new MultipartUploads.ObjectToAssemble(uploaded, "etag", Map.of()), old -> {}));
        stored.put(name, Bytes.concat(parts));
        return uploaded;
    }

    @Test
    void multipartEncryptedCopiedAndTransitionedObjectsReturn() {
        Bytes key = Bytes.of("parts");
        List<UploadedPart> parts = putParts("parts", 205);
        BucketObjects objects = s3.layer.storage().objects(s3.bucket());
        get(objects.transition(key, requireNonNull(get(objects.find(key, null))), "GLACIER_IR"));
        put("secret", "x-amz-server-side-encryption", "AES256");
        put("source");
        s3.send("PUT", "/bkt/copy", Bytes.EMPTY, "x-amz-copy-source", "/bkt/source")
                .expect(200, "a copy");
        s3.send("DELETE", "/bkt/source");
        stored.put("copy", stored.remove("source"));

        loseIndex();
        assertThat(s3.check("fix")).doesNotContain("doubtful");
        collectGarbage();

        assertAllReadable(s3);
        assertThat(names(GatewayPools.DATA)).hasSize(parts.size() + 2);
    }

    private CompletableFuture<ObjectVersion> restrict(Gateway gateway, String key) {
        return gateway.layer
                .storage()
                .objects(gateway.bucket())
                .update(
                        Bytes.of(key),
                        null,
                        version -> version.withAcl(Bytes.EMPTY).withAttribute(ObjectAttributeNames.LEGAL_HOLD, "ON"));
    }

    private @Nullable ObjectVersion find(String key) {
        return get(s3.layer.storage().objects(s3.bucket()).find(Bytes.of(key), null));
    }

    /** Each key's request is cut off one event later than that of the key before. */
    @ParameterizedTest
    @ValueSource(strings = {"delete", "marker", "replace", "restrict"})
    void aGatewayThatDiesAtAnyStepLeavesTheCommittedStateOrAReport(String request) {
        if (request.equals("marker")) {
            setVersioning("Enabled");
        }
        Map<String, Optional<ObjectVersion>> committed = new TreeMap<>();
        Bytes replacement = data(17 << 10);
        boolean wasCutOff = true;
        for (int events = 0; wasCutOff; events += 2) {
            String key = "key" + events;
            put(key, "x-amz-acl", "public-read");
            Gateway mortal = new Gateway();
            mortal.send("HEAD", "/bkt/" + key);
            CompletableFuture<?> task = switch (request) {
                case "restrict" -> restrict(mortal, key);
                case "replace" -> mortal.client.send("PUT", "/bkt/" + key, replacement);
                default -> mortal.client.send("DELETE", "/bkt/" + key);
            };
            wasCutOff = mortal.diesDuring(task, events);
            committed.put(key, Optional.ofNullable(find(key)));
        }

        loseIndex();
        String report = s3.check("fix");

        assertThat(report).contains("change_interrupted");
        committed.forEach((key, version) -> {
            ObjectVersion found = find(key);
            if (request.equals("replace") && found != null && !version.equals(Optional.of(found))) {
                // The data pool is the same just before and just after the commit of an upload.
                assertThat(s3.send("GET", "/bkt/" + key).body()).isEqualTo(replacement);
                assertThat(report).contains('"' + key + '"');
            } else if (found != null || !report.contains('"' + key + '"')) {
                assertThat(Optional.ofNullable(found)).as(key).isEqualTo(version);
            }
        });
    }

    @Test
    void anUploadOfOnePieceWritesToTheDataPoolOnce() {
        assertThat(cost("PUT", "/bkt/least", (16 << 10) + 1)).isEqualTo("3 of 4");
        assertThat(cost("PUT", "/bkt/most", 4 << 20)).isEqualTo("3 of 4");
        assertThat(s3.counter.dataWrites()).isEqualTo(2);
        int before = s3.counter.roundTrips();
        var draft = new NewObjectMetadata("anna", "STANDARD", -1, Bytes.EMPTY, Map.of(), Map::of);
        get(s3.layer
                .storage()
                .objects(s3.bucket())
                .put(Bytes.of("pieces"), draft, ByteSource.of(data((4 << 20) + 1)), _ -> {}));
        assertThat(s3.counter.roundTrips() - before).isEqualTo(4);
        loseIndex();

        assertThat(s3.check("fix")).contains("\"restored_versions\":3").doesNotContain("doubtful");
    }

    @Test
    void encryptionAndAnUnknownLengthAddNoRoundTripsEvenWithTheSmallestHeap() {
        s3.layer.shareHeap(96 << 20, 1);
        int mostWithTags = (4 << 20) - 1024;
        assertThat(cost("PUT", "/bkt/secret", mostWithTags, "x-amz-server-side-encryption", "AES256"))
                .isEqualTo("3 of 4");
        int before = s3.counter.roundTrips();
        var draft = new NewObjectMetadata("anna", "STANDARD", -1, Bytes.EMPTY, Map.of(), Map::of);
        get(s3.layer
                .storage()
                .objects(s3.bucket())
                .put(Bytes.of("chunked"), draft, ByteSource.of(data(4 << 20)), _ -> {}));

        assertThat(s3.counter.roundTrips() - before).isEqualTo(3);
        assertThat(s3.counter.dataWrites()).isEqualTo(2);
    }

    /** Leaves an upload whose data and record are durable, and whose gateway has died before the commit. */
    private void leaveUncommittedUpload(String key) {
        Gateway mortal = new Gateway();
        var upload = pauseUpload(mortal, key, new CompletableFuture<>());
        assertThat(mortal.diesDuring(upload, 0)).isTrue();
    }

    @Test
    void anUncommittedUploadOutlivesNoLaterChangeOfItsKey() {
        List<String> gone = List.of("absent", "existing", "small", "shortLived");
        put("existing");
        gone.forEach(this::leaveUncommittedUpload);
        leaveUncommittedUpload("large");
        put("large");
        put("shortLived");
        s3.send("PUT", "/bkt/small", data(10)).expect(200, "a PUT");
        List.of("absent", "existing", "shortLived")
                .forEach(key -> s3.send("DELETE", "/bkt/" + key).expect(204, key));
        gone.forEach(stored::remove);
        loseIndex();

        assertThat(s3.check("fix")).contains("\"num_doubtful_objects\":5");
        gone.forEach(key -> s3.send("GET", "/bkt/" + key).expect(404, key));
        assertAllReadable(s3);
    }

    /** Starts an upload that waits for {@code verdict} between the write of its data and its commit. */
    private CompletableFuture<ObjectVersion> pauseUpload(Gateway gateway, String key, CompletableFuture<Void> verdict) {
        var draft = new NewObjectMetadata("anna", "STANDARD", 17 << 10, Bytes.EMPTY, Map.of(), Map::of);
        var upload = gateway.layer
                .storage()
                .objects(gateway.bucket())
                .requiring(() -> gateway.counter.dataWrites() > 0 ? verdict : CompletableFuture.allOf())
                .put(Bytes.of(key), draft, ByteSource.of(data(17 << 10)), _ -> {});
        simulation.runFor(Duration.ofMillis(200));
        return upload;
    }

    @Test
    void aRefusedUploadWhoseDataCouldNotBeRemovedIsNotRestored() {
        CompletableFuture<Void> verdict = new CompletableFuture<>();
        var upload = pauseUpload(new Gateway(), "key", verdict);
        loseIndex();
        verdict.completeExceptionally(S3Error.ACCESS_DENIED.exception());
        assertThatThrownBy(() -> get(upload)).hasCauseInstanceOf(S3Exception.class);

        assertThat(s3.check("fix", "check-objects", "doubtful=restore")).contains("unclaimed_data");
        s3.send("GET", "/bkt/key").expect(404, "the refused upload");
    }

    @Test
    void anUploadWhoseClaimWasRevokedStillCommitsAndReturns() {
        CompletableFuture<Void> verdict = new CompletableFuture<>();
        var upload = pauseUpload(new Gateway(), "key", verdict);
        s3.send("DELETE", "/bkt/key").expect(204, "a deletion");
        assertThat(s3.check("fix", "check-objects")).doesNotContain("doubtful");
        verdict.complete(null);
        ObjectVersion version = get(upload);
        loseIndex();

        assertThat(s3.check("fix")).doesNotContain("doubtful");
        assertThat(find("key")).isEqualTo(version);
    }

    @Test
    void concurrentEditsLeaveTheLastOneInTheBacktrace() {
        put("key");
        List<CompletableFuture<ObjectVersion>> edits = Stream.of(s3, new Gateway(), new Gateway())
                .map(gateway -> gateway.layer.storage().objects(gateway.bucket()))
                .toList()
                .stream()
                .flatMap(objects -> IntStream.range(0, 5)
                        .mapToObj(i -> objects.update(
                                Bytes.of("key"),
                                null,
                                version -> version.withAttribute(
                                        "edit" + version.attributes().size(), ""))))
                .toList();
        edits.forEach(this::get);
        ObjectVersion last = find("key");

        loseIndex();
        s3.check("fix");

        assertThat(find("key")).isEqualTo(last);
    }

    /** Leaves a public object whose backtrace is pending, in a bucket with Object Lock. */
    private void leavePendingObject() {
        get(s3.layer
                .buckets()
                .update(
                        s3.bucket(),
                        bucket -> bucket.withVersioning(Versioning.ENABLED).withObjectLock()));
        put("key", "x-amz-acl", "public-read");
    }

    @Test
    void aDoubtfulObjectIsKeptUntilItIsRestoredPrivateAndWithALegalHold() {
        leavePendingObject();
        loseIndex();
        assertThat(s3.check("fix")).contains("change_interrupted");
        collectGarbage();
        s3.send("GET", "/bkt/key").expect(404, "the doubtful object");
        s3.send("DELETE", "/bkt").expect(409, "the bucket's deletion");
        assertThat(s3.check()).contains("change_interrupted");

        assertThat(s3.check("fix", "doubtful=restore")).doesNotContain("doubtful");
        loseIndex();
        assertThat(s3.check("fix")).doesNotContain("doubtful");

        assertAllReadable(s3);
        ObjectVersion version = requireNonNull(find("key"));
        assertThat(version.acl()).isEqualTo(Bytes.EMPTY);
        assertThat(version.attribute(ObjectAttributeNames.LEGAL_HOLD)).isEqualTo("ON");
    }

    @Test
    void checkObjectsRemovesAnAbandonedPendingMark() {
        leavePendingObject();
        assertThat(s3.check("fix", "check-objects")).doesNotContain("corrected_backtraces");
        simulation.runFor(Duration.ofMinutes(16));
        assertThat(s3.check("fix", "check-objects")).contains("\"corrected_backtraces\":1");

        loseIndex();
        s3.check("fix");

        assertAllReadable(s3);
    }

    @Test
    void aRebuildThatIsInterruptedAgainAndAgainEndsWhileAGatewayServes() {
        putMany();
        loseIndex();

        boolean wasCutOff = true;
        for (int events = 10; wasCutOff; events += events / 3) {
            Gateway mortal = new Gateway();
            wasCutOff = mortal.diesDuring(mortal.startCheck("fix"), events);
            for (String key : List.of("key10", "key40", "key69")) {
                BufferedResponse answer = s3.send("GET", "/bkt/" + key);
                if (answer.status() != 503) {
                    assertThat(answer.body()).isEqualTo(stored.get(key));
                    put(key);
                }
            }
        }

        assertThat(progress).contains("continuing the interrupted rebuild");
        assertAllReadable(s3);
        assertThat(get(s3.layer.buckets().usage(s3.bucket())).objects()).isEqualTo(stored.size());
        assertThat(names(GatewayPools.INDEX)).hasSizeGreaterThan(3).noneMatch(name -> name.contains("rebuild"));
    }

    @Test
    void anUnreadableShardIsReplacedOnlyOnRequest() {
        putMany();
        Bytes first = Bytes.of(names(GatewayPools.INDEX).getFirst());
        get(pool(GatewayPools.INDEX).setOmap(first, Map.of(Bytes.of("\0s"), Bytes.of("garbled"))));

        Gateway cold = new Gateway();
        cold.send("GET", "/bkt/key10").expect(503, "a key of the shard");
        cold.send("GET", "/bkt/key69").expect(200, "a key of another shard");
        assertThatThrownBy(() -> cold.check("fix")).hasMessageContaining("--yes-i-really-mean-it");
        cold.check("fix", "yes-i-really-mean-it");

        assertAllReadable(s3);
    }

    @Test
    void aBucketWithoutItsIndexIsRemovedWithAllItsData() {
        putMany();
        String upload = s3.send("POST", "/bkt/open?uploads")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        s3.send("PUT", "/bkt/open?partNumber=1&uploadId=" + upload, data(100)).expect(200, "a part");
        loseIndex();

        get(new BucketAdmin(s3.layer.metadata(), s3.layer.storage(), s3.layer.ids())
                .remove(parameters("purge-objects"), progress::add));
        simulation.runFor(Duration.ofSeconds(1));
        collectGarbage();

        assertThat(names(GatewayPools.DATA)).isEmpty();
        assertThat(names(GatewayPools.INDEX)).isEmpty();
    }

    @Test
    void theMonitorNamesADamagedBucketWithoutARequestUntilItIsRebuilt() {
        put("key");
        var monitor = new DamagedIndexMonitor(
                s3.layer.metadata(),
                s3.layer.storage(),
                s3.layer.ids(),
                s3.layer.background(),
                s3.layer.storeErrors(),
                s3.layer.store().repair().orElseThrow(),
                s3.host);
        monitor.start();
        simulation.runFor(Duration.ofSeconds(1));
        assertThat(monitor.damaged()).isEmpty();

        loseIndex();
        simulation.runFor(Duration.ofSeconds(25));
        assertThat(monitor.damaged()).extracting(Bucket::name).containsExactly("bkt");

        s3.check("fix");
        simulation.runFor(Duration.ofSeconds(5));
        assertThat(monitor.damaged()).isEmpty();
    }

    /** Returns the round trips that the client of a request waits for, and all calls that the request causes. */
    private String cost(String method, String target, int size, String... headers) {
        int roundTrips = s3.counter.roundTrips();
        int calls = s3.counter.calls();
        assertThat(s3.send(method, target, data(size), headers).status()).isBetween(200, 204);
        int awaited = s3.counter.roundTrips() - roundTrips;
        simulation.runFor(Duration.ofMillis(200));
        return awaited + " of " + (s3.counter.calls() - calls);
    }

    @Test
    void backtracesAddAtMostOneRoundTripBeforeAndOneAfterACommit() {
        Map<String, String> costs = new TreeMap<>();
        costs.put("upload", cost("PUT", "/bkt/key", 1 << 20));
        costs.put("overwrite", cost("PUT", "/bkt/key", 1 << 20));
        costs.put("deletion", cost("DELETE", "/bkt/key", 0));
        setVersioning("Enabled");
        put("key");
        costs.put("new version", cost("PUT", "/bkt/key", 1 << 20));
        costs.put("edit", cost("PUT", "/bkt/key?acl", 0, "x-amz-acl", "public-read"));
        costs.put("delete marker", cost("DELETE", "/bkt/key", 0));

        assertThat(costs)
                .isEqualTo(Map.of(
                        "upload", "3 of 4",
                        "overwrite", "3 of 6",
                        "deletion", "4 of 5",
                        "new version", "3 of 7",
                        "edit", "5 of 6",
                        "delete marker", "4 of 5"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void garbageBehindALostShardIsCollected(int shard) {
        putMany();
        s3.send("DELETE", "/bkt/key69").expect(204, "a deletion");
        lose(List.of(shardsInOrder().get(shard)));

        get(s3.layer.storage().garbageCollector().collect(true).handle((result, error) -> true));

        assertThat(names(GatewayPools.DATA)).hasSize(stored.size() - 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aDeletedBucketThatLosesAShardLeavesOnlyTheGarbageOfThatShard(int shard) {
        IntStream.range(10, 70).forEach(i -> put("key" + i + "-".repeat(300)));
        stored.keySet().forEach(key -> s3.send("DELETE", "/bkt/" + key));
        simulation.runFor(Duration.ofSeconds(1));
        s3.send("DELETE", "/bkt").expect(204, "the bucket's deletion");
        List<String> shards = shardsInOrder();
        Bytes from = firstRow(shards.get(shard));
        Bytes to = firstRow(shards.get(shard + 1));
        long unlisted = stored.keySet().stream()
                .map(Bytes::of)
                .filter(key -> key.compareTo(from) >= 0 && key.compareTo(to) < 0)
                .count();
        lose(List.of(shards.get(shard)));

        get(s3.layer.storage().garbageCollector().collect(false));
        assertThat(names(GatewayPools.DATA)).hasSize(stored.size());
        collectGarbage();

        assertThat(names(GatewayPools.DATA)).hasSize((int) unlisted);
        assertThat(names(GatewayPools.INDEX)).isEmpty();
    }

    @Test
    void partsWhoseListWasUnreadableDuringTheScanAreNotBothRestoredAndDoubtful() {
        Bytes anchor = Bytes.of(putParts("key", 2).getFirst().blobs().getFirst().id() + ".0");
        AsyncIoCtx data = pool(GatewayPools.DATA);
        Bytes list = requireNonNull(get(data.xattrs(anchor)).get(Bytes.of("rgw.parts")));
        get(data.operate(anchor, new WriteOperation().removeXattr("rgw.parts")));
        loseIndex();
        Gateway mortal = new Gateway();
        CompletableFuture<String> rebuild = mortal.startCheck("fix");
        simulation.runUntil(() -> progress.contains("writing the index"), PATIENCE);
        assertThat(mortal.diesDuring(rebuild, 0)).isTrue();
        get(data.setXattr(anchor, "rgw.parts", list));

        assertThat(s3.check("fix")).contains("parts_missing");
        s3.send("GET", "/bkt/key").expect(404, "the doubtful object");
        assertThat(s3.check("fix", "doubtful=restore")).doesNotContain("doubtful");
        assertAllReadable(s3);
    }

    @Test
    void aRestoreOfTheMetadataDoesNotReplaceALostIndexWithAnEmptyOne() {
        put("key");
        s3.send("PUT", "/empty").expect(200, "a bucket's creation");
        GatewayMetadataBackup backup =
                get(GatewayMetadataBackup.take(s3.layer.metadata().root()));
        s3.host.crash();
        loseIndex();
        names(GatewayPools.META).forEach(name -> get(pool(GatewayPools.META).remove(Bytes.of(name))));
        get(pool("default.rgw.control").remove(Bytes.of("notices")));
        get(get(operator.async().ioCtx(GatewayPools.DATA))
                .withNamespace(CopyPools.NAMESPACE)
                .async()
                .remove(Bytes.of("head")));

        s3 = new Gateway();
        get(backup.restore(s3.layer.metadata(), s3.layer.storage(), s3.layer.ids()));

        s3.send("GET", "/empty").expect(200, "the bucket without data");
        s3.send("GET", "/bkt/key").expect(503, "the object");
        s3.check("fix");
        assertAllReadable(s3);
    }

    private void setDataQuota(String bytes) {
        get(operator.async()
                        .monCommand("{\"prefix\":\"osd pool set-quota\",\"pool\":\"" + GatewayPools.DATA
                                + "\",\"field\":\"max_bytes\",\"val\":\"" + bytes + "\"}"))
                .orThrow();
        simulation.runFor(Duration.ofSeconds(30));
    }

    /** Stores one object, and leaves no space for a pending mark in its anchor. */
    private void putAndFillPool() {
        put("key");
        Bytes anchor = Bytes.of(names(GatewayPools.DATA).getFirst());
        setDataQuota("1K");
        s3.send("PUT", "/bkt/other", data(17 << 10)).expect(403, "an upload");
        // These writes use up what the PG accepts for deletions.
        AsyncIoCtx data = pool(GatewayPools.DATA);
        for (int size = 2 << 20; size > 0; size /= 2) {
            WriteOperation fill = new WriteOperation().setOmap(Map.of(Bytes.of("fill" + size), Bytes.zeros(size)));
            get(RawOperations.operate(data, anchor, fill, OsdOp.FLAG_FULL_TRY).handle((result, error) -> true));
        }
    }

    @Test
    void aDeletionInAFullPoolWithoutSpaceForAPendingMarkSucceedsAndIsNotUndone() {
        putAndFillPool();

        s3.send("DELETE", "/bkt/key").expect(204, "the deletion");

        loseIndex();
        assertThat(s3.check("fix")).contains("change_interrupted");
        s3.check("fix", "doubtful=delete");
        s3.send("GET", "/bkt/key").expect(404, "the deleted object");
        collectGarbage();
        assertThat(names(GatewayPools.DATA)).isEmpty();
    }

    @Test
    void aVersionThatWasEditedInAFullPoolStaysDoubtfulAfterALaterRecordAndCanBeRestored() {
        putAndFillPool();
        get(restrict(s3, "key"));
        setDataQuota("0");
        // For all that this command knows, the change without a mark is a deletion that is still running.
        s3.check("fix", "check-objects");

        loseIndex();
        assertThat(s3.check("fix")).contains("change_interrupted");
        s3.check("fix", "doubtful=restore");
        loseIndex();
        assertThat(s3.check("fix")).doesNotContain("doubtful");

        assertAllReadable(s3);
    }

    @Test
    void aBacktraceKeepsNoHeadersOfNewerSmallObjects() {
        setVersioning("Enabled");
        put("key");
        s3.send("PUT", "/bkt/key", Bytes.of("small"), "x-amz-meta-long", "x".repeat(1500))
                .expect(200, "a PUT");

        Bytes anchor = Bytes.of(names(GatewayPools.DATA).getFirst());
        assertThat(get(pool(GatewayPools.DATA).xattrs(anchor)).values()).allMatch(value -> value.size() < 1000);
    }

    @Test
    void anObjectWithAnUnreadableBacktraceIsCountedAndFoundOnceItCanBeRead() {
        put("key");
        Bytes anchor = Bytes.of(names(GatewayPools.DATA).getFirst());
        AsyncIoCtx data = pool(GatewayPools.DATA);
        Bytes owner = requireNonNull(get(data.xattrs(anchor)).get(Bytes.of("rgw.owner")));
        get(data.setXattr(anchor, "rgw.owner", Bytes.of("?")));
        loseIndex();
        assertThat(s3.check("fix")).contains("\"unreadable_data_objects\":1");

        get(data.setXattr(anchor, "rgw.owner", owner));
        s3.check("fix", "check-objects", "doubtful=restore");

        assertAllReadable(s3);
    }

    @Test
    void theVersionsOfALostOverflowSegmentCanBeRestored() {
        setVersioning("Enabled");
        Map<String, Bytes> versions = new TreeMap<>();
        IntStream.range(0, 60).forEach(i -> versions.put(put("key"), requireNonNull(stored.get("key"))));
        simulation.runFor(Duration.ofSeconds(1));
        lose(names(GatewayPools.INDEX).stream()
                .filter(name -> name.contains("+"))
                .limit(1)
                .toList());

        s3.send("GET", "/bkt?versions").expect(503, "a listing");
        assertThat(s3.check()).contains("damaged_ranges");
        assertThat(s3.check("fix")).contains("missing_in_index");
        s3.check("fix", "doubtful=restore");

        versions.forEach((id, data) -> {
            assertThat(s3.send("GET", "/bkt/key?versionId=" + id).body()).isEqualTo(data);
            s3.send("DELETE", "/bkt/key?versionId=" + id).expect(204, "a DELETE");
        });
        s3.send("DELETE", "/bkt").expect(204, "the bucket's deletion");
    }

    private void loseCurrentEntry(String key) {
        AsyncIoCtx index = pool(GatewayPools.INDEX);
        names(GatewayPools.INDEX)
                .forEach(shard -> get(index.operate(
                        Bytes.of(shard), new WriteOperation().removeOmap(List.of(Bytes.of("c" + key + "\0"))))));
    }

    @Test
    void aLostEntryIsReportedAndItsObjectCanBeRestored() {
        putMany();
        put("key40");
        setVersioning("Enabled");
        Bytes older = requireNonNull(stored.get("key50"));
        put("key50");
        var monitor = new DamagedIndexMonitor(
                s3.layer.metadata(),
                s3.layer.storage(),
                s3.layer.ids(),
                s3.layer.background(),
                s3.layer.storeErrors(),
                s3.layer.store().repair().orElseThrow(),
                s3.host);
        monitor.start();
        List.of("key40", "key50").forEach(this::loseCurrentEntry);

        assertThat(s3.check()).contains("lost_entries");
        get(monitor.countAll());
        simulation.runFor(Duration.ofSeconds(25));
        assertThat(monitor.damaged()).extracting(Bucket::name).containsExactly("bkt");

        assertThat(s3.check("fix")).contains("missing_in_index", "newest_version_lost", "\"num_doubtful_objects\":3");
        assertThat(s3.send("GET", "/bkt/key50?versionId=null").body()).isEqualTo(older);
        s3.check("fix", "doubtful=restore");
        collectGarbage();
        simulation.runFor(Duration.ofSeconds(5));

        assertAllReadable(s3);
        assertThat(monitor.damaged()).isEmpty();
        assertThat(s3.check()).doesNotContain("lost_entries");
    }

    @Test
    void checksFindNothingInAnIndexThatChangesMeanwhile() {
        putMany();
        putParts("parts", 2);
        s3.send("POST", "/bkt/open?uploads").expect(200, "an upload's start");
        Gateway writer = new Gateway();
        CompletableFuture<Void> writes = AsyncLoop.each(
                IntStream.range(0, 300).boxed().toList(),
                4,
                i -> i % 3 == 0
                        ? writer.client.send("DELETE", "/bkt/key" + (10 + i % 67))
                        : writer.client.send("PUT", "/bkt/key" + (10 + i % 67), data(17 << 10)));

        while (!writes.isDone()) {
            assertThat(s3.check()).doesNotContain("lost_entries");
            assertThat(s3.check("fix", "check-objects")).doesNotContain("lost_entries", "doubtful");
        }
        get(writes);
    }

    @Test
    void twoChecksOfABusyIndexDoNotInterruptEachOther() {
        put("key");
        List<Gateway> checkers = List.of(new Gateway(), new Gateway());
        CompletableFuture<Void> writes = AsyncLoop.each(
                IntStream.range(0, 300).boxed().toList(), 4, i -> s3.client.send("PUT", "/bkt/key" + i % 4, data(10)));

        while (!writes.isDone()) {
            checkers.stream()
                    .map(Gateway::startCheck)
                    .toList()
                    .forEach(check -> assertThat(get(check)).doesNotContain("lost_entries"));
        }
        get(writes);
    }

    @Test
    void aSlowCheckOfABusyIndexGivesUpInsteadOfBlockingWritesAgainAndAgain() {
        Gateway slow = new Gateway();
        Duration roundTrip = Duration.ofSeconds(2);
        CompletableFuture<Boolean> count = new BucketIndexRepair(
                        slow.layer.metadata().multisite(),
                        slow.layer.storage(),
                        slow.layer.ids(),
                        slow.bucket(),
                        new RepairProgress(slow.host, progress::add))
                .findLostEntries();

        int delayedWrites = 0;
        while (!count.isDone()) {
            var write = s3.client.send("PUT", "/bkt/key", data(10));
            slow.host.stall(roundTrip);
            simulation.runFor(roundTrip.plusNanos(1));
            delayedWrites += write.isDone() ? 0 : 1;
        }

        assertThat(delayedWrites).isBetween(1, 6);
        assertThatThrownBy(count::join).hasMessageContaining("reading a shard takes longer than its writes may wait");
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 17 << 10})
    void checkObjectsFindsAnUndoneDeletionWhoseDataHasBeenCollected(int size) {
        for (String key : List.of("deleted", "kept")) {
            s3.send("PUT", "/bkt/" + key, data(size)).expect(200, "an upload");
        }
        packAndCompact();
        Bytes shard = Bytes.of(names(GatewayPools.INDEX).getFirst());
        AsyncIoCtx index = pool(GatewayPools.INDEX);
        Map<Bytes, Bytes> olderCopy = get(index.omap(shard, Bytes.EMPTY, 1000)).entries();
        s3.send("DELETE", "/bkt/deleted").expect(204, "a deletion");
        simulation.runFor(Duration.ofSeconds(1));
        collectGarbage();
        packAndCompact();
        assertThat(s3.check("fix", "check-objects")).doesNotContain("doubtful");
        loseIndex();
        get(index.setOmap(shard, olderCopy));
        s3 = new Gateway();

        assertThat(s3.check("fix", "check-objects"))
                .containsOnlyOnce("deletion_undone")
                .contains("\"deleted\"")
                .doesNotContain("kept");
        s3.send("DELETE", "/bkt/deleted").expect(204, "a deletion");
        s3.send("GET", "/bkt/kept").expect(200, "a download");
    }

    @Test
    void checkObjectsFindsWhatAnOlderCopyOfAShardHasUndone() {
        put("deleted");
        Bytes shard = Bytes.of(names(GatewayPools.INDEX).getFirst());
        AsyncIoCtx index = pool(GatewayPools.INDEX);
        // The older copy lists the data of this upload as garbage.
        BucketObjects objects = s3.layer.storage().objects(s3.bucket());
        var draft = new NewObjectMetadata("anna", "STANDARD", 17 << 10, Bytes.EMPTY, Map.of(), Map::of);
        Map<Bytes, Bytes> olderCopy = new TreeMap<>();
        stored.put("late", data(17 << 10));
        var upload = objects.put(Bytes.of("late"), draft, ByteSource.of(stored.get("late")), old -> {});
        while (olderCopy.keySet().stream().noneMatch(key -> key.startsWith(Bytes.of("glate")))) {
            assertThat(upload).isNotDone();
            olderCopy.putAll(get(index.omap(shard, Bytes.EMPTY, 1000)).entries());
        }
        get(upload);
        s3.send("DELETE", "/bkt/deleted").expect(204, "a deletion");
        stored.remove("deleted");
        loseIndex();
        get(index.setOmap(shard, olderCopy));
        simulation.runFor(Duration.ofMinutes(1));
        s3 = new Gateway();

        assertThat(s3.check("fix", "check-objects")).contains("missing_in_index", "deletion_undone");
        s3.check("fix", "doubtful=restore");
        collectGarbage();

        assertAllReadable(s3);
    }
}
