package io.spirula.mgr.orch;

import io.spirula.common.env.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Measures for how long the plans have been waiting for something. A new manager starts all waits again. */
final class Waits {
    private final Clock clock;
    private final Map<String, Long> sinceNanos = new TreeMap<>();
    private final Set<String> asked = new TreeSet<>();

    Waits(Clock clock) {
        this.clock = clock;
    }

    /** Returns whether each round has asked for this, for at least that long. */
    boolean hasLasted(String what, Duration time) {
        asked.add(what);
        return clock.nanoTime() - sinceNanos.computeIfAbsent(what, _ -> clock.nanoTime()) >= time.toNanos();
    }

    /** Forgets the waits for which the round has not asked. */
    void endRound() {
        sinceNanos.keySet().retainAll(asked);
        asked.clear();
    }

    void clear() {
        sinceNanos.clear();
    }
}
