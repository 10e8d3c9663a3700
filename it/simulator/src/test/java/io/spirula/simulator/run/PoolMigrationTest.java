package io.spirula.simulator.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.JsonFormatter;
import io.spirula.common.stream.ByteSource;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.Rados;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.BucketCheck;
import io.spirula.rgw.admin.GatewayMetadataBackup;
import io.spirula.rgw.auth.Authenticator;
import io.spirula.rgw.iam.CredentialLookup;
import io.spirula.rgw.journal.PoolJournal;
import io.spirula.rgw.migration.PoolMigration;
import io.spirula.rgw.packer.PackMaintenance;
import io.spirula.rgw.s3.RequestTargetParser;
import io.spirula.rgw.s3.S3Service;
import io.spirula.rgw.s3.S3ServiceOptions;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GarbageEntry;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.copy.CopyPools;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.simulator.MonCommandJson;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.run.S3Client.BufferedResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the move of S3 data to another pool on a simulated cluster. */
@Tag(Tier.CI)
class PoolMigrationTest {
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final String OLD = GatewayPools.DATA;
    private static final String NEW = "new";

    private final Simulation simulation = new Simulation(1);
    private final SimCluster cluster = new SimCluster(
            simulation,
            1,
            new TreeMap<>(Map.of(
                    "osd pool default size", "1", "osd pool default min size", "1", "mon allow pool delete", "true")));
    private final SimHost host = new SimHost(simulation, "rgw");
    private final SimHost tool = new SimHost(simulation, "client.tool");
    private final Random random = new Random(1);
    private final List<String> lines = new ArrayList<>();
    private final Map<String, Bytes> stored = new TreeMap<>();
    private Rados operator;
    private GatewayStorageLayer gateway;
    private S3Client client;
    private Bucket bucket;

    @BeforeEach
    void createBucket() {
        assertThat(simulation.runUntil(cluster::isClean, PATIENCE)).isTrue();
        operator = get(cluster.connect(new SimHost(simulation, "client.operator")));
        get(GatewayWorkload.createPools(operator));
        command("osd pool create", "pool", NEW, "pg_num", 1);
        gateway = get(SimMigration.open(cluster, host));
        var authenticator =
                new Authenticator(new CredentialLookup(gateway.users(), gateway.keyRing(), gateway.ids()), host);
        var addressing = new RequestTargetParser(List.of(), List.of());
        client = new S3Client(
                host, random, new S3Service(gateway, host, authenticator, addressing, S3ServiceOptions.DEFAULT));
        get(gateway.users().replace(null, S3Client.USER));
        send("PUT", "", Bytes.EMPTY);
        bucket = requireNonNull(get(gateway.buckets().find("", "bkt")));
        simulation.runFor(Duration.ofSeconds(10)); // The manager learns the size of the OSD.
    }

    private <T> T get(CompletableFuture<T> future) {
        assertThat(simulation.runUntil(future::isDone, PATIENCE))
                .as(lines::toString)
                .isTrue();
        return future.join();
    }

    private void command(String prefix, Object... arguments) {
        get(operator.async().monCommand(MonCommandJson.json(prefix, arguments))).orThrow();
    }

    private BufferedResponse send(String method, String path, Bytes body, String... headers) {
        return get(client.send(method, "/bkt" + path, body, headers)).expect(method.equals("DELETE") ? 204 : 200, path);
    }

    private Bytes data(int size) {
        byte[] data = new byte[size];
        random.nextBytes(data);
        return Bytes.wrap(data);
    }

    private void put(String path, String... headers) {
        Bytes data = data(17 << 10);
        String id = send("PUT", path, data, headers).headers().get("x-amz-version-id");
        stored.put(id == null ? path : path + "?versionId=" + id, data);
    }

    /** Uploads one part, and returns the completion of its upload. */
    private Runnable upload(String path) {
        String id = send("POST", path + "?uploads", Bytes.EMPTY)
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        var content = new GatewayWorkload.ObjectContent("", List.of(data(100)), true);
        send("PUT", path + "?partNumber=2&uploadId=" + id, content.body());
        return () -> {
            send("POST", path + "?uploadId=" + id, content.partList());
            stored.put(path, content.body());
        };
    }

    private AsyncIoCtx pool(String name) {
        return get(operator.async().ioCtx(name)).async();
    }

    private List<String> names(String pool) {
        return get(GatewayWorkload.names(pool(pool), ObjectCursor.START, new ArrayList<>()));
    }

    /** Lists a pool without the journals. */
    private List<String> dataIn(String pool) {
        return names(pool).stream().filter(name -> !PoolJournal.isPart(name)).toList();
    }

    private PoolMigration plan(String storageClass, String pool) {
        GatewayStorageLayer own = get(SimMigration.open(cluster, tool));
        own.storage().observe((_, _, _, _, _, _) -> {
            throw new AssertionError("a move must cause no event");
        });
        return get(PoolMigration.plan(
                own.metadata(), own.storage(), own.ids(), own.background(), storageClass, pool, lines::add));
    }

    private CompletableFuture<Void> migrate(String pool) {
        return plan(PoolMigration.STANDARD, pool).run(Duration.ZERO);
    }

    private String check(Map<String, String> options) {
        var out = JsonFormatter.compact();
        AdminParameters parameters =
                new AdminParameters(options).with("fix", "").with("yes-i-really-mean-it", "");
        get(new BucketCheck(gateway.metadata(), gateway.storage(), gateway.ids(), bucket, parameters, lines::add)
                .run(out));
        return out.toString();
    }

    private String loseAndRebuildIndex() {
        get(gateway.storage().drainBacklog());
        names(GatewayPools.INDEX).forEach(name -> get(pool(GatewayPools.INDEX).remove(Bytes.of(name))));
        return check(Map.of());
    }

    private void assertAllReadable() {
        stored.forEach((path, data) ->
                assertThat(send("GET", path, Bytes.EMPTY).body()).isEqualTo(data));
    }

    @Test
    void everythingMovesUnchangedAndTheOldPoolCanBeDeleted() {
        put("/null");
        send(
                "PUT",
                "?versioning",
                Bytes.of("<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"));
        put("/deep");
        send("DELETE", "/deep", Bytes.EMPTY);
        IntStream.range(0, 35).forEach(_ -> put("/deep"));
        put("/cold", "x-amz-storage-class", "GLACIER");
        put("/secret", "x-amz-server-side-encryption", "AES256");
        upload("/parts").run();
        Runnable completion = upload("/open");
        Bytes listing = send("GET", "?versions", Bytes.EMPTY).body();

        get(migrate(NEW));

        assertThat(names(OLD)).isEmpty();
        AsyncIoCtx copy = get(operator.async().ioCtx(OLD))
                .withNamespace(CopyPools.NAMESPACE)
                .async();
        assertThat(get(GatewayWorkload.names(copy, ObjectCursor.START, new ArrayList<>())))
                .isEmpty();
        assertThat(send("GET", "?versions", Bytes.EMPTY).body()).isEqualTo(listing);
        get(operator.async().deletePool(OLD));
        completion.run();
        List<String> moved = dataIn(NEW);
        get(migrate(NEW));
        assertThat(dataIn(NEW)).isEqualTo(moved).hasSize(stored.size());
        assertThat(cluster.osdMap().poolId(OLD)).isNegative();
        listing = send("GET", "?versions", Bytes.EMPTY).body();
        assertThat(loseAndRebuildIndex()).doesNotContain("doubtful");
        assertThat(send("GET", "?versions", Bytes.EMPTY).body()).isEqualTo(listing);
        assertAllReadable();

        command("osd pool create", "pool", OLD, "pg_num", 1);
        get(migrate(OLD));
        assertAllReadable();
    }

    @Test
    void aGatewayThatHasMissedTheMigrationStoresInTheNewPool() {
        get(migrate(NEW));
        put("/late");
        assertThat(names(OLD)).isEmpty();
        assertAllReadable();
    }

    @Test
    void aPackThatArrivesInTheEmptiedPoolIsNeverUsed() {
        get(migrate(NEW));
        Bytes data = data(1000);
        stored.put("/small", data);
        send("PUT", "/small", data);
        simulation.runFor(Duration.ofMinutes(2));
        // The packing fails, and the pass over the queue then takes the pack over.
        PackMaintenance packs = new PackMaintenance(gateway.buckets(), gateway.storage(), gateway.ids());
        assertThatThrownBy(() -> get(packs.sweepMarks())).hasMessageContaining("another pool");
        get(packs.runAllNow());
        get(operator.async().deletePool(OLD));
        assertAllReadable();
    }

    @Test
    void aSlowDownloadKeepsTheOldCopy() {
        Bytes data = data(13 << 20);
        send("PUT", "/large", data);
        var download = get(client.start("GET", "/bkt/large", Bytes.EMPTY));
        CompletableFuture<Void> migration = migrate(NEW);
        for (int second = 0; second < 60; second++) {
            simulation.runFor(Duration.ofSeconds(1));
            get(gateway.storage().garbageCollector().postponeForDownloads(SimGateway.GARBAGE_DELAY));
        }
        assertThat(migration).isNotDone();
        assertThat(get(S3Client.read(download)).body()).isEqualTo(data);
        get(migration);
        assertThat(names(OLD)).isEmpty();
    }

    @Test
    void aCommandThatIsKilledAtAnyStepLeavesNoDoubt() {
        for (int i = 0; i < 12; i++) {
            put("/whole" + i);
            upload("/parts" + i).run();
        }
        for (int events = 0; !lines.contains("waiting for the gateways to use the new pool"); events += 15) {
            CompletableFuture<Void> killed = migrate(NEW);
            IntStream.range(0, events).forEach(_ -> simulation.step());
            assertThat(killed).isNotDone();
            tool.crash();
            tool.restart();
        }
        get(migrate(NEW));
        get(gateway.storage().garbageCollector().collect(true));
        assertThat(names(OLD)).isEmpty();
        assertThat(loseAndRebuildIndex()).doesNotContain("doubtful");
        assertAllReadable();
    }

    @Test
    void aDeletionThatHasReadTheOldPartsRemovesTheNewOnes() {
        upload("/parts").run();
        Bytes key = Bytes.of("parts");
        BucketObjects objects = gateway.storage().objects(bucket);
        CompletableFuture<Void> delay = new CompletableFuture<>();
        var deletion = objects.requiring(() -> delay).delete(key, null, "anna", _ -> {});
        get(migrate(NEW));
        host.execute(() -> delay.complete(null));
        get(deletion);
        get(gateway.storage().garbageCollector().collect(true));
        assertThat(dataIn(NEW)).isEmpty();
    }

    @Test
    void doubtfulObjectsStayDoubtfulAndRestorable() {
        put("/whole");
        upload("/parts").run();
        upload("/open");
        simulation.runFor(Duration.ofSeconds(5));
        // Without the run of its checkpoint, the journal proves nothing.
        get(gateway.storage().journal(bucket.id()).rewrite());
        send("PUT", "/parts?acl", Bytes.EMPTY, "x-amz-acl", "public-read");
        names(OLD).stream()
                .filter(name -> name.contains("_jr"))
                .forEach(run -> get(pool(OLD).remove(Bytes.of(run))));
        assertThat(loseAndRebuildIndex()).contains("\"num_doubtful_objects\":3");

        get(migrate(NEW));

        assertThat(names(OLD)).isEmpty();
        assertThat(check(Map.of())).contains("change_interrupted", "unclaimed_data", "\"num_doubtful_objects\":3");
        check(Map.of("doubtful", "restore"));
        assertAllReadable();
        assertThat(loseAndRebuildIndex()).contains("unclaimed_data", "\"num_doubtful_objects\":1");
        assertAllReadable();
    }

    @Test
    void sharedDataMovesOnceAndTheJournalsFollow() {
        put("/source");
        get(client.send("PUT", "/other")).expect(200, "a bucket's creation");
        Bytes data = requireNonNull(stored.get("/source"));
        for (String path : List.of("/bkt/copy", "/bkt/renamed", "/other/copy")) {
            get(client.send("PUT", path, Bytes.EMPTY, "x-amz-copy-source", "/bkt/source"))
                    .expect(200, path);
        }
        List.of("/copy", "/renamed").forEach(path -> stored.put(path, data));

        get(migrate(NEW));

        assertThat(names(OLD)).isEmpty();
        assertThat(dataIn(NEW)).hasSize(1);
        assertThat(names(NEW)).filteredOn(name -> name.contains("_jh")).hasSize(2);
        assertThat(get(client.send("GET", "/other/copy")).body()).isEqualTo(data);
        get(client.send("DELETE", "/other/copy")).expect(204, "a deletion");
        get(gateway.storage().garbageCollector().collect(true));
        assertThat(loseAndRebuildIndex()).doesNotContain("doubtful");
        assertAllReadable();
    }

    @Test
    void abandonedUploadsAndZoneTransfersAreCanceled() {
        for (long received : new long[] {-1, 1}) {
            BlobRef blob = new BlobRef("STANDARD", "blob" + received, 200, 100);
            var entry = new GarbageEntry(host.now().plus(Duration.ofDays(1)), List.of(blob), received, "");
            var cell = GarbageEntry.cell(received < 0 ? blob.id() : "transfer-1");
            get(gateway.storage()
                    .index(bucket)
                    .commit(new RowCompareAndSet(Bytes.of("key")).put(cell, GarbageEntry.CODEC.toBytes(entry))));
            get(gateway.store().blobs(blob.place()).write(blob.id(), 0, data(100)));
        }
        get(plan(PoolMigration.STANDARD, NEW).run(Duration.ofSeconds(30)));
        assertThat(lines).contains("waiting for 2 uploads that have begun in the old pool");
        assertThat(names(OLD)).isEmpty();
    }

    @Test
    void packsMoveWithTheirStorageClass() {
        for (String storageClass : List.of("STANDARD", "GLACIER")) {
            Bytes data = data(1000);
            stored.put("/" + storageClass, data);
            send("PUT", "/" + storageClass, data, "x-amz-storage-class", storageClass);
        }
        get(new PackMaintenance(gateway.buckets(), gateway.storage(), gateway.ids()).runAllNow());
        get(plan("GLACIER", NEW).run(Duration.ZERO));
        assertThat(dataIn(OLD)).hasSize(1);
        assertThat(dataIn(NEW)).hasSize(1);
        get(migrate(NEW));
        assertThat(names(OLD)).isEmpty();
        assertThat(loseAndRebuildIndex()).doesNotContain("doubtful");
        assertAllReadable();
    }

    @Test
    void oneStorageClassMovesAlone() {
        put("/warm");
        put("/cold", "x-amz-storage-class", "GLACIER");
        get(plan("GLACIER", NEW).run(Duration.ZERO));
        put("/later");
        assertThat(dataIn(OLD)).hasSize(2);
        assertThat(dataIn(NEW)).hasSize(1);
        assertAllReadable();
    }

    @Test
    void damagedAndUnknownDataAreReportedAndKept() {
        put("/damaged");
        get(pool(OLD).writeFull(Bytes.of(dataIn(OLD).getFirst()), data(1)));
        get(pool(OLD).writeFull(Bytes.of("unknown"), data(1)));
        put("/intact");
        assertThatThrownBy(() -> get(migrate(NEW))).hasMessageContaining("1 objects cannot be read");
        assertThat(lines).anyMatch(line -> line.startsWith("skipping bkt/damaged"));
        send("DELETE", "/damaged", Bytes.EMPTY);
        assertThatThrownBy(() -> get(migrate(NEW))).hasMessageContaining("no bucket index lists");
        assertThat(names(OLD)).containsExactly("unknown");
        assertThat(dataIn(NEW)).hasSize(1);
    }

    /** Lowers the full ratio until a migration has about this much room. */
    private void leaveRoom(long bytes) {
        var usage = cluster.osds().getFirst().usage();
        command("osd set-full-ratio", "ratio", 1.03 - (double) (usage.availableBytes() - bytes) / usage.totalBytes());
        simulation.runFor(Duration.ofSeconds(10));
    }

    @Test
    void theDataNeedsRoomOnlyForItsLargestObject() {
        IntStream.range(0, 4).forEach(i -> send("PUT", "/key" + i, data(1 << 20)));
        leaveRoom(500 << 10);
        assertThatThrownBy(() -> get(migrate(NEW))).hasMessageContaining("would lack room");
        assertThat(get(gateway.storage().pools().refresh()).settings()).isEmpty();

        leaveRoom(1500 << 10);
        CompletableFuture<Void> migration = migrate(NEW);
        while (!migration.isDone()) {
            assertThat(dataIn(NEW).size() + dataIn(OLD).size()).isLessThanOrEqualTo(5);
            simulation.runFor(Duration.ofSeconds(1));
        }
        get(migration);
        assertThat(names(OLD)).isEmpty();
    }

    @Test
    void anOlderBackupDoesNotCloseThePoolInUse() {
        get(migrate(NEW));
        GatewayMetadataBackup backup =
                get(GatewayMetadataBackup.take(gateway.metadata().root()));
        get(migrate(OLD));
        get(backup.restore(gateway.metadata(), gateway.storage(), gateway.ids()));
        get(gateway.storage().pools().refresh());

        put("/key");
        assertAllReadable();
    }

    @Test
    void aCanceledUploadIsNeitherCommittedNorRestored() {
        CompletableFuture<Void> delay = new CompletableFuture<>();
        var draft = new NewObjectMetadata("anna", "STANDARD", 17 << 10, Bytes.EMPTY, Map.of(), Map::of);
        var upload = gateway.storage()
                .objects(bucket)
                .requiring(() -> delay)
                .put(Bytes.of("key"), draft, ByteSource.of(data(17 << 10)), _ -> {});
        simulation.runFor(Duration.ofSeconds(1));
        assertThat(dataIn(OLD)).hasSize(1);

        get(migrate(NEW));
        host.execute(() -> delay.complete(null));

        assertThatThrownBy(() -> get(upload)).hasMessageContaining("removed as garbage");
        assertThat(names(OLD)).isEmpty();
        assertThat(loseAndRebuildIndex()).contains("\"restored_versions\":0").doesNotContain("doubtful");
    }
}
