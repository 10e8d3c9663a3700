package io.spirula.common.pg;

import io.spirula.common.types.EVersion;
import java.time.Instant;

/**
 * The versions and times of a placement group's last scrubs: the last one, the last deep one, and the last without
 * errors.
 */
public record LastScrubStamps(
        EVersion lastScrub,
        Instant lastScrubStamp,
        EVersion lastDeepScrub,
        Instant lastDeepScrubStamp,
        Instant lastCleanScrubStamp) {
    public static final LastScrubStamps NEVER =
            new LastScrubStamps(EVersion.ZERO, Instant.EPOCH, EVersion.ZERO, Instant.EPOCH, Instant.EPOCH);

    /** Combines two histories by the later value of each field. Ceph: pg_history_t::merge. */
    public LastScrubStamps merge(LastScrubStamps other) {
        boolean scrub = other.lastScrubStamp.isAfter(lastScrubStamp);
        boolean deep = other.lastDeepScrubStamp.isAfter(lastDeepScrubStamp);
        boolean clean = other.lastCleanScrubStamp.isAfter(lastCleanScrubStamp);
        return new LastScrubStamps(
                other.lastScrub.compareTo(lastScrub) > 0 ? other.lastScrub : lastScrub,
                scrub ? other.lastScrubStamp : lastScrubStamp,
                other.lastDeepScrub.compareTo(lastDeepScrub) > 0 ? other.lastDeepScrub : lastDeepScrub,
                deep ? other.lastDeepScrubStamp : lastDeepScrubStamp,
                clean ? other.lastCleanScrubStamp : lastCleanScrubStamp);
    }
}
