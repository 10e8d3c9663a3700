package io.spirula.osd.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskWatchdogTest {
    private Duration age = Duration.ZERO;
    private Duration fatal = Duration.ofSeconds(150);
    private final List<String> failures = new ArrayList<>();
    private final DiskWatchdog disk =
            new DiskWatchdog(0, () -> age, () -> new DiskWatchdog.Limits(Duration.ofSeconds(15), fatal), failures::add);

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
}
