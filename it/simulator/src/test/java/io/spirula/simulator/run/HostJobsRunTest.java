package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.simulator.SimulationFailure;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the simulation of the manager's jobs for hosts and disks. */
class HostJobsRunTest {
    private static HostJobsRun.Summary run(long seed) {
        try {
            return HostJobsRun.of(seed, _ -> {});
        } catch (SimulationFailure e) {
            throw new AssertionError("replay: it/simulator/simulate hosts --verbose --seed " + seed, e);
        }
    }

    @Test
    @Tag(Tier.CI)
    void aSeedDeterminesARun() {
        assertThat(run(104)).isEqualTo(run(104));
    }

    @Test
    @Tag(Tier.CI)
    void jobsEndAndLoseNothingOfAnErasureCodedPool() {
        run(105);
    }

    @Test
    @Tag(Tier.Nightly.SEEDS)
    void aNewMonitorThatCrashesInItsFirstQuorumDoesNotTakeItselfForRemoved() {
        run(7014);
    }

    @Test
    @Tag(Tier.Nightly.SEEDS)
    void furtherSeedsPassAndReachEveryJob() {
        Set<String> reached = new TreeSet<>();
        LongStream.rangeClosed(101, 130)
                .forEach(seed -> reached.addAll(run(seed).counts().keySet()));

        assertThat(reached)
                .contains(
                        "bad upgrade",
                        "crash",
                        "crash of the manager",
                        "delete monitor",
                        "erase",
                        "loss of a host",
                        "move",
                        "orch daemon",
                        "orch host drain",
                        "orch host label rm",
                        "orch host maintenance enter",
                        "orch host rm",
                        "orch osd rm stop",
                        "refusal",
                        "replace a stopped disk",
                        "replace a working disk",
                        "upgrade");
    }
}
