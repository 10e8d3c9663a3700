package io.spirula.rgw.journal;

import io.spirula.common.encoding.Codec;
import java.time.Duration;
import java.time.Instant;

/**
 * What a journal knows about itself.
 *
 * @param isComplete whether it has had a checkpoint from the index. Until then, it has only the changes since its
 *     start.
 * @param coveredUntil the time before which it has all changes, except those of a gateway that has just died
 * @param scrubbed the start of its last comparison with the index
 * @param rebuilt the time of the last rebuild of the index
 */
public record JournalStatus(boolean isComplete, Instant coveredUntil, Instant scrubbed, Instant rebuilt) {
    /** The time within which other gateways journal the changes of one that has died. */
    public static final Duration TAKEOVER = Duration.ofMinutes(2);

    static final Codec<JournalStatus> CODEC = Codec.of(
            (status, out) -> out.bool(status.isComplete)
                    .time(status.coveredUntil)
                    .time(status.scrubbed)
                    .time(status.rebuilt),
            in -> new JournalStatus(in.bool(), in.time(), in.time(), in.time()));

    public JournalStatus covering(Instant until) {
        return new JournalStatus(isComplete, later(coveredUntil, until), scrubbed, rebuilt);
    }

    public JournalStatus scrubbedAt(Instant time) {
        return new JournalStatus(isComplete, coveredUntil, time, rebuilt);
    }

    public JournalStatus rebuiltAt(Instant time) {
        return new JournalStatus(isComplete, coveredUntil, scrubbed, later(rebuilt, time));
    }

    /** Returns the status of this journal together with one in another pool. */
    JournalStatus plus(JournalStatus other) {
        return new JournalStatus(isComplete || other.isComplete, coveredUntil, scrubbed, rebuilt)
                .covering(other.coveredUntil)
                .rebuiltAt(other.rebuilt);
    }

    /** Returns the time from which a rebuild takes an upload that the journal lacks for an object. */
    public Instant lateFrom() {
        return coveredUntil.minus(TAKEOVER);
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }
}
