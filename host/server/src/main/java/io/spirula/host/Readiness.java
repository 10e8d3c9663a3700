package io.spirula.host;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The answer to {@code /readyz}, from what the main loop has observed. A server is ready if it serves, and has caught
 * up or is the last resort of the clients. An election or a moment of peering does not make a ready server unready.
 */
final class Readiness {
    /** The time for which a server still counts as serving while its monitors do not answer. */
    private static final Duration WITHOUT_QUORUM = Duration.ofSeconds(30);

    /** The time for which a server that had caught up may be behind again before it says so. */
    private static final Duration BEHIND = Duration.ofSeconds(10);

    record Verdict(boolean isReady, String text) {}

    private final LongSupplier nanos;
    private long servingUntilNanos;
    private String obstacle = "the server is starting";
    private String lack = "the OSDs are starting";
    private String gatewayWait = "";
    private long behindFromNanos;
    private boolean isLastResort;

    Readiness(LongSupplier nanos) {
        this.nanos = nanos;
        servingUntilNanos = behindFromNanos = nanos.getAsLong();
    }

    /** Notes that the server has reached a quorum, and takes clients. */
    synchronized void serving() {
        servingUntilNanos = nanos.getAsLong() + WITHOUT_QUORUM.toNanos();
        obstacle = "the server has not heard from the monitors for a while";
    }

    /** Notes why no quorum answers. */
    synchronized void withoutQuorum(String reason) {
        obstacle = reason;
    }

    /** Notes why the server takes no clients. It then has to catch up anew. */
    synchronized void notServing(String reason) {
        servingUntilNanos = behindFromNanos = nanos.getAsLong();
        obstacle = reason;
        lack = "the OSDs are starting";
        isLastResort = false;
    }

    /** Notes why the gateway waits for older ones, or an empty text. The server is ready all the same. */
    synchronized void gatewayWaits(String reason) {
        gatewayWait = reason;
    }

    synchronized void caughtUp() {
        lack = "";
    }

    /** Notes what the server lacks, and whether clients would find no other. */
    synchronized void behind(String reason, boolean isLastResort) {
        if (lack.isEmpty()) {
            behindFromNanos = nanos.getAsLong() + BEHIND.toNanos();
        }
        lack = reason;
        this.isLastResort = isLastResort;
    }

    synchronized boolean isServing() {
        return nanos.getAsLong() - servingUntilNanos < 0;
    }

    synchronized boolean hasCaughtUp() {
        return lack.isEmpty() || nanos.getAsLong() - behindFromNanos < 0;
    }

    synchronized Verdict verdict() {
        if (!isServing()) {
            return new Verdict(false, obstacle);
        }
        if (hasCaughtUp()) {
            return new Verdict(
                    true, gatewayWait.isEmpty() ? "ready" : "ready for the next server's upgrade, but " + gatewayWait);
        }
        return new Verdict(isLastResort, isLastResort ? "ready because no other server is, but " + lack : lack);
    }
}
