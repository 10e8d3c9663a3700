package io.spirula.common.pg;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.time.Duration;
import java.time.Instant;

/**
 * The scrub and snaptrim statistics of a placement group, as its primary reports them. They are not stored, so they
 * start again at zero when the primary restarts. Ceph: the members of pg_stat_t from version 27 on.
 *
 * @param scrubbed the objects of the running or the last scrub, and the duration of the last complete one
 * @param trimmed the same for the removal of snapshots
 * @param logDups the number of requests that are remembered although their log entries were trimmed
 */
public record PgScrubAndSnapTrimStats(
        NextScrub nextScrub, ObjectsProcessed scrubbed, ObjectsProcessed trimmed, long logDups) {
    public static final PgScrubAndSnapTrimStats NONE =
            new PgScrubAndSnapTrimStats(NextScrub.UNKNOWN, ObjectsProcessed.NONE, ObjectsProcessed.NONE, 0);

    /** The number of objects that a scrub or a snaptrim processed, and its duration. */
    public record ObjectsProcessed(long objects, Duration took) {
        public static final ObjectsProcessed NONE = new ObjectsProcessed(0, Duration.ZERO);

        public double seconds() {
            return took.toNanos() / 1e9;
        }

        private static ObjectsProcessed decode(Decoder in) {
            return new ObjectsProcessed(in.u64(), Duration.ofNanos(Math.round(in.f64() * 1e9)));
        }
    }

    /** The scheduling status of a PG's scrub, in the order of Ceph's pg_scrub_sched_status_t. */
    public enum ScrubScheduleStatus {
        UNKNOWN,
        NOT_QUEUED,
        ACTIVE,
        SCHEDULED,
        QUEUED
    }

    /**
     * The running or the next scrub. Ceph: pg_scrubbing_status_t.
     *
     * @param at the time from which a scheduled scrub may begin
     * @param seconds the time for which an active scrub has run
     */
    public record NextScrub(ScrubScheduleStatus status, boolean deep, Instant at, int seconds) {
        public static final NextScrub UNKNOWN = new NextScrub(ScrubScheduleStatus.UNKNOWN, false, Instant.EPOCH, 0);
    }

    public PgScrubAndSnapTrimStats withScrubs(NextScrub next, ObjectsProcessed work) {
        return new PgScrubAndSnapTrimStats(next, work, trimmed, logDups);
    }

    public PgScrubAndSnapTrimStats withTrimmed(ObjectsProcessed work) {
        return new PgScrubAndSnapTrimStats(nextScrub, scrubbed, work, logDups);
    }

    public PgScrubAndSnapTrimStats withLogDups(long count) {
        return new PgScrubAndSnapTrimStats(nextScrub, scrubbed, trimmed, count);
    }

    /** Returns the duration of the last scrub in seconds, rounded up. */
    public int lastScrubSeconds() {
        return (int) Math.ceil(scrubbed.seconds());
    }

    @SuppressWarnings("EnumOrdinal") // The order of the constants is that of the encoding.
    void encode(Encoder out) {
        ScrubScheduleStatus status = nextScrub.status;
        out.u32(lastScrubSeconds()).time(nextScrub.at).u32(nextScrub.seconds).u16(status.ordinal());
        out.bool(status == ScrubScheduleStatus.ACTIVE)
                .bool(nextScrub.deep)
                .bool(status == ScrubScheduleStatus.SCHEDULED);
        out.u64(scrubbed.objects).f64(scrubbed.seconds());
        out.u64(trimmed.objects).f64(trimmed.seconds()).u64(logDups);
    }

    static PgScrubAndSnapTrimStats decode(Decoder in) {
        in.i32(); // The rounded duration follows from the exact one.
        Instant at = in.time();
        int seconds = in.i32();
        int number = in.u16();
        boolean active = in.bool();
        boolean deep = in.bool();
        in.bool(); // Only periodic scrubs are scheduled for a time.
        ScrubScheduleStatus status = active
                ? ScrubScheduleStatus.ACTIVE
                : number < ScrubScheduleStatus.values().length
                        ? ScrubScheduleStatus.values()[number]
                        : ScrubScheduleStatus.UNKNOWN;
        return new PgScrubAndSnapTrimStats(
                new NextScrub(status, deep, at, seconds),
                ObjectsProcessed.decode(in),
                ObjectsProcessed.decode(in),
                in.u64());
    }
}
