package io.spirula.osd.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.osd.device.DiskActivity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskWatchdogTest {
    private Duration age = Duration.ZERO;
    private Duration fatal = Duration.ofSeconds(150);
    private final List<String> failures = new ArrayList<>();
    private final DiskWatchdog disk = new DiskWatchdog(
            0,
            () -> age,
            () -> new DiskWatchdog.Limits(Duration.ofSeconds(3), Duration.ofSeconds(15), fatal),
            failures::add);

    /** Checks the disk once a second while one operation ages. */
    private void hang(int fromSecond, int toSecond) {
        for (int second = fromSecond; second <= toSecond; second++) {
            age = Duration.ofSeconds(second);
            disk.check();
        }
    }

    @Test
    void anOsdIsUnhealthyWhileAnOperationIsLate() {
        hang(0, 15);
        assertThat(disk.isHealthy()).isTrue();
        hang(16, 17);
        assertThat(disk.isHealthy()).isFalse();
        hang(1, 1);
        assertThat(disk.isHealthy()).isTrue();
    }

    @Test
    void anOsdStopsOnceIfItsDiskNeverAnswers() {
        hang(0, 150);
        assertThat(failures).isEmpty();
        hang(151, 200);
        assertThat(failures).hasSize(1);
    }

    @Test
    void anOsdWithoutAFatalLimitWaitsForever() {
        fatal = Duration.ZERO;
        hang(0, 1000);
        assertThat(disk.isHealthy()).isFalse();
        assertThat(failures).isEmpty();
    }

    @Test
    void anOperationThatIsLateInOneCheckOnlyDoesNotCount() {
        hang(0, 1);
        hang(500, 500); // the process was stopped
        hang(0, 0);
        assertThat(disk.isHealthy()).isTrue();
        assertThat(failures).isEmpty();
    }

    private void stay(DiskActivity activity) {
        disk.setActivity(() -> Optional.of(activity));
    }

    @Test
    void aDiskHangsIfAnOperationWaitsAndNoWriteCompletes() {
        stay(new DiskActivity(1, 1));
        hang(0, 3);
        assertThat(disk.hangs()).isFalse();
        stay(new DiskActivity(2, 1)); // A frozen file system still reads.
        hang(4, 4);
        assertThat(disk.hangs()).isTrue();
    }

    @Test
    void aBusyDiskDoesNotHang() {
        for (int second = 0; second < 14; second++) {
            stay(new DiskActivity(1, 1 + second / 2));
            hang(second, second);
            assertThat(disk.hangs()).isFalse();
        }
    }

    @Test
    void withoutCountersNoDiskHangs() {
        hang(0, 14);
        assertThat(disk.hangs()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSleepingDiskGetsTimeToSpinUp(boolean wakes) {
        stay(new DiskActivity(1, 1));
        IntStream.range(0, 60).forEach(_ -> hang(0, 0));
        hang(1, 30);
        assertThat(disk.hangs()).isFalse();
        assertThat(disk.isHealthy()).isTrue();
        stay(new DiskActivity(wakes ? 2 : 1, 1));
        hang(31, 31);
        assertThat(disk.hangs()).isEqualTo(!wakes);
    }
}
