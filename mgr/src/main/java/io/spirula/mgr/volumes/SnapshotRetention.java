package io.spirula.mgr.volumes;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.Json;
import io.spirula.common.types.Errno;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.temporal.Temporal;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says how many scheduled snapshots of a directory are kept, such as {@code 24h7d}. The letters are those of Ceph 18
 * and later; Ceph 16 has {@code m} and {@code M} the other way round. Source: pybind/mgr/snap_schedule.
 */
record SnapshotRetention(Map<Period, Integer> counts) {
    static final SnapshotRetention NONE = new SnapshotRetention(Map.of());

    private static final Pattern ENTRY = Pattern.compile("([0-9]{1,6})([nmhdwMyY])");

    /** A period of the calendar in UTC, of which a rule keeps the newest snapshot. */
    enum Period {
        EACH("n", time -> time),
        MINUTE("m", time -> time.truncatedTo(ChronoUnit.MINUTES)),
        HOUR("h", time -> time.truncatedTo(ChronoUnit.HOURS)),
        DAY("d", LocalDateTime::toLocalDate),
        WEEK("w", time -> time.toLocalDate().with(DayOfWeek.MONDAY)),
        MONTH("M", YearMonth::from),
        YEAR("y", Year::from);

        private final String letter;

        /** Maps a time to the start of its period. */
        @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
        private final Function<LocalDateTime, Temporal> start;

        Period(String letter, Function<LocalDateTime, Temporal> start) {
            this.letter = letter;
            this.start = start;
        }

        private static Period of(String letter) {
            return Stream.of(values())
                    .filter(period -> period.letter.equals(letter.replace('Y', 'y')))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Parses pairs of a count and a letter. Refuses all else, because a part that is skipped would cost snapshots. */
    static SnapshotRetention parse(String text) {
        Map<Period, Integer> counts = new EnumMap<>(Period.class);
        Matcher entry = ENTRY.matcher(text);
        for (int at = 0; at < text.length(); at = entry.end()) {
            invalidIf(
                    !entry.region(at, text.length()).lookingAt()
                            || Integer.parseInt(entry.group(1)) == 0
                            || counts.put(Period.of(entry.group(2)), Integer.parseInt(entry.group(1))) != null,
                    "Retention spec " + text + " is invalid: write counts with n, h, d, w, M or y, as in 24h7d");
        }
        return new SnapshotRetention(counts);
    }

    SnapshotRetention with(SnapshotRetention added) {
        Map<Period, Integer> all = new EnumMap<>(Period.class);
        all.putAll(counts);
        added.counts.forEach((period, count) -> refuseIf(
                all.putIfAbsent(period, count) != null,
                Errno.ENOENT,
                "Retention for " + period.letter + " is already present with value " + counts.get(period)
                        + ". Please remove first"));
        return new SnapshotRetention(all);
    }

    SnapshotRetention without(SnapshotRetention removed) {
        Map<Period, Integer> all = new EnumMap<>(Period.class);
        all.putAll(counts);
        removed.counts.forEach((period, count) -> refuseIf(
                !all.remove(period, count),
                Errno.ENOENT,
                "Retention for " + period.letter + ": " + count + " is not set"));
        return new SnapshotRetention(all);
    }

    /** Returns the largest number of snapshots that the rules keep together. */
    int total() {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    /**
     * Returns the snapshots that no rule keeps, the oldest first. The rules apply from the shortest period on, and none
     * counts a snapshot that another one keeps. Periods without a snapshot do not count, so an outage expires nothing.
     *
     * @param otherwise the number of snapshots to keep if there is no rule; at least 1
     */
    NavigableSet<Instant> expired(NavigableSet<Instant> snapshots, int otherwise) {
        NavigableSet<Instant> expired = new TreeSet<>(snapshots);
        (counts.isEmpty() ? Map.of(Period.EACH, otherwise) : counts).forEach((period, count) -> {
            Temporal last = null;
            int kept = 0;
            for (Instant time : snapshots.descendingSet()) {
                Temporal start = period.start.apply(LocalDateTime.ofInstant(time, ZoneOffset.UTC));
                if (kept < count && !start.equals(last) && expired.remove(time)) {
                    kept++;
                }
                last = start;
            }
        });
        return expired;
    }

    Json json() {
        Json json = Json.object();
        counts.forEach((period, count) -> json.put(period.letter, count));
        return json;
    }

    @Override
    public String toString() {
        return counts.entrySet().stream()
                .map(rule -> rule.getValue() + rule.getKey().letter)
                .collect(Collectors.joining());
    }
}
