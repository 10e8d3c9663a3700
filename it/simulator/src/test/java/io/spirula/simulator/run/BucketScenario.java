package io.spirula.simulator.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.format.Formatter;
import io.spirula.common.json.JsonFormatter;
import io.spirula.common.stream.ByteSource;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.BucketCheck;
import io.spirula.rgw.auth.Authenticator;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.iam.CredentialLookup;
import io.spirula.rgw.journal.PoolJournal;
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
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.MultipartUpload;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import io.spirula.simulator.MonCommandJson;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.run.S3Client.BufferedResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;

/** A simulated cluster with a gateway and the bucket "bkt", whose index and journal a test can damage. */
abstract class BucketScenario {
    static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final RadosStoreSettings SMALL_SHARDS = RadosStoreSettings.DEFAULT.withShardBytes(12 << 10);

    private static final int PART_BYTES = 4 << 10;

    final Simulation simulation = new Simulation(1);
    final SimCluster cluster = new SimCluster(
            simulation, 1, new TreeMap<>(Map.of("osd pool default size", "1", "osd pool default min size", "1")));
    final List<String> progress = new ArrayList<>();
    final Map<String, Bytes> stored = new TreeMap<>();
    final Random random = new Random(1);
    private int processes;
    Rados operator;
    Gateway s3;

    /** The grace period of garbage in the gateways that start from now on. */
    Duration garbageDelay = Duration.ofHours(2);

    /** A gateway process with a cold cache. */
    final class Gateway {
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
                            store, host, environment.random(), garbageDelay, EncryptionSettings.DEFAULT)));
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

        BucketIndexRepair repair() {
            return new BucketIndexRepair(
                    layer.metadata().multisite(),
                    layer.storage(),
                    layer.ids(),
                    bucket(),
                    new RepairProgress(host, progress::add));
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

    static AdminParameters parameters(String... options) {
        Map<String, String> values = new TreeMap<>(Map.of("bucket", "bkt"));
        Stream.of(options)
                .forEach(option -> values.put(option.replaceAll("=.*", ""), option.replaceAll("^[^=]*=?", "")));
        return new AdminParameters(values);
    }

    final <T> T get(CompletableFuture<T> future) {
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

    final Bytes data(int size) {
        byte[] data = new byte[size];
        random.nextBytes(data);
        return Bytes.wrap(data);
    }

    /** Stores an object with a blob, and returns its version id. */
    final String put(String key, String... headers) {
        stored.put(key, data(17 << 10));
        return s3.send("PUT", "/bkt/" + key, stored.get(key), headers)
                .expect(200, "a PUT")
                .headers()
                .get("x-amz-version-id", "");
    }

    final void putMany() {
        IntStream.range(10, 70).forEach(i -> put("key" + i));
        awaitJournal();
        assertThat(names(GatewayPools.INDEX)).hasSizeGreaterThan(3);
    }

    final void setVersioning(String status) {
        s3.send(
                        "PUT",
                        "/bkt?versioning",
                        Bytes.of("<VersioningConfiguration><Status>" + status + "</Status></VersioningConfiguration>"))
                .expect(200, "versioning");
    }

    final AsyncIoCtx pool(String name) {
        return get(operator.async().ioCtx(name)).async();
    }

    final List<String> names(String pool) {
        return get(GatewayWorkload.names(pool(pool), ObjectCursor.START, new ArrayList<>())).stream()
                .sorted()
                .toList();
    }

    final Bytes firstRow(String shard) {
        Bytes key = Bytes.of("\0r");
        return get(pool(GatewayPools.INDEX).omap(Bytes.of(shard), Bytes.EMPTY, 1000))
                .entries()
                .getOrDefault(key, Bytes.EMPTY);
    }

    final List<String> shardsInOrder() {
        return names(GatewayPools.INDEX).stream()
                .sorted(Comparator.comparing(this::firstRow))
                .toList();
    }

    final void lose(List<String> shards) {
        shards.forEach(name -> get(pool(GatewayPools.INDEX).remove(Bytes.of(name))));
    }

    /** Advances the clock by the time within which a change must reach the journal. */
    final void awaitJournal() {
        simulation.runFor(Duration.ofSeconds(5));
    }

    final void loseIndex() {
        awaitJournal();
        lose(names(GatewayPools.INDEX));
    }

    /** Loses the index together with the changes that wait for the journal, and starts another gateway. */
    final void loseIndexAndBacklog() {
        s3.host.crash();
        lose(names(GatewayPools.INDEX));
        s3 = new Gateway();
    }

    /** Returns an action that replaces the only shard of the index with the contents that it has now. */
    final Runnable olderCopyOfShard() {
        Bytes shard = Bytes.of("table." + s3.bucket().table());
        Map<Bytes, Bytes> contents =
                get(pool(GatewayPools.INDEX).omap(shard, Bytes.EMPTY, 1000)).entries();
        return () -> {
            s3.host.crash();
            lose(List.of(shard.utf8()));
            get(pool(GatewayPools.INDEX).setOmap(shard, contents));
            s3 = new Gateway();
        };
    }

    /** Returns the pieces and packs in the data pool. */
    final List<String> dataObjects() {
        return names(GatewayPools.DATA).stream()
                .filter(name -> !PoolJournal.isPart(name))
                .toList();
    }

    /** Returns the heads of the journals in the data pool, and then their runs. */
    final List<Bytes> journalObjects() {
        return names(GatewayPools.DATA).stream()
                .filter(PoolJournal::isPart)
                .map(Bytes::of)
                .toList();
    }

    /** Damages the journal, and loses the index. A rebuild then has only what the data says about itself. */
    final void loseIndexAndJournal() {
        loseIndex();
        journalObjects().forEach(name -> get(pool(GatewayPools.DATA).writeFull(name, data(100))));
    }

    final void command(String prefix, Object... arguments) {
        get(operator.async().monCommand(MonCommandJson.json(prefix, arguments))).orThrow();
    }

    /** Returns the ids and the clock for a background task that runs some hours from now. */
    final IdGenerator idsIn(int hours) {
        SimHost later = new SimHost(simulation, "clock");
        later.setClockSkew(Duration.ofHours(hours));
        return new IdGenerator(later, random);
    }

    final void enableObjectLock() {
        get(s3.layer
                .buckets()
                .update(
                        s3.bucket(),
                        bucket -> bucket.withVersioning(Versioning.ENABLED).withObjectLock()));
    }

    final BucketObjects objects() {
        return s3.layer.storage().objects(s3.bucket());
    }

    /** Stores a multipart object of one part, which is a copy if there are headers. */
    final void uploadInOnePart(String path, Bytes body, String... headers) {
        String id = s3.send("POST", path + "?uploads")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        BufferedResponse part = s3.send("PUT", path + "?partNumber=1&uploadId=" + id, body, headers)
                .expect(200, "a part");
        String etag =
                headers.length == 0 ? part.etag() : part.xml("CopyPartResult").required("ETag");
        s3.send(
                        "POST",
                        path + "?uploadId=" + id,
                        Bytes.of("<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                                + "</ETag></Part></CompleteMultipartUpload>"))
                .withLateError()
                .expect(200, "a completion");
    }

    final DamagedIndexMonitor startMonitor() {
        var monitor = new DamagedIndexMonitor(
                s3.layer.metadata(),
                s3.layer.storage(),
                s3.layer.ids(),
                s3.layer.background(),
                s3.layer.storeErrors(),
                s3.layer.store().repair().orElseThrow(),
                s3.host);
        monitor.start();
        return monitor;
    }

    final void assertAllReadable(Gateway gateway) {
        stored.forEach((key, data) -> assertThat(
                        gateway.send("GET", "/bkt/" + key).expect(200, key).body())
                .isEqualTo(data));
    }

    final void packAndCompact() {
        get(new PackMaintenance(s3.layer.buckets(), s3.layer.storage(), s3.layer.ids(), PackSettings.DEFAULT)
                .runAllNow());
    }

    final void collectGarbage() {
        get(s3.layer.storage().garbageCollector().collect(true));
    }

    final List<UploadedPart> putParts(String name, int count) {
        Bytes key = Bytes.of(name);
        MultipartUploads uploads = s3.layer.storage().objects(s3.bucket()).uploads();
        var draft = new NewObjectMetadata("anna", "STANDARD", -1, Bytes.EMPTY, Map.of(), Map::of);
        MultipartUpload upload = get(uploads.start(key, draft, "anna"));
        List<Bytes> parts = Stream.generate(() -> data(PART_BYTES)).limit(count).toList();
        List<UploadedPart> uploaded = IntStream.range(0, parts.size())
                .mapToObj(i -> get(uploads.putPart(
                        key, upload, i + 1, PART_BYTES, ByteSource.of(parts.get(i)), null, md5 -> Map.of())))
                .toList();
        get(uploads.complete(
                key, upload, all -> new MultipartUploads.ObjectToAssemble(uploaded, "etag", Map.of()), old -> {}));
        stored.put(name, Bytes.concat(parts));
        return uploaded;
    }

    final CompletableFuture<ObjectVersion> restrict(Gateway gateway, String key) {
        return gateway.layer
                .storage()
                .objects(gateway.bucket())
                .update(
                        Bytes.of(key),
                        null,
                        version -> version.withAcl(Bytes.EMPTY).withAttribute(ObjectAttributeNames.LEGAL_HOLD, "ON"));
    }

    final @Nullable ObjectVersion find(String key) {
        return get(s3.layer.storage().objects(s3.bucket()).find(Bytes.of(key), null));
    }
}
