package io.spirula.simulator.zones;

import static io.spirula.simulator.zones.MultisiteWorkload.PLAIN;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.it.support.Tier;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.MultisiteCallbacks;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.zone.Period;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests realms with several zone groups, and with clusters whose indexes split. */
class RealmShapesTest {
    private final Simulation simulation = new Simulation(1);
    private final MultisiteWorkload clients = new MultisiteWorkload(simulation.newRandom());

    private void fill(SimRealm realm, SimZone zone, String bucket, int count) {
        BucketObjects objects = zone.objects(bucket);
        realm.await(AsyncLoop.each(
                IntStream.range(0, count).boxed().toList(),
                8,
                i -> clients.put(objects, Bytes.of(i + zone.name), clients.data(10))));
    }

    private static List<Long> counts(SimRealm realm, String bucket) {
        return realm.zones.stream()
                .map(zone -> realm.await(zone.objects(bucket).usage()).objects())
                .toList();
    }

    @Test
    @Tag(Tier.CI)
    void shardsSplitOnBothSidesWhileTheyReceiveAndNothingStalls() {
        SimRealm realm = new SimRealm(simulation, 2, 1, true);
        realm.await(MultisiteWorkload.createBuckets(realm.zones.getFirst().gateway()));
        realm.found();
        realm.untilCaughtUp();
        realm.links.values().forEach(link -> link.isCut = true);
        simulation.runFor(Duration.ofSeconds(25));
        realm.zones.forEach(zone -> fill(realm, zone, PLAIN, 100));
        simulation.runFor(Duration.ofSeconds(5));
        realm.zones.forEach(zone -> assertThat(zone.addedShards()).isGreaterThan(4));
        realm.links.values().forEach(link -> link.isCut = false);
        simulation.runFor(Duration.ofSeconds(1));

        // The marks of the split shards are being sent, and new objects split the shards further on both sides.
        List<Integer> before = realm.zones.stream().map(SimZone::addedShards).toList();
        fill(realm, realm.zones.getFirst(), PLAIN, 500);
        simulation.runFor(Duration.ofSeconds(5));

        assertThat(counts(realm, PLAIN)).containsExactly(600L, 600L);
        for (int i = 0; i < 2; i++) {
            assertThat(realm.zones.get(i).addedShards()).isGreaterThan(before.get(i) + 10);
        }
        realm.untilCaughtUp();
        assertThat(ZoneContents.read(realm, realm.zones.getFirst(), clients)
                        .difference(ZoneContents.read(realm, realm.zones.getLast(), clients)))
                .isEmpty();
    }

    @Test
    void zoneGroupsShareUsersAndBucketsButNoObjects() {
        SimRealm realm = new SimRealm(simulation, 4, 1, false);
        SimZone a = realm.zones.getFirst();
        SimZone c = realm.zones.get(2);
        SimZone d = realm.zones.getLast();
        c.group = "far";
        d.group = "far";
        Bucket plain = requireNonNull(realm.await(MultisiteWorkload.create(a.gateway(), PLAIN)));
        realm.found();
        realm.await(d.gateway().users().replace(null, new User("anna", "Anna")));
        realm.await(d.gateway()
                .buckets()
                .create(d.gateway()
                        .metadata()
                        .multisite()
                        .callbacks()
                        .locate(plain.moved(new User("anna", "Anna"), "remote"), "")));
        realm.untilCaughtUp();
        fill(realm, a, PLAIN, 1);
        fill(realm, c, "remote", 2);
        realm.untilCaughtUp();

        assertThat(counts(realm, PLAIN)).containsExactly(1L, 1L, 0L, 0L);
        assertThat(counts(realm, "remote")).containsExactly(0L, 0L, 2L, 2L);
        assertThat(a.gateway().metadata().multisite().location(a.bucket("remote")))
                .isEqualTo(new MultisiteCallbacks.BucketLocation("far", "http://c-0"));

        realm.await(SimRealm.commitPeriod(c.site(), period -> period.withMasterGroup(period.group("far"))));
        realm.untilCaughtUp();
        assertThat(a.site().membership().period().master()).isEqualTo("c");
        assertThat(realm.await(a.gateway().users().find("anna"))).isNotNull();
        assertThat(a.gateway().metadata().multisite().location(plain))
                .isEqualTo(new MultisiteCallbacks.BucketLocation("group", null));
    }

    @Test
    void aZoneGetsObjectsOnlyFromTheZonesThatItNames() {
        SimRealm realm = new SimRealm(simulation, 2, 1, false);
        SimZone a = realm.zones.getFirst();
        realm.await(MultisiteWorkload.create(a.gateway(), PLAIN));
        realm.found();
        realm.await(SimRealm.commit(
                a.site(),
                group -> group.with(new Period.Zone("a", "a", List.of("http://a-0"), false, false, List.of()))));
        realm.untilCaughtUp();
        realm.zones.forEach(zone -> fill(realm, zone, PLAIN, 1));
        realm.untilCaughtUp();

        assertThat(counts(realm, PLAIN)).containsExactly(1L, 2L);
    }
}
