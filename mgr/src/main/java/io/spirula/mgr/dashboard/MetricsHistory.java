package io.spirula.mgr.dashboard;

import io.spirula.common.clusterstats.PgStatsDelta;
import io.spirula.common.command.Json;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.mgr.stats.PgMap;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Samples of the cluster's capacity, throughput and latency during the last four hours, for the plots of the dashboard.
 * They need less than 1 MB and are lost when another manager becomes active. Used on the reactor.
 */
final class MetricsHistory {
    static final Duration KEPT = Duration.ofHours(4);
    private static final int MAX_SAMPLES = 4 * 3600 / 5;

    /**
     * The cluster's capacity, throughput and latency at one time. Rates are per second.
     *
     * @param latencyMs the mean commit latency of the OSDs
     * @param worstLatencyMs the highest commit latency of an OSD
     */
    private record Sample(
            Instant at,
            long usedBytes,
            long totalBytes,
            long readBytes,
            long writtenBytes,
            long reads,
            long writes,
            long recoveredBytes,
            double latencyMs,
            int worstLatencyMs) {}

    private final ArrayDeque<Sample> samples = new ArrayDeque<>();

    /** Records the current capacity, throughput and latency, unless the last sample is less than five seconds old. */
    void sample(Instant now, PgMap pgMap, OsdMap map) {
        samples.removeIf(sample -> sample.at.isAfter(now)); // The clock has been set back.
        if (!samples.isEmpty() && Duration.between(samples.getLast().at, now).toMillis() < 4_900) {
            return;
        }
        PgStatsDelta delta = pgMap.delta(null);
        StoreStatfs space = pgMap.space(map);
        IntSummaryStatistics latencies = pgMap.osds().entrySet().stream()
                .filter(e -> map.isUp(e.getKey()))
                .mapToInt(e -> e.getValue().commitLatencyMs())
                .summaryStatistics();
        samples.add(new Sample(
                now,
                space.usedRaw(),
                space.total(),
                delta.rate(Counter.READ_KIB),
                delta.rate(Counter.WRITE_KIB),
                delta.rate(Counter.READS),
                delta.rate(Counter.WRITES),
                delta.rate(Counter.BYTES_RECOVERED),
                latencies.getAverage(),
                Math.max(0, latencies.getMax())));
        while (samples.size() > MAX_SAMPLES || samples.getFirst().at.plus(KEPT).isBefore(now)) {
            samples.remove();
        }
    }

    /**
     * Returns the samples of the last {@code seconds} as one JSON array per metric. Averages adjacent samples if there
     * are more than {@code points}.
     */
    Json json(Instant now, long seconds, int points) {
        List<Sample> recent = samples.stream()
                .filter(s -> s.at.isAfter(now.minusSeconds(seconds)))
                .toList();
        int step = Math.max(1, (recent.size() + points - 1) / points);
        return Json.object()
                .put("time", means(recent, step, s -> s.at.getEpochSecond()))
                .put("used_bytes", means(recent, step, Sample::usedBytes))
                .put("total_bytes", means(recent, step, Sample::totalBytes))
                .put("read_bytes_sec", means(recent, step, Sample::readBytes))
                .put("write_bytes_sec", means(recent, step, Sample::writtenBytes))
                .put("read_op_per_sec", means(recent, step, Sample::reads))
                .put("write_op_per_sec", means(recent, step, Sample::writes))
                .put("recovering_bytes_per_sec", means(recent, step, Sample::recoveredBytes))
                .put("commit_latency_ms", means(recent, step, Sample::latencyMs))
                .put("worst_commit_latency_ms", means(recent, step, Sample::worstLatencyMs));
    }

    private static List<Object> means(List<Sample> samples, int step, ToDoubleFunction<Sample> value) {
        List<Object> means = new ArrayList<>();
        for (int from = 0; from < samples.size(); from += step) {
            List<Sample> some = samples.subList(from, Math.min(samples.size(), from + step));
            double mean = some.stream().mapToDouble(value).average().orElse(0);
            means.add(Math.round(mean * 100) / 100.0);
        }
        return means;
    }
}
