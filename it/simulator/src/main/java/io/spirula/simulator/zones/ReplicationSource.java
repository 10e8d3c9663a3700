package io.spirula.simulator.zones;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.s3.S3Transport;
import io.spirula.common.s3.S3Transport.Reply;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.replication.ReplicationMark;
import io.spirula.rgw.replication.ReplicationStatus;
import io.spirula.rgw.replication.ReplicationTarget;
import io.spirula.rgw.replication.send.BucketLink;
import io.spirula.rgw.replication.send.ReplicaVerifier;
import io.spirula.rgw.replication.send.ReplicationAgent;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.zones.ReplicationPlan.Rules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The gateways of a replicated bucket, each with its {@link ReplicationAgent}, and their operator's commands. */
final class ReplicationSource {
    static final String BUCKET = "source";

    private static final Duration TIMEOUT = Duration.ofMinutes(12);

    final SimRealm realm;

    /** The zone that sends the bucket. */
    SimZone master;

    private final SimTarget target;
    private final Map<SimZone.GatewayHost, BucketClient> clients = new HashMap<>();

    ReplicationSource(SimRealm realm, SimTarget target) {
        this.realm = realm;
        this.target = target;
        master = realm.zones.getFirst();
        for (SimZone zone : realm.zones) {
            zone.afterStart = this::startAgent;
            zone.gateways.forEach(this::startAgent);
        }
    }

    private void startAgent(SimZone.GatewayHost gateway) {
        GatewayStorageLayer layer = gateway.layer();
        clients.put(gateway, BucketClient.of(layer, gateway.host, gateway, BUCKET));
        new ReplicationAgent(
                        layer.metadata(),
                        layer.storage(),
                        layer.ids(),
                        layer.background(),
                        gateway.host,
                        target.transport(gateway.host),
                        (source, version) -> ServerSideEncryption.ofStored(layer.keys(), source, version))
                .start();
    }

    /** Returns the client of a gateway that is running. */
    BucketClient client(SimZone.GatewayHost gateway) {
        return requireNonNull(clients.get(gateway));
    }

    BucketClient client() {
        return client(master.gateways.getFirst());
    }

    /** Creates the user, the target and the bucket. */
    void install(ReplicationPlan plan) {
        realm.await(master.gateway().users().replace(null, BucketClient.USER));
        storeTarget();
        BucketClient.expect(realm.await(client().create(plan.hasLocks())));
        if (plan.versioning() != Versioning.OFF) {
            BucketClient.expect(realm.await(client().setVersioning(plan.versioning())));
        }
    }

    void storeTarget() {
        NamedDocumentStore settings = master.gateway().settings();
        ReplicationTarget old = realm.await(ReplicationTarget.find(settings, SimTarget.NAME));
        realm.await(ReplicationTarget.replace(settings, SimTarget.NAME, old, target.definition()));
    }

    /** Sends a request to the gateways of the master zone in turn, until one of them has carried it out. */
    void insist(Function<BucketClient, CompletableFuture<Reply>> request) {
        realm.until(
                "a change of the bucket succeeds",
                () -> master.gateways.stream().anyMatch(gateway -> {
                    if (gateway.site == null || gateway.host.isStalled()) {
                        return false;
                    }
                    Reply reply = realm.await(request.apply(client(gateway)));
                    return reply.status() != 503 && BucketClient.expect(reply).status() > 0;
                }));
    }

    /** Starts a comparison, as {@code radosgw-admin bucket replication resync} does. */
    CompletableFuture<?> resync(GatewayStorageLayer gateway) {
        String now = gateway.clock().now().toString();
        return gateway.buckets()
                .find("", BUCKET)
                .thenCompose(bucket -> gateway.buckets()
                        .update(
                                requireNonNull(bucket),
                                found -> found.withDocument(ReplicationConfiguration.RESYNC, now)));
    }

    /** Copies a key from the target with its ids and times, as {@code radosgw-admin bucket import} does. */
    void importKey(String key, boolean asNull) {
        int count = 0;
        for (ObservedVersion version : realm.await(ObservedVersion.readAll(target.client(), key))) {
            BucketClient.Listed listed = version.listed();
            boolean isNull = asNull || listed.id().equals("null");
            Map<String, String> attributes = new TreeMap<>(Map.of(ObjectAttributeNames.IMPORTED, "true"));
            if (!isNull) {
                attributes.put(ObjectAttributeNames.VERSION_ID, listed.id());
            }
            ObservedVersion.Content content = version.content();
            String etag = target.disguise(
                    HexFormat.of().formatHex(Base64.getDecoder().decode(ChecksumAlgorithm.MD5.base64(content.data()))));
            var draft = new NewObjectMetadata(
                    BucketClient.USER.id(),
                    "STANDARD",
                    content.data().size(),
                    Bytes.EMPTY,
                    listed.isMarker()
                            ? Map.of()
                            : Map.of(BucketClient.LABEL, content.label(), "content-type", content.type()),
                    _ -> attributes,
                    listed.isMarker() ? "" : etag,
                    null);
            String order = "%016x%016x"
                    .formatted(Long.MAX_VALUE - 1000 * listed.modified().toEpochMilli() - count++, 0);
            realm.await(master.objects(BUCKET)
                    .importing(new BucketObjects.Origin(order, isNull, listed.isMarker(), listed.modified()))
                    .put(Bytes.of(key), draft, ByteSource.of(content.data()), _ -> {}));
        }
    }

    /** Runs until the status says that the target lacks nothing, except changes of these keys. */
    void awaitStatus(Set<String> blocked, Map<String, KeyLedger> ledgers) {
        long endNanos = realm.simulation.nowNanos() + TIMEOUT.toNanos();
        for (int round = 1; ; round++) {
            ReplicationStatus status = realm.await(ReplicationStatus.count(
                    master.gateway().metadata(),
                    master.gateway().storage(),
                    master.gateway().ids(),
                    master.bucket(BUCKET)));
            List<String> waiting = rows(TableSection.PENDING).stream()
                    .filter(ReplicationMark::isMark)
                    .map(entry -> entry.row().utf8())
                    .filter(key -> !blocked.contains(key))
                    .toList();
            if (status.toString().contains("java.")) {
                throw new SimulationFailure("a task threw: " + status);
            } else if (blocked.isEmpty()
                    ? status.summary().equals("current")
                    : waiting.isEmpty() && !status.isComparing()) {
                return;
            } else if (realm.simulation.nowNanos() > endNanos) {
                throw requireNonNull(
                                ledgers.get(waiting.isEmpty() ? ReplicatedWorkload.SECRET_KEY : waiting.getFirst()))
                        .failure("does not catch up: " + status);
            }
            realm.simulation.runFor(Duration.ofMillis(300L * round));
        }
    }

    /** Returns a section of the bucket's index. */
    List<Table.Entry> rows(TableSection section) {
        Table table = master.gateway().store().table(master.bucket(BUCKET).table());
        List<Table.Entry> all = new ArrayList<>();
        realm.await(AsyncLoop.follow(
                ScanPosition.start(section),
                from -> from.scan(table, 1000).thenApply(page -> {
                    all.addAll(page.entries());
                    return Optional.ofNullable(from.after(page));
                })));
        return all;
    }

    /** Checks that each record of a copy belongs to a version, among the keys that the rules cover. */
    void checkRecords(Map<String, KeyLedger> ledgers, Rules rules) {
        for (Table.Entry record : rows(TableSection.COPY)) {
            String order = record.column().utf8();
            requireNonNull(ledgers.get(record.row().utf8()))
                    .require(
                            !rules.covers(record.row().utf8())
                                    || realm.await(master.objects(BUCKET).hasVersions(record.row(), List.of(order))),
                            () -> "has a record without a version: " + KeyLedger.brief(order));
        }
    }

    /** Returns the findings of {@code radosgw-admin bucket replication verify}. */
    List<ReplicaVerifier.Finding> verify(ReplicaVerifier.Depth depth) {
        S3Transport transport = target.transport(master.gateways.getFirst().host);
        List<ReplicaVerifier.Finding> findings = new ArrayList<>();
        realm.await(BucketLink.open(
                        master.gateway().metadata(),
                        master.gateway().storage(),
                        master.gateway().ids(),
                        master.gateway().background(),
                        master.bucket(BUCKET),
                        transport,
                        (source, version) ->
                                ServerSideEncryption.ofStored(master.gateway().keys(), source, version))
                .thenCompose(link -> ReplicaVerifier.run(link, "", depth, findings::add)));
        return findings;
    }

    /** Starts the gateways of the master zone anew, on another store. */
    void restartOn(MemoryStore store) {
        master.gateways.forEach(SimZone.GatewayHost::crash);
        master.memory = store;
        master.gateways.forEach(SimZone.GatewayHost::start);
        realm.until("all gateways run", master::isServing);
    }
}
