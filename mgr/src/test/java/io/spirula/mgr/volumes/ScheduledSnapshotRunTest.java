package io.spirula.mgr.volumes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.command.CommandException;
import io.spirula.common.types.Errno;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScheduledSnapshotRunTest {
    private record FullDirectory(SortedMap<String, Boolean> list) implements SnapshotDirectory {
        @Override
        public void create(String name) {
            throw new CommandException(Errno.EMLINK, "too many snapshots");
        }

        @Override
        public boolean remove(String name) {
            return list.remove(name) != null;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLimitThatForbidsNewSnapshotsRemovesNoOldOnes(int limit) {
        FullDirectory directory = new FullDirectory(new TreeMap<>());
        directory.list.put("scheduled-2026-01-01-00_00_00_UTC", true);
        directory.list.put("scheduled-2026-01-02-00_00_00_UTC", true);
        Instant now = Instant.parse("2026-01-03T00:00:00Z");
        assertThatThrownBy(() -> new ScheduledSnapshotRun(now, now, SnapshotRetention.NONE, limit).run(directory))
                .hasMessageContaining("too many snapshots");
        assertThat(directory.list).hasSize(2);
    }
}
