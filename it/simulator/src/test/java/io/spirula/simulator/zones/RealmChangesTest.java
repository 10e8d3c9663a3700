package io.spirula.simulator.zones;

import static io.spirula.simulator.zones.MultisiteWorkload.PLAIN;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.sync.SyncException;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests zones that join, leave and are promoted, in a realm of three zones. */
@Tag(Tier.CI)
class RealmChangesTest {
    private static final Bytes KEY = Bytes.of("_a?b//%2F +/");

    private final Simulation simulation = new Simulation(1);
    private final SimRealm realm = new SimRealm(simulation, 3, 1, false);
    private final MultisiteWorkload clients = new MultisiteWorkload(simulation.newRandom());
    private final SimZone a = realm.zones.get(0);
    private final SimZone b = realm.zones.get(1);
    private final SimZone c = realm.zones.get(2);

    private void found() {
        realm.await(MultisiteWorkload.create(a.gateway(), PLAIN));
        realm.await(clients.put(a.objects(PLAIN), KEY, clients.data(10)));
        realm.found();
        realm.untilCaughtUp();
    }

    private void isolate(SimZone zone) {
        realm.links.forEach((ends, link) -> link.isCut = ends.contains(zone.name));
    }

    @Test
    void theFullSyncKeepsTheBucketsOfTenantsApart() {
        Bucket draft = new Bucket("t", PLAIN, "", "t$tim", Instant.EPOCH, Versioning.OFF, false, Bytes.EMPTY, Map.of());
        Bucket bucket = requireNonNull(realm.await(a.gateway().buckets().create(draft)));
        realm.await(clients.put(a.gateway().storage().objects(bucket), KEY, clients.data(20)));
        found();
        assertThat(requireNonNull(realm.await(
                                b.gateway().storage().objects(bucket).find(KEY, null)))
                        .size())
                .isEqualTo(20);
        assertThat(requireNonNull(realm.await(b.objects(PLAIN).find(KEY, null))).size())
                .isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aZoneThatHasNotHeardOfItsRemovalChangesNothingInTheRealm(boolean isPromoted) {
        found();
        isolate(c);
        realm.await(SimRealm.commit(a.site(), group -> group.without("c")));
        realm.await(a.gateway().users().replace(null, new User("late", "Late")));
        simulation.runFor(Duration.ofSeconds(10));
        if (isPromoted) {
            realm.await(SimRealm.commit(c.site(), group -> group.withMaster("c")));
        }
        realm.await(c.objects(PLAIN).delete(KEY, null, "anna", version -> {}));
        realm.links.values().forEach(SimZoneLink::heal);
        simulation.runFor(Duration.ofMinutes(1));

        for (SimZone zone : List.of(a, b)) {
            assertThat(realm.await(zone.objects(PLAIN).find(KEY, null)))
                    .as("the object")
                    .isNotNull();
            assertThat(realm.await(zone.gateway().users().find("late"))).isNotNull();
            assertThat(zone.site().membership().period().master()).isEqualTo("a");
        }
        assertThat(String.valueOf(c.site().status())).contains("not in the period");
    }

    @Test
    void aPromotionWaitsOnlySecondsForASilentMaster() {
        found();
        isolate(a);
        long start = simulation.nowNanos();
        realm.await(b.site().periods().preparePromotion());
        assertThat(Duration.ofNanos(simulation.nowNanos() - start)).isLessThan(Duration.ofSeconds(6));
    }

    @Test
    void aPromotionFailsIfItCannotStoreTheMastersPeriod() {
        found();
        b.isFull = true;
        realm.await(SimRealm.commit(a.site(), group -> group.without("c")));

        CompletableFuture<Void> prepared = b.site().periods().preparePromotion();
        simulation.runFor(Duration.ofSeconds(10));
        assertThat(prepared).isCompletedExceptionally();
        assertThat(prepared.exceptionNow()).hasMessageContaining("the pool is full");
    }

    @Test
    void aPromotionGivesUpACopyOfTheMetadataThatTakesTooLong() {
        found();
        for (int i = 0; i < 200; i++) {
            realm.await(a.gateway().users().replace(null, new User("user" + i, "User")));
        }
        a.pageEntries = 1;
        realm.links.values().forEach(link -> link.delay = Duration.ofSeconds(1));
        CompletableFuture<Void> prepared = b.site().periods().preparePromotion();
        simulation.runFor(Duration.ofSeconds(310));
        assertThat(prepared).isCompletedExceptionally();
        assertThat(prepared.exceptionNow()).isInstanceOf(SyncException.class).hasMessageContaining("5 minutes");

        realm.links.values().forEach(SimZoneLink::heal);
        realm.await(b.site().periods().preparePromotion());
    }
}
