package io.spirula.common.optracker;

import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * The finished operations that commands show: the slowest recent ones, and all recent ones above a threshold. Ceph:
 * OpHistory, OpTracker.
 */
public final class OpHistory {
    private static final double NANOS = 1e9;
    private static final Comparator<Done> OLDEST_FIRST = Comparator.comparingLong(Done::startedNanos);
    private static final Comparator<Done> LONGEST_FIRST = Comparator.comparingLong(op -> -op.nanos);
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'+0000'").withZone(ZoneOffset.UTC);

    /** A finished operation with its events and its duration. */
    private record Done(TrackedOp.About about, List<OpTimeline.Event> events, long nanos) {
        static Done of(TrackedOp op, long nanos) {
            return new Done(op.about(), op.timeline().events(), nanos);
        }

        long startedNanos() {
            return events.getFirst().nanos();
        }
    }

    private final Config config;
    /** The prefix of the options' names: {@code osd} or {@code mon}. */
    private final String daemon;

    private final Clock clock;
    private final PriorityQueue<Done> longest = new PriorityQueue<>(Comparator.comparingLong(Done::nanos));
    private final ArrayDeque<Done> slow = new ArrayDeque<>();
    private int size;
    private long keptNanos;
    private int slowSize;
    private long slowNanos;

    /** @param daemon the prefix of the options' names: {@code osd} or {@code mon} */
    public OpHistory(Config config, String daemon, Clock clock) {
        this.config = config;
        this.daemon = daemon;
        this.clock = clock;
        configure();
        config.observe(
                Set.of(
                        daemon + "_op_history_size",
                        daemon + "_op_history_duration",
                        daemon + "_op_history_slow_op_size",
                        daemon + "_op_history_slow_op_threshold",
                        daemon + "_enable_op_tracker"),
                this::configure);
    }

    private void configure() {
        boolean enabled = config.bool(daemon + "_enable_op_tracker", true);
        size = enabled ? (int) config.integer(daemon + "_op_history_size", 20) : 0;
        keptNanos = config.span(daemon + "_op_history_duration", Duration.ofMinutes(10))
                .toNanos();
        slowSize = enabled ? (int) config.integer(daemon + "_op_history_slow_op_size", 20) : 0;
        slowNanos = (long) (config.real(daemon + "_op_history_slow_op_threshold", 10) * NANOS);
    }

    public void finished(TrackedOp op, long nanos) {
        if (size > 0 && (longest.size() < size || nanos > longest.element().nanos)) {
            Done done = Done.of(op, nanos);
            longest.add(done);
            forget();
        }
        if (nanos >= slowNanos && slowSize > 0) {
            slow.addLast(Done.of(op, nanos));
            while (slow.size() > slowSize) {
                slow.removeFirst();
            }
        }
    }

    private void forget() {
        while (longest.size() > size) {
            longest.poll();
        }
        long now = clock.nanoTime();
        longest.removeIf(done -> now - done.startedNanos() > keptNanos);
        slow.removeIf(done -> now - done.startedNanos() > keptNanos);
    }

    /** Returns the longest of the recently finished operations, ordered by start time. */
    public Json recent(List<String> filter) {
        return longest(OLDEST_FIRST, filter);
    }

    public Json byDuration(List<String> filter) {
        return longest(LONGEST_FIRST, filter);
    }

    private Json longest(Comparator<Done> order, List<String> filter) {
        forget();
        return Json.object()
                .put("size", size)
                .put("duration", keptNanos / 1_000_000_000)
                .put("ops", shown(longest, order, filter, true));
    }

    public Json slow(List<String> filter) {
        forget();
        return Json.object()
                .put("num to keep", slowSize)
                .put("threshold to keep", (long) (slowNanos / NANOS))
                .put("Ops", shown(slow, LONGEST_FIRST, filter, true));
    }

    private List<Json> shown(Collection<Done> ops, Comparator<Done> order, List<String> filter, boolean finished) {
        return ops.stream()
                .filter(op -> filter.isEmpty() || filter.stream().anyMatch(op.about.address()::contains))
                .sorted(order)
                .map(op -> json(op, finished))
                .toList();
    }

    /** Returns the operations in progress, the oldest first. */
    public Json inFlight(Iterable<? extends TrackedOp> ops, List<String> filter) {
        List<Json> list = listed(ops, 0, filter);
        return Json.object().put("ops", list).put("num_ops", list.size());
    }

    /** Returns the operations in progress that are older than the complaint time. */
    public Json blocked(Iterable<? extends TrackedOp> ops, List<String> filter) {
        Duration complaint = config.span(daemon + "_op_complaint_time", Duration.ofSeconds(30));
        List<Json> list = listed(ops, complaint.toNanos(), filter);
        return Json.object()
                .put("ops", list)
                .put("complaint_time", complaint.toSeconds())
                .put("num_blocked_ops", list.size());
    }

    private List<Json> listed(Iterable<? extends TrackedOp> ops, long atLeastNanos, List<String> filter) {
        List<Done> soFar = new ArrayList<>();
        long now = clock.nanoTime();
        ops.forEach(op -> soFar.add(Done.of(op, now - op.timeline().startNanos())));
        soFar.removeIf(op -> op.nanos < atLeastNanos);
        return shown(soFar, OLDEST_FIRST, filter, false);
    }

    private Json json(Done op, boolean finished) {
        Instant started = clock.now().minusNanos(clock.nanoTime() - op.startedNanos());
        List<Object> events = new ArrayList<>();
        for (int i = 0; i < op.events.size(); i++) {
            OpTimeline.Event e = op.events.get(i);
            // Shows the time until the next event; for the last event, the whole duration. Source: TrackedOp::dump.
            long nanos = i + 1 < op.events.size() ? op.events.get(i + 1).nanos() - e.nanos() : op.nanos;
            events.add(event(e.name(), started.plusNanos(e.nanos() - op.startedNanos()), nanos / NANOS));
        }
        return Json.object()
                .put("description", op.about.description())
                .put("initiated_at", STAMP.format(started))
                .put("age", (clock.nanoTime() - op.startedNanos()) / NANOS)
                .put("duration", op.nanos / NANOS)
                .put("type_data", op.about.typeData(finished, events));
    }

    private static Json event(String name, Instant at, double duration) {
        return Json.object().put("event", name).put("time", STAMP.format(at)).put("duration", duration);
    }
}
