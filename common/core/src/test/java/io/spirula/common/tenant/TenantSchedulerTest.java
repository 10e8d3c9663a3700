package io.spirula.common.tenant;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.config.Config;
import io.spirula.common.env.ManualReactor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TenantSchedulerTest {
    private final ManualReactor reactor = new ManualReactor();
    private final Config config = Config.defaults();
    private final ThrottleLedger ledger = new ThrottleLedger(reactor.clock()).follow(config);
    private final TenantScheduler scheduler = new TenantScheduler(
            reactor,
            ledger,
            new TenantScheduler.Slices(ofMillis(3), TenantScheduler.ENDLESS, Duration.ZERO, ofSeconds(60)),
            new TenantScheduler.Prices(ofMillis(10), 4, ofSeconds(1), ofSeconds(20)),
            () -> false);
    private final TenantScheduler.Tenant noisy = scheduler.newTenant("noisy", () -> {});
    private final TenantScheduler.Tenant quiet = scheduler.newTenant("quiet", () -> {});
    private final List<String> done = new ArrayList<>();

    private Runnable work(int millis) {
        return () -> reactor.pass(ofMillis(millis));
    }

    private int pausedSeconds(TenantScheduler.Tenant tenant) {
        int seconds = 0;
        for (reactor.pass(Duration.ZERO); tenant.isPaused(); seconds++) {
            reactor.pass(ofSeconds(1));
        }
        return seconds;
    }

    @Test
    void aTenantPaysOnlyWhileAnotherIsPresent() {
        noisy.compete();
        noisy.submit(work(1010));
        assertThat(noisy.isIdle()).isTrue();
        quiet.compete();
        noisy.submit(work(1010));
        assertThat(quiet.isPaused()).isFalse();
        assertThat(pausedSeconds(noisy)).isEqualTo(3);
        noisy.submit(work(60_000));
        assertThat(noisy.isIdle()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"factor, 0, 0", "factor, 2, 7", "factor, 100, 20", "exempt, 'a, noisy', 0", "exempt, quiet, 3"})
    void theOperatorSetsThePrice(String option, String value, int seconds) {
        config.set("tenant_throttle_" + option, value);
        quiet.compete();
        noisy.submit(work(1010));
        assertThat(pausedSeconds(noisy)).isEqualTo(seconds);
    }

    @Test
    void anExemptionEndsARunningPause() {
        quiet.compete();
        noisy.submit(work(5000));
        config.set("tenant_throttle_exempt", "noisy");
        assertThat(pausedSeconds(noisy)).isOne();
    }

    @Test
    void aTenantYieldsAfterItsSliceAndKeepsItsOrder() {
        quiet.compete();
        for (String name : List.of("1", "2", "3", "4")) {
            noisy.submit(() -> {
                work(name.compareTo("3") < 0 ? 2 : 0).run();
                done.add(name);
            });
        }
        quiet.submit(() -> done.add("quiet"));
        reactor.pass(Duration.ZERO);
        assertThat(done).containsExactly("1", "2", "quiet", "3", "4");
        assertThat(ledger.total(ThrottleLedger.Effect.PAUSED)).isZero();
    }

    @Test
    void workInsideAnotherTenantsTaskIsChargedToItsOwnerAndShownToTheOperator() {
        noisy.compete();
        quiet.compete();
        quiet.submit(() -> noisy.measure(work(1010)));
        assertThat(ledger.recent())
                .containsExactly(new ThrottleLedger.Throttling(
                        "noisy", "CPU time", ThrottleLedger.Effect.PAUSED, 1, ofSeconds(3), Duration.ZERO));
    }

    @Test
    void aTaskThatThrowsStrandsNoOther() {
        assertThatThrownBy(() -> noisy.submit(() -> {
                    noisy.submit(() -> done.add("next"));
                    throw new IllegalStateException();
                }))
                .isInstanceOf(IllegalStateException.class);
        reactor.pass(Duration.ZERO);
        assertThat(done).containsExactly("next");
    }
}
