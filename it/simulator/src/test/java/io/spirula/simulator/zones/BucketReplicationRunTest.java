package io.spirula.simulator.zones;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs some random schedules for the replication of a bucket to another S3 server. */
@Tag(Tier.CI)
class BucketReplicationRunTest {
    static LongStream seeds() {
        return LongStream.of(1, 11, 14, 25, 26, 27, 5086, 5227, 7553, 7811);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theTargetBecomesACopyOfTheBucket(long seed) {
        assertThat(BucketReplicationRun.of(seed, 1, false)).contains("requests");
    }

    @Test
    void theChangesFromAnotherZoneReachTheTarget() {
        assertThat(BucketReplicationRun.of(3, 2, false)).contains("requests");
    }

    /** In this run, the store fails to remove the record of a deleted copy. */
    @Test
    void aMarkStaysIfItsRecordCouldNotBeChanged() {
        assertThat(BucketReplicationRun.of(20077, 2, false)).contains("flaky store");
    }

    @Test
    void aSeedIsTheSameRunEachTime() {
        assertThat(BucketReplicationRun.of(4, 1, false)).isEqualTo(BucketReplicationRun.of(4, 1, false));
    }
}
