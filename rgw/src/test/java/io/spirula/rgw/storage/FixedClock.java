package io.spirula.rgw.storage;

import io.spirula.common.env.Clock;
import java.time.Instant;

/** A clock that stands still at the epoch. */
final class FixedClock implements Clock {
    @Override
    public Instant now() {
        return Instant.EPOCH;
    }

    @Override
    public long nanoTime() {
        return 0;
    }
}
