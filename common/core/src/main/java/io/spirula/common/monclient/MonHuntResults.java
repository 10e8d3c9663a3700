package io.spirula.common.monclient;

import io.spirula.common.auth.AuthException;
import io.spirula.common.msgr.ConnectionFailure;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Errno;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects the results of a {@link MonClient}'s attempts to connect to the monitors (its hunt), and decides whether
 * further attempts can succeed.
 *
 * <p>The hunt has failed if more than half of the monitors refuse this client. It has also failed if a round ends with
 * at least one refusal, unless some monitor answered that it is not ready yet. Unreachable monitors are not waited for.
 * A msgr1 banner ends the hunt only if all msgr2 ports were closed, because Ceph's monitors usually listen for both
 * protocols.
 */
final class MonHuntResults {
    private final Map<EntityAddrs, AuthException> refusals = new LinkedHashMap<>();
    /** The addresses at which the latest attempt has found no listener for msgr2. */
    private final Set<EntityAddrs> withoutMsgr2 = new HashSet<>();

    private @Nullable EntityAddrs speaksMsgr1;
    private boolean someNotReady;

    /** Starts a new round of the hunt for a monitor. Keeps the authentication failures of earlier rounds. */
    void nextRound() {
        someNotReady = false;
        speaksMsgr1 = null;
    }

    void add(EntityAddrs monitor, ConnectionFailure failure) {
        switch (failure.kind()) {
            case UNREACHABLE -> withoutMsgr2.add(monitor);
            case SPEAKS_MSGR1 -> {
                withoutMsgr2.add(monitor);
                speaksMsgr1 = monitor;
            }
            case BROKEN -> someNotReady = true;
            case NOT_AUTHENTICATED -> {
                AuthException refusal = failure.refusal();
                if (refusal != null && refusal.isFinal()) {
                    refusals.put(monitor, refusal);
                } else {
                    someNotReady = true;
                }
            }
        }
    }

    /**
     * Records the start of an attempt to connect to a monitor. Until the attempt fails, the monitor is not considered
     * unreachable.
     */
    void trying(EntityAddrs monitor) {
        withoutMsgr2.remove(monitor);
    }

    /**
     * Returns the reason why no monitor will accept this client, or null if one still may.
     *
     * @param monitors the monitors that have an address for msgr2
     * @param roundOver whether all monitors of this round have answered or timed out
     */
    @Nullable
    MonClientException permanentFailure(List<EntityAddrs> monitors, boolean roundOver) {
        boolean decided = refusals.size() > monitors.size() / 2 || roundOver && !someNotReady;
        if (decided && !refusals.isEmpty()) {
            Map.Entry<EntityAddrs, AuthException> first =
                    refusals.entrySet().iterator().next();
            return new MonClientException(
                    first.getValue().errno(),
                    name(first.getKey()) + ": " + first.getValue().getMessage());
        }
        EntityAddrs old = speaksMsgr1;
        return roundOver && !someNotReady && old != null && withoutMsgr2.containsAll(monitors)
                ? new MonClientException(Errno.EOPNOTSUPP, onlyMsgr1(old))
                : null;
    }

    /** Returns a monitor's address for error messages, without protocol and nonce. */
    static String name(EntityAddrs monitor) {
        EntityAddr msgr2 = monitor.msgr2();
        return (msgr2 == null ? monitor.front() : msgr2).hostPort();
    }

    private static String onlyMsgr1(EntityAddrs monitor) {
        return "the monitor at " + name(monitor)
                + " answers, but speaks msgr1 (v1) only: have it listen for msgr2 with 'ceph mon enable-msgr2', and"
                + " name that port (3300 as a rule) in mon host";
    }
}
