package io.spirula.common.metrics.text;

import io.spirula.common.metrics.LatencyCounter;
import io.spirula.common.metrics.PerfCounterSample;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Writes metrics in Prometheus's text format. A {@linkplain #family family} of metrics begins with its description, and
 * its samples follow.
 */
public final class PrometheusTextWriter {
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    /** The entry of a daemon's metadata with the address of its metrics endpoint, such as {@code 10.0.0.1:7300}. */
    public static final String ENDPOINT_ADDRESS = "metrics_addr";

    private static final double NANOS = 1e9;

    /** The upper bounds of the latency histogram's buckets in seconds, such as {@code 0.0025}. */
    private static final List<String> BOUNDS = LatencyCounter.BOUNDS.stream()
            .map(nanos -> BigDecimal.valueOf(nanos, 9).stripTrailingZeros().toPlainString())
            .toList();

    /** A family's lines with its help text and type, and those with its samples. */
    private record Family(String description, StringBuilder samples) {}

    private final Map<String, Family> families = new LinkedHashMap<>();
    private String family = "";
    private StringBuilder out = new StringBuilder();

    /**
     * Begins a family of metrics.
     *
     * @throws IllegalStateException if it was written before
     */
    public PrometheusTextWriter family(String name, MetricType type, String help) {
        String description = "# HELP " + name + ' ' + help.replace("\\", "\\\\").replace("\n", "\\n") + "\n# TYPE "
                + name + ' ' + type.name().toLowerCase(Locale.ROOT) + '\n';
        family = name;
        out = new StringBuilder();
        if (families.putIfAbsent(name, new Family(description, out)) != null) {
            throw new IllegalStateException("a second family " + name);
        }
        return this;
    }

    /** Adds the samples of another daemon's page. The format permits only one description of a family. */
    public PrometheusTextWriter add(PrometheusTextWriter other) {
        other.families.forEach(
                (name, added) -> families.computeIfAbsent(name, x -> new Family(added.description, new StringBuilder()))
                        .samples
                        .append(added.samples));
        return this;
    }

    /** Adds a sample to the current family. */
    public PrometheusTextWriter sample(Labels labels, long value) {
        return line("", labels, Long.toString(value));
    }

    /** Adds a sample to the current family. */
    public PrometheusTextWriter sample(Labels labels, double value) {
        String text = Double.isInfinite(value) ? value > 0 ? "+Inf" : "-Inf" : Double.toString(value);
        return line("", labels, text);
    }

    /** Adds the {@code _sum} and {@code _count} samples to the current metric family, which must be a summary. */
    public PrometheusTextWriter summary(Labels labels, double sum, long count) {
        return line("_sum", labels, Double.toString(sum)).line("_count", labels, Long.toString(count));
    }

    private PrometheusTextWriter line(String suffix, Labels labels, String value) {
        out.append(family).append(suffix);
        if (!labels.text().isEmpty()) {
            out.append('{').append(labels.text()).append('}');
        }
        out.append(' ').append(value).append('\n');
        return this;
    }

    /**
     * Adds a daemon's performance counters, each as one family. Times are histograms in seconds.
     *
     * @param labels the labels that name the daemon
     */
    public PrometheusTextWriter counters(List<PerfCounterSample> readings, Labels labels) {
        for (PerfCounterSample reading : readings) {
            family("ceph_" + reading.name().replaceAll("[^A-Za-z0-9]+", "_"), typeOf(reading), reading.text());
            counter(reading, labels);
        }
        return this;
    }

    private static MetricType typeOf(PerfCounterSample reading) {
        return switch (reading.value()) {
            case PerfCounterSample.Count unused -> MetricType.COUNTER;
            case PerfCounterSample.Gauge unused -> MetricType.GAUGE;
            case PerfCounterSample.SumAndCount unused -> MetricType.SUMMARY;
            case PerfCounterSample.LatencyHistogram unused -> MetricType.HISTOGRAM;
        };
    }

    private void counter(PerfCounterSample reading, Labels labels) {
        switch (reading.value()) {
            case PerfCounterSample.Count c -> sample(labels, c.value());
            case PerfCounterSample.Gauge g -> sample(labels, g.value());
            case PerfCounterSample.SumAndCount m ->
                line("_sum", labels, Long.toString(m.sum())).line("_count", labels, Long.toString(m.count()));
            case PerfCounterSample.LatencyHistogram t -> histogram(t, labels);
        }
    }

    private void histogram(PerfCounterSample.LatencyHistogram times, Labels labels) {
        long sum = 0;
        for (int i = 0; i < times.buckets().size(); i++) {
            sum += times.buckets().get(i);
            line("_bucket", labels.and("le", BOUNDS.get(i)), Long.toString(sum));
        }
        line("_bucket", labels.and("le", "+Inf"), Long.toString(times.count()));
        line("_sum", labels, Double.toString(times.sum() / NANOS));
        line("_count", labels, Long.toString(times.count()));
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        families.values().forEach(each -> text.append(each.description).append(each.samples));
        return text.toString();
    }
}
