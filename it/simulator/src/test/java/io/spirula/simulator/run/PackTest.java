package io.spirula.simulator.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.JsonFormatter;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.librados.WriteOperation;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.BucketCheck;
import io.spirula.rgw.auth.Authenticator;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.iam.CredentialLookup;
import io.spirula.rgw.journal.PoolJournal;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.pack.PackedBodyCache;
import io.spirula.rgw.packer.PackMaintenance;
import io.spirula.rgw.packer.PackSettings;
import io.spirula.rgw.packer.Packer;
import io.spirula.rgw.repair.JournalScrub;
import io.spirula.rgw.s3.RequestTargetParser;
import io.spirula.rgw.s3.S3Service;
import io.spirula.rgw.s3.S3ServiceOptions;
import io.spirula.rgw.scrub.ObjectDataScrub;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import io.spirula.simulator.MonCommandJson;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the packs of small objects on a simulated cluster. */
@Tag(Tier.CI)
class PackTest {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final PackSettings SETTINGS = new PackSettings(
            256 << 10, Duration.ofSeconds(1), 512 << 10, Duration.ofSeconds(100), Duration.ofSeconds(2));
    private static final int SIZE = 4000;

    private final Simulation simulation = new Simulation(1);
    private final SimCluster cluster = new SimCluster(
            simulation, 1, new TreeMap<>(Map.of("osd pool default size", "1", "osd pool default min size", "1")));
    private final Map<String, Bytes> stored = new TreeMap<>();
    private final Random random = new Random(1);
    private int processes;
    private Rados operator;
    private Gateway s3;

    /** A gateway process. It packs only when it is told to. */
    private final class Gateway {
        final SimHost host = new SimHost(simulation, "rgw." + processes++);
        final RoundTripCounter counter = new RoundTripCounter();
        final GatewayStorageLayer layer;
        final S3Client client;
        final PackMaintenance packs;

        Gateway() {
            RadosEnvironment environment = cluster.network().environment(host);
            layer = get(cluster.client(host)
                    .environment(environment)
                    .connectAsync()
                    .thenCompose(rados ->
                            RadosStore.open(rados, environment, RadosStoreSettings.DEFAULT.withShardBytes(64 << 10)))
                    .thenApply(counter::watch)
                    .thenCompose(store -> GatewayStorageLayer.open(
                            store, host, environment.random(), Duration.ofHours(2), EncryptionSettings.DEFAULT)));
            var authenticator =
                    new Authenticator(new CredentialLookup(layer.users(), layer.keyRing(), layer.ids()), host);
            client = new S3Client(
                    host,
                    random,
                    new S3Service(
                            layer,
                            host,
                            authenticator,
                            new RequestTargetParser(List.of(), List.of()),
                            S3ServiceOptions.DEFAULT));
            packs = new PackMaintenance(layer.buckets(), layer.storage(), layer.ids(), SETTINGS);
        }

        /** Freezes the gateway after some calls of its store. Returns false if it has finished before. */
        boolean freezesDuringMaintenance(int calls, Duration time) {
            int before = counter.calls();
            CompletableFuture<Void> task = packs.runAllNow();
            simulation.runUntil(() -> task.isDone() || counter.calls() - before >= calls, PATIENCE);
            host.stall(time);
            return !task.isDone();
        }
    }

    @BeforeEach
    void createBucket() {
        assertThat(simulation.runUntil(cluster::isClean, PATIENCE)).isTrue();
        operator = get(cluster.connect(new SimHost(simulation, "client.operator")));
        get(GatewayWorkload.createPools(operator));
        s3 = new Gateway();
        get(s3.layer.users().replace(null, S3Client.USER));
        ok("PUT", "/bkt", "");
    }

    private <T> T get(CompletableFuture<T> future) {
        assertThat(simulation.runUntil(future::isDone, PATIENCE)).isTrue();
        return future.join();
    }

    private S3Client.BufferedResponse ok(String method, String target, String body, String... headers) {
        var answer = get(s3.client.send(method, target, Bytes.of(body), headers));
        assertThat(answer.status()).as("%s %s: %s", method, target, answer).isLessThan(300);
        return answer;
    }

    private Bytes data(int size) {
        byte[] data = new byte[size];
        random.nextBytes(data);
        return Bytes.wrap(data);
    }

    private void put(String key, String... headers) {
        stored.put(key, data(key.equals("empty") ? 0 : SIZE));
        get(s3.client.send("PUT", "/bkt/" + key, stored.get(key), headers)).expect(200, "a PUT");
    }

    private void delete(String key) {
        stored.remove(key);
        ok("DELETE", "/bkt/" + key, "");
    }

    private void putAndPack(int count) {
        IntStream.range(10, 10 + count).forEach(i -> put("key" + i));
        get(s3.packs.runAllNow());
    }

    /** Runs the periodic work after some time. */
    private void maintainAfter(int seconds) {
        simulation.runFor(Duration.ofSeconds(seconds));
        get(s3.layer.storage().garbageCollector().collectKnown());
        get(s3.packs.run());
    }

    private Bucket bucket() {
        return requireNonNull(get(s3.layer.buckets().find("", "bkt")));
    }

    private ObjectVersion find(String key) {
        return requireNonNull(get(s3.layer.storage().objects(bucket()).find(Bytes.of(key), null)));
    }

    private PackSlot slot(String key) {
        return requireNonNull(find(key).content().slot(), key);
    }

    private AsyncIoCtx pool(String name) {
        return get(operator.async().ioCtx(name)).async();
    }

    /** Lists a pool without the journals. */
    private List<Bytes> names(String pool) {
        return get(GatewayWorkload.names(pool(pool), ObjectCursor.START, new ArrayList<>())).stream()
                .filter(name -> !PoolJournal.isPart(name))
                .map(Bytes::of)
                .toList();
    }

    private Bytes contents(String pool) {
        return Bytes.concat(names(pool).stream()
                .map(name -> get(pool(pool).read(name, 0, BlobStore.PIECE_BYTES)))
                .toList());
    }

    private void command(String prefix, Object... arguments) {
        assertThat(get(operator.async().monCommand(MonCommandJson.json(prefix, arguments)))
                        .code())
                .isZero();
    }

    private String check(String... options) {
        Map<String, String> values = new TreeMap<>(Map.of("fix", ""));
        Stream.of(options)
                .forEach(option -> values.put(option.replaceAll("=.*", ""), option.replaceAll("^[^=]*=?", "")));
        io.spirula.common.format.Formatter out = JsonFormatter.compact();
        get(new BucketCheck(
                        s3.layer.metadata(),
                        s3.layer.storage(),
                        s3.layer.ids(),
                        bucket(),
                        new AdminParameters(values),
                        line -> {})
                .run(out));
        return out.toString();
    }

    private String loseAndRebuildIndex() {
        simulation.runFor(Duration.ofSeconds(5)); // The journal has all changes by then.
        names(GatewayPools.INDEX).forEach(name -> get(pool(GatewayPools.INDEX).remove(name)));
        return check();
    }

    private void assertExactlyTheStoredObjects() {
        assertThat(ok("GET", "/bkt", "").xml("ListBucketResult").all("Contents"))
                .extracting(entry -> entry.required("Key"))
                .containsExactlyElementsOf(stored.keySet());
        stored.forEach((key, body) ->
                assertThat(ok("GET", "/bkt/" + key, "").body()).as(key).isEqualTo(body));
    }

    private void deleteAllAndAssertEmptyPool() {
        List.copyOf(stored.keySet()).forEach(this::delete);
        get(s3.packs.runAllNow());
        assertThat(names(GatewayPools.DATA)).isEmpty();
    }

    private int callsOf(Runnable request) {
        int before = s3.counter.calls();
        request.run();
        return s3.counter.calls() - before;
    }

    @Test
    void bodiesLeaveTheIndexInTheBackgroundAndAreReadWithTwoOperations() {
        Packer packer = Packer.start(s3.layer.storage(), s3.layer.ids(), s3.layer.background(), s3.host, SETTINGS);
        assertThat(callsOf(() -> put("first"))).as("a read and a write").isEqualTo(2);
        IntStream.range(0, 99).forEach(i -> put("key" + i));
        simulation.runFor(Duration.ofSeconds(3));

        assertThat(packer.backlogBytes()).isZero();
        assertThat(names(GatewayPools.DATA)).hasSizeBetween(3, 5);
        assertThat(contents(GatewayPools.DATA).size()).isBetween(100 * SIZE, 105 * SIZE);
        assertThat(names(GatewayPools.INDEX).stream()
                        .flatMap(shard ->
                                get(pool(GatewayPools.INDEX).omap(shard, Bytes.EMPTY, 1000))
                                        .entries()
                                        .entrySet()
                                        .stream())
                        .mapToInt(entry ->
                                entry.getKey().size() + entry.getValue().size())
                        .sum())
                .isLessThan(100 * 400);
        assertThat(callsOf(() -> ok("GET", "/bkt/first", ""))).isEqualTo(2);
        assertExactlyTheStoredObjects();
    }

    @Test
    void rangesAndCopiesWorkOnPackedObjects() {
        put("key", "x-amz-server-side-encryption", "AES256");
        get(s3.packs.runAllNow());
        Bytes body = requireNonNull(stored.get("key"));

        assertThat(ok("GET", "/bkt/key", "", "range", "bytes=100-199").body()).isEqualTo(body.slice(100, 100));
        ok("PUT", "/bkt/copy", "", "x-amz-copy-source", "/bkt/key");
        stored.put("copy", body);
        ok(
                "PUT",
                "/bkt/key",
                "",
                "x-amz-copy-source",
                "/bkt/key",
                "x-amz-metadata-directive",
                "REPLACE",
                "x-amz-server-side-encryption",
                "AES256");
        get(s3.packs.runAllNow());

        assertExactlyTheStoredObjects();
        deleteAllAndAssertEmptyPool();
    }

    @ParameterizedTest
    @CsvSource({"100, 10000000, true", "5, 10000000, false", "5, 800000, true"})
    void aFullBatchWaitsForTheDelayOnlyIfItsVersionsAreShortLivedAndTheBacklogIsSmall(
            int keys, long backlogBytes, boolean isPackedAtOnce) {
        Duration delay = Duration.ofSeconds(60);
        var settings =
                new PackSettings(SETTINGS.packBytes(), delay, backlogBytes, SETTINGS.eraseWithin(), SETTINGS.lease());
        Packer packer = Packer.start(s3.layer.storage(), s3.layer.ids(), s3.layer.background(), s3.host, settings);

        for (int i = 0; i < 100; i++) {
            put("key" + i);
            if (i >= keys) {
                delete("key" + (i - keys));
            }
        }
        simulation.runFor(Duration.ofSeconds(2));
        assertThat(packer.backlogVersions() < 100).isEqualTo(isPackedAtOnce);

        simulation.runFor(delay);
        assertThat(packer.backlogVersions()).isZero();
        assertThat(find("key99").content().slot()).isNotNull();
    }

    @Test
    void aHotObjectTakesOneReadAndIsNeverStale() {
        Gateway reader = new Gateway();
        reader.layer.enablePackedBodyCache();
        for (int version = 0; version < 2; version++) {
            putAndPack(1);
            int uncached = callsOfGet(reader, "key10");
            assertThat(callsOfGet(reader, "key10")).isEqualTo(uncached - 1);
        }

        delete("key10");
        assertThat(get(reader.client.send("GET", "/bkt/key10", Bytes.EMPTY)).status())
                .isEqualTo(404);
    }

    @Test
    void aFullCacheKeepsItsBodiesUntilTheyExpire() {
        s3.layer.enablePackedBodyCache().setLimit(3 * SIZE / 2);
        putAndPack(2);
        int uncached = callsOfGet(s3, "key10");
        assertThat(Stream.of("key11", "key11", "key10").map(key -> callsOfGet(s3, key)))
                .containsExactly(uncached, uncached, uncached - 1);

        simulation.runFor(PackedBodyCache.LIFETIME);

        assertThat(Stream.of("key11", "key11", "key10").map(key -> callsOfGet(s3, key)))
                .containsExactly(uncached, uncached - 1, uncached);
    }

    @Test
    void aCachedBodyDoesNotHideALostPackFromScrubs() {
        s3.layer.enablePackedBodyCache();
        putAndPack(1);
        ok("GET", "/bkt/key10", "");
        ObjectVersion version = find("key10");

        get(new PackStore(s3.layer.store())
                .remove(requireNonNull(version.content().slot()).pack()));

        assertThatThrownBy(() -> get(s3.layer.storage().objects(bucket()).smallBody(Bytes.of("key10"), version)))
                .hasMessageContaining("damaged or lost");
    }

    /** Checks the contents of an object, and returns the number of the store's calls for that. */
    private int callsOfGet(Gateway gateway, String key) {
        int before = gateway.counter.calls();
        assertThat(get(gateway.client.send("GET", "/bkt/" + key, Bytes.EMPTY)).body())
                .isEqualTo(stored.get(key));
        return gateway.counter.calls() - before;
    }

    @Test
    void aSlowReaderFollowsItsVersionFromTheIndexThroughTwoPacks() {
        put("key");
        ObjectVersion inline = find("key");
        putAndPack(1);
        ObjectVersion packed = find("key");
        delete("key10");
        get(s3.packs.runAllNow());

        assertThat(find("key")).isNotEqualTo(packed);
        for (ObjectVersion stale : List.of(inline, packed)) {
            assertThat(get(s3.layer.storage().objects(bucket()).smallBody(Bytes.of("key"), stale)))
                    .isEqualTo(stored.get("key"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRebuildRestoresTheLastStateOfPackedVersions(boolean compacts) {
        put("empty");
        put("public", "x-amz-acl", "public-read");
        put("secret", "x-amz-server-side-encryption", "AES256");
        putAndPack(30);
        put("key10");
        ok("PUT", "/bkt?versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        get(s3.layer.buckets().update(bucket(), Bucket::withObjectLock));
        put("key11");
        delete("key11");
        put("key11");
        put("hidden");
        delete("hidden");
        get(s3.packs.runAllNow());
        ok("PUT", "/bkt/public?acl", "", "x-amz-acl", "private");
        ok("PUT", "/bkt/key12?legal-hold", "<LegalHold><Status>ON</Status></LegalHold>");
        delete("key13");
        stored.remove("key14");
        delete("key14?versionId=null");
        if (compacts) {
            get(s3.packs.runAllNow());
        }
        String versions = ok("GET", "/bkt?versions", "").body().utf8();

        assertThat(loseAndRebuildIndex()).doesNotContain("doubtful");

        assertThat(ok("GET", "/bkt?versions", "").body().utf8()).isEqualTo(versions);
        assertExactlyTheStoredObjects();
        assertThat(get(s3.client.getAnonymously("/bkt/public")).status()).isEqualTo(403);
        assertThat(get(s3.client.send("DELETE", "/bkt/key12?versionId=null")).status())
                .isEqualTo(403);
    }

    @Test
    void aRebuildHasNoDoubtsWhereverACompactionHasDied() {
        boolean wasInterrupted = true;
        for (int calls = 1; wasInterrupted; calls++) {
            put("public", "x-amz-acl", "public-read");
            putAndPack(3);
            delete("key10");
            Gateway other = new Gateway();
            wasInterrupted = other.freezesDuringMaintenance(calls, PATIENCE);
            simulation.runFor(Duration.ofMillis(100));
            other.host.crash();
            delete("key11");
            ok("PUT", "/bkt/public?acl", "", "x-amz-acl", "private");

            assertThat(loseAndRebuildIndex()).as("after %d calls", calls).doesNotContain("doubtful");
            assertExactlyTheStoredObjects();
            get(s3.packs.runAllNow());
            assertThat(loseAndRebuildIndex()).doesNotContain("doubtful");
            assertThat(find("public").acl()).isEqualTo(find("key12").acl());
            assertExactlyTheStoredObjects();
            deleteAllAndAssertEmptyPool();
        }
    }

    @Test
    void aPausedPackerHarmsNothingWhenItResumes() {
        boolean wasInterrupted = true;
        for (int calls = 1; wasInterrupted; calls++) {
            List.of("deleted", "replaced", "toggled").forEach(this::put);
            Gateway other = new Gateway();
            wasInterrupted = other.freezesDuringMaintenance(calls, Duration.ofSeconds(2));
            delete("deleted");
            put("replaced");
            ok("PUT", "/bkt/toggled?acl", "", "x-amz-acl", "public-read");
            get(s3.packs.runAllNow());
            ok("PUT", "/bkt/toggled?acl", "", "x-amz-acl", "private");
            simulation.runFor(Duration.ofSeconds(3));
            other.host.crash();

            assertExactlyTheStoredObjects();
            assertThat(loseAndRebuildIndex()).as("after %d calls", calls).doesNotContain("doubtful");
            assertExactlyTheStoredObjects();
            deleteAllAndAssertEmptyPool();
        }
    }

    @Test
    void aSparsePackIsCompactedAtOnceAndAnyOtherWithinTheStatedTime() {
        putAndPack(40);
        IntStream.range(10, 22).forEach(i -> delete("key" + i));
        maintainAfter(10);
        assertThat(contents(GatewayPools.DATA).size()).isLessThan(30 * SIZE);

        String erased = requireNonNull(stored.get("key30")).hex();
        delete("key30");
        maintainAfter(10);
        assertThat(contents(GatewayPools.DATA).hex()).contains(erased);
        maintainAfter(100);

        assertThat(contents(GatewayPools.DATA).hex()).doesNotContain(erased);
        assertExactlyTheStoredObjects();
    }

    @Test
    void theSmallPacksOfRareUploadsAreMerged() {
        Packer.start(s3.layer.storage(), s3.layer.ids(), s3.layer.background(), s3.host, SETTINGS);
        for (int i = 0; i < 5; i++) {
            put("key" + i);
            simulation.runFor(Duration.ofSeconds(2));
        }
        assertThat(names(GatewayPools.DATA)).hasSize(5);

        maintainAfter(20);

        assertThat(names(GatewayPools.DATA)).hasSize(1);
        assertExactlyTheStoredObjects();
    }

    @Test
    void deletionsFreeSpaceInAFullPool() {
        putAndPack(40);
        command("osd pool set-quota", "pool", GatewayPools.DATA, "field", "max_bytes", "val", "1000");
        simulation.runFor(Duration.ofSeconds(30));
        BlobAddress pack = slot("key49").pack();

        IntStream.range(10, 30).forEach(i -> delete("key" + i));
        simulation.runFor(Duration.ofSeconds(10));
        get(s3.packs.run()); // It does not wait for the next collection of garbage.

        assertThat(slot("key49").pack())
                .as("the pack, which only a full pool keeps")
                .isEqualTo(pack);
        assertThat(contents(GatewayPools.DATA).size()).isLessThan(22 * SIZE);
        assertExactlyTheStoredObjects();
        // The journal lacks the deletions, so the versions whose slots are gone are reported.
        assertThat(loseAndRebuildIndex()).contains("\"num_doubtful_objects\":20");
        assertExactlyTheStoredObjects();
        deleteAllAndAssertEmptyPool();
    }

    @Test
    void aPoolThatBecomesFullGetsTheSpaceOfEarlierDeletions() {
        PackMaintenance packs = new PackMaintenance(s3.layer.buckets(), s3.layer.storage(), s3.layer.ids());
        putAndPack(40);
        IntStream.range(10, 18).forEach(i -> delete("key" + i));
        simulation.runFor(Duration.ofSeconds(70));
        get(s3.layer.storage().garbageCollector().collectKnown());
        get(packs.run());
        get(packs.run());
        int before = contents(GatewayPools.DATA).size();
        assertThat(before).isGreaterThan(40 * SIZE);

        command("osd pool set-quota", "pool", GatewayPools.DATA, "field", "max_bytes", "val", "1000");
        simulation.runFor(Duration.ofSeconds(30));
        get(packs.run());

        assertThat(contents(GatewayPools.DATA).size()).isLessThanOrEqualTo(before - 8 * SIZE);
        assertExactlyTheStoredObjects();
    }

    @Test
    void anAdministratorsStoreTouchesOnlyThePoolsOfTheGateway() {
        for (String pool : List.of("disks", "bare", "named", "cold")) {
            command("osd pool create", "pool", pool, "pg_num", 1);
        }
        command("osd pool application enable", "pool", "disks", "app", "rbd");
        command("osd pool application enable", "pool", "cold", "app", "rgw");
        SimHost host = new SimHost(simulation, "admin");
        RadosEnvironment environment = cluster.network().environment(host);
        RadosStore store = get(cluster.client(host)
                .environment(environment)
                .connectAsync()
                .thenCompose(rados -> RadosStore.open(rados, environment, RadosStoreSettings.DEFAULT)));
        store.refuseForeignPools("named");
        Function<String, CompletableFuture<Void>> remove =
                pool -> store.blobs(StorageClassPlacement.placeOfPool(pool)).remove("blob", 0, 1);

        List.of("cold", "named", GatewayPools.DATA).forEach(pool -> get(remove.apply(pool)));
        for (String pool : List.of("disks", "bare")) {
            assertThatThrownBy(() -> get(remove.apply(pool)))
                    .hasMessageContaining("ceph osd pool application enable " + pool + " rgw");
        }
    }

    private void defineColdClass() {
        get(s3.layer.settings().replace(GatewayMetadata.GLOBAL, StorageClassPlacement.SETTING + "COLD", null, "cold"));
        s3 = new Gateway();
    }

    @Test
    void uploadsSlowDownWhileTheirPoolIsUnavailable() {
        defineColdClass();
        Packer packer = Packer.start(s3.layer.storage(), s3.layer.ids(), s3.layer.background(), s3.host, SETTINGS);
        while (packer.hasRoom("COLD")) {
            put("key" + stored.size(), "x-amz-storage-class", "COLD");
            assertThat(stored.size() * (long) SIZE).isLessThan(SETTINGS.backlogBytes());
        }

        assertThat(get(s3.client.send("PUT", "/bkt/late", data(1), "x-amz-storage-class", "COLD"))
                        .code())
                .isEqualTo("SlowDown");
        put("of-another-class");
        delete("key0");
        simulation.runFor(Duration.ofSeconds(30));
        assertThat(packer.overdueBacklogs("")).singleElement().asString().contains("pool cold", "held back");

        command("osd pool create", "pool", "cold", "pg_num", 1);
        put("late", "x-amz-storage-class", "COLD");
        simulation.runFor(Duration.ofSeconds(10));
        assertThat(packer.backlogVersions()).isZero();
        assertExactlyTheStoredObjects();
    }

    @Test
    void aTransitionTakesAPackedObjectToThePoolOfItsClass() {
        command("osd pool create", "pool", "cold", "pg_num", 1);
        defineColdClass();
        put("key");
        ObjectVersion beforePacking = find("key");
        putAndPack(20);

        get(s3.layer.storage().objects(bucket()).transition(Bytes.of("key"), beforePacking, "COLD"));
        maintainAfter(10);

        assertThat(contents("cold").size()).isBetween(SIZE, 2 * SIZE);
        assertThat(loseAndRebuildIndex()).doesNotContain("doubtful");
        assertThat(find("key").storageClass()).isEqualTo("COLD");
        assertExactlyTheStoredObjects();
    }

    @Test
    void damageCostsOnlyTheObjectsInItsRange() {
        putAndPack(20);
        get(pool(GatewayPools.DATA)
                .operate(
                        names(GatewayPools.DATA).getFirst(),
                        new WriteOperation().write(0, data(slot("key11").offset() + 100))));

        loseAndRebuildIndex();
        delete("key20");
        get(s3.packs.runAllNow());

        List<String> report = new ArrayList<>();
        get(ObjectDataScrub.now(s3.layer.storage(), bucket(), report::add));
        assertThat(report).hasSize(2).allMatch(line -> line.matches(".*'key1[01]'.*is damaged.*"));
        assertThat(get(s3.client.send("GET", "/bkt/key11")).status()).isEqualTo(503);
        List.of("key10", "key11").forEach(this::delete);
        assertExactlyTheStoredObjects();
        deleteAllAndAssertEmptyPool();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void compactionKeepsAnObjectWhoseEntryIsLost(boolean duringAMove) {
        putAndPack(4);
        if (duringAMove) {
            delete("key13");
            Gateway other = new Gateway();
            CompletableFuture<Void> compaction = other.packs.runAllNow();
            while (names(GatewayPools.DATA).size() == 1) {
                int calls = other.counter.calls();
                assertThat(simulation.runUntil(() -> other.counter.calls() > calls, PATIENCE))
                        .isTrue();
                other.host.stall(Duration.ofMillis(500));
                simulation.runFor(Duration.ofMillis(100));
            }
            other.host.crash();
            assertThat(compaction).isNotDone();
        }
        get(s3.layer
                .store()
                .table(bucket().table())
                .commit(new RowCompareAndSet(Bytes.of("key12")).remove(BucketIndexEntry.CELL)));
        delete("key10");
        get(s3.packs.runAllNow());

        assertThat(check()).contains("missing_in_index", "\"num_doubtful_objects\":1");
        get(s3.packs.runAllNow());
        check("doubtful=restore");

        assertExactlyTheStoredObjects();
        deleteAllAndAssertEmptyPool();
    }

    @Test
    void theFirstCheckpointMarksTheUnpackedVersionsOfOlderReleases() {
        IntStream.range(0, 50).forEach(i -> put("key" + i));
        Table index = s3.layer.storage().index(bucket());
        get(ScanPosition.start(TableSection.PACK_NOTE).scan(index, 1000))
                .entries()
                .forEach(mark -> get(index.commit(new RowCompareAndSet(mark.row())
                        .remove(new CellAddress(TableSection.PACK_NOTE, mark.column())))));
        maintainAfter(10);
        assertThat(names(GatewayPools.DATA)).isEmpty();

        get(new JournalScrub(s3.layer.metadata(), s3.layer.storage(), s3.layer.ids()).run());
        maintainAfter(10);

        assertThat(stored.keySet()).noneMatch(key -> find(key).isUnpacked());
        assertThat(loseAndRebuildIndex()).doesNotContain("doubtful");
        assertExactlyTheStoredObjects();
    }

    @Test
    void theGarbageCollectorRemovesThePacksOfADeletedBucket() {
        putAndPack(60);
        List.copyOf(stored.keySet()).forEach(this::delete);
        ok("DELETE", "/bkt", "");

        get(s3.layer.storage().garbageCollector().collect(false));

        assertThat(get(pool(GatewayPools.DATA).list(ObjectCursor.START, 10)).objects())
                .isEmpty();
        assertThat(names(GatewayPools.INDEX)).isEmpty();
    }

    @Test
    void intactObjectsAreRescuedFromAPackWithoutADirectory() {
        putAndPack(20);
        get(pool(GatewayPools.DATA)
                .operate(
                        names(GatewayPools.DATA).getFirst(),
                        new WriteOperation()
                                .write(0, data(10))
                                .truncate(slot("key29").offset())));

        assertThat(get(s3.packs.rescue(bucket()))).isEqualTo(19);

        delete("key29");
        loseAndRebuildIndex();
        assertExactlyTheStoredObjects();
    }

    private List<PackTask> queue() {
        return get(PackTask.FIRST.scan(s3.layer.storage().index(bucket()), 1000)).entries().stream()
                .map(PackTask::of)
                .toList();
    }

    @Test
    void theRetriesForAnUnavailablePoolDoNotGrowWithItsBacklog() {
        defineColdClass();
        Packer packer = Packer.start(s3.layer.storage(), s3.layer.ids(), s3.layer.background(), s3.host, SETTINGS);
        for (int i = 0; i < 10; i++) {
            put("key" + i, "x-amz-storage-class", "COLD");
            simulation.runFor(Duration.ofMillis(1200));
        }
        int before = queue().size();

        simulation.runFor(Duration.ofSeconds(20));

        assertThat(queue().size() - before).isBetween(1, 5);
        command("osd pool create", "pool", "cold", "pg_num", 1);
        simulation.runFor(Duration.ofSeconds(15));
        assertThat(packer.backlogVersions()).isZero();
    }

    @Test
    void aTransitionToAFullPoolDoesNotKeepDeletedNeighbours() {
        command("osd pool create", "pool", "cold", "pg_num", 1);
        get(pool("cold").writeFull(Bytes.of("filler"), data(SIZE)));
        command("osd pool set-quota", "pool", "cold", "field", "max_bytes", "val", "1000");
        defineColdClass();
        putAndPack(20);
        simulation.runFor(Duration.ofSeconds(30));
        get(s3.layer.storage().objects(bucket()).transition(Bytes.of("key10"), find("key10"), "COLD"));
        String erased = requireNonNull(stored.get("key11")).hex();
        delete("key11");

        for (int seconds : List.of(10, 100)) {
            assertThatThrownBy(() -> maintainAfter(seconds)).hasMessageContaining("the pool 'cold' is full");
        }

        assertThat(contents(GatewayPools.DATA).hex().contains(erased)).isFalse();
        assertExactlyTheStoredObjects();
    }

    @Test
    void packsWithMuchMetadataAreNotAllInMemoryAtOnce() {
        Packer.start(s3.layer.storage(), s3.layer.ids(), s3.layer.background(), s3.host, SETTINGS);
        for (int i = 0; i < 8; i++) {
            put("key" + i);
            simulation.runFor(Duration.ofMillis(1500));
        }
        names(GatewayPools.DATA)
                .forEach(pack -> get(pool(GatewayPools.DATA)
                        .operate(pack, new WriteOperation().setXattr("0.padding", data(SETTINGS.packBytes())))));

        maintainAfter(20);

        assertThat(names(GatewayPools.DATA))
                .as("a new pack for each group of four")
                .hasSize(2);
        assertExactlyTheStoredObjects();
    }
}
