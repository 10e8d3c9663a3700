package io.spirula.rgw.replication.send;

import io.spirula.common.env.Clock;
import io.spirula.rgw.replication.ReplicationState;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.ObjectStorage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The right of one gateway to send a bucket's changes. It is the bucket's {@link ReplicationState}, which the holder
 * rewrites while it has work. It depends on no time of day: each gateway measures only its own intervals.
 */
final class SenderLease {
    /** The time after the start of a renewal for which the holder may send. */
    private static final Duration TERM = Duration.ofSeconds(15);

    /** The time for which another gateway must have seen no renewal. */
    private static final Duration TAKEOVER = Duration.ofSeconds(20);

    private final ObjectStorage storage;
    private final Clock gatewayClock;
    private final Bucket bucket;
    private final Clock clock;
    private final String name;
    private ReplicationState state = ReplicationState.NONE;
    private long seenSinceNanos;
    private long renewedNanos;
    private boolean wasRenewed;

    /** @param name the name of this gateway */
    SenderLease(ObjectStorage storage, Clock gatewayClock, Bucket bucket, Clock clock, String name) {
        this.storage = storage;
        this.gatewayClock = gatewayClock;
        this.bucket = bucket;
        this.clock = clock;
        this.name = name;
    }

    /** Returns the state as it was last read or written. */
    ReplicationState state() {
        return state;
    }

    boolean isHeld() {
        return wasRenewed && clock.nanoTime() - renewedNanos < TERM.toNanos();
    }

    /** Returns whether nobody else has written the state since the last renewal, even if that has run out. */
    boolean isUnbroken() {
        return wasRenewed;
    }

    /** Reads the state, and returns whether this gateway may renew the lease. */
    CompletableFuture<Boolean> read() {
        return ReplicationState.read(storage.settings(bucket)).thenApply(stored -> {
            if (!stored.equals(state)) {
                state = stored;
                seenSinceNanos = clock.nanoTime();
                wasRenewed &= stored.holder().equals(name);
            }
            // No two gateways can have the store of a standalone one.
            return stored.holder().isEmpty()
                    || stored.holder().equals(name)
                    || storage.store().isLocal()
                    || clock.nanoTime() - seenSinceNanos >= TAKEOVER.toNanos();
        });
    }

    /** Stores the progress, and returns whether this gateway then holds the lease. */
    CompletableFuture<Boolean> renew(
            ReplicationState.Comparison comparison, ReplicationState.Backlog backlog, String problem) {
        long startNanos = clock.nanoTime();
        long nowMs = gatewayClock.now().toEpochMilli();
        var next = new ReplicationState(
                name,
                state.renewal() + 1,
                nowMs,
                comparison,
                backlog,
                problem,
                state.trouble().next(problem, backlog, nowMs));
        return state.replace(storage.settings(bucket), next).thenApply(held -> {
            wasRenewed = held;
            if (held) {
                state = next;
                renewedNanos = startNanos;
            }
            return held;
        });
    }
}
