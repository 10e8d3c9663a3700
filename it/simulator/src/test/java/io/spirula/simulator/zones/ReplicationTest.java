package io.spirula.simulator.zones;

import static io.spirula.simulator.zones.MultisiteWorkload.PLAIN;
import static io.spirula.simulator.zones.MultisiteWorkload.VERSIONED;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.it.support.Tier;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.keyring.KeyPurpose;
import io.spirula.rgw.lifecycle.LifecycleConfiguration;
import io.spirula.rgw.lifecycle.LifecycleWorker;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.sync.MultisiteAgent;
import io.spirula.rgw.sync.OpenZone;
import io.spirula.rgw.sync.SyncLimits;
import io.spirula.rgw.sync.SyncVerifier;
import io.spirula.rgw.sync.ZoneTransport;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.SyncBacklog;
import io.spirula.rgw.zone.SyncPolicy;
import io.spirula.rgw.zone.SyncStatus;
import io.spirula.rgw.zone.ZoneConfigStore;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests single situations of two zones on a link of 20 Mbit/s with a round trip of 100 ms, in virtual time. */
@Tag(Tier.CI)
class ReplicationTest {
    private final Simulation simulation = new Simulation(1);
    private final SimRealm realm = new SimRealm(simulation, 2, 1, false);
    private final MultisiteWorkload clients = new MultisiteWorkload(simulation.newRandom());
    private final SimZone a = realm.zones.getFirst();
    private final SimZone b = realm.zones.getLast();

    ReplicationTest() {
        realm.await(MultisiteWorkload.createBuckets(a.gateway()));
        realm.found();
        realm.untilCaughtUp();
    }

    private ObjectVersion put(SimZone zone, String bucket, String key, int size) {
        return realm.await(clients.put(zone.objects(bucket), Bytes.of(key), clients.data(size)));
    }

    private boolean has(SimZone zone, String bucket, String key) {
        return realm.await(zone.objects(bucket).find(Bytes.of(key), null)) != null;
    }

    private void pass(int seconds) {
        simulation.runFor(Duration.ofSeconds(seconds));
    }

    private void cut(boolean isCut) {
        realm.links.values().forEach(link -> link.isCut = isCut);
    }

    private static SyncStatus.PeerZoneSyncStatus peer(SimZone zone) {
        return requireNonNull(zone.site().status()).peers().getFirst();
    }

    private void assertEqualZones() {
        realm.untilCaughtUp();
        assertThat(ZoneContents.read(realm, a, clients).difference(ZoneContents.read(realm, b, clients)))
                .isEmpty();
    }

    /** Returns the seconds until zone b has a number of objects. */
    private double secondsUntilArrived(int objects) {
        BucketObjects there = b.objects(PLAIN);
        long start = simulation.nowNanos();
        realm.until("all objects arrive", () -> realm.await(there.usage()).objects() == objects);
        return (simulation.nowNanos() - start) / 1e9;
    }

    @Test
    void importedVersionsAreReplicatedAndChangedByTheIdsOfTheirSource() {
        Bytes data = clients.data(20_000);
        Bytes key = Bytes.of("key");
        BucketObjects here = a.objects(MultisiteWorkload.VERSIONED);
        BucketObjects there = b.objects(MultisiteWorkload.VERSIONED);
        realm.await(clients.put(there, key, data));
        for (int age = 1; age <= 3; age++) {
            var origin = new BucketObjects.Origin("7fff%028x".formatted(age), false, false, Instant.EPOCH);
            var attributes = Map.of(ObjectAttributeNames.IMPORTED, "", ObjectAttributeNames.VERSION_ID, "id-" + age);
            var draft = new NewObjectMetadata("anna", "STANDARD", data.size(), Bytes.EMPTY, Map.of(), () -> attributes);
            realm.await(here.importing(origin).put(key, draft, ByteSource.of(data), _ -> {}));
        }
        assertEqualZones();
        realm.await(there.delete(key, "id-2", "anna", _ -> {}));
        ObjectVersion edited = realm.await(
                here.update(key, "id-3", old -> old.withAttribute(ObjectAttributeNames.IMPORTED, "changed")));
        assertEqualZones();
        assertThat(realm.await(here.find(key, "id-2"))).isNull();
        assertThat(requireNonNull(realm.await(there.find(key, "id-3"))).attributes())
                .isEqualTo(edited.attributes());
    }

    @Test
    void aChangeArrivesWithinHalfASecond() {
        put(b, PLAIN, "key", 100);
        simulation.runFor(Duration.ofMillis(500));
        assertThat(has(a, PLAIN, "key")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"4096, 8", "4096, 200", "1100000, 21", "27000000, 45"})
    void aZoneThatWasAwayCatchesUpAtTheLinksSpeed(int size, int seconds) {
        int count = 27_000_000 / size;
        cut(true);
        BucketObjects objects = a.objects(PLAIN);
        realm.await(AsyncLoop.each(
                IntStream.range(0, count).boxed().toList(),
                50,
                i -> clients.put(objects, Bytes.of("key" + i), clients.data(size))));
        pass(seconds);
        if (seconds == 200) {
            assertThat(peer(a).problem()).isEqualTo("cannot call http://b-0: no answer in time");
            assertThat(peer(a).backlog().changes()).isEqualTo(count);
            assertThat(peer(a).backlog().behindSeconds()).isBetween(190L, 210L);
        }
        cut(false);

        double share = (double) count * size / secondsUntilArrived(count) / SimZoneLink.USUAL_BYTES_PER_SECOND;
        assertThat(share).isGreaterThan(0.88);
    }

    @Test
    void aSlowLinkThatFlapsIsNotFloodedWithRepetitions() {
        SimZoneLink link = realm.link(a, b);
        link.quickBytes = 1_000_000;
        long before = link.bytes;
        put(a, PLAIN, "large", 4_000_000);
        for (int flaps = 0; flaps < 4; flaps++) {
            pass(22);
            cut(true);
            pass(8);
            cut(false);
        }

        assertThat((link.bytes - before) / 4_000_000).isEqualTo(2);
        link.quickBytes = Integer.MAX_VALUE;
        assertEqualZones();
    }

    @Test
    void aSlowZoneIsReportedAndGetsEverything() {
        realm.links.values().forEach(link -> link.delay = Duration.ofSeconds(4));
        IntStream.range(0, 20).forEach(i -> put(a, PLAIN, "key" + i, 100_000));
        pass(30);

        assertThat(peer(a).delay()).isEqualTo("a small call takes 8 s: the link is full, or that zone is slow");
        assertThat(realm.await(b.objects(PLAIN).usage()).objects()).isEqualTo(20);
    }

    @Test
    void aZoneThatAnswersWithErrorsIsReportedAndGetsWhatPasses() {
        realm.link(a, b).refusedPercent = 100;
        IntStream.range(0, 50).forEach(i -> put(a, PLAIN, "key" + i, 100_000));
        put(b, PLAIN, "back", 10);
        pass(10);
        assertThat(peer(a).problem()).isEqualTo("cannot call http://b-0: status 503, try again later");
        assertThat(has(a, PLAIN, "back")).isTrue();

        realm.link(a, b).refusedPercent = 50;
        pass(60);
        assertThat(realm.await(b.objects(PLAIN).usage()).objects()).isEqualTo(51);
    }

    @Test
    void aMarkOfAVersionThatIsGoneIsDropped() {
        cut(true);
        pass(30);
        put(a, PLAIN, "gone", 0);
        put(a, PLAIN, "whole", 10);
        Table table = a.gateway().store().table(a.bucket(PLAIN).table());
        realm.await(table.commit(new RowCompareAndSet(Bytes.of("gone"))
                .remove(BucketIndexEntry.CELL)
                .add("objects", -1)));
        assertThat(realm.await(a.site().audit().waiting(a.bucket(PLAIN), Bytes.of("g"), 10)))
                .extracting(mark -> mark.key().utf8())
                .containsExactly("gone");
        cut(false);

        assertEqualZones();
        assertThat(has(b, PLAIN, "whole")).isTrue();
    }

    @Test
    void aCheckpointWaitsForTheOtherZonesChanges() {
        put(a, PLAIN, "large", 9_000_000);
        Duration pause = Duration.ofMillis(100);

        assertThat(realm.await(b.site().audit().catchUp(b.bucket(PLAIN), "a", pause, pause)))
                .isFalse();
        assertThat(realm.await(b.site().audit().catchUp(b.bucket(PLAIN), "a", pause, Duration.ofMinutes(1))))
                .isTrue();
        assertThat(has(b, PLAIN, "large")).isTrue();
    }

    @Test
    void theLimitOfTheBandwidthHolds() {
        a.limits = new SyncLimits(2, 500_000);
        a.gateways.getFirst().crash();
        a.start();
        cut(true);
        IntStream.range(0, 100).forEach(i -> put(a, PLAIN, "key" + i, 100_000));
        pass(60);
        cut(false);
        pass(10);
        assertThat(peer(a).delay()).isEqualTo("rgw_sync_max_bytes_per_sec holds the changes back");
        assertThat(10 + secondsUntilArrived(100)).isBetween(16.0, 30.0);
    }

    @Test
    void aLargeObjectContinuesWhereItWasWhenBothGatewaysDied() {
        long before = realm.link(a, b).bytes;
        realm.await(clients.upload(
                a.objects(PLAIN), Bytes.of("large"), List.of(clients.data(15_000_000), clients.data(15_000_000))));
        realm.until("most of it is sent", () -> realm.link(a, b).bytes > before + 20_000_000);
        realm.zones.forEach(zone -> zone.gateways.getFirst().crash());
        realm.zones.forEach(SimZone::start);
        assertEqualZones();
        assertThat(realm.link(a, b).bytes - before).isLessThan(36_000_000);
    }

    @Test
    void aWriteAfterADeletionWinsAlthoughItsClockIsSlow() {
        a.clockAhead = Duration.ofHours(3);
        put(a, PLAIN, "key", 10);
        realm.await(a.objects(PLAIN).delete(Bytes.of("key"), null, "anna", version -> {}));
        pass(10);
        put(b, PLAIN, "key", 10);
        assertEqualZones();
        assertThat(has(a, PLAIN, "key")).isTrue();
        assertThat(peer(b).clockAheadMs()).isBetween(10_799_000L, 10_801_000L);
    }

    @Test
    void anOldKeyIsReportedAndCanBeReplaced() {
        realm.await(a.gateway()
                .users()
                .replace(SimRealm.SYSTEM, SimRealm.SYSTEM.withKey(new User.AccessKey("sync-key", "new", "", true))));
        realm.await(
                a.site().store().put(ZoneConfigStore.SELF, new RealmMembership.ZoneIdentity("a", "sync-key", "new")));
        put(b, PLAIN, "key", 10);
        pass(10);
        assertThat(peer(b).problem())
                .startsWith("cannot call http://a-0: status 403, no system user there has this key");
        realm.await(
                b.site().store().put(ZoneConfigStore.SELF, new RealmMembership.ZoneIdentity("b", "sync-key", "new")));
        assertEqualZones();
    }

    @Test
    void aRealmOfAnotherNameIsNotPulled() {
        RealmMembership.ZoneIdentity key = b.site().membership().self();
        assertThatThrownBy(() -> realm.await(b.site().periods().pull(List.of("http://a-0"), "mars", key, false)))
                .hasMessageContaining("realm is realm, not mars");
        realm.await(b.site().periods().pull(List.of("http://a-0"), "realm", key, false));
    }

    @Test
    void theKeyOfAnOrdinaryUserIsRefused() {
        realm.await(a.gateway()
                .users()
                .replace(null, new User("anna", "Anna").withKey(new User.AccessKey("anna", "secret", "", true))));
        assertThatThrownBy(() -> realm.await(b.site()
                        .periods()
                        .pull("http://a-0", new RealmMembership.ZoneIdentity("b", "anna", "secret"), false)))
                .hasMessageContaining("status 403");
    }

    @Test
    void aFullZoneIsReportedAndGoesOnSending() {
        cut(true);
        put(b, PLAIN, "from b", 10);
        put(a, PLAIN, "from a", 10);
        b.isFull = true;
        cut(false);
        pass(60);
        assertThat(has(a, PLAIN, "from b")).isTrue();
        assertThat(peer(a).backlog().buckets().getFirst().problem())
                .isEqualTo("from a: the other zone cannot store it: the pool is full");
        b.isFull = false;
        assertEqualZones();
    }

    @Test
    void anObjectWhoseDataIsGoneHoldsUpNoOtherOne() {
        cut(true);
        pass(30);
        BlobRef blob = requireNonNull(put(a, PLAIN, "damaged", 50_000).content().blob());
        realm.await(a.gateway().store().blobs(blob.place()).remove(blob.id(), 0, 1));
        put(a, PLAIN, "whole", 50_000);
        cut(false);
        pass(60);
        assertThat(has(b, PLAIN, "whole")).isTrue();
        assertThat(peer(a).backlog().buckets().getFirst().problem()).startsWith("damaged: cannot read it here: blob ");
        SyncBacklog told =
                requireNonNull(realm.await(b.site().store().find(ZoneConfigStore.BACKLOG + "a", SyncBacklog.class)));
        assertThat(realm.await(b.site().audit().missing(told)))
                .extracting(SyncBacklog.PendingChange::key)
                .containsExactly("damaged");
        realm.await(a.objects(PLAIN).delete(Bytes.of("damaged"), null, "anna", version -> {}));
        assertEqualZones();
    }

    @Test
    void aVerificationFindsDataThatIsWrongOrLost() {
        put(a, PLAIN, "intact", 9_000_000);
        put(a, PLAIN, "lost", 20_000);
        put(a, PLAIN, "small", 100);
        put(a, PLAIN, "wrong", 5_000_000);
        assertEqualZones();
        BlobRef lost = blob(a, "lost");
        realm.await(a.gateway().store().blobs(lost.place()).remove(lost.id(), 0, 1));
        BlobRef wrong = blob(b, "wrong");
        long last = wrong.pieces() - 1;
        Bytes zeros = Bytes.zeros((int) (wrong.length() - last * wrong.pieceBytes()));
        realm.await(b.gateway().store().blobs(wrong.place()).write(wrong.id(), last, zeros));

        SyncVerifier.Report report = realm.await(b.site().audit().verify(b.bucket(PLAIN), "a"));

        assertThat(report.differences()).isEqualTo(2);
        assertThat(report.damaged())
                .extracting(found -> found.key().utf8() + " " + found.problemHere()
                        + !found.problemThere().isEmpty())
                .containsExactly("lost true", "wrong false");
    }

    private BlobRef blob(SimZone zone, String key) {
        ObjectVersion version = requireNonNull(realm.await(zone.objects(PLAIN).find(Bytes.of(key), null)));
        return requireNonNull(version.content().blob());
    }

    @Test
    void aComparisonRepairsWhatNoLogHas() {
        Table table = b.gateway().store().table(b.bucket(PLAIN).table());
        put(a, PLAIN, "key", 0);
        assertEqualZones();
        realm.await(table.commit(new RowCompareAndSet(Bytes.of("key"))
                .remove(BucketIndexEntry.CELL)
                .add("objects", -1)));
        assertThat(realm.await(b.site().audit().verify(b.bucket(PLAIN), "a")).listed())
                .extracting(SyncVerifier.MissingVersion::here)
                .containsExactly(true);
        pass(70);
        assertThat(realm.await(b.site().audit().verify(b.bucket(PLAIN), "a")).differences())
                .isZero();
        assertThat(peer(a).repaired()).isEqualTo(1);
    }

    @Test
    void aVersionThatBecomesCurrentIsSentBecauseAFullSyncCouldMissIt() {
        cut(true);
        pass(30);
        ObjectVersion older = put(a, VERSIONED, "key", 10);
        ObjectVersion newer = put(a, VERSIONED, "key", 10);
        Table table = a.gateway().store().table(a.bucket(VERSIONED).table());
        realm.await(ScanPosition.start(TableSection.PENDING).scan(table, 10))
                .entries()
                .forEach(mark -> realm.await(table.commit(new RowCompareAndSet(mark.row())
                        .remove(new CellAddress(TableSection.PENDING, mark.column())))));
        realm.await(a.objects(VERSIONED).delete(Bytes.of("key"), newer.id(), "anna", version -> {}));
        pass(5);
        assertThat(realm.await(ScanPosition.start(TableSection.PENDING).scan(table, 10))
                        .entries())
                .anyMatch(mark -> mark.column().utf8().contains(older.id()));
    }

    @Test
    void aBucketIsDeletedOnlyIfAllZonesAreEmptyAndAnswer() {
        Bucket bucket = a.bucket(PLAIN);
        put(b, PLAIN, "key", 10);
        assertThatThrownBy(() -> realm.await(a.gateway().buckets().remove(bucket)))
                .isInstanceOfSatisfying(
                        S3Exception.class, e -> assertThat(e.error()).isEqualTo(S3Error.BUCKET_NOT_EMPTY));
        realm.await(a.objects(PLAIN).delete(Bytes.of("key"), null, "anna", version -> {}));
        cut(true);
        assertThatThrownBy(() -> realm.await(a.gateway().buckets().remove(bucket)))
                .hasMessageContaining("zone b does not");
        cut(false);
        pass(30);
        realm.await(b.gateway().buckets().remove(bucket));
        assertEqualZones();
        assertThat(realm.await(a.gateway().buckets().find("", PLAIN))).isNull();
    }

    @Test
    void theObjectsOfABucketThatTheNewMasterNeverKnewAreRescued() {
        cut(true);
        realm.await(MultisiteWorkload.create(a.gateway(), "late"));
        put(a, "late", "key", 50_000);
        realm.await(SimRealm.commit(b.site(), group -> group.withMaster("b")));
        cut(false);
        pass(60);
        assertEqualZones();
        assertThat(a.site().membership().isMaster()).isFalse();
        assertThat(has(b, "late", "key")).isTrue();
    }

    @Test
    void aGatewayFollowsAnAdministratorsPeriodAtOnce() {
        cut(true);
        SimZone.GatewayHost host = b.gateways.getFirst();
        MultisiteAgent command = realm.await(GatewayStorageLayer.open(
                                b.gateway().store(), host, host.random, Duration.ofHours(1), EncryptionSettings.DEFAULT)
                        .thenCompose(gateway ->
                                OpenZone.open(gateway, host.host, realm.transport(host), SyncLimits.DEFAULT)))
                .site();
        realm.await(SimRealm.commit(command, group -> group.withMaster("b")));
        Bucket bucket = requireNonNull(realm.await(MultisiteWorkload.create(b.gateway(), "after")));
        realm.await(SimRealm.commit(command, group -> group.without("a")));
        realm.await(b.gateway().buckets().remove(bucket));
        assertThat(realm.await(b.gateway().buckets().find("", "after"))).isNull();
    }

    @Test
    void aPeriodFromASplitPastIsReportedWhileObjectsFlow() {
        cut(true);
        Period before = a.site().membership().period();
        realm.await(a.site()
                .store()
                .put(
                        ZoneConfigStore.PERIOD,
                        new Period(
                                "realm", "realm", "other", 1, before.ancestors(), before.groups(), "group", "group")));
        realm.await(SimRealm.commit(b.site(), group -> group.withMaster("b")));
        cut(false);
        put(a, VERSIONED, "key", 10);
        pass(60);
        assertThat(has(b, VERSIONED, "key")).isTrue();
        assertThat(peer(a).periodProblem())
                .startsWith("both sides have chosen a master while they were apart (a here, b there)");
        RealmMembership.ZoneIdentity key = a.site().membership().self();
        assertThatThrownBy(() -> realm.await(a.site().periods().pull("http://b-0", key, false)))
                .hasMessageContaining("does not follow");
        realm.await(a.site().periods().pull("http://b-0", key, true));
        assertEqualZones();
    }

    @Test
    void aPolicySelectsTheDirectionAndThePrefixAlsoOfOldObjects() {
        List<String> any = List.of(SyncPolicy.ANY);
        SyncPolicy.Group group = new SyncPolicy.Group(
                "g",
                SyncPolicy.Status.ENABLED,
                List.of(new SyncPolicy.Flow("f", false, List.of("a", "b"))),
                List.of(new SyncPolicy.Pipe("p", any, any, PLAIN, PLAIN, "yes/", 0)));
        realm.await(SimRealm.commit(b.site(), old -> old.withPolicy(new SyncPolicy(List.of(group)))));
        put(a, PLAIN, "yes/a", 10);
        put(a, PLAIN, "no/a", 10);
        put(b, PLAIN, "yes/b", 10);
        put(a, VERSIONED, "yes/a", 10);
        realm.untilCaughtUp();
        assertThat(List.of(
                        has(b, PLAIN, "yes/a"),
                        has(b, PLAIN, "no/a"),
                        has(a, PLAIN, "yes/b"),
                        has(b, VERSIONED, "yes/a")))
                .containsExactly(true, false, false, false);
        realm.await(SimRealm.commit(b.site(), old -> old.withPolicy(SyncPolicy.NONE)));
        assertEqualZones();
    }

    @Test
    void theRecordOfADeletionIsForgottenAMonthAfterAllZonesHaveIt() {
        put(a, PLAIN, "key", 10);
        realm.await(a.objects(PLAIN).delete(Bytes.of("key"), null, "anna", version -> {}));
        realm.untilCaughtUp();
        for (int days : new int[] {29, 31}) {
            realm.zones.forEach(zone -> zone.clockAhead = Duration.ofDays(days));
            pass(20);
            Table table = a.gateway().store().table(a.bucket(PLAIN).table());
            assertThat(realm.await(ScanPosition.start(TableSection.REMOVED).scan(table, 10))
                            .entries())
                    .hasSize(days < 30 ? 1 : 0);
        }
    }

    @Test
    void theLimitedKeysOfASystemUserAreRefused() {
        User system = new User("system", "System")
                .withSetting(UserSettingNames.SYSTEM, "true")
                .withKey(new User.AccessKey("sub", "secret", "reader", true));
        User masked = new User("masked", "Masked")
                .withSetting(UserSettingNames.SYSTEM, "true")
                .withSetting(UserSettingNames.OPERATIONS, "read")
                .withKey(new User.AccessKey("masked", "secret", "", true));
        for (User user : List.of(system, masked)) {
            realm.await(a.gateway().users().replace(null, user));
            RealmMembership.ZoneIdentity key =
                    new RealmMembership.ZoneIdentity("b", user.keys().getFirst().accessKey(), "secret");
            assertThatThrownBy(() -> realm.await(b.site().periods().pull("http://a-0", key, false)))
                    .hasMessageContaining("status 403");
        }
    }

    @Test
    void aStrangerCannotMakeAZoneSignForAnotherTime() {
        List<String> signed = new ArrayList<>();
        ZoneTransport stranger = (endpoint, authorization, body, timeout) -> {
            signed.add(authorization);
            return CompletableFuture.completedFuture(new ZoneTransport.Reply(412, Bytes.of("4000000000000")));
        };
        MultisiteAgent site = realm.await(
                        OpenZone.open(b.gateway(), b.gateways.getFirst().host, stranger, SyncLimits.DEFAULT))
                .site();
        assertThatThrownBy(() -> realm.await(
                        site.periods().pull("http://a-0", site.membership().self(), false)))
                .hasMessageContaining("cannot call");
        assertThat(signed).hasSize(1);
    }

    @Test
    void aThirdZoneAtAnEndpointConfirmsNothing() {
        SimRealm three = new SimRealm(new Simulation(1), 3, 1, false);
        SimZone first = three.zones.getFirst();
        three.await(MultisiteWorkload.createBuckets(first.gateway()));
        three.found();
        three.await(
                SimRealm.commit(first.site(), group -> group.with(new Period.Zone("b", "b", List.of("http://c-0")))));
        three.await(clients.put(first.objects(PLAIN), Bytes.of("key"), clients.data(10)));
        three.simulation.runFor(Duration.ofSeconds(20));
        assertThat(peer(first).problem()).contains("leads to another zone");
        assertThat(peer(first).backlog().changes()).isEqualTo(1);
    }

    @Test
    void aProxyThatRefusesLargeRequestsIsReported() {
        realm.link(a, b).maxBodyBytes = 1 << 20;
        put(a, PLAIN, "large", 2_000_000);
        pass(30);
        put(a, PLAIN, "small", 10);
        pass(30);
        assertThat(has(b, PLAIN, "small")).isTrue();
        assertThat(peer(a).backlog().buckets().getFirst().problem())
                .isEqualTo("large: cannot call http://b-0: status 413, too large");
    }

    @Test
    void aZoneIsRemovedOnlyWhenItHasSentItsObjects() {
        realm.link(b, a).maxBodyBytes = 1 << 20;
        put(b, PLAIN, "large", 2_000_000);
        for (SimZone zone : List.of(a, b)) {
            assertThatThrownBy(() -> realm.await(SimRealm.commit(zone.site(), group -> group.without("b"))))
                    .hasMessageContaining("zone b may have objects of bucket " + PLAIN);
        }
        realm.link(b, a).maxBodyBytes = Integer.MAX_VALUE;
        realm.untilCaughtUp();
        put(b, PLAIN, "last", 20_000_000);
        realm.await(SimRealm.commit(a.site(), group -> group.without("b")));
        assertThat(has(a, PLAIN, "large")).isTrue();
        assertThat(has(a, PLAIN, "last")).isTrue();
    }

    @Test
    void anUploadThatBeganBeforeAZoneJoinedIsLogged() {
        Period.ZoneGroup both = a.site().membership().period().masterGroup();
        realm.await(SimRealm.commit(a.site(), group -> group.without("b")));
        BucketObjects ofRequest = a.objects(PLAIN);
        realm.await(SimRealm.commit(a.site(), group -> both));
        pass(15);
        realm.await(clients.put(ofRequest, Bytes.of("key"), clients.data(10)));
        pass(1);
        assertThat(has(b, PLAIN, "key")).isTrue();
    }

    private void setExpiration(String expiration) {
        String rules = "<LifecycleConfiguration><Rule><ID>r</ID><Status>Enabled</Status><Filter/><Expiration>"
                + expiration + "</Expiration></Rule></LifecycleConfiguration>";
        realm.await(b.gateway()
                .buckets()
                .update(b.bucket(VERSIONED), bucket -> bucket.withDocument(LifecycleConfiguration.DOCUMENT, rules)));
    }

    private void applyLifecycle(SimZone zone) {
        realm.await(new LifecycleWorker(
                        zone.gateway().metadata(),
                        zone.gateway().storage(),
                        zone.gateway().ids(),
                        zone.gateway().background(),
                        Duration.ofDays(1))
                .process(zone.bucket(VERSIONED)));
    }

    private @Nullable ObjectVersion current(SimZone zone) {
        return realm.await(zone.objects(VERSIONED).find(Bytes.of("key"), null));
    }

    @Test
    void theExpiryOfAnOldVersionHidesNoNewOneOfAnotherZone() {
        setExpiration("<Days>1</Days>");
        put(a, VERSIONED, "key", 10);
        pass(5);
        cut(true);
        realm.zones.forEach(zone -> zone.clockAhead = Duration.ofDays(3));
        ObjectVersion fresh = put(a, VERSIONED, "key", 10);
        pass(5);
        applyLifecycle(b);
        assertThat(requireNonNull(current(b)).deleteMarker()).isTrue();
        cut(false);
        assertEqualZones();
        assertThat(current(b)).isEqualTo(fresh);
    }

    @Test
    void noZoneExpiresAVersionThatTheReplicationTargetLacks() {
        String rules = "<ReplicationConfiguration><Role>offsite</Role><Rule><Status>Enabled</Status>"
                + "<Destination><Bucket>copy</Bucket></Destination></Rule></ReplicationConfiguration>";
        setExpiration("<Days>1</Days>");
        realm.await(a.gateway()
                .buckets()
                .update(a.bucket(VERSIONED), bucket -> ReplicationConfiguration.store(bucket, rules, Instant.EPOCH)));
        ObjectVersion version = put(a, VERSIONED, "key", 10);
        pass(10);
        realm.zones.forEach(zone -> zone.clockAhead = Duration.ofDays(3));
        realm.zones.forEach(this::applyLifecycle);
        pass(5);
        assertThat(current(a)).isEqualTo(version);
    }

    @Test
    void aDeleteMarkerDoesNotExpireWhileItsVersionsAreOnTheirWay() {
        setExpiration("<ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker>");
        ObjectVersion hidden = put(a, VERSIONED, "key", 9_000_000);
        realm.await(a.objects(VERSIONED).delete(Bytes.of("key"), null, "anna", version -> {}));
        realm.until("the marker arrives", () -> current(b) != null);
        applyLifecycle(b);
        assertEqualZones();
        assertThat(requireNonNull(current(a)).deleteMarker()).isTrue();

        realm.await(a.objects(VERSIONED).delete(Bytes.of("key"), hidden.id(), "anna", version -> {}));
        pass(10);
        applyLifecycle(b);
        assertThat(current(b)).isNull();
    }

    @Test
    void anOldMasterIsPromotedOnlyWhenItHasCaughtUp() {
        cut(true);
        Period next = realm.await(SimRealm.commit(b.site(), group -> group.withMaster("b")));
        realm.await(b.gateway().users().replace(null, new User("late", "Late")));
        realm.await(a.site().store().put(ZoneConfigStore.PERIOD, next));
        pass(5);
        assertThatThrownBy(() -> realm.await(SimRealm.commit(a.site(), group -> group.withMaster("a"))))
                .hasMessageContaining("has not caught up");
        assertThat(requireNonNull(a.site().status()).metadataMs()).isZero();
        cut(false);
        realm.untilCaughtUp();
        realm.await(SimRealm.commit(a.site(), group -> group.withMaster("a")));
        assertEqualZones();
        assertThat(realm.await(b.gateway().users().find("late"))).isNotNull();
    }

    @Test
    void aClusterJoinsWithoutBucketsAndWithoutItsOwnKeyForEncryption() {
        SimRealm apart = new SimRealm(new Simulation(1), 1, 1, false);
        MultisiteAgent site = apart.zones.getFirst().site();
        GatewayStorageLayer gateway = apart.zones.getFirst().gateway();
        apart.await(gateway.keyRing().primary(KeyPurpose.SSE));
        Bucket bucket = requireNonNull(apart.await(MultisiteWorkload.create(gateway, "early")));
        apart.await(
                site.store().put(ZoneConfigStore.PERIOD, a.site().membership().period()));
        assertThatThrownBy(() -> apart.await(site.periods().prepareJoin(false))).hasMessageContaining("has buckets");
        apart.await(gateway.buckets().remove(bucket));
        apart.await(site.periods().prepareJoin(false));
        assertThat(apart.await(gateway.keyRing().store().read()).of(KeyPurpose.SSE))
                .isEmpty();
    }
}
