package io.spirula.it.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.sim.SimulationFailure;
import io.spirula.it.sim.nemesis.Nemeses;
import io.spirula.it.sim.nemesis.Nemesis;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates whole clusters with every nemesis. No acknowledged write may be lost, and all copies must be equal at the
 * end. Runs fixed seeds and a few new ones; {@code it/simulate} runs thousands.
 */
class SimulatorTest {
    private static final int FIXED_SEEDS = 16;
    private static final int NEW_SEEDS = 4;

    /** The settings of seeds that found a bug with a workload without calls of object classes. */
    private static final Settings WITHOUT_CALLS = Settings.DEFAULT.with("--calls", "0");

    static List<Long> seeds() {
        List<Long> seeds = new ArrayList<>();
        for (long seed = 1; seed <= FIXED_SEEDS; seed++) {
            seeds.add(seed);
        }
        new Random().longs(NEW_SEEDS, 1_000_000, Integer.MAX_VALUE).forEach(seeds::add);
        return seeds;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void acknowledgedWritesSurviveEveryNemesis(long seed) {
        assertThat(run(seed, Settings.DEFAULT).operations()).isPositive();
    }

    static List<Nemesis> nemeses() {
        return Nemeses.ALL;
    }

    /** Combines each nemesis with one that crashes OSDs. Two runs with the same seed must have the same events. */
    @ParameterizedTest
    @MethodSource("nemeses")
    void runsWithEachNemesisAreReproducible(Nemesis nemesis) {
        Settings settings = Settings.DEFAULT
                .with("--nemeses", nemesis.name() + ",crash-osd")
                .with("--strikes", "4")
                .with("--osds", "4")
                .with("--monitors", "3");
        long seed = 1;
        Run.Summary first = run(seed, settings);
        while (!first.strikes().containsKey(nemesis.name())) {
            first = run(++seed, settings);
        }
        assertThat(run(seed, settings)).isEqualTo(first);
        assertThat(run(seed + 1, settings).traceHash()).isNotEqualTo(first.traceHash());
    }

    /** Uses small clusters, in which power failures once caused a loss of data. */
    @ParameterizedTest
    @ValueSource(longs = {1008, 1028, 1192, 1210})
    void powerFailuresLoseNothing(long seed) {
        run(seed, WITHOUT_CALLS.with("--watchers", "0").with("--nemeses", "crash-everything,crash-osd,crash-at-write"));
    }

    /**
     * An OSD lagged behind the authoritative log, but not behind the primary's. It was chosen for backfill but counted
     * as complete, and never recovered.
     */
    @Test
    void anOsdBehindTheAuthoritysLogButNotThePrimarysIsRecovered() {
        replay("--seed 131217 --osds 3 --monitors 1 --clients 4 --objects 3 --operations 71 --only 1,2,3,4,6");
    }

    /**
     * A write waited first for its object's lock and then for the object's recovery. It was then queued behind the
     * client's next write.
     */
    @Test
    void aWriteThatWaitsForALockAndThenForRecoveryKeepsItsPlace() {
        replay("--seed 303832 --osds 5 --monitors 1 --clients 3 --objects 2 --operations 43 --only 1,2,3,4");
    }

    /** A read of a damaged copy failed, although an OSD that was down for a moment had an intact one. */
    @Test
    void aDamagedCopyIsReplacedWhenAnOsdWithAGoodOneReturns() {
        replay(
                "--seed 304641 --osds 3 --monitors 3 --clients 4 --objects 3 --operations 69 --only 1,2,3,4,5,6,7,8,9,10");
    }

    /**
     * A nearly full store dropped a write. The client never repeated it, because the OSD map never marked the OSD as
     * full.
     */
    @Test
    void aWriteThatAFullStoreDroppedIsRepeated() {
        replay("--seed 401767 --osds 3 --monitors 1 --clients 2 --objects 2 --operations 4 --only 1,2,3");
    }

    /** A backfill target took the primary's estimated number of objects, as after a split, for an exact one. */
    @Test
    void estimatedStatisticsAreCountedAfterABackfill() {
        replay("--seed 738499 --osds 5 --monitors 1 --clients 2 --objects 1 --operations 1 --only 1,2,10,11");
    }

    /**
     * After a restart, an OSD processed maps from before the creation of some pools, and removed these pools' placement
     * groups.
     */
    @ParameterizedTest
    @ValueSource(longs = {11, 28})
    void groupsOfPoolsCreatedLateSurviveAPowerFailure(long seed) {
        run(seed, WITHOUT_CALLS.with("--watchers", "0").with("--nemeses", "pools,crash-everything"));
    }

    /** A write waited for an OSD that did not belong to its placement group. */
    @ParameterizedTest
    @ValueSource(longs = {70742})
    void writesWaitForMembersOnly(long seed) {
        run(seed, WITHOUT_CALLS);
    }

    /**
     * A write that arrived while writes were paused was dropped. The client did not know of the pause, and its next
     * write was executed before the repetition.
     */
    @Test
    void aWriteThatArrivesDuringAPauseKeepsItsPlace() {
        run(793169, WITHOUT_CALLS);
    }

    /**
     * A delayed ping was answered in an interval that the client did not know yet, as if the watch had been lost. In
     * addition, a watcher that reconnected over the same connection was notified twice.
     */
    @ParameterizedTest
    @ValueSource(longs = {2, 14})
    void watchesAreNotLostWithoutCause(long seed) {
        run(seed, WITHOUT_CALLS.with("--watchers", "3"));
    }

    /**
     * A member got a shard by backfill, with a write that it then had to undo. It removed the shard, and the primary
     * reported the group as clean.
     */
    @Test
    void aShardWhoseWriteCannotBeUndoneIsRecovered() {
        run(2801041, Settings.DEFAULT);
    }

    /** Repeats a failed run with the arguments that the simulator printed. */
    private static void replay(String words) {
        assertThat(Simulate.run(List.of((words + " --watchers 0 --hasty 0 --calls 0").split(" "))))
                .isZero();
    }

    /** The primary's record of the head is damaged. In these runs, a rollback failed with EIO, or ended the OSD. */
    @ParameterizedTest
    @ValueSource(longs = {2_613_266, 2_614_919})
    void aRollbackWaitsForTheRepairOfItsHead(long seed) {
        run(seed, WITHOUT_CALLS.with("--data-shards", 2));
    }

    /** An unacknowledged write has reached two of four shards, one of them damaged, and the others are down. */
    @Test
    void anErasureCodedGroupWaitsForTheMemberThatDecidesAboutADoubtfulWrite() {
        run(2_634_033, Settings.DEFAULT.with("--data-shards", 2));
    }

    static List<Code> codes() {
        return Code.OTHERS;
    }

    @ParameterizedTest
    @MethodSource("codes")
    void otherCodesSurviveStaleAndTornShards(Code code) {
        Settings settings = Settings.DEFAULT
                .with("--erasure", 1)
                .with("--plugin", code.plugin().number())
                .with("--data-shards", code.dataShards())
                .with("--coding-shards", code.codingShards())
                .with("--strikes", 3)
                .with("--nemeses", "stale-shard,torn-shard");
        run(1 + Code.OTHERS.indexOf(code), settings);
    }

    static Run.Summary run(long seed, Settings settings) {
        try {
            return Run.of(seed, settings);
        } catch (SimulationFailure e) {
            throw new AssertionError(
                    "seed " + seed + ": " + e.getMessage() + "\nreplay: " + Simulate.replay(seed, settings), e);
        }
    }

    /** Repeats runs or runs many without the script: {@code -Dsimulate="--seed 1 --runs 1000"}. */
    @Test
    @EnabledIfSystemProperty(named = "simulate", matches = ".+")
    void theRunsAskedFor() {
        assertThat(Simulate.run(List.of(System.getProperty("simulate", "").split(" "))))
                .isZero();
    }
}
