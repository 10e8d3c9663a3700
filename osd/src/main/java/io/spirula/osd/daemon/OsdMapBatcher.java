package io.spirula.osd.daemon;

import io.spirula.common.env.Reactor;
import io.spirula.common.message.mon.OsdMapMessage;
import io.spirula.osd.daemon.OsdBootSequence.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Limits OSD maps to half of an OSD's time. Each batch of maps makes all PGs act, and stray ones notify their
 * primaries, so an overloaded OSD collects several maps for one batch. Otherwise no map waits.
 */
final class OsdMapBatcher {
    private static final long LONGEST_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Reactor reactor;
    private final Supplier<Phase> phase;
    private final Consumer<List<OsdMapMessage>> handler;
    private final List<OsdMapMessage> waiting = new ArrayList<>();
    private long dueNanos;

    OsdMapBatcher(Reactor reactor, Supplier<Phase> phase, Consumer<List<OsdMapMessage>> handler) {
        this.reactor = reactor;
        this.phase = phase;
        this.handler = handler;
        dueNanos = reactor.clock().nanoTime();
    }

    void add(OsdMapMessage message) {
        waiting.add(message);
        long pauseNanos = dueNanos - reactor.clock().nanoTime();
        if (pauseNanos <= 0 || phase.get() != Phase.ACTIVE) { // A booting OSD must see the map that has it up.
            flush();
        } else if (waiting.size() == 1) {
            reactor.schedule(Duration.ofNanos(pauseNanos), this::endPause);
        }
    }

    /** Handles the waiting maps, unless the store may be closed. */
    void endPause() {
        if (!waiting.isEmpty() && phase.get() != Phase.STOPPING) {
            flush();
        }
    }

    private void flush() {
        List<OsdMapMessage> batch = List.copyOf(waiting);
        waiting.clear();
        long startNanos = reactor.clock().nanoTime();
        handler.accept(batch);
        long endNanos = reactor.clock().nanoTime();
        dueNanos = endNanos + Math.min(endNanos - startNanos, LONGEST_PAUSE_NANOS);
    }
}
