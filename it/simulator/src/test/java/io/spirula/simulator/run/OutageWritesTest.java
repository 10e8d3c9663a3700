package io.spirula.simulator.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.deployment.S3Pools;
import io.spirula.common.deployment.ServerDefaults;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.json.JsonFormatter;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.IoCtx;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.Rados;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.BucketCheck;
import io.spirula.rgw.daemon.ClusterProbe;
import io.spirula.rgw.journal.PoolJournal;
import io.spirula.rgw.migration.PoolMigration;
import io.spirula.rgw.packer.PackMaintenance;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.simulator.MonCommandJson;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.run.S3Client.BufferedResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes S3 objects while a machine is off, and checks them during the outage and after it. */
@Tag(Tier.CI)
@SuppressWarnings("NullAway.Init") // start sets the fields
class OutageWritesTest {
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final int SMALL = 1000;
    private static final int LARGE = 70_000;

    private final Simulation simulation = new Simulation(1);
    private final Random random = new Random(1);

    /** The bodies that the gateway has acknowledged, by their request targets. */
    private final Map<String, Bytes> stored = new TreeMap<>();

    private SimCluster cluster;
    private Rados operator;
    private GatewayWorkload work;
    private SimGateway gateway;
    private int machines;

    /** Starts machines with two disks each, three monitors, and a gateway with the bucket "main". */
    private void start(int count) {
        machines = count;
        TreeMap<String, String> options = new TreeMap<>(ServerDefaults.VALUES);
        options.putAll(Map.of("osd crush chooseleaf type", "0", "mgr/balancer/active", "false"));
        cluster = new SimCluster(simulation, 3, 2 * count, count, options);
        operator = await(cluster.connect(new SimHost(simulation, "client")));
        assertThat(simulation.runUntil(cluster::isClean, PATIENCE)).isTrue();
        command("osd pool create", "pool", "unused", "pg_num", 1);
        IoCtx unused = await(operator.async().ioCtx("unused"));
        work = new GatewayWorkload(1, cluster, new SplittableRandom(1), new PoolWorkload(cluster, unused, false));
        var site = new SimMachines(count, cluster, false, work, CompletableFuture.completedFuture(operator));
        await(site.createPools());
        await(GatewayWorkload.createPools(operator));
        await(site.handOver());
        gateway = work.sessions.getFirst();
        await(gateway.open());
        await(layer().users().replace(null, S3Client.USER));
        send("PUT", "/main");
    }

    private <T> T await(CompletableFuture<T> future) {
        return simulation.await(future, PATIENCE);
    }

    private void command(String prefix, Object... arguments) {
        await(operator.async().monCommand(MonCommandJson.json(prefix, arguments)))
                .orThrow();
    }

    private GatewayStorageLayer layer() {
        return gateway.gateway();
    }

    private Bucket bucket() {
        return requireNonNull(await(layer().buckets().find("", "main")));
    }

    private List<SimOsd> osdsOf(int machine) {
        return List.of(cluster.osds().get(machine), cluster.osds().get(machine + machines));
    }

    private void stop(int machine) {
        osdsOf(machine).forEach(SimOsd::crash);
        assertThat(simulation.runUntil(layer().storage().pools()::isHandingOff, PATIENCE))
                .isTrue();
    }

    private void restart(int machine) {
        osdsOf(machine).forEach(SimOsd::restart);
        assertThat(simulation.runUntil(cluster::isClean, PATIENCE)).isTrue();
        simulation.runFor(Duration.ofSeconds(10));
    }

    private BufferedResponse send(String method, String target, Bytes body, String... headers) {
        return await(gateway.client().send(method, target, body, headers))
                .withLateError()
                .expect(method.equals("DELETE") ? 204 : 200, method + " " + target);
    }

    private BufferedResponse send(String method, String target, String... headers) {
        return send(method, target, Bytes.EMPTY, headers);
    }

    private Bytes data(int size) {
        byte[] data = new byte[size];
        random.nextBytes(data);
        return Bytes.wrap(data);
    }

    /** Stores an object, and returns the request target of its version. */
    private String put(String path, int size, String... headers) {
        Bytes data = data(size);
        String id = send("PUT", path, data, headers).headers().get("x-amz-version-id");
        String target = id == null ? path : path + "?versionId=" + id;
        stored.put(target, data);
        return target;
    }

    private void copy(String source, String path) {
        send("PUT", path, "x-amz-copy-source", source);
        stored.put(path, requireNonNull(stored.get(source)));
    }

    private void delete(String target) {
        send("DELETE", target);
        stored.remove(target);
    }

    private void enableVersioning() {
        send(
                "PUT",
                "/main?versioning",
                Bytes.of("<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"));
    }

    private final class Upload {
        private final String path;
        private final String id;
        private final List<Bytes> parts = new ArrayList<>();
        private final StringBuilder list = new StringBuilder();

        Upload(String path, String... headers) {
            this.path = path;
            id = send("POST", path + "?uploads", headers)
                    .xml("InitiateMultipartUploadResult")
                    .required("UploadId");
        }

        private String nextPart() {
            return path + "?partNumber=" + (parts.size() + 1) + "&uploadId=" + id;
        }

        Upload put(int size) {
            Bytes data = data(size);
            return add(data, send("PUT", nextPart(), data).etag());
        }

        Upload copy(String source) {
            return add(
                    requireNonNull(stored.get(source)),
                    send("PUT", nextPart(), "x-amz-copy-source", source)
                            .xml("CopyPartResult")
                            .required("ETag"));
        }

        private Upload add(Bytes data, String etag) {
            parts.add(data);
            list.append("<Part><PartNumber>" + parts.size() + "</PartNumber><ETag>" + etag + "</ETag></Part>");
            return this;
        }

        void complete() {
            send(
                    "POST",
                    path + "?uploadId=" + id,
                    Bytes.of("<CompleteMultipartUpload>" + list + "</CompleteMultipartUpload>"));
            stored.put(path, Bytes.concat(parts));
        }

        void abort() {
            send("DELETE", path + "?uploadId=" + id);
        }
    }

    private AsyncIoCtx pool(String name) {
        return await(operator.async().ioCtx(name)).async();
    }

    private List<String> names(String pool) {
        return await(GatewayWorkload.names(pool(pool), ObjectCursor.START, new ArrayList<>()));
    }

    /** Lists a pool without the journals. */
    private List<String> dataIn(String pool) {
        return names(pool).stream().filter(name -> !PoolJournal.isPart(name)).toList();
    }

    /** Advances the clock by the time within which changes reach packs and journals. */
    private void awaitPacks() {
        simulation.runFor(Duration.ofSeconds(20));
    }

    private CompletableFuture<Void> maintainPacks() {
        return new PackMaintenance(layer().buckets(), layer().storage(), layer().ids(), work.packs).run();
    }

    private void emptyHandoffPool() {
        for (int round = 0; round < 4 && !names(S3Pools.HANDOFF).isEmpty(); round++) {
            await(gateway.newMover(() -> false).emptyHandoffPool());
            simulation.runFor(Duration.ofSeconds(10));
            await(layer().storage().garbageCollector().collect(true));
            await(maintainPacks());
        }
        assertThat(names(S3Pools.HANDOFF)).isEmpty();
    }

    private void loseIndex() {
        String table = bucket().table();
        names(S3Pools.INDEX).stream()
                .filter(shard -> shard.contains(table))
                .forEach(shard -> await(pool(S3Pools.INDEX).remove(Bytes.of(shard))));
    }

    /** Starts {@code bucket check --fix}, whose result is its report. */
    private CompletableFuture<String> rebuildIndex() {
        var out = JsonFormatter.compact();
        var parameters = new AdminParameters(Map.of("fix", "", "yes-i-really-mean-it", ""));
        return new BucketCheck(layer().metadata(), layer().storage(), layer().ids(), bucket(), parameters, _ -> {})
                .run(out)
                .thenApply(_ -> out.toString());
    }

    /** Waits for a task that must fail, and returns the cause. */
    private Throwable failureOf(CompletableFuture<?> task) {
        return Futures.cause(
                await(task.handle((_, error) -> Optional.ofNullable(error))).orElseThrow());
    }

    private void assertAllReadable() {
        stored.forEach((target, data) ->
                assertThat(send("GET", target).body().equals(data)).as(target).isTrue());
    }

    @Test
    void multipartUploadsGoOnAcrossBothEndsOfAnOutage() {
        start(3);
        put("/main/source", LARGE);
        Upload across = new Upload("/main/across", "x-amz-server-side-encryption", "AES256").put(5 << 20);
        Upload shared = new Upload("/main/shared").copy("/main/source");
        Upload aborted = new Upload("/main/aborted").put(LARGE);
        stop(1);
        across.put(LARGE).complete();
        shared.complete();
        aborted.put(LARGE).abort();
        Upload open = new Upload("/main/open").copy("/main/source");
        assertAllReadable();

        restart(1);
        emptyHandoffPool();

        open.complete();
        assertAllReadable();
    }

    @Test
    void copiesOfAnOutageOutliveTheirSources() {
        start(3);
        put("/main/large", LARGE);
        put("/main/small", SMALL);
        copy("/main/large", "/main/shared");
        awaitPacks();
        stop(1);
        copy("/main/large", "/main/large2");
        copy("/main/large2", "/main/large3");
        copy("/main/small", "/main/small2");
        send("PUT", "/main/shared", "x-amz-copy-source", "/main/shared", "x-amz-metadata-directive", "REPLACE");
        send("PUT", "/main/small2", "x-amz-copy-source", "/main/small2", "x-amz-storage-class", "GLACIER");
        send("PUT", "/main/large3", "x-amz-copy-source", "/main/large3", "x-amz-storage-class", "GLACIER");
        List.of("/main/large", "/main/small").forEach(this::delete);
        awaitPacks();
        restart(1);
        copy("/main/large2", "/main/large4");
        delete("/main/large2");

        emptyHandoffPool();

        assertAllReadable();
    }

    enum Moment {
        DURING_THE_OUTAGE,
        BEFORE_THE_MOVE,
        AFTER_THE_MOVE
    }

    @ParameterizedTest
    @EnumSource
    void aRebuildOfTheIndexKeepsTheChangesOfAnOutage(Moment loss) {
        start(3);
        enableVersioning();
        List<String> doomed = new ArrayList<>(List.of(put("/main/large", LARGE), put("/main/small", SMALL)));
        put("/main/hidden", LARGE);
        put("/main/public", LARGE);
        awaitPacks();
        stop(1);
        doomed.addAll(List.of(put("/main/large", LARGE), put("/main/small", SMALL)));
        put("/main/large", LARGE);
        put("/main/small", SMALL);
        awaitPacks();
        doomed.forEach(this::delete);
        send("DELETE", "/main/hidden");
        send("PUT", "/main/public?acl", "x-amz-acl", "public-read");
        awaitPacks();
        Bytes listing = send("GET", "/main?versions").body();
        if (loss == Moment.DURING_THE_OUTAGE) {
            loseIndex();
            assertThat(failureOf(rebuildIndex())).isInstanceOf(StoreException.Unavailable.class);
        }
        restart(1);
        if (loss == Moment.AFTER_THE_MOVE) {
            emptyHandoffPool();
        }
        if (loss != Moment.DURING_THE_OUTAGE) {
            loseIndex();
        }

        assertThat(await(rebuildIndex())).doesNotContain("doubtful");

        emptyHandoffPool();
        assertThat(send("GET", "/main?versions").body().utf8()).isEqualTo(listing.utf8());
        assertThat(await(gateway.client().getAnonymously("/main/public")).status())
                .isEqualTo(200);
        assertAllReadable();
    }

    @Test
    void bucketsComeAndGoDuringAnOutage() {
        start(3);
        put("/main/large", LARGE);
        put("/main/small", SMALL);
        awaitPacks();
        stop(1);
        put("/main/large2", LARGE);
        put("/main/small2", SMALL);
        awaitPacks();
        List.copyOf(stored.keySet()).forEach(this::delete);
        send("DELETE", "/main");
        send("PUT", "/main");
        put("/main/new", LARGE);
        awaitPacks();
        restart(1);

        emptyHandoffPool();

        assertThat(dataIn(S3Pools.DATA)).hasSize(1);
        loseIndex();
        assertThat(await(rebuildIndex())).doesNotContain("doubtful");
        assertThat(send("GET", "/main").body().utf8()).containsOnlyOnce("<Key>");
        assertAllReadable();
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL, LARGE})
    void deletionsFreeTheHandoffPoolDuringTheOutage(int size) {
        start(3);
        put("/main/a", size);
        awaitPacks();
        stop(1);
        put("/main/b", size);
        put("/main/kept", size);
        awaitPacks();
        List<String> before = dataIn(S3Pools.HANDOFF);
        assertThat(before).hasSize(size == SMALL ? 1 : 2);
        List.of("/main/a", "/main/b").forEach(this::delete);

        for (int round = 0; round < 3; round++) {
            awaitPacks();
            // The garbage in the data pool has to wait.
            assertThat(failureOf(layer().storage().garbageCollector().collect(false)))
                    .isInstanceOf(StoreException.Unavailable.class);
            await(maintainPacks());
        }

        assertThat(dataIn(S3Pools.HANDOFF)).hasSize(1).isNotEqualTo(before);
        assertAllReadable();
    }

    @Test
    void withAWitnessAGatewayStartsAndServesBesideEitherOfTwoMachines() {
        start(2);
        put("/main/old", LARGE);
        cluster.monitors().get(0).crash();
        stop(0);
        gateway.crash();
        gateway.host.restart();
        await(gateway.open());
        put("/main/new", LARGE);
        assertAllReadable();

        cluster.monitors().get(0).restart();
        restart(0);
        cluster.monitors().get(1).crash();
        stop(1);

        put("/main/newer", LARGE);
        assertAllReadable();
    }

    @Test
    void anEncryptedUploadInFlightFollowsItsFirstPieceToTheHandoffPool() {
        start(3);
        Bytes data = data(7 << 20);
        var upload = gateway.client().send("PUT", "/main/key", data, "x-amz-server-side-encryption", "AES256");
        while (dataIn(S3Pools.DATA).isEmpty()) {
            simulation.runFor(Duration.ofMillis(1));
        }

        stop(1);

        await(upload).expect(200, "the upload");
        assertThat(dataIn(S3Pools.HANDOFF)).hasSize(2);
        stored.put("/main/key", data);
        assertAllReadable();
    }

    @Test
    void theProbesFailWhileOnlyAMachineRunsThatHasMissedWrites() {
        start(2);
        var probe =
                new ClusterProbe((RadosStore) layer().store(), layer().storage().pools(), "gateway");
        cluster.monitors().get(1).crash();
        stop(1);
        put("/main/key", LARGE);
        assertThat(List.of(await(probe.isReadable()), await(probe.isWritable())))
                .containsOnly(true);

        cluster.monitors().get(0).crash();
        osdsOf(0).forEach(SimOsd::crash);
        cluster.monitors().get(1).restart();
        osdsOf(1).forEach(SimOsd::restart);
        simulation.runFor(Duration.ofSeconds(90));

        assertThat(await(gateway.client().send("GET", "/main/key")).status()).isEqualTo(503);
        assertThat(List.of(await(probe.isReadable()), await(probe.isWritable())))
                .containsOnly(false);

        cluster.monitors().get(0).restart();
        restart(0);
        assertThat(List.of(await(probe.isReadable()), await(probe.isWritable())))
                .containsOnly(true);
        assertAllReadable();
    }

    @Test
    void aMoveIntoAFullPoolLosesNothingAndGoesOnLater() {
        start(3);
        put("/main/old", LARGE);
        stop(1);
        put("/main/large", LARGE);
        put("/main/small", SMALL);
        awaitPacks();
        command("osd pool set-quota", "pool", S3Pools.DATA, "field", "max_bytes", "val", "1");
        restart(1);
        awaitPacks();

        assertThat(failureOf(gateway.newMover(() -> false).emptyHandoffPool())).isInstanceOf(StoreException.Full.class);
        assertAllReadable();
        delete("/main/old");
        await(layer().storage().garbageCollector().collect(true));

        command("osd pool set-quota", "pool", S3Pools.DATA, "field", "max_bytes", "val", "0");
        awaitPacks();
        emptyHandoffPool();
        assertAllReadable();
    }

    @Test
    void anObjectWithoutRoomHoldsNoOtherBack() {
        start(3);
        stop(1);
        put("/main/huge", 8 << 20);
        IntStream.range(0, 8).forEach(i -> put("/main/large" + i, LARGE));
        restart(1);
        var usage = cluster.osds().getFirst().usage();
        command(
                "osd set-full-ratio",
                "ratio",
                1.03 - (double) (usage.availableBytes() - (1 << 20)) / usage.totalBytes());
        simulation.runFor(Duration.ofSeconds(10));
        assertThat(failureOf(gateway.newMover(() -> false).emptyHandoffPool())).hasMessageContaining("main/huge");
        assertThat(names(S3Pools.DATA))
                .filteredOn(name -> !PoolJournal.isPart(name))
                .hasSize(8);
        assertAllReadable();
    }

    @Test
    void aStorageClassWithoutWritesHoldsNoOtherBack() {
        start(3);
        command("osd pool create", "pool", "cold", "pg_num", 1);
        command("osd pool application enable", "pool", "cold", "app", "rgw");
        await(await(PoolMigration.plan(
                        layer().metadata(),
                        layer().storage(),
                        layer().ids(),
                        layer().background(),
                        "GLACIER",
                        "cold",
                        _ -> {}))
                .run(Duration.ZERO));
        stop(1);
        put("/main/warm", LARGE);
        restart(1);
        command("osd pool set", "pool", "cold", "var", "size", "val", "7");
        command("osd pool set", "pool", "cold", "var", "min_size", "val", "7");
        simulation.runFor(Duration.ofSeconds(10));
        put("/main/cold", LARGE, "x-amz-storage-class", "GLACIER");
        await(gateway.newMover(() -> false).emptyHandoffPool());
        assertThat(names(S3Pools.DATA))
                .filteredOn(name -> !PoolJournal.isPart(name))
                .hasSize(1);
        assertAllReadable();
    }
}
