package io.spirula.mgr.rbd;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.parsed;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.Json;
import io.spirula.common.types.Errno;
import io.spirula.common.value.Durations;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The times at which images get mirror snapshots, or a trash is purged. All times are minutes since 1970 in UTC. Source
 * of the syntax: pybind/mgr/rbd_support/schedule.py.
 */
record RbdSchedule(List<ScheduleInterval> periods) {
    static final RbdSchedule NONE = new RbdSchedule(List.of());

    private static final int PERIODS_MAX = 64;
    private static final int HOUR = 60;
    private static final int DAY = 24 * HOUR;
    private static final Pattern TIME =
            Pattern.compile("(?:[0-9]{4}-[0-9-]{5}[T ])?([0-9]{1,2}):([0-9]{2})(?::[0-9.]{2,12})?(Z|[+-][0-9:]{2,5})?");

    /**
     * One entry of a snapshot schedule: an interval in minutes with an optional start time.
     *
     * @param first any one occurrence, in minutes since 1970
     * @param start the time of day that the user has given, in ISO format, or an empty text
     */
    record ScheduleInterval(long minutes, long first, String start) {
        /**
         * Parses an interval such as {@code 2h} and a start time, which may be empty.
         *
         * @throws CommandException with EINVAL if either is malformed
         */
        static ScheduleInterval parse(String interval, String start) {
            long minutes = parsed(
                    "Invalid interval (" + interval + ")",
                    interval,
                    text -> Durations.whole(text, Duration.ofMinutes(1)));
            invalidIf(minutes == 0 || minutes >= 1_000_000L * DAY, "Invalid interval (" + interval + ")");
            if (start.isEmpty()) {
                return new ScheduleInterval(minutes, 0, "");
            }
            CommandException invalid =
                    new CommandException(Errno.EINVAL, "Invalid start time " + start + ": write 14:00 or 14:00-05:00");
            Matcher parts = TIME.matcher(start);
            if (!parts.matches()) {
                throw invalid;
            }
            try {
                LocalTime time = LocalTime.of(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)));
                ZoneOffset zone = parts.group(3) == null ? ZoneOffset.UTC : ZoneOffset.of(parts.group(3));
                String suffix = parts.group(3) == null ? "" : zone.getId().replace("Z", "+00:00");
                long first = ((long) time.toSecondOfDay() - zone.getTotalSeconds()) / 60;
                return new ScheduleInterval(minutes, first, String.format(Locale.ROOT, "%tT%s", time, suffix));
            } catch (DateTimeException e) {
                throw invalid;
            }
        }

        String interval() {
            if (minutes % DAY == 0) {
                return minutes / DAY + "d";
            }
            return minutes % HOUR == 0 ? minutes / HOUR + "h" : minutes + "m";
        }
    }

    /** Parses a schedule in the format of {@link #toString}, skipping invalid entries. */
    static RbdSchedule parse(String stored) {
        List<ScheduleInterval> periods = new ArrayList<>();
        for (String text : stored.split(",", -1)) {
            String[] words = text.split(" ", 2);
            try {
                periods.add(ScheduleInterval.parse(words[0], words.length > 1 ? words[1] : ""));
            } catch (CommandException e) {
                // An administrator has changed the stored text by hand.
            }
        }
        return new RbdSchedule(periods);
    }

    boolean isEmpty() {
        return periods.isEmpty();
    }

    RbdSchedule with(ScheduleInterval period) {
        List<ScheduleInterval> more = new ArrayList<>(without(period).periods);
        refuseIf(more.size() >= PERIODS_MAX, Errno.E2BIG, "a schedule has at most " + PERIODS_MAX + " intervals");
        more.add(period);
        return new RbdSchedule(more);
    }

    RbdSchedule without(ScheduleInterval period) {
        return new RbdSchedule(periods.stream()
                .filter(p -> p.minutes != period.minutes
                        || p.first != period.first
                        || p.start.isEmpty() != period.start.isEmpty())
                .toList());
    }

    /**
     * Returns the first scheduled time after {@code minute}, in minutes since 1970, or {@code Long.MAX_VALUE} if the
     * schedule is empty.
     */
    long next(long minute) {
        return periods.stream()
                .mapToLong(p -> minute + p.minutes - Math.floorMod(minute - p.first, p.minutes))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    List<Object> json() {
        return Json.list(
                periods,
                p -> Json.object().put("interval", p.interval()).put("start_time", p.start.isEmpty() ? null : p.start));
    }

    @Override
    public String toString() {
        return periods.stream().map(p -> (p.interval() + " " + p.start).strip()).collect(Collectors.joining(","));
    }
}
