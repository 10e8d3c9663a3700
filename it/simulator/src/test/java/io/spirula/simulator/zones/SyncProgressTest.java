package io.spirula.simulator.zones;

import static io.spirula.simulator.zones.MultisiteWorkload.PLAIN;
import static io.spirula.simulator.zones.MultisiteWorkload.VERSIONED;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.iam.CustomerPolicy;
import io.spirula.rgw.iam.IamEntityRegistry;
import io.spirula.rgw.keyring.KeyPurpose;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.sync.OpenZone;
import io.spirula.rgw.sync.SyncLimits;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.SyncPolicy;
import io.spirula.rgw.zone.ZoneConfigStore;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that steady work, limits and changes of the configuration leave no change behind. */
@Tag(Tier.CI)
class SyncProgressTest {
    private final Simulation simulation = new Simulation(1);
    private final SimRealm realm = new SimRealm(simulation, 2, 1, false);
    private final MultisiteWorkload clients = new MultisiteWorkload(simulation.newRandom());
    private final SimZone a = realm.zones.getFirst();
    private final SimZone b = realm.zones.getLast();

    SyncProgressTest() {
        realm.await(MultisiteWorkload.createBuckets(a.gateway()));
        realm.found();
        realm.untilCaughtUp();
    }

    private void put(String key, int size) {
        realm.await(clients.put(a.objects(PLAIN), Bytes.of(key), clients.data(size)));
    }

    private boolean hasArrived(String bucket, String key) {
        return realm.await(b.objects(bucket).find(Bytes.of(key), null)) != null;
    }

    private void pass(int seconds) {
        simulation.runFor(Duration.ofSeconds(seconds));
    }

    private void limitRequests(int requests) {
        a.limits = new SyncLimits(requests, 0);
        a.gateways.getFirst().crash();
        a.start();
        realm.untilCaughtUp();
    }

    @Test
    void theLogIsReadAlthoughNewChangesFailAllTheTime() {
        realm.link(a, b).maxBodyBytes = 1 << 20;
        SimZone.GatewayHost host = a.gateways.getFirst();
        // An administrator's command sends nothing itself, so only the log has its change.
        OpenZone command = realm.await(GatewayStorageLayer.open(
                        a.gateway().store(), host, host.random, Duration.ofHours(1), EncryptionSettings.DEFAULT)
                .thenCompose(gateway -> OpenZone.open(gateway, host.host, realm.transport(host), SyncLimits.DEFAULT)));
        for (int i = 0; i < 12; i++) {
            put("refused", 1_100_000);
            pass(3);
            if (i == 6) {
                realm.await(clients.put(
                        command.gateway().storage().objects(a.bucket(PLAIN)), Bytes.of("key"), clients.data(10)));
            }
        }
        assertThat(hasArrived(PLAIN, "key")).isTrue();
    }

    @Test
    void largeAndSmallObjectsTakeTurnsInASingleRequest() {
        limitRequests(1);
        put("large", 1_100_000);
        for (int i = 0; i < 200; i++) {
            put("small" + i, 10);
            simulation.runFor(Duration.ofMillis(10));
        }
        assertThat(hasArrived(PLAIN, "large")).isTrue();
        assertThat(hasArrived(PLAIN, "small150")).isTrue();
    }

    @Test
    void theLimitOfTheRequestsHolds() {
        limitRequests(2);
        SimZoneLink link = realm.link(a, b);
        link.quickBytes = 50_000;
        long before = link.bytes;
        for (int i = 0; i < 6; i++) {
            put("key" + i, 200_000);
            pass(1);
        }
        assertThat((link.bytes - before) / 200_000).isEqualTo(2);
    }

    @Test
    void largeRecordsAreCopiedAndComparedOverASlowLink() {
        String text = "x".repeat(20_000);
        for (int i = 0; i < 100; i++) {
            put("key" + i, 0);
            realm.await(a.objects(PLAIN).update(Bytes.of("key" + i), null, old -> old.withAcl(Bytes.of(text))));
        }
        realm.untilCaughtUp();
        SimZoneLink link = realm.link(a, b);
        link.isCut = true;
        for (int i = 0; i < 100; i++) {
            realm.await(a.gateway().users().replace(null, new User("user" + i, text)));
        }
        link.isCut = false;
        link.bytesPerSecond = 64_000;
        pass(90);
        assertThat(realm.await(b.gateway().users().find("user99"))).isNotNull();
        assertThat(realm.await(b.site().audit().catchUp(b.bucket(PLAIN), "a", Duration.ZERO, Duration.ZERO)))
                .isTrue();
    }

    @Test
    void aLogIsNoLongerEmptiedOnceItsBucketIsEnabledAgain() {
        realm.link(a, b).isCut = true;
        IntStream.range(0, 300).forEach(i -> put("key" + i, 0));
        a.pageEntries = 1;
        Bucket bucket = a.bucket(PLAIN);
        IntPredicate waits = i -> !realm.await(a.site().audit().waiting(bucket, Bytes.of("key" + i), 1))
                .isEmpty();
        realm.await(a.gateway().buckets().update(bucket, old -> old.withDocument(SyncPolicy.DISABLED, "true")));
        realm.until("the first mark is removed", () -> !waits.test(0));
        realm.await(a.gateway().buckets().update(bucket, old -> old.withDocument(SyncPolicy.DISABLED, null)));
        pass(10);
        // A full sync would skip this version because of its mark.
        assertThat(waits.test(99)).isTrue();
    }

    @Test
    void aBucketThatGetsTheNameInAPolicyHasAFullSync() {
        List<String> any = List.of(SyncPolicy.ANY);
        SyncPolicy.Group group = new SyncPolicy.Group(
                "g",
                SyncPolicy.Status.ENABLED,
                List.of(new SyncPolicy.Flow("f", true, any)),
                List.of(new SyncPolicy.Pipe("p", any, any, "named", "named", "", 0)));
        realm.await(SimRealm.commit(a.site(), old -> old.withPolicy(new SyncPolicy(List.of(group)))));
        put("key", 10);
        pass(15);
        Bucket bucket = a.bucket(PLAIN);
        realm.await(a.gateway().buckets().move(bucket, bucket.moved(new User("anna", "Anna"), "named")));
        realm.untilCaughtUp();
        assertThat(hasArrived("named", "key")).isTrue();
    }

    @Test
    void aClusterThatHasLeftAndJoinedAgainCanBePromoted() {
        realm.await(a.gateway().buckets().each(a.gateway().buckets()::remove));
        realm.untilCaughtUp();
        realm.await(SimRealm.commit(a.site(), group -> group.without("b")));
        realm.await(b.site().store().leave());
        RealmMembership.ZoneIdentity self = new RealmMembership.ZoneIdentity("again", "sync-key", "secret");
        realm.await(b.site().periods().pull("http://a-0", self, false));
        realm.await(b.site().periods().prepareJoin(false));
        realm.await(b.site().store().put(ZoneConfigStore.SELF, self));
        realm.await(
                SimRealm.commit(b.site(), group -> group.with(new Period.Zone("again", "b", List.of("http://b-0")))));
        realm.untilCaughtUp();
        assertThat(realm.await(SimRealm.commit(b.site(), group -> group.withMaster("again")))
                        .master())
                .isEqualTo("again");
        assertThat(realm.await(b.gateway().keyRing().primary(KeyPurpose.SSE)))
                .isEqualTo(realm.await(a.gateway().keyRing().primary(KeyPurpose.SSE)));
    }

    /** A master that has been restored from a backup may commit an epoch for the second time. */
    @Test
    void twoPeriodsWithOneEpochAreReported() {
        Period period = a.site().membership().period();
        Period.Zone changed = new Period.Zone("b", "b", List.of("http://b-0"), false, false, List.of());
        realm.await(a.site()
                .store()
                .put(ZoneConfigStore.PERIOD, period.with(period.masterGroup().with(changed))));
        pass(10);
        assertThat(requireNonNull(b.site().status()).peers().getFirst().periodProblem())
                .contains("with the same epoch", "period pull");
        realm.await(b.site().periods().pull("http://a-0", b.site().membership().self(), false));
        realm.untilCaughtUp();
    }

    @Test
    void aRetentionBringsBackAVersionThatTheOtherZoneHasDeletedMeanwhile() {
        Bytes key = Bytes.of("key");
        String id = realm.await(clients.put(a.objects(VERSIONED), key, clients.data(100_000)))
                .id();
        realm.untilCaughtUp();
        realm.links.values().forEach(link -> link.isCut = true);
        realm.await(a.objects(VERSIONED)
                .update(
                        key,
                        id,
                        old -> old.withAttribute(ObjectAttributeNames.RETENTION_MODE, "COMPLIANCE")
                                .withAttribute(ObjectAttributeNames.RETAIN_UNTIL, "2100-01-01T00:00:00Z")));
        realm.await(b.objects(VERSIONED).delete(key, id, "anna", version -> {}));
        realm.links.values().forEach(SimZoneLink::heal);
        realm.untilCaughtUp();
        assertThat(requireNonNull(realm.await(b.objects(VERSIONED).find(key, id)))
                        .attributes())
                .containsEntry(ObjectAttributeNames.RETENTION_MODE, "COMPLIANCE");
        assertThat(ZoneContents.read(realm, a, clients).difference(ZoneContents.read(realm, b, clients)))
                .isEmpty();
    }

    @Test
    void aManagedPolicyFromASecondaryZoneFollowsTheChangesAtTheMaster() {
        IamEntityRegistry<CustomerPolicy> secondary =
                IamEntityRegistry.policies(b.gateway().settings());
        CustomerPolicy empty = new CustomerPolicy("id", "", "/", "p", "", 0, "", 0, List.of());
        realm.await(secondary.create(empty.withVersion("first", 0, true)));
        realm.await(IamEntityRegistry.policies(a.gateway().settings())
                .update("id", policy -> policy.withVersion("second", 0, true)));
        pass(30);

        assertThat(realm.await(secondary.list("", CustomerPolicy::document))).containsExactly("second");
    }
}
