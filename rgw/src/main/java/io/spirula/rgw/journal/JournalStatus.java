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
 * @param tombstonesFrom the time before which a repair has dropped the tombstones
 */
public record JournalStatus(
        boolean isComplete, Instant coveredUntil, Instant scrubbed, Instant rebuilt, Instant tombstonesFrom) {
    /** The time within which other gateways journal the changes of one that has died. */
    public static final Duration TAKEOVER = Duration.ofMinutes(2);

    static final Codec<JournalStatus> CODEC = Codec.of(
            (status, out) -> out.bool(status.isComplete)
                    .time(status.coveredUntil)
                    .time(status.scrubbed)
                    .time(status.rebuilt)
                    .time(status.tombstonesFrom),
            in -> new JournalStatus(in.bool(), in.time(), in.time(), in.time(), in.time()));

    static JournalStatus incomplete(Instant start) {
        return new JournalStatus(false, start, Instant.EPOCH, Instant.EPOCH, Instant.EPOCH);
    }

    /** Returns the status after a checkpoint from the index that has begun at a time. */
    JournalStatus completed(Instant start, boolean losesTombstones) {
        return new JournalStatus(
                true,
                later(coveredUntil, losesTombstones ? start : Instant.EPOCH),
                start,
                rebuilt,
                losesTombstones ? start : tombstonesFrom);
    }

    public JournalStatus covering(Instant until) {
        return new JournalStatus(isComplete, later(coveredUntil, until), scrubbed, rebuilt, tombstonesFrom);
    }

    public JournalStatus scrubbedAt(Instant time) {
        return new JournalStatus(isComplete, coveredUntil, time, rebuilt, tombstonesFrom);
    }

    public JournalStatus rebuiltAt(Instant time) {
        return new JournalStatus(isComplete, coveredUntil, scrubbed, later(rebuilt, time), tombstonesFrom);
    }

    /** Returns the status of this journal together with one in another pool. */
    JournalStatus plus(JournalStatus other) {
        return new JournalStatus(
                        isComplete || other.isComplete,
                        coveredUntil,
                        scrubbed,
                        rebuilt,
                        later(tombstonesFrom, other.tombstonesFrom))
                .covering(other.coveredUntil)
                .rebuiltAt(other.rebuilt);
    }

    /** Returns the time from which a rebuild takes an upload that the journal lacks for an object. */
    public Instant lateFrom() {
        return later(coveredUntil.minus(TAKEOVER), tombstonesFrom);
    }

    static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }
}
