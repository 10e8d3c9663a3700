package io.spirula.mgr.volumes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.command.CommandException;
import java.time.Duration;
import java.time.Instant;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotRetentionTest {
    /** Prunes after each snapshot, every six hours from November until Friday, 2 January 2026 at noon. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1n   | 01-02T12
            ''   | 01-02T00 01-02T06 01-02T12
            2d   | 01-01T18 01-02T12
            2d2h | 12-31T18 01-01T18 01-02T06 01-02T12
            3w   | 12-21T18 12-28T18 01-02T12
            3M   | 11-30T18 12-31T18 01-02T12
            3m   | 01-02T00 01-02T06 01-02T12
            5Y   | 12-31T18 01-02T12
            """)
    void eachRuleKeepsTheNewestSnapshotOfItsPeriods(String rules, String kept) {
        NavigableSet<Instant> snapshots = new TreeSet<>();
        for (Instant time = Instant.parse("2025-11-01T00:00:00Z");
                !time.isAfter(Instant.parse("2026-01-02T12:00:00Z"));
                time = time.plus(Duration.ofHours(6))) {
            snapshots.add(time);
            snapshots.removeAll(SnapshotRetention.parse(rules).expired(snapshots, 3));
        }
        assertThat(snapshots).map(time -> time.toString().substring(5, 13)).containsExactly(kept.split(" "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0h", "h", "7", "7D", "24h 7d", "24h7", "1h2h", "-1d", "99999999999d"})
    void aRetentionWithAnyInvalidPartIsRefused(String rules) {
        assertThatThrownBy(() -> SnapshotRetention.parse(rules)).isInstanceOf(CommandException.class);
    }
}
