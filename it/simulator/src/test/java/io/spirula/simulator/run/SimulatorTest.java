package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Seeds;
import io.spirula.it.support.Tier;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.nemesis.Nemesis;
import io.spirula.simulator.nemesis.NemesisCatalog;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates whole clusters with every nemesis. No acknowledged write may be lost, and all copies must be equal at the
 * end. Runs fixed seeds and a few new ones; {@code it/simulator/simulate} runs thousands.
 */
class SimulatorTest {
    private static final int FIXED_SEEDS = 8;
    private static final int NEW_SEEDS = 4;

    /** The number of seeds within which a regression test must reach its case. About one in six does, or more. */
    private static final int SEARCHED_SEEDS = 80;

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void acknowledgedWritesSurviveEveryNemesis(long seed) {
        assertThat(run(seed, RunSettings.DEFAULT).operations()).isPositive();
    }

    static LongStream furtherSeeds() {
        return LongStream.concat(LongStream.rangeClosed(3, FIXED_SEEDS), Seeds.ofCommit(NEW_SEEDS));
    }

    @ParameterizedTest
    @MethodSource("furtherSeeds")
    @Tag(Tier.CI)
    void acknowledgedWritesSurviveFurtherSeeds(long seed) {
        acknowledgedWritesSurviveEveryNemesis(seed);
    }

    @ParameterizedTest
    @ValueSource(longs = {9, 10, 11, 12, 13, 14, 15, 16})
    @Tag(Tier.Nightly.SEEDS)
    void acknowledgedWritesSurviveStillFurtherSeeds(long seed) {
        acknowledgedWritesSurviveEveryNemesis(seed);
    }

    static List<Nemesis> nemeses() {
        return NemesisCatalog.ALL;
    }

    /** The first seed on which a nemesis injects a fault, together with one that crashes OSDs. */
    private record NemesisRun(long seed, RunSettings settings, ClusterRun.Summary summary) {
        static NemesisRun of(Nemesis nemesis) {
            RunSettings settings = SimulatorTest.settings("--faults 4 --osds 4 --monitors 3")
                    .with("--nemeses", nemesis.name() + ",crash-osd");
            for (long seed = 1; ; seed++) {
                ClusterRun.Summary summary = run(seed, settings);
                if (summary.faults().containsKey(nemesis.name())) {
                    return new NemesisRun(seed, settings, summary);
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("nemeses")
    @Tag(Tier.CI)
    void aRunSurvivesEachNemesis(Nemesis nemesis) {
        assertThat(NemesisRun.of(nemesis).summary.faults()).containsKey(nemesis.name());
    }

    @ParameterizedTest
    @MethodSource("nemeses")
    @Tag(Tier.Nightly.SEEDS)
    void twoDifferentRunsSurviveEachNemesis(Nemesis nemesis) {
        NemesisRun first = NemesisRun.of(nemesis);
        assertThat(run(first.seed + 1, first.settings).traceHash()).isNotEqualTo(first.summary.traceHash());
    }

    @ParameterizedTest
    @MethodSource("nemeses")
    @Tag(Tier.Nightly.DETERMINISM)
    void runsWithEachNemesisAreReproducible(Nemesis nemesis) {
        NemesisRun first = NemesisRun.of(nemesis);
        assertThat(run(first.seed, first.settings)).isEqualTo(first.summary);
    }

    /** Runs seeds until a client has waited so long that health had to say why. */
    @Test
    @Tag(Tier.CI)
    void healthExplainsWhyClientsWaitDuringOneWayPartitions() {
        RunSettings settings = settings("--nemeses one-way --faults 2 --snapshots 0 --watchers 0 --events 0");
        assertThat(LongStream.range(4, 4 + SEARCHED_SEEDS)
                        .anyMatch(seed -> run(seed, settings).faults().containsKey(ClusterRun.LONG_WAIT)))
                .isTrue();
    }

    /** Waiting requests filled the OSD's message cap, so that it did not read the operator's command. */
    @Test
    @Tag(Tier.CI)
    void anOperatorCanGiveUpAnObjectForWhichRequestsWait() {
        RunSettings settings = settings(
                "--nemeses rot-last-copy --erasure 0 --osds 3 --clients 2 --calls 0 --events 0 --watchers 0 --snapshots 0");
        assertThat(LongStream.range(25, 25 + SEARCHED_SEEDS)
                        .anyMatch(seed -> run(seed, settings).faults().containsKey(ClusterRun.GIVEN_UP)))
                .isTrue();
    }

    /** Uses small clusters, in which power failures once caused a loss of data. */
    @Test
    @Tag(Tier.CI)
    void powerFailuresLoseNothing() {
        RunSettings settings = settings("--calls 0 --watchers 0 --nemeses crash-everything,crash-osd,crash-at-write");
        assertThat(LongStream.of(1008, 1028, 1192, 1210)
                        .mapToObj(seed -> run(seed, settings).faults())
                        .toList())
                .anyMatch(faults -> faults.containsKey("crash-everything"));
    }

    /** Such a write was queued behind the client's next write. */
    @Test
    @Tag(Tier.CI)
    void aWriteThatWaitsForALockAndThenForRecoveryKeepsItsPlace() {
        runUntilLogged(
                "acquired the object lock and waits for recovery",
                26,
                "--watchers 0 --snapshots 0 --faults 14 --erasure 0 --osds 3 --objects 2 --nemeses rot-block");
    }

    /** The client never repeated such a write, because the OSD map never marked the OSD as full. */
    @Test
    @Tag(Tier.CI)
    void aWriteThatAFullStoreDroppedIsRepeated() {
        runUntilLogged(
                "drops a write for lack of space",
                2,
                "--watchers 0 --snapshots 0 --faults 8 --monitors 1 --nemeses fill-disk,flags");
    }

    /** A backfill target took the primary's estimated number of objects, as after a split, for an exact one. */
    @Test
    @Tag(Tier.CI)
    void estimatedStatisticsAreCountedAfterABackfill() {
        runUntilLogged(
                "takes estimated statistics",
                6,
                "--watchers 0 --snapshots 0 --events 0 --faults 12 --erasure 0 --osds 5 --nemeses pg-num,out-osd");
    }

    /** After a restart, an OSD processed maps from before the creation of some pools, and removed these pools' PGs. */
    @Test
    @Tag(Tier.CI)
    void pgsOfPoolsCreatedLateSurviveAPowerFailure() {
        runUntilLogged(
                "which is older than its pool",
                1,
                "--watchers 3 --snapshots 0 --faults 8 --nemeses pools,crash-everything,mark-down");
    }

    /** A write waited for an OSD that did not belong to its PG. */
    @Test
    @Tag(Tier.CI)
    void writesWaitForMembersOnly() {
        runUntilLogged(
                "which delays no write",
                14,
                "--watchers 0 --snapshots 0 --events 0 --faults 12 --erasure 0 --osds 5 --nemeses pg-num,out-osd");
    }

    /** Such a write was dropped. The client's next write was executed before the repetition. */
    @Test
    @Tag(Tier.CI)
    void aWriteThatArrivesDuringAPauseKeepsItsPlace() {
        runUntilLogged(
                "before it saw the pausewr flag",
                3,
                "--watchers 0 --snapshots 0 --events 0 --faults 20 --erasure 0 --osds 3 --nemeses flags,slow-network");
    }

    /**
     * A delayed ping was answered in an interval that the client did not know yet, as if the watch had been lost. In
     * addition, a watcher that reconnected over the same connection was notified twice.
     */
    @Test
    @Tag(Tier.CI)
    void watchesAreNotLostWithoutCause() {
        runUntilLogged(
                "reconnects over the connection",
                4,
                "--watchers 3 --snapshots 0 --faults 8 --nemeses pools,crash-everything,mark-down");
    }

    /**
     * A member got a shard by backfill, with a write that it then had to undo. It removed the shard, and the primary
     * reported the PG as clean.
     */
    @Test
    @Tag(Tier.CI)
    void aShardThatAMemberMissesAfterItsActivationIsRecovered() {
        runUntilLogged(
                "which shards it misses",
                1,
                "--watchers 0 --snapshots 0 --faults 8 --erasure 1 --nemeses take-turns,crash-at-write,out-osd");
    }

    /** The simulator broke its fault model: it damaged a shard while the OSD of another one was paused. */
    @ParameterizedTest
    @ValueSource(longs = {4, 14, 15})
    @Tag(Tier.CI)
    void aPoolWithoutASpareShardIsNotDamagedDuringAPause(long seed) {
        RunSettings settings = settings("--erasure 1 --data-shards 2 --coding-shards 1 --osds 3 --snapshots 0"
                + " --watchers 3 --faults 12 --nemeses suspend-osd,stall-osd,wrong-shard");
        assertThat(run(seed, settings).faults()).containsKey("wrong-shard");
    }

    /**
     * Runs seeds until a daemon logs a line, which shows that the run has reached a rare case. All these runs must
     * pass. One fixed seed would stop reaching its case unnoticed.
     *
     * @param firstSeed a seed that reached the case when the test was written
     */
    private static void runUntilLogged(String line, long firstSeed, String options) {
        OptionalLong found = LongStream.range(firstSeed, firstSeed + SEARCHED_SEEDS)
                .filter(seed -> LoggedLines.during(() -> run(seed, settings(options))).stream()
                        .anyMatch(logged -> logged.contains(line)))
                .findFirst();
        assertThat(found).as("a run with '%s' logs '%s'", options, line).isPresent();
        if (found.getAsLong() != firstSeed) {
            System.out.printf("The search for '%s' would be shorter from seed %d.%n", line, found.getAsLong());
        }
    }

    private static RunSettings settings(String options) {
        RunSettings settings = RunSettings.DEFAULT;
        String[] words = options.split(" ");
        for (int i = 0; i + 1 < words.length; i += 2) {
            settings = settings.with(words[i], words[i + 1]);
        }
        return settings;
    }

    static List<ErasureProfileChoice> codes() {
        return ErasureProfileChoice.OTHERS;
    }

    @ParameterizedTest
    @MethodSource("codes")
    @Tag(Tier.CI)
    void otherCodesSurviveStaleAndTornShards(ErasureProfileChoice code) {
        RunSettings settings = RunSettings.DEFAULT
                .with("--erasure", 1)
                .with("--plugin", code.plugin().number())
                .with("--data-shards", code.dataShards())
                .with("--coding-shards", code.codingShards())
                .with("--faults", 3)
                .with("--nemeses", "stale-shard,torn-shard");
        run(1 + ErasureProfileChoice.OTHERS.indexOf(code), settings);
    }

    static ClusterRun.Summary run(long seed, RunSettings settings) {
        try {
            return ClusterRun.of(seed, settings);
        } catch (SimulationFailure e) {
            throw new AssertionError(
                    "seed " + seed + ": " + e.getMessage() + "\nreplay: " + Simulate.replay(seed, settings), e);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"client.tenant", "anna"})
    @Tag(Tier.CI)
    void theClusterAndTheGatewayPauseTenants(String tenant) {
        runUntilLogged("throttling " + tenant, 3, "--gateways 1");
    }
}
