package io.spirula.osd.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the throttle with PGs whose objects take 10 ms each. Simulated time advances only when no task is due. */
class RecoveryThrottleTest {
    private static final Duration OBJECT = Duration.ofMillis(10);

    private final Time time = new Time();
    private final Config config = Config.of(new EntityName(EntityType.OSD, "0"), CephConf.EMPTY);
    private final RecoveryThrottle throttle = new RecoveryResources(config, time, false).throttle();
    private final List<String> order = new ArrayList<>();
    private int maxConcurrent;
    private int atOnce;

    private static final class Time implements Reactor {
        private record Event(long at, long order, Runnable task) {}

        private final PriorityQueue<Event> events =
                new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
        private long nanos;
        private long count;

        @Override
        public void execute(Runnable task) {
            schedule(Duration.ZERO, task);
        }

        @Override
        public Timer schedule(Duration delay, Runnable task) {
            Event event = new Event(nanos + delay.toNanos(), count++, task);
            events.add(event);
            return () -> events.remove(event);
        }

        @Override
        public Clock clock() {
            return new Clock() {
                @Override
                public Instant now() {
                    return Instant.EPOCH.plusNanos(nanos);
                }

                @Override
                public long nanoTime() {
                    return nanos;
                }
            };
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        void step() {
            Event next = events.remove();
            nanos = next.at;
            next.task.run();
        }
    }

    /** A PG with some objects to recover. */
    private final class FakePg implements RecoveryThrottle.RecoveringPg {
        private final String name;
        private final long bytes;
        private final boolean forced;
        private int left;
        private int active;
        private int neverArrive;
        private boolean endangered;

        FakePg(String name, int left, long bytes, boolean forced) {
            this.name = name;
            this.left = left;
            this.bytes = bytes;
            this.forced = forced;
        }

        @Override
        public long start(int most) {
            int starting = Math.min(most, left);
            for (int i = 0; i < starting; i++) {
                order.add(name);
                left--;
                active++;
                atOnce++;
                maxConcurrent = Math.max(maxConcurrent, atOnce);
                if (neverArrive > 0) {
                    neverArrive--;
                } else {
                    time.schedule(OBJECT, this::arrived);
                }
            }
            if (starting > 0) {
                throttle.enqueue(this);
            }
            return starting * bytes;
        }

        private void arrived() {
            active--;
            atOnce--;
            throttle.count(this);
        }

        @Override
        public int active() {
            return active;
        }

        @Override
        public boolean isForced() {
            return forced;
        }

        @Override
        public boolean isEndangered() {
            return endangered;
        }
    }

    private FakePg pg(String name, int objects, long bytes) {
        FakePg pg = new FakePg(name, objects, bytes, false);
        throttle.enqueue(pg);
        return pg;
    }

    /** Simulates a client's request every 10 ms, until the test ends. */
    private void clientsAreServed(LongSupplier latencyMillis) {
        throttle.clientServed();
        throttle.clientAnswered(latencyMillis.getAsLong() * 1_000_000);
        time.schedule(Duration.ofMillis(10), () -> clientsAreServed(latencyMillis));
    }

    /** Simulates clients whose requests take far too long, and waits until the throttle has noticed that. */
    private void clientsAreSlow() {
        clientsAreServed(() -> 2000);
        pass(Duration.ofSeconds(1));
    }

    private void pass(Duration span) {
        long end = time.nanos + span.toNanos();
        while (time.nanos < end) {
            time.step();
        }
    }

    /**
     * Returns the time in milliseconds until at most {@code notThere} of the PG's objects are still to be recovered.
     */
    private long millisUntil(FakePg pg, int notThere) {
        long begin = time.nanos;
        while (pg.left > 0 || pg.active > notThere) {
            time.step();
            assertThat(time.nanos - begin).isLessThan(Duration.ofMinutes(5).toNanos());
        }
        return (time.nanos - begin) / 1_000_000;
    }

    private long millisFor(FakePg pg) {
        return millisUntil(pg, 0);
    }

    @Test
    void withoutClientsTheMaximumOfObjectsIsAlwaysInProgress() {
        assertThat(millisFor(pg("a", 100, 4096))).isEqualTo(100);
        assertThat(maxConcurrent).isEqualTo(10);
    }

    @Test
    void aRotatingDiskHasTheSameDefaultsAndSleepsOnlyIfThatIsSet() {
        assertThat(RecoverySettings.of(config, true)).isEqualTo(RecoverySettings.of(config, false));
        config.set("osd_recovery_sleep_hdd", "0.1");
        assertThat(RecoverySettings.of(config, true).sleep()).isEqualTo(Duration.ofMillis(100));
    }

    @Test
    void clientsThatAreNotDelayedCauseNoPauses() {
        clientsAreServed(() -> 2);
        assertThat(millisFor(pg("a", 800, 4 << 20))).isEqualTo(1000);
        assertThat(maxConcurrent).isEqualTo(8);
    }

    @Test
    void clientsThatAreAlwaysSlowCauseNoPauses() {
        clientsAreServed(() -> 50);
        pass(Duration.ofSeconds(10));
        assertThat(millisFor(pg("a", 800, 4 << 20))).isEqualTo(1000);
    }

    @Test
    void recoveryFindsTheNumberOfObjectsThatClientsTolerate() {
        int[] requests = {0, 0};
        clientsAreServed(() -> {
            requests[atOnce > 4 ? 1 : 0]++;
            return atOnce > 4 ? 30 : 2;
        });
        long millis = millisFor(pg("a", 10_000, 4 << 20));
        assertThat(10_000 * OBJECT.toMillis() / (double) millis).isBetween(3.0, 4.5); // the objects at a time
        assertThat(requests[1]).isLessThan(requests[0] / 3);
    }

    @Test
    void theOptionSetsTheDelayThatClientsTolerate() {
        config.set("osd_recovery_client_delay", "0.05");
        clientsAreServed(() -> atOnce > 0 ? 30 : 2);
        assertThat(millisFor(pg("a", 800, 4 << 20))).isEqualTo(1000);
    }

    @Test
    void whileClientsAreSlowRecoveryPausesForHalfOfTheTime() {
        clientsAreSlow();
        assertThat(millisFor(pg("a", 100, 4096))).isEqualTo(190);
        assertThat(maxConcurrent).isEqualTo(10);
    }

    @Test
    void aLowerLimitOfObjectsMakesRoundsSmaller() {
        config.set("osd_recovery_max_active", "2");
        clientsAreSlow();
        assertThat(millisFor(pg("a", 20, 4096))).isEqualTo(190);
        assertThat(maxConcurrent).isEqualTo(2);
    }

    @Test
    void aLargeObjectIsARoundOfItsOwn() {
        clientsAreSlow();
        assertThat(millisFor(pg("a", 10, 4 << 20))).isEqualTo(190);
        assertThat(maxConcurrent).isEqualTo(1);
    }

    /** Copies an object's remaining pieces, each of which takes 10 ms. */
    private void pieces(FakePg pg, int left) {
        long sent = time.nanos;
        time.schedule(OBJECT, () -> {
            if (left == 1) {
                pg.arrived();
            } else {
                throttle.afterChunkPause(sent, () -> pieces(pg, left - 1));
            }
        });
    }

    @Test
    void recoveryPausesAfterEachPieceOfALargeObject() {
        clientsAreSlow();
        assertThat(throttle.chunk()).isEqualTo(512 << 10);
        FakePg large = pg("a", 1, 4 << 20);
        large.neverArrive = 1;
        time.step();
        while (large.active == 0) {
            time.step();
        }
        pieces(large, 4);
        FakePg next = pg("b", 1, 4096);
        assertThat(millisFor(next)).isEqualTo(4 * (10 + 10) + 10);
    }

    @Test
    void withoutClientsPiecesAreLargeAndFollowEachOtherWithoutPauses() {
        assertThat(throttle.chunk()).isEqualTo(4 << 20);
        FakePg large = pg("a", 1, 16 << 20);
        large.neverArrive = 1;
        while (large.active == 0) {
            time.step();
        }
        pieces(large, 4);
        assertThat(millisFor(large)).isEqualTo(40);
    }

    @Test
    void recoveryStopsPausingWhenTheClientsAreGone() {
        for (int i = 0; i < 100; i++) {
            time.nanos += 10_000_000;
            throttle.clientServed();
            throttle.clientAnswered(2_000_000_000);
        }
        assertThat(millisFor(pg("a", 1000, 4096))).isEqualTo(1000 + 500);
    }

    @Test
    void theOptionSetsTheLengthOfThePauses() {
        clientsAreSlow();
        config.set("osd_recovery_pause_ratio", "3");
        assertThat(millisFor(pg("a", 100, 4096))).isEqualTo(100 + 9 * 30);
        config.set("osd_recovery_pause_ratio", "0");
        assertThat(millisFor(pg("b", 100, 4096))).isLessThan(100 + 31);
    }

    @Test
    void anObjectThatDoesNotArriveDelaysOnlyOneRound() {
        clientsAreSlow();
        FakePg pg = pg("a", 41, 4096);
        pg.neverArrive = 1;
        assertThat(millisUntil(pg, 1)).isBetween(2000L, 2000L + 2000 + 200);
    }

    @Test
    void osdRecoverySleepReplacesTheOtherPauses() {
        clientsAreSlow();
        config.set("osd_recovery_sleep", "0.1");
        assertThat(millisFor(pg("a", 10, 4096))).isEqualTo(910);
        assertThat(maxConcurrent).isEqualTo(1);
    }

    @Test
    void aChangedOptionAppliesToTheCurrentSleep() {
        config.set("osd_recovery_sleep", "600");
        FakePg pg = pg("a", 2, 4096);
        time.schedule(Duration.ofSeconds(1), () -> config.set("osd_recovery_sleep", "300"));
        time.schedule(Duration.ofSeconds(2), () -> config.set("osd_recovery_sleep", "5"));
        assertThat(millisFor(pg)).isEqualTo(5010);

        config.set("osd_recovery_sleep", "600");
        FakePg other = pg("b", 2, 4096);
        time.schedule(Duration.ofSeconds(7), () -> config.set("osd_recovery_sleep", "0"));
        assertThat(millisFor(other)).isEqualTo(7010);
    }

    @Test
    void pgsAreServedRoundRobinExceptForAForcedOne() {
        config.set("osd_recovery_max_active", "1");
        pg("a", 2, 4096);
        FakePg b = pg("b", 2, 4096);
        throttle.enqueue(new FakePg("c", 2, 4096, true));
        millisFor(b);
        assertThat(order).containsExactly("c", "c", "a", "b", "a", "b");
    }

    @Test
    void aHigherMedianSpacesTheRoundsUntilItFallsAgain() {
        clientsAreServed(() -> time.nanos < 5e9 || time.nanos > 40e9 ? 2 : 5);
        pass(Duration.ofSeconds(7));

        assertThat(millisFor(pg("a", 10_000, 4096)))
                .as("the delay does not become usual")
                .isEqualTo(999 * 30 + 10);
        assertThat(throttle.chunk()).isEqualTo(4 << 20);

        pass(Duration.ofSeconds(6));
        assertThat(millisFor(pg("b", 100, 4096))).isEqualTo(100);
    }

    @Test
    void aLastingRiseOfTheMedianBecomesUsual() {
        clientsAreServed(() -> time.nanos < 5e9 ? 2 : 5);
        pass(Duration.ofMinutes(3));
        assertThat(millisFor(pg("a", 100, 4096))).isEqualTo(100);
    }

    @Test
    void replicaWritesAreComparedOnlyWithEachOther() {
        for (int i = 0; i < 1000; i++) {
            time.nanos += 10_000_000;
            throttle.clientAnswered(8_000_000);
            throttle.primaryAnswered(1_000_000);
            throttle.primaryAnswered(1_000_000);
        }
        clientsAreServed(() -> 8);
        assertThat(millisFor(pg("a", 1000, 4096))).isEqualTo(1000);
    }

    @ParameterizedTest
    @CsvSource({"false, false, 1, 2980", "true, false, 1, 1000", "false, true, 1, 1000", "false, false, 0.5, 1495"})
    void urgencyAndTheOptionShortenTheIntervals(boolean forced, boolean endangered, String ratio, long millis) {
        config.set("osd_recovery_pause_ratio", ratio);
        clientsAreServed(() -> time.nanos < 5e9 ? 2 : 5);
        pass(Duration.ofSeconds(7));
        FakePg pg = new FakePg("a", 1000, 4096, forced);
        pg.endangered = endangered;
        throttle.enqueue(pg);
        assertThat(millisFor(pg)).isEqualTo(millis);
    }

    @Test
    void anOldBaselineExpiresAlthoughEveryRequestOverlapsRecovery() {
        clientsAreServed(() -> {
            if (time.nanos < 5e9) {
                return 2;
            }
            throttle.peerRecovers();
            return 5;
        });
        pass(Duration.ofMinutes(4));
        assertThat(millisFor(pg("a", 100, 4096))).isEqualTo(100);
    }
}
