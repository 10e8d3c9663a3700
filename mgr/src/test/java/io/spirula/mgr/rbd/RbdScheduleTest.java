package io.spirula.mgr.rbd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.command.CommandException;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RbdScheduleTest {
    private static final long NOON = Instant.parse("2030-03-05T12:00:00Z").getEpochSecond() / 60;

    @ParameterizedTest
    @CsvSource({
        "1,   '',                     1m,                2030-03-05T12:01:00Z",
        "120, '',                     2h,                2030-03-05T14:00:00Z",
        "24h, 14:00:00-05:00,         1d 14:00:00-05:00, 2030-03-05T19:00:00Z",
        "1d,  2020-01-14T01:30+05:30, 1d 01:30:00+05:30, 2030-03-05T20:00:00Z",
        "1d,  12:00Z,                 1d 12:00:00+00:00, 2030-03-06T12:00:00Z",
        "1h,  0:20,                   1h 00:20:00,       2030-03-05T12:20:00Z",
    })
    void theNextTimeFollowsFromTheIntervalAndTheStart(String interval, String start, String stored, Instant next) {
        RbdSchedule schedule = RbdSchedule.NONE.with(RbdSchedule.ScheduleInterval.parse(interval, start));
        assertThat(schedule).hasToString(stored).isEqualTo(RbdSchedule.parse(stored));
        assertThat(Instant.ofEpochSecond(60 * schedule.next(NOON))).isEqualTo(next);
    }

    @ParameterizedTest
    @CsvSource({"0m,''", "1s,''", "-1,''", "99999999999999999999d,''", "1h,25:00", "1h,noon", "1h,1:00+99"})
    void anInvalidPeriodIsRefused(String interval, String start) {
        assertThatThrownBy(() -> RbdSchedule.ScheduleInterval.parse(interval, start))
                .isInstanceOf(CommandException.class);
    }

    @Test
    void theNearestScheduleReplacesThoseAboveIt() {
        ScheduleStore all = new ScheduleStore(Map.of(
                ScheduleLevelSpec.parse(""), RbdSchedule.parse("1h"),
                ScheduleLevelSpec.of(1), RbdSchedule.parse("1d"),
                ScheduleLevelSpec.of(1, "", "id"), RbdSchedule.parse("2h,7m")));
        assertThat(all.of(ScheduleLevelSpec.of(1, "", "id"))).hasToString("2h,7m");
        assertThat(all.of(ScheduleLevelSpec.of(1, "space", "id"))).hasToString("1d");
        assertThat(all.of(ScheduleLevelSpec.of(11, "", "id"))).hasToString("1h");
        assertThat(all.next(1, NOON)).isLessThanOrEqualTo(NOON + 7);
        assertThat(all.next(11, NOON)).isEqualTo(NOON + 60);
    }
}
