package io.spirula.common.msgr;

import io.spirula.common.env.Reactor;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Throttles the incoming frames of one TCP connection. Charges each frame to the peer's cephx entity, from its preamble
 * until it has been handled.
 */
final class FrameThrottle {
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);

    final MessengerTenant key;
    private final ProtocolV2 link;
    private long reservedBytes;
    private Reactor.@Nullable Timer stallTimer;
    private boolean hasProgressed;

    FrameThrottle(MessengerTenant key, ProtocolV2 link) {
        this.key = key;
        this.link = link;
    }

    /**
     * Reserves {@code bytes} of memory for an incoming frame. Returns false if the frame must wait; reading then
     * resumes later.
     */
    boolean admit(AsyncConnection session, long bytes) {
        if (!key.isWaiting(link) && session.isHeldBack(link) || !key.admit(link, bytes)) {
            return false;
        }
        reservedBytes = bytes;
        return true;
    }

    /**
     * Runs the handler of a complete frame, releases the frame's reservation, and charges the time to the peer's
     * entity.
     */
    void handle(Runnable handler) {
        long bytes = reservedBytes;
        reservedBytes = 0;
        key.receiving(-bytes);
        key.handle(handler);
        key.exceeded(bytes - MessengerTenant.ORDINARY_BYTES);
    }

    /**
     * Called when a frame is incomplete and no more bytes are available. Starts a timer that closes the TCP connection
     * if the rest of the frame does not arrive.
     */
    void awaitRest() {
        hasProgressed = true;
        if (stallTimer == null) {
            checkProgress();
        }
    }

    private void checkProgress() {
        stallTimer = null;
        if (reservedBytes > 0 && hasProgressed) {
            hasProgressed = false;
            stallTimer = key.all.reactor.schedule(STALL_TIMEOUT, this::checkProgress);
        } else if (reservedBytes > 0) {
            link.fail("the rest of a frame did not arrive", true);
        }
    }

    void close() {
        if (stallTimer != null) {
            stallTimer.cancel();
        }
        key.receiving(-reservedBytes);
        key.exceeded(reservedBytes - MessengerTenant.ORDINARY_BYTES);
        reservedBytes = 0;
        key.leave(link);
    }
}
