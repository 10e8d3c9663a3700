package io.spirula.rgw.sync;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/** The calls that one gateway has accepted, for as long as their time would let a replay pass. */
final class ReplayCache {
    private static final int MAX_CALLS = 50_000;

    private final Duration maxSkew;

    /** The senders' times of the calls, in milliseconds, in the order of their arrival. */
    private final SequencedMap<String, Long> times = new LinkedHashMap<>();

    /** Creates the cache of a server that refuses calls which are older than {@code maxSkew}. */
    ReplayCache(Duration maxSkew) {
        this.maxSkew = maxSkew;
    }

    /** Adds a call whose time is within the skew. Returns false if it is a replay. */
    boolean add(RpcEnvelope call, long nowMs) {
        boolean isNew = times.putIfAbsent(call.salt() + call.timeMs(), call.timeMs()) == null;
        while (times.size() > MAX_CALLS || times.firstEntry().getValue() < nowMs - maxSkew.toMillis()) {
            times.pollFirstEntry();
        }
        return isNew;
    }

    int size() {
        return times.size();
    }
}
