package io.spirula.osd.store.journal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommitPacingTest {
    private static final long LIMIT = 2_000_000;

    private CommitPacing pacing = new CommitPacing(LIMIT);
    private long now = -5_000_000_000L;

    private void commit(int times, int transactions, long nanos) {
        for (int i = 0; i < times; i++) {
            pacing.committed(transactions, now, now + nanos);
            now += nanos;
        }
    }

    @Test
    void oneOrTwoWritesAtATimeNeverWait() {
        assertThat(pacing.remainingNanos(now)).isZero();
        commit(100, 2, 300_000);
        assertThat(pacing.remainingNanos(now)).isZero();
    }

    @Test
    void aCommitWaitsForMostButNotAllWritesInFlight() {
        commit(100, 16, 300_000);
        assertThat(pacing.awaited()).isEqualTo(14);
        assertThat(pacing.remainingNanos(now)).isPositive();
    }

    @Test
    void theWaitFollowsTheDisksSpeedUpToItsLimit() {
        commit(100, 16, 20_000);
        assertThat(pacing.remainingNanos(now)).isBetween(79_000L, 80_000L);
        commit(100, 16, 10_000_000);
        assertThat(pacing.remainingNanos(now)).isEqualTo(LIMIT);
        assertThat(pacing.remainingNanos(now + LIMIT)).isZero();
    }

    @Test
    void aBurstIsSoonForgotten() {
        commit(100, 100_000, 300_000);
        commit(8, 1, 300_000);
        assertThat(pacing.remainingNanos(now)).isZero();
    }

    @Test
    void aLimitOfZeroEndsAllWaiting() {
        pacing = new CommitPacing(0);
        commit(100, 16, 300_000);
        assertThat(pacing.remainingNanos(now)).isZero();
    }
}
