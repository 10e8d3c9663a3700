package io.spirula.testing;

import io.spirula.rgw.auth.GatewayClock;
import io.spirula.rgw.auth.SignedRequestTimeCheck;
import io.spirula.rgw.message.Request;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The clock of an {@link EmbeddedGateway}, which a test advances. Clients keep signing with the real time, so a
 * presigned URL ages only by the advances after its creation.
 */
final class S3Clock implements GatewayClock {
    /** The sum of all advances, by the real time from which it has applied. */
    private final NavigableMap<Instant, Duration> offsets =
            new ConcurrentSkipListMap<>(Map.of(Instant.MIN, Duration.ZERO));

    private volatile Duration offset = Duration.ZERO;

    /** Advances the clock, and returns the first real time that a signature can tell from those before the advance. */
    synchronized Instant advance(Duration amount) {
        Instant nextSecond = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        offset = offset.plus(amount);
        offsets.put(nextSecond, offset);
        return nextSecond;
    }

    @Override
    public Instant now() {
        return Instant.now().plus(offset);
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Instant timeOfSender(Request request) {
        Instant real = Instant.now();
        String presigned = request.query().get("X-Amz-Date", "");
        Instant signed = offset.isZero()
                ? null
                : SignedRequestTimeCheck.parse(
                        presigned.isEmpty() ? request.headers().get("x-amz-date", "") : presigned);
        if (signed != null && signed.isAfter(real.plusSeconds(1))) {
            return now(); // The client has this clock.
        }
        return signed == null || presigned.isEmpty()
                ? real
                : now().minus(offsets.floorEntry(signed).getValue());
    }
}
