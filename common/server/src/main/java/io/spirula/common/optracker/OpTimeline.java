package io.spirula.common.optracker;

import io.spirula.common.env.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The events during the processing of a request, with their times and Ceph's names. Ceph: TrackedOp::mark_event. */
public final class OpTimeline {
    /** The maximum number of events recorded per request. A request may wait for the same condition many times. */
    private static final int MAX = 64;

    /**
     * One event in the processing of a request.
     *
     * @param nanos the time of the reactor's clock
     */
    public record Event(String name, long nanos) {}

    private final Clock clock;
    private String[] names = new String[6];
    private long[] nanos = new long[6];
    private int count;

    public OpTimeline(Clock clock) {
        this.clock = clock;
        mark("initiated");
    }

    public void mark(String name) {
        if (count == MAX) {
            return;
        }
        if (count == names.length) {
            names = Arrays.copyOf(names, 2 * count);
            nanos = Arrays.copyOf(nanos, 2 * count);
        }
        names[count] = name;
        nanos[count++] = clock.nanoTime();
    }

    public long startNanos() {
        return nanos[0];
    }

    /** Returns the time from the start to an event's first occurrence, or 0 if it has not occurred. */
    public long nanosUntil(String event) {
        for (int i = 0; i < count; i++) {
            if (names[i].equals(event)) {
                return nanos[i] - nanos[0];
            }
        }
        return 0;
    }

    public List<Event> events() {
        List<Event> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            all.add(new Event(names[i], nanos[i]));
        }
        return all;
    }
}
