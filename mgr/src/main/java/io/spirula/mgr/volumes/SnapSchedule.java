package io.spirula.mgr.volumes;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.parsed;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.command.Json;
import io.spirula.common.value.Durations;
import io.spirula.common.value.Times;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One schedule of a CephFS directory: a snapshot at {@code start}, and after each {@code repeat} from then on.
 *
 * @param repeat a number and a unit, such as {@code 12h}
 * @param doneUntil the time up to which no snapshot is owed: that of the last one, or of the activation
 */
record SnapSchedule(
        String repeat, Instant start, Instant created, boolean isActive, Instant doneUntil, History history) {
    /** The time by which the clocks of two managers may differ. Anything further ahead comes from a wrong clock. */
    static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(5);

    private static final Pattern REPEAT = Pattern.compile("([0-9]{1,6})([mhdwMyY])");
    private static final DateTimeFormatter SECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** The work that a schedule has done. */
    record History(
            @Nullable Instant first,
            @Nullable Instant last,
            @Nullable Instant lastPruned,
            long createdCount,
            long prunedCount) {
        static final History NONE = new History(null, null, null, 0, 0);
    }

    /** Parses a repeat interval. As in Ceph, a month has 30 days and a year 365. */
    static Duration interval(String repeat) {
        Matcher parts = REPEAT.matcher(repeat);
        invalidIf(
                !parts.matches() || Long.parseLong(parts.group(1)) == 0,
                "invalid schedule '" + repeat + "': write a number and one of h, d, w, M or y, as in 12h");
        return Duration.ofSeconds(Durations.wholeSeconds(repeat.replace("M", "mo")));
    }

    /** Parses a start time, and drops its fraction of a second. */
    static Instant time(String text) {
        return parsed("invalid start time", text, Times::parse).truncatedTo(ChronoUnit.SECONDS);
    }

    /** Returns the latest scheduled time that has passed without a snapshot, or null if none is owed. */
    @Nullable
    Instant due(Instant now) {
        if (!isActive || now.isBefore(start)) {
            return null;
        }
        long late = Duration.between(start, now).toSeconds() % interval(repeat).toSeconds();
        Instant latest = now.truncatedTo(ChronoUnit.SECONDS).minusSeconds(late);
        return latest.isAfter(doneUntil) || doneUntil.isAfter(now.plus(CLOCK_SKEW_MAX)) ? latest : null;
    }

    SnapSchedule activated(boolean active, Instant now) {
        return active == isActive ? this : new SnapSchedule(repeat, start, created, active, now, history);
    }

    /** Returns this schedule after a run that has begun at {@code now}. */
    SnapSchedule after(ScheduledSnapshotRun.Outcome run, Instant now) {
        return new SnapSchedule(
                repeat,
                start,
                created,
                isActive,
                now,
                new History(
                        history.first == null ? run.snapshot() : history.first,
                        run.snapshot(),
                        run.pruned() > 0 ? now : history.lastPruned,
                        history.createdCount + 1,
                        history.prunedCount + run.pruned()));
    }

    /** Returns the schedule's members of Ceph's {@code fs snap-schedule status}. */
    Json status() {
        return Json.object()
                .put("schedule", repeat)
                .put("start", text(start))
                .put("created", text(created))
                .put("first", text(history.first))
                .put("last", text(history.last))
                .put("last_pruned", text(history.lastPruned))
                .put("created_count", history.createdCount)
                .put("pruned_count", history.prunedCount)
                .put("active", isActive);
    }

    Json stored() {
        return status().put("done_until", text(doneUntil));
    }

    static SnapSchedule ofStored(JsonNode json) {
        String repeat = json.path("schedule").asText();
        interval(repeat);
        return new SnapSchedule(
                repeat,
                time(json.path("start").asText()),
                time(json.path("created").asText()),
                json.path("active").asBoolean(),
                time(json.path("done_until").asText()),
                new History(
                        optional(json.path("first")),
                        optional(json.path("last")),
                        optional(json.path("last_pruned")),
                        json.path("created_count").asLong(),
                        json.path("pruned_count").asLong()));
    }

    private static @Nullable Instant optional(JsonNode json) {
        return json.isTextual() ? time(json.asText()) : null;
    }

    private static @Nullable String text(@Nullable Instant time) {
        return time == null ? null : SECONDS.format(time);
    }
}
