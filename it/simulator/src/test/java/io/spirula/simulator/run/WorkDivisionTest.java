package io.spirula.simulator.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.s3.S3Transport;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.it.support.Tier;
import io.spirula.rgw.auth.Authenticator;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.daemon.GatewaySettings;
import io.spirula.rgw.daemon.PeriodicTasks;
import io.spirula.rgw.iam.CredentialLookup;
import io.spirula.rgw.journal.PoolJournal;
import io.spirula.rgw.lifecycle.LifecycleConfiguration;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.notification.NotificationEventQueue;
import io.spirula.rgw.notification.NotificationRule;
import io.spirula.rgw.notification.Topic;
import io.spirula.rgw.notification.TopicRegistry;
import io.spirula.rgw.repair.DamagedIndexMonitor;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.replication.ReplicationTarget;
import io.spirula.rgw.replication.send.ReplicationAgent;
import io.spirula.rgw.s3.RequestTargetParser;
import io.spirula.rgw.s3.S3Service;
import io.spirula.rgw.s3.S3ServiceOptions;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.sync.OpenZone;
import io.spirula.rgw.sync.SyncLimits;
import io.spirula.simulator.SimHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the periodic tasks of several gateways with the schedule of real ones. */
@Tag(Tier.CI)
class WorkDivisionTest extends GatewayStoreScenario {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofMinutes(20);
    private static final String EXPIRATION = """
            <LifecycleConfiguration><Rule><ID>all</ID><Status>Enabled</Status><Prefix/>
            <Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>""";
    private static final String NOTIFICATION = """
            <NotificationConfiguration><TopicConfiguration><Id>n</Id><Topic>arn:aws:sns:default::events</Topic>
            </TopicConfiguration></NotificationConfiguration>""";

    private final Random random = new Random(1);

    /** A process that serves requests, but runs no periodic tasks. */
    private final Gateway admin = new Gateway();

    private final S3Client s3 = clientOf(admin.layer, admin.host);
    private final S3Client target = clientOf(
            get(GatewayStorageLayer.open(new MemoryStore(), admin.host, random, MINUTE, EncryptionSettings.DEFAULT)),
            admin.host);

    private final List<Worker> workers = new ArrayList<>();
    private final Set<String> keysOfEvents = new TreeSet<>();
    private boolean isEndpointUp = true;

    /** A gateway with all its background work. */
    private final class Worker {
        final Gateway process = new Gateway();
        final GatewayStorageLayer layer = process.layer;
        final DamagedIndexMonitor indexes = new DamagedIndexMonitor(
                layer.metadata(),
                layer.storage(),
                layer.ids(),
                layer.background(),
                layer.storeErrors(),
                layer.store().repair().orElseThrow(),
                process.host);
        final ReplicationAgent replication = new ReplicationAgent(
                layer.metadata(),
                layer.storage(),
                layer.ids(),
                layer.background(),
                process.host,
                (_, call) -> sendToTarget(call),
                (source, version) -> ServerSideEncryption.ofStored(layer.keys(), source, version));

        Worker(boolean hasAllRoles) {
            layer.enableCache();
            var events = new NotificationEventQueue(
                    layer.metadata(), layer.storage(), layer.ids(), layer.background(), (_, key, _) -> receive(key));
            layer.storage().observe(events);
            new PeriodicTasks(
                            layer.metadata(),
                            layer.storage(),
                            layer.keys(),
                            layer.ids(),
                            layer.background(),
                            process.host)
                    .start(settings(hasAllRoles), events);
            indexes.start();
            replication.start();
        }
    }

    private static GatewaySettings settings(boolean hasAllRoles) {
        GatewaySettings usual = GatewaySettings.LOCAL;
        return new GatewaySettings(
                usual.domains(),
                usual.websites(),
                usual.garbageDelay(),
                usual.garbagePeriod(),
                usual.encryption(),
                DAY,
                usual.service(),
                usual.sync(),
                usual.verifyZones(),
                usual.allowedEndpoints(),
                hasAllRoles,
                hasAllRoles,
                usual.maxPutBytes(),
                null,
                usual.packs());
    }

    private S3Client clientOf(GatewayStorageLayer layer, SimHost host) {
        if (get(layer.users().find("anna")) == null) {
            get(layer.users().replace(null, S3Client.USER));
        }
        var authenticator = new Authenticator(new CredentialLookup(layer.users(), layer.keyRing(), layer.ids()), host);
        var addressing = new RequestTargetParser(List.of(), List.of());
        return new S3Client(
                host, random, new S3Service(layer, host, authenticator, addressing, S3ServiceOptions.DEFAULT));
    }

    private CompletableFuture<S3Transport.Reply> sendToTarget(S3Transport.Call call) {
        Headers headers = new Headers().set("host", "s3").set("content-length", String.valueOf(call.length()));
        call.headers().forEach(headers::set);
        String[] parts = (call.target() + "?").split("\\?", -1);
        return target.service()
                .handle(new Request(call.method(), parts[0], parts[1], headers, call.body(), "192.0.2.7", true))
                .thenCompose(response -> ByteAccumulator.all(response.body(), _ -> {})
                        .thenApply(body -> new S3Transport.Reply(
                                response.status(),
                                response.headers().set("content-length", String.valueOf(response.length())),
                                call.method().equals("HEAD") ? Bytes.EMPTY : body)));
    }

    private CompletableFuture<Void> receive(Bytes key) {
        if (!isEndpointUp) {
            return CompletableFuture.failedFuture(new StoreException("the endpoint is down"));
        }
        keysOfEvents.add(key.utf8());
        return CompletableFuture.allOf();
    }

    private void growTo(int count) {
        while (workers.size() < count) {
            workers.add(new Worker(true));
            simulation.runFor(Duration.ofMillis(random.nextInt(3000)));
        }
    }

    private void killAllBut(int count) {
        while (workers.size() > count) {
            workers.removeFirst().process.host.crash();
        }
    }

    private List<String> createBuckets(String prefix, int count) {
        List<String> names = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
        names.forEach(name -> get(s3.send("PUT", "/" + name)).expect(200, "a bucket's creation"));
        return names;
    }

    private Bucket bucket(String name) {
        return requireNonNull(get(admin.layer.buckets().find("", name)));
    }

    private void change(String name, UnaryOperator<Bucket> edit) {
        get(admin.layer.buckets().update(bucket(name), edit));
    }

    private void put(S3Client client, String bucket, String key) {
        get(client.send("PUT", "/" + bucket + "/" + key, Bytes.of("data"))).expect(200, "a PUT");
    }

    private void replicate(List<String> buckets) {
        get(OpenZone.open(admin.layer, admin.host, (_, _, _, _) -> new CompletableFuture<>(), SyncLimits.DEFAULT));
        var server = new ReplicationTarget(
                "offsite", "https://s3", "us-east-1", "anna", "secret", List.of("anna"), "", false, false);
        get(ReplicationTarget.replace(admin.layer.settings(), server.name(), null, server));
        for (String name : buckets) {
            get(target.send("PUT", "/" + name)).expect(200, "a bucket's creation");
            String rules = """
            <ReplicationConfiguration><Role>offsite</Role><Rule><Status>Enabled</Status><Prefix/>
            <Destination><Bucket>arn:aws:s3:::%s</Bucket></Destination></Rule></ReplicationConfiguration>""".formatted(name);
            change(name, old -> ReplicationConfiguration.store(old, rules, admin.host.now()));
        }
    }

    private void notifyOf(List<String> buckets) {
        var topic = new Topic("default", "", "events", "anna", Map.of(Topic.ENDPOINT, "http://events.example/"));
        get(new TopicRegistry(admin.layer.settings()).update(topic.arn(), _ -> topic));
        buckets.forEach(name -> change(name, old -> old.withDocument(NotificationRule.DOCUMENT, NOTIFICATION)));
    }

    private void within(Duration limit, String what, BooleanSupplier condition) {
        long endNanos = simulation.nowNanos() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(simulation.nowNanos()).as("%s within %s", what, limit).isLessThan(endNanos);
            simulation.runFor(Duration.ofSeconds(1));
        }
    }

    private boolean isMissing(S3Client client, String path) {
        return get(client.send("GET", path)).status() == 404;
    }

    /**
     * The RADOS operations of all gateways in a minute.
     *
     * @param onBuckets those on the indexes and the data
     * @param other those on the metadata and the control pool, with the pings of watches
     * @param ofBusiest the most operations of one gateway on the indexes and the data
     */
    private record Load(long onBuckets, long other, long ofBusiest) {}

    private Load idleLoad(int gateways) {
        growTo(gateways);
        simulation.runFor(MINUTE.multipliedBy(2));
        int minutes = 4;
        List<String> onBuckets = new ArrayList<>();
        List<String> other = new ArrayList<>();
        long endNanos = simulation.nowNanos() + MINUTE.multipliedBy(minutes).toNanos();
        cluster.network().observe((from, message) -> {
            if (simulation.nowNanos() < endNanos && message instanceof OsdOp op && from != admin.host) {
                String pool = cluster.osdMap().poolName(op.object().pool());
                (GatewayPools.INDEX.equals(pool) || GatewayPools.DATA.equals(pool) ? onBuckets : other)
                        .add(from.name());
            }
            return true;
        });
        simulation.runFor(MINUTE.multipliedBy(minutes));
        long ofBusiest = workers.stream()
                .mapToLong(worker -> Collections.frequency(onBuckets, worker.process.host.name()))
                .max()
                .orElseThrow();
        return new Load(onBuckets.size() / minutes, other.size() / minutes, ofBusiest / minutes);
    }

    @Test
    void moreGatewaysDoNoMoreWork() {
        List<String> buckets = createBuckets("bucket", 100);
        buckets.subList(0, 10).forEach(name -> put(s3, name, "key"));
        buckets.subList(10, 20)
                .forEach(name -> change(name, old -> old.withDocument(LifecycleConfiguration.DOCUMENT, EXPIRATION)));
        notifyOf(buckets.subList(20, 30));

        Load one = idleLoad(1);
        Load three = idleLoad(3);
        Load ten = idleLoad(10);

        assertThat(List.of(three.onBuckets, ten.onBuckets)).allMatch(ops -> ops < one.onBuckets * 1.1);
        assertThat(ten.ofBusiest).isLessThan(one.onBuckets / 4);
        assertThat(List.of(three.other / 3, ten.other / 10)).allMatch(ops -> ops <= one.other);
        assertThat(workers).allMatch(worker -> worker.layer.backgroundFailures() == 0);
    }

    @Test
    void theIdlePollsOfReplicatedBucketsAreBounded() {
        replicate(createBuckets("bucket", 5));

        Load one = idleLoad(1);
        Load three = idleLoad(3);
        Load ten = idleLoad(10);

        assertThat(List.of(three.onBuckets, ten.onBuckets)).allMatch(ops -> ops < one.onBuckets * 1.5);
        assertThat(workers).allMatch(worker -> worker.replication.statuses().size() == 5);
    }

    @Test
    void replicationGoesOnAfterGatewaysHaveDied() {
        List<String> buckets = createBuckets("bucket", 8);
        replicate(buckets);
        growTo(4);
        simulation.runFor(MINUTE);
        for (int count : List.of(4, 2, 1)) {
            killAllBut(count);
            buckets.forEach(name -> put(s3, name, "key" + count));
            within(
                    Duration.ofSeconds(count == 4 ? 10 : 45),
                    "the copies",
                    () -> buckets.stream().noneMatch(name -> isMissing(target, "/" + name + "/key" + count)));
        }
    }

    /** Loses the indexes of new buckets, and waits until the gateways report all of them. */
    private void assertLossIsFound(String prefix, Runnable disturbance) {
        List<String> buckets = createBuckets(prefix, 20);
        simulation.runFor(MINUTE);
        disturbance.run();
        buckets.forEach(name -> get(
                pool(GatewayPools.INDEX).remove(Bytes.of("table." + bucket(name).table()))));
        within(
                MINUTE,
                "the reports of " + prefix,
                () -> workers.stream()
                        .flatMap(worker -> worker.indexes.damaged().stream())
                        .map(Bucket::name)
                        .toList()
                        .containsAll(buckets));
    }

    @Test
    void everyBucketIsScrubbedWhileGatewaysJoinHangAndDie() {
        growTo(1);
        assertLossIsFound("joined", () -> growTo(4));
        assertLossIsFound("hung", () -> workers.getFirst().process.host.stall(MINUTE.multipliedBy(2)));
        simulation.runFor(MINUTE.multipliedBy(2));
        assertLossIsFound("returned", () -> {});
        assertLossIsFound("alone", () -> killAllBut(1));
    }

    @Test
    void everyBucketIsScrubbedAfterTheRosterIsLost() {
        growTo(3);
        assertLossIsFound(
                "bucket",
                () -> names(pool(CONTROL)).stream()
                        .filter(name -> name.startsWith("workers."))
                        .forEach(name -> get(pool(CONTROL).remove(Bytes.of(name)))));
    }

    @Test
    void gatewaysThatCollectNoGarbageAndApplyNoRulesGetNoShareOfThatWork() {
        garbageDelay = MINUTE;
        List<String> buckets = createBuckets("bucket", 12);
        for (String name : buckets) {
            get(s3.send("PUT", "/" + name + "/key", Bytes.zeros(17 << 10))).expect(200, "a PUT");
            change(name, old -> old.withDocument(LifecycleConfiguration.DOCUMENT, EXPIRATION));
        }
        List<String> deleted = createBuckets("deleted", 6);
        deleted.forEach(name -> get(s3.send("DELETE", "/" + name)).expect(204, "a bucket's deletion"));
        growTo(2);
        workers.add(new Worker(false));
        workers.add(new Worker(false));
        // This gateway's clock is not trusted, so it must leave the lifecycle to the first one.
        workers.get(1).process.host.setClockSkew(Duration.ofDays(30));

        simulation.runFor(DAY.multipliedBy(2).plus(MINUTE.multipliedBy(4)));

        assertThat(buckets).allMatch(name -> isMissing(s3, "/" + name + "/key"));
        assertThat(names(pool(GatewayPools.DATA))).allMatch(PoolJournal::isPart);
        assertThat(names(pool(GatewayPools.INDEX))).hasSameSizeAs(buckets);
    }

    @Test
    void theEventsOfADeadGatewayAreSent() {
        List<String> buckets = createBuckets("bucket", 12);
        notifyOf(buckets);
        growTo(3);
        simulation.runFor(MINUTE);
        isEndpointUp = false;
        S3Client doomed = clientOf(workers.getFirst().layer, workers.getFirst().process.host);
        buckets.forEach(name -> put(doomed, name, name));
        killAllBut(2);
        isEndpointUp = true;

        within(MINUTE.multipliedBy(3), "the events", () -> keysOfEvents.containsAll(buckets));
    }

    @Test
    void theEventsOfANewBucketAreRetriedBeforeItsGatewayHasListedIt() {
        growTo(24);
        simulation.runFor(MINUTE);
        List<String> buckets = createBuckets("bucket", 12);
        notifyOf(buckets);
        isEndpointUp = false;
        S3Client client = clientOf(workers.getFirst().layer, workers.getFirst().process.host);
        buckets.forEach(name -> put(client, name, name));
        isEndpointUp = true;

        within(MINUTE.multipliedBy(2), "the events", () -> keysOfEvents.containsAll(buckets));
    }

    @Test
    void aGatewayLearnsOfTheFullQueuesOfBucketsThatOthersServe() {
        List<String> buckets = createBuckets("bucket", 8);
        notifyOf(buckets);
        growTo(3);
        simulation.runFor(MINUTE);
        S3Client client = clientOf(workers.getFirst().layer, workers.getFirst().process.host);
        for (String name : buckets) { // The state that a retry pass stores, with a lease that keeps further ones away.
            var settings = admin.layer.storage().settings(bucket(name));
            String next = get(settings.find("notification", "next-retry"));
            String lease = admin.host.now().plus(MINUTE.multipliedBy(9)).toString();
            assertThat(get(settings.replace("notification", "next-retry", next, lease)))
                    .isTrue();
            get(settings.replace("notification", "full", null, "all topics"));
            get(client.send("PUT", "/" + name + "/first", Bytes.of("data")));
        }
        simulation.runFor(MINUTE.multipliedBy(3));

        assertThat(buckets)
                .allMatch(name -> get(client.send("PUT", "/" + name + "/second", Bytes.of("data")))
                        .code()
                        .equals("SlowDown"));
    }
}
