package io.spirula.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.host.Readiness.Verdict;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReadinessTest {
    private Duration now = Duration.ofSeconds(-1000);
    private final Readiness readiness = new Readiness(() -> now.toNanos());

    private Verdict after(int seconds) {
        now = now.plusSeconds(seconds);
        return readiness.verdict();
    }

    @Test
    void aStartingServerIsReadyOnlyWhenItServesAndHasCaughtUp() {
        assertThat(after(0).isReady()).isFalse();
        readiness.serving();
        assertThat(after(0).isReady()).isFalse();
        readiness.behind("3 PGs", false);
        assertThat(after(0)).isEqualTo(new Verdict(false, "3 PGs"));
        readiness.caughtUp();
        assertThat(after(0).isReady()).isTrue();
        readiness.notServing("stopping");
        assertThat(after(0)).isEqualTo(new Verdict(false, "stopping"));
        readiness.serving();
        assertThat(after(0).isReady()).isFalse();
    }

    @Test
    void aGatewayThatWaitsForOlderOnesDoesNotHoldUpARollingUpdate() {
        readiness.serving();
        readiness.gatewayWaits("the gateway waits");
        assertThat(after(0).isReady()).isFalse();
        readiness.caughtUp();
        assertThat(after(0)).isEqualTo(new Verdict(true, "ready for the next server's upgrade, but the gateway waits"));
    }

    @Test
    void aReadyServerOutlastsAnElectionButNotTheLossOfTheQuorum() {
        readiness.serving();
        readiness.caughtUp();
        readiness.withoutQuorum("b must return");
        assertThat(after(15).isReady()).isTrue();
        assertThat(after(15)).isEqualTo(new Verdict(false, "b must return"));
    }

    @Test
    void aFailedDiskMakesAServerUnreadyUnlessItIsTheLastResort() {
        readiness.serving();
        readiness.caughtUp();
        readiness.behind("osd.1 is down", false);
        assertThat(after(5).isReady()).isTrue();
        readiness.behind("osd.1 is down", false);
        assertThat(after(5).isReady()).isFalse();
        readiness.behind("osd.1 is down", true);
        assertThat(after(0).isReady()).isTrue();
        assertThat(readiness.hasCaughtUp()).isFalse();
    }
}
