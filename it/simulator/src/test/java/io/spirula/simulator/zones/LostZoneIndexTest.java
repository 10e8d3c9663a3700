package io.spirula.simulator.zones;

import static io.spirula.simulator.zones.MultisiteWorkload.PLAIN;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.ObjectCursor;
import io.spirula.rgw.repair.BucketIndexRepair;
import io.spirula.rgw.repair.RepairProgress;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.zone.ZoneConfigStore;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests two zones on simulated clusters, one of which loses a bucket's index. */
class LostZoneIndexTest {
    private final Simulation simulation = new Simulation(1);
    private final SimRealm realm = new SimRealm(simulation, 2, 1, true);
    private final MultisiteWorkload clients = new MultisiteWorkload(simulation.newRandom());
    private final SimZone a = realm.zones.getFirst();
    private final SimZone b = realm.zones.getLast();

    LostZoneIndexTest() {

        realm.await(MultisiteWorkload.create(a.gateway(), PLAIN));
        realm.found();
        realm.untilCaughtUp();
    }

    private void restart(SimZone zone) {
        zone.gateways.getFirst().crash();
        zone.gateways.getFirst().start();
        realm.until("the gateway runs", zone::isServing);
    }

    private void put(SimZone zone, String bucket, String key) {
        realm.await(clients.put(zone.objects(bucket), Bytes.of(key), clients.data(50_000)));
    }

    private boolean has(SimZone zone, String bucket, String key) {
        return realm.await(zone.objects(bucket).find(Bytes.of(key), null)) != null;
    }

    private void cut(boolean isCut) {
        realm.links.values().forEach(link -> link.isCut = isCut);
    }

    private void loseIndex(SimZone zone, Bucket bucket) {
        simulation.runFor(Duration.ofSeconds(5)); // The journal has all changes by then.
        removeIndex(realm, zone, bucket);
    }

    static void removeIndex(SimRealm realm, SimZone zone, Bucket bucket) {
        SimCluster cluster = requireNonNull(zone.cluster);
        AsyncIoCtx index = realm.await(cluster.connect(cluster.operator())
                        .thenCompose(rados -> rados.async().ioCtx(GatewayPools.INDEX)))
                .async();
        realm.await(index.list(ObjectCursor.START, 1000)).objects().stream()
                .filter(object -> object.name().utf8().contains(bucket.id()))
                .forEach(object -> realm.await(index.remove(object.name())));
    }

    static void rebuild(SimRealm realm, SimZone zone, String bucket) {
        var progress = new RepairProgress(zone.gateway().clock(), line -> {});
        realm.await(new BucketIndexRepair(
                        zone.gateway().metadata().multisite(),
                        zone.gateway().storage(),
                        zone.gateway().ids(),
                        zone.bucket(bucket),
                        progress)
                .rebuild(false));
    }

    @Test
    void aDeletionThatWasNotSentBeforeTheLossReachesTheOtherZone() {
        put(a, PLAIN, "deleted");
        put(a, PLAIN, "shrunk");
        realm.untilCaughtUp();
        cut(true);
        realm.await(a.objects(PLAIN).delete(Bytes.of("deleted"), null, "anna", version -> {}));
        realm.await(clients.put(a.objects(PLAIN), Bytes.of("shrunk"), clients.data(10)));
        loseIndex(a, a.bucket(PLAIN));
        restart(a);

        rebuild(realm, a, PLAIN);
        cut(false);
        realm.untilCaughtUp();

        assertThat(has(a, PLAIN, "deleted")).isFalse();
        assertThat(has(b, PLAIN, "deleted")).isFalse();
        assertThat(has(b, PLAIN, "shrunk")).isTrue();
    }

    @Test
    void aZoneThatHasAlsoLostItsMetadataGetsNoEmptyIndex() {
        cut(true);
        put(b, PLAIN, "unsent");
        loseIndex(b, b.bucket(PLAIN));
        realm.await(b.gateway()
                .metadata()
                .root()
                .commit(new RowCompareAndSet(BucketRegistry.row()).remove(BucketRegistry.cell("", PLAIN))));
        realm.await(b.gateway()
                .metadata()
                .root()
                .commit(new RowCompareAndSet(ZoneConfigStore.ROW)
                        .remove(ZoneConfigStore.cell(ZoneConfigStore.COPIED))));
        restart(b);

        cut(false);
        realm.until(
                "the bucket returns", () -> realm.await(b.gateway().buckets().find("", PLAIN)) != null);
        rebuild(realm, b, PLAIN);

        assertThat(has(b, PLAIN, "unsent")).isTrue();
    }

    @Test
    void theObjectsOfAnOrphanWithoutItsIndexAreRescued() {
        cut(true);
        realm.await(MultisiteWorkload.create(a.gateway(), "late"));
        put(a, "late", "key");
        loseIndex(a, a.bucket("late"));
        realm.await(SimRealm.commit(b.site(), group -> group.withMaster("b")));
        cut(false);

        realm.until(
                "the successor exists", () -> realm.await(b.gateway().buckets().find("", "late")) != null);
        realm.until("the object arrives", () -> has(b, "late", "key"));
    }
}
