package io.spirula.common.metrics;

import io.spirula.common.format.Formatter;
import io.spirula.common.metrics.PerfCounterSample.Count;
import io.spirula.common.metrics.PerfCounterSample.Gauge;
import io.spirula.common.metrics.PerfCounterSample.SumAndCount;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The performance counters of one part of a daemon, in the order of their declaration. Ceph: PerfCounters. */
public final class PerfCounters {
    private static final int TIME = 1;
    private static final int U64 = 2;
    private static final int LONGRUNAVG = 4;
    private static final int COUNTER = 8;
    private static final long NANOS = 1_000_000_000;

    /** The lowest priority of counters that upstream Ceph's {@code ceph daemonperf} shows. */
    public static final int SHOWN = 5;

    /**
     * The description of a performance counter: a text, an optional nick for column headings, the priority and the
     * unit.
     */
    public record Description(String text, String nick, int priority, String units) {
        public static Description of(String text) {
            return new Description(text, "", 0, "none");
        }

        public static Description bytes(String text) {
            return new Description(text, "", 0, "bytes");
        }

        public static Description shown(String text, String nick, int priority) {
            return new Description(text, nick, priority, "none");
        }
    }

    private record RegisteredCounter(
            int type, Description description, Supplier<PerfCounterSample.Value> value, Runnable reset) {}

    private final String name;
    private final Map<String, RegisteredCounter> entries = new LinkedHashMap<>();

    public PerfCounters(String name) {
        this.name = name;
    }

    public String name() {
        return name;
    }

    public Counter counter(String counter, Description description) {
        Counter made = new Counter();
        entries.put(
                counter, new RegisteredCounter(U64 | COUNTER, description, () -> new Count(made.value()), made::reset));
        return made;
    }

    /**
     * Declares a monotonic counter whose value another object maintains. It is read whenever the counters are dumped,
     * and cannot be reset.
     */
    public void total(String total, Description description, LongSupplier now) {
        entries.put(
                total, new RegisteredCounter(U64 | COUNTER, description, () -> new Count(now.getAsLong()), () -> {}));
    }

    /** Declares a gauge, whose value is read whenever counters are shown. */
    public void gauge(String gauge, Description description, LongSupplier now) {
        entries.put(gauge, new RegisteredCounter(U64, description, () -> new Gauge(now.getAsLong()), () -> {}));
    }

    /** Declares a performance counter for times in nanoseconds. */
    public LatencyCounter latency(String latency, Description description) {
        LatencyCounter made = new LatencyCounter();
        entries.put(latency, new RegisteredCounter(TIME | LONGRUNAVG, description, made::read, made::reset));
        return made;
    }

    public AverageCounter average(String average, Description description) {
        AverageCounter made = new AverageCounter();
        entries.put(average, new RegisteredCounter(U64 | LONGRUNAVG, description, made::read, made::reset));
        return made;
    }

    void reset() {
        entries.values().forEach(e -> e.reset.run());
    }

    /** Appends to {@code into} the current values of the counters with at least the given priority. */
    void read(int priority, List<PerfCounterSample> into) {
        entries.forEach((counter, e) -> {
            if (e.description.priority >= priority) {
                into.add(new PerfCounterSample(name + "." + counter, e.description.text, e.value.get()));
            }
        });
    }

    /** Writes the values of all counters, or of the named one. */
    void dump(String only, Formatter out) {
        entries.forEach((counter, e) -> {
            if (only.isEmpty() || only.equals(counter)) {
                dump(counter, e.value.get(), out);
            }
        });
    }

    private static void dump(String counter, PerfCounterSample.Value value, Formatter out) {
        switch (value) {
            case Count c -> out.put(counter, c.value());
            case Gauge g -> out.put(counter, g.value());
            case SumAndCount m ->
                out.openObject(counter)
                        .put("avgcount", m.count())
                        .put("sum", m.sum())
                        .close();
            case PerfCounterSample.LatencyHistogram t ->
                out.openObject(counter)
                        .put("avgcount", t.count())
                        .putRaw("sum", seconds(t.sum()))
                        .putRaw("avgtime", seconds(t.count() == 0 ? 0 : t.sum() / t.count()))
                        .close();
        }
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%d.%09d", nanos / NANOS, nanos % NANOS);
    }

    void schema(Formatter out) {
        entries.forEach((counter, e) -> {
            int type = e.type();
            boolean pair = (type & LONGRUNAVG) != 0;
            String number = (type & TIME) != 0 ? "real" : "integer";
            out.openObject(counter)
                    .put("type", type)
                    .put("metric_type", (type & COUNTER) != 0 ? "counter" : "gauge")
                    .put("value_type", pair ? number + "-integer-pair" : number)
                    .put("description", e.description.text)
                    .put("nick", e.description.nick)
                    .put("priority", e.description.priority)
                    .put("units", e.description.units)
                    .close();
        });
    }
}
