package io.spirula.simulator.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.op.WatchNotify;
import io.spirula.it.support.Tier;
import io.spirula.rgw.storage.User;
import io.spirula.simulator.SimHost;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Changes a user while a gateway that has it in its cache does not answer. */
@Tag(Tier.CI)
class DeadGatewayTest extends GatewayStoreScenario {
    private static final Duration LEASE = Duration.ofSeconds(3);
    private static final Duration USUAL = Duration.ofMillis(200);

    /** Creates the user, and changes it without a cache, as radosgw-admin does. */
    private final Gateway admin = new Gateway();

    enum Death {
        KILL,
        POWER_LOSS,
        HANG
    }

    DeadGatewayTest() {
        get(admin.layer.users().replace(null, S3Client.USER));
    }

    private Gateway startGateway() {
        Gateway gateway = new Gateway();
        gateway.layer.enableCache();
        simulation.runFor(Duration.ofSeconds(1));
        assertCaches(gateway);
        return gateway;
    }

    private CompletableFuture<String> nameAt(Gateway gateway) {
        return gateway.layer
                .users()
                .findByKey("anna")
                .thenApply(user -> requireNonNull(user).displayName());
    }

    private void assertCaches(Gateway gateway) {
        get(nameAt(gateway));
        assertThat(nameAt(gateway)).isCompleted();
    }

    private CompletableFuture<User> rename(String name) {
        return admin.layer.users().update("anna", user -> user.withDisplayName(name));
    }

    private Duration timeOfRename(String name) {
        long start = simulation.nowNanos();
        get(rename(name));
        return Duration.ofNanos(simulation.nowNanos() - start);
    }

    private List<SimHost> isolate(Gateway gateway) {
        List<SimHost> others = cluster.network().hosts().stream()
                .filter(host -> host != gateway.host)
                .toList();
        cluster.network().isolate(gateway.host, others);
        return others;
    }

    private void inflict(Death death, Gateway gateway) {
        switch (death) {
            case KILL -> gateway.host.crash();
            case POWER_LOSS -> {
                isolate(gateway);
                gateway.host.crash();
            }
            case HANG -> gateway.host.stall(Duration.ofDays(1));
        }
    }

    @ParameterizedTest
    @EnumSource
    void changesWaitOnlyWithinThreeSecondsOfADeath(Death death) {
        Gateway survivor = startGateway();
        for (int seconds : List.of(0, 1, 3, 5)) {
            inflict(death, startGateway());
            simulation.runFor(Duration.ofSeconds(seconds));
            Duration rest = seconds < LEASE.toSeconds() ? LEASE.minusSeconds(seconds) : Duration.ZERO;

            assertThat(timeOfRename("after " + seconds)).isLessThan(rest.plus(USUAL));
            assertThat(timeOfRename("next")).isLessThan(USUAL);
            assertThat(get(nameAt(survivor))).isEqualTo("next");
        }
    }

    @Test
    void aPartitionedGatewayStopsUsingItsCacheBeforeAChangeIsAcknowledged() {
        Gateway gateway = startGateway();
        for (int phase = 0; phase < 10; phase++) {
            simulation.runFor(Duration.ofMillis(110L * phase));
            List<SimHost> others = isolate(gateway);
            get(rename("name " + phase));
            CompletableFuture<String> meanwhile = nameAt(gateway);
            cluster.network().rejoin(gateway.host, others);

            assertKeepsAnswering(gateway, "name " + phase);
            assertThat(get(meanwhile)).isEqualTo("name " + phase);
        }
    }

    @Test
    void aPausedGatewayDoesNotAnswerFromItsOldCache() {
        Gateway gateway = startGateway();
        for (int millis = 500; millis < 6000; millis += 450) {
            gateway.host.stall(Duration.ofMillis(millis));
            get(rename("name " + millis));

            assertThat(get(nameAt(gateway))).isEqualTo("name " + millis);
            assertKeepsAnswering(gateway, "name " + millis);
        }
    }

    @Test
    void aGatewayThatWakesFromASuspensionDoesNotAnswerFromItsOldCache() {
        Gateway gateway = startGateway();
        Duration sleep = Duration.ofSeconds(12);
        List<SimHost> others = isolate(gateway);
        gateway.host.suspend(sleep);
        CompletableFuture<User> change = rename("new");
        simulation.runFor(sleep);
        gateway.host.setClockSkew(sleep); // The kernel corrects only the wall clock.
        assertThat(change).isCompleted();
        CompletableFuture<String> first = nameAt(gateway);
        cluster.network().rejoin(gateway.host, others);

        assertThat(get(first)).isEqualTo("new");
        assertKeepsAnswering(gateway, "new");
    }

    @Test
    void aChangeFailsIfAGatewayKeepsItsWatchButNeverGetsTheNotice() {
        Gateway gateway = startGateway();
        cluster.network()
                .observe((_, message) ->
                        !(message instanceof WatchNotify notice && notice.op() == WatchNotify.Op.NOTIFY));
        boolean isAcknowledged = get(rename("new").handle((_, error) -> error == null));
        simulation.runFor(Duration.ofSeconds(2));

        assertThat(isAcknowledged)
                .as("acknowledged, while the gateway answers %s", get(nameAt(gateway)))
                .isFalse();
    }

    @Test
    void aGatewayGetsItsCacheBackWhileTheControlPoolIsFull() {
        Gateway gateway = startGateway();
        fill(CONTROL, NOTICES);
        gateway.host.stall(LEASE.multipliedBy(2));
        simulation.runFor(LEASE.multipliedBy(2));

        assertKeepsAnswering(gateway, "Anna");
    }

    @Test
    void aPauseOfASecondDoesNotEmptyTheCache() {
        Gateway gateway = startGateway();
        for (int i = 0; i < 10; i++) {
            gateway.host.stall(Duration.ofMillis(1300));
            simulation.runFor(Duration.ofMillis(1300));
            assertThat(nameAt(gateway)).isCompleted();
            simulation.runFor(Duration.ofMillis(1000 + 110 * i));
        }
    }

    /** Reads the user throughout a gateway's return, until its cache works again. */
    private void assertKeepsAnswering(Gateway gateway, String name) {
        for (int i = 0; i < 200; i++) {
            assertThat(get(nameAt(gateway))).isEqualTo(name);
            simulation.runFor(Duration.ofMillis(50));
        }
        assertCaches(gateway);
    }
}
