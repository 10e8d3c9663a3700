package io.spirula.simulator.zones;

import static io.spirula.simulator.zones.MultisiteWorkload.PLAIN;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.admin.GatedFormat;
import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.sync.OlderReleases;
import io.spirula.rgw.sync.ZoneTransport;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a realm in which one zone runs an older release. */
@Tag(Tier.CI)
class OldZoneTest {
    private final Simulation simulation = new Simulation(1);
    private final SimRealm realm = new SimRealm(simulation, 2, 1, false);
    private final MultisiteWorkload clients = new MultisiteWorkload(simulation.newRandom());
    private final SimZone master = realm.zones.getFirst();
    private final SimZone secondary = realm.zones.getLast();

    OldZoneTest() {
        realm.await(MultisiteWorkload.createBuckets(master.gateway()));
        realm.found();
        realm.untilCaughtUp();
    }

    private void restart(SimZone zone, UnaryOperator<ZoneTransport> transport) {
        zone.wrapTransport = transport;
        zone.gateways.getFirst().crash();
        zone.gateways.getFirst().start();
        realm.until("the gateway runs", zone::isServing);
    }

    private void put(SimZone zone) {
        realm.await(clients.put(zone.objects(PLAIN), Bytes.of(zone.name), clients.data(100)));
    }

    private boolean hasObjectOf(SimZone zone, SimZone origin) {
        return realm.await(zone.objects(PLAIN).find(Bytes.of(origin.name), null)) != null;
    }

    private void createUser(SimZone zone, String id) {
        realm.await(zone.gateway().users().replace(null, new User(id, id)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aZoneOfRelease01IsRefusedAndCatchesUpAfterItsUpgrade(boolean isMasterOld) {
        SimZone old = isMasterOld ? master : secondary;
        SimZone current = isMasterOld ? secondary : master;
        boolean[] isUpgraded = {false};
        restart(old, OlderReleases::withoutKeyCalls);
        restart(
                current,
                real -> (url, header, body, timeout) ->
                        (isUpgraded[0] ? real : OlderReleases.toRelease01(real)).post(url, header, body, timeout));

        put(old);
        put(current);
        createUser(master, "early");
        assertThatThrownBy(() -> createUser(secondary, "refused")).hasMessageContaining(GatedFormat.WAY_FROM_0_1);
        simulation.runFor(Duration.ofSeconds(60));

        assertThat(hasObjectOf(current, old)).isFalse();
        assertThat(hasObjectOf(old, current)).isFalse();
        assertThat(realm.await(secondary.gateway().users().find("early"))).isNull();
        assertThat(realm.await(master.gateway().users().find("refused"))).isNull();
        for (SimZone zone : realm.zones) {
            assertThat(requireNonNull(zone.site().status()).peers().getFirst().problem())
                    .contains("zone " + old.name + " runs release 0.1", "stop it", GatedFormat.WAY_FROM_0_1);
        }
        assertThat(current.site().refusedZones()).singleElement().asString().contains(GatedFormat.WAY_FROM_0_1);

        isUpgraded[0] = true;
        restart(old, UnaryOperator.identity());
        realm.untilCaughtUp();

        assertThat(hasObjectOf(current, old)).isTrue();
        assertThat(hasObjectOf(old, current)).isTrue();
        assertThat(realm.await(secondary.gateway().users().find("early"))).isNotNull();
        assertThat(current.site().refusedZones()).isEmpty();
    }

    @Test
    void aZoneThatCannotBeCalledBackIsServed() {
        restart(secondary, OlderReleases::withoutKeyCalls);
        restart(master, _ -> (_, _, _, _) -> new CompletableFuture<>());

        createUser(secondary, "served");
        put(secondary);

        realm.until("the object arrives", () -> hasObjectOf(master, secondary));
    }
}
