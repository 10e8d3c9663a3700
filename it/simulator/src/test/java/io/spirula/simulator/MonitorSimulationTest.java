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
class MonitorSimulationTest {
    private static final int FIXED_SEEDS = 4;
    private static final int NEW_SEEDS = 4;

    static LongStream seeds() {
        return LongStream.concat(LongStream.rangeClosed(1, FIXED_SEEDS), Seeds.ofCommit(NEW_SEEDS));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag(Tier.CI)
    void threeMonitorsKeepAcknowledgedWrites(long seed) {
        run(seed, MonitorWorkload.Settings.DEFAULT);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag(Tier.CI)
    void fiveMonitorsKeepAcknowledgedWrites(long seed) {
        run(seed, new MonitorWorkload.Settings(5, 3, 8));
    }

    static LongStream furtherSeeds() {
        return LongStream.rangeClosed(FIXED_SEEDS + 1, 24);
    }

    @ParameterizedTest
    @MethodSource("furtherSeeds")
    @Tag(Tier.Nightly.SEEDS)
    void bothQuorumsSurviveFurtherSeeds(long seed) {
        threeMonitorsKeepAcknowledgedWrites(seed);
        fiveMonitorsKeepAcknowledgedWrites(seed);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "3, 3", "3, 4", "3, 5", "5, 6", "5, 7"})
    @Tag(Tier.CI)
    void monitorsFollowTheirNamesToNewAddresses(int monitors, long seed) {
        run(seed, new MonitorWorkload.Settings(monitors, 3, 12, 4));
    }

    /** A time check from an address that was not in the monitor map ended the monitor. */
    @Test
    @Tag(Tier.CI)
    void aMessageFromAnUnknownAddressIsNotAnswered() {
        run(95, new MonitorWorkload.Settings(3, 3, 12, 4));
    }

    /** Two monitors won the same epoch, because one message was wrongly counted as a vote. */
    @ParameterizedTest
    @ValueSource(longs = {20572, 20713})
    @Tag(Tier.CI)
    void noEpochHasTwoLeaders(long seed) {
        run(seed, new MonitorWorkload.Settings(5, 4, 20));
    }

    /**
     * The monitor with the most links takes over one and a half minutes after the others were disconnected, because the
     * low scores of its own links have to decay first.
     */
    @Test
    @Tag(Tier.CI)
    void aMonitorWithMoreLinksMayBecomeTheLeaderLate() {
        run(50367, new MonitorWorkload.Settings(5, 4, 20));
    }

    /**
     * A monitor copied a store whose owner had meanwhile erased it to copy a third one. The copy counted as complete,
     * but was empty.
     */
    @Test
    @Tag(Tier.CI)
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
    @Tag(Tier.CI)
    void aSeedIsOneRunEventByEvent() {
        MonitorWorkload.Summary first = MonitorWorkload.run(7, MonitorWorkload.Settings.DEFAULT);
        assertThat(MonitorWorkload.run(7, MonitorWorkload.Settings.DEFAULT)).isEqualTo(first);
        assertThat(MonitorWorkload.run(8, MonitorWorkload.Settings.DEFAULT).traceHash())
                .isNotEqualTo(first.traceHash());
    }
}
