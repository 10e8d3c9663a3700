package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Seeds;
import io.spirula.it.support.Tier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates quorums of monitors with faults of all kinds. Runs fixed seeds and a few new ones; {@link SimulateMonitors}
 * runs thousands.
 */
@Tag(Tier.CI)
class MonitorSimulationTest {
    private static final int FIXED_SEEDS = 24;
    private static final int NEW_SEEDS = 4;

    static LongStream seeds() {
        return LongStream.concat(LongStream.rangeClosed(1, FIXED_SEEDS), Seeds.ofCommit(NEW_SEEDS));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void threeMonitorsKeepAcknowledgedWrites(long seed) {
        run(seed, MonitorWorkload.Settings.DEFAULT);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void fiveMonitorsKeepAcknowledgedWrites(long seed) {
        run(seed, new MonitorWorkload.Settings(5, 3, 8));
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "3, 3", "3, 4", "3, 5", "5, 6", "5, 7"})
    void monitorsFollowTheirNamesToNewAddresses(int monitors, long seed) {
        run(seed, new MonitorWorkload.Settings(monitors, 3, 12, 4));
    }

    /** A time check from an address that was not in the monitor map ended the monitor. */
    @Test
    void aMessageFromAnUnknownAddressIsNotAnswered() {
        run(95, new MonitorWorkload.Settings(3, 3, 12, 4));
    }

    /** Two monitors won the same epoch, because one message was wrongly counted as a vote. */
    @ParameterizedTest
    @ValueSource(longs = {20572, 20713})
    void noEpochHasTwoLeaders(long seed) {
        run(seed, new MonitorWorkload.Settings(5, 4, 20));
    }

    /**
     * The monitor with the most links takes over one and a half minutes after the others were disconnected, because the
     * low scores of its own links have to decay first.
     */
    @Test
    void aMonitorWithMoreLinksMayBecomeTheLeaderLate() {
        run(50367, new MonitorWorkload.Settings(5, 4, 20));
    }

    /**
     * A monitor copied a store whose owner had meanwhile erased it to copy a third one. The copy counted as complete,
     * but was empty.
     */
    @Test
    void aMonitorThatCopiesAStoreDoesNotProvideOne() {
        run(51223, new MonitorWorkload.Settings(5, 4, 20));
    }

    private static void run(long seed, MonitorWorkload.Settings settings) {
        try {
            MonitorWorkload.Summary summary = MonitorWorkload.run(seed, settings);
            assertThat(summary.writes()).isPositive();
        } catch (SimulationFailure e) {
            throw new AssertionError(
                    "seed " + seed + ": " + e.getMessage() + "\n" + SimulateMonitors.replay(seed, settings), e);
        }
    }

    @Test
    void aSeedIsOneRunEventByEvent() {
        MonitorWorkload.Summary first = MonitorWorkload.run(7, MonitorWorkload.Settings.DEFAULT);
        assertThat(MonitorWorkload.run(7, MonitorWorkload.Settings.DEFAULT)).isEqualTo(first);
        assertThat(MonitorWorkload.run(8, MonitorWorkload.Settings.DEFAULT).traceHash())
                .isNotEqualTo(first.traceHash());
    }
}
