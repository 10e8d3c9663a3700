package io.spirula.common.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class InlineReadPolicyTest {
    private static final long MICROSECOND = 1000;
    private static final long MILLISECOND = 1000 * MICROSECOND;
    private static final long SECOND = 1000 * MILLISECOND;

    private long now;
    private long diskReads;
    private final InlineReadPolicy reads = new InlineReadPolicy(() -> now, () -> diskReads);

    @BeforeEach
    void readFromThePageCache() {
        assertThat(reads.areAllowed()).isFalse();
        otherThreadsRead(500, 20 * MICROSECOND);
        assertThat(reads.areAllowed()).isTrue();
    }

    private void otherThreadsRead(int count, long nanos) {
        for (int i = 0; i < count; i++) {
            LongSupplier waited = reads.startElsewhere();
            read(nanos);
            reads.waited(waited.getAsLong());
        }
    }

    private void readDirectly(long nanos) {
        reads.time(() -> read(nanos));
    }

    /** Reads from the page cache in up to 20 microseconds, and otherwise from the disk. */
    private long read(long nanos) {
        diskReads += nanos > 20 * MICROSECOND ? 1 : 0;
        return now += nanos;
    }

    @Test
    void readsThatAreSlowBecauseOfBusyProcessorsChangeNothing() {
        for (int i = 0; i < 100; i++) {
            reads.time(() -> now += 30 * MILLISECOND);
            LongSupplier waited = reads.startElsewhere();
            now += MILLISECOND;
            reads.waited(waited.getAsLong());
        }
        assertThat(reads.areAllowed()).isTrue();
    }

    @Test
    void otherThreadsReadWhenTheDataIsMostlyOnTheDisk() {
        for (int i = 0; i < 100; i++) {
            readDirectly(i % 2 == 0 ? 300 * MICROSECOND : 20 * MICROSECOND);
        }
        assertThat(reads.areAllowed()).isFalse();
        otherThreadsRead(500, 20 * MICROSECOND);
        assertThat(reads.areAllowed()).isTrue();
    }

    @Test
    void fewShortReadsOfAFastDiskChangeNothing() {
        for (int i = 0; i < 1000; i++) {
            readDirectly(i % 100 == 0 ? 300 * MICROSECOND : 20 * MICROSECOND);
        }
        assertThat(reads.areAllowed()).isTrue();
    }

    @Test
    void waitsForAProcessorAfterAFastDiskChangeNothing() {
        for (int i = 0; i < 1000; i++) {
            readDirectly(i % 10 != 0 ? 20 * MICROSECOND : i % 20 == 0 ? 100 * MICROSECOND : 5 * MILLISECOND);
            assertThat(reads.areAllowed()).isTrue();
        }
    }

    @Test
    void everyWaitForASlowDiskStartsAPause() {
        for (int i = 0; i < 10; i++) {
            readDirectly(8 * MILLISECOND);
            otherThreadsRead(500, 20 * MICROSECOND);
            assertThat(reads.areAllowed()).isFalse();
            now += SECOND;
        }
    }

    @Test
    void aReadThatHeldUpOthersIsNotRepeatedSoon() {
        readDirectly(30 * MILLISECOND);
        otherThreadsRead(500, 20 * MICROSECOND);
        now += 2 * SECOND;
        assertThat(reads.areAllowed()).isFalse();
        now += SECOND;
        assertThat(reads.areAllowed()).isTrue();
    }
}
