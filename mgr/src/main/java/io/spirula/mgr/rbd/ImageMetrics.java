package io.spirula.mgr.rbd;

import static io.spirula.common.config.MgrConf.MGR_PROMETHEUS_RBD_STATS_POOLS;
import static io.spirula.common.config.MgrConf.MGR_PROMETHEUS_RBD_STATS_POOLS_REFRESH_INTERVAL;

import io.spirula.common.config.Config;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.mgr.RbdImageIoStats;
import io.spirula.common.message.mgr.RbdImageIoStats.ImageId;
import io.spirula.common.message.mgr.RbdImageIoStats.IoTotals;
import io.spirula.common.metrics.text.Labels;
import io.spirula.common.metrics.text.MetricType;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.rbd.internal.ImageSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds up the OSDs' I/O counters for the rbd images that {@code mgr/prometheus/rbd_stats_pools} names. OSDs know images
 * by their ids, so the names are read from the pools. Source of names and units: pybind/mgr/prometheus/module.py.
 */
public final class ImageMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(ImageMetrics.class);

    /** The minimum time between two listings of a pool's rbd images, from which the metrics get the image names. */
    private static final Duration PAUSE = Duration.ofSeconds(5);

    /**
     * The maximum total length of the Prometheus labels of all images. Clients choose image names, and a scrape repeats
     * each eight times.
     */
    private static final int LABEL_CHARACTERS_MAX = 1 << 20;

    /** The cumulative read and write counters of one rbd image. */
    public record ImageIoSample(ImageSpec image, IoTotals reads, IoTotals writes) {}

    private static final class PoolCounters {
        private final String name;
        private final Map<ImageId, RbdImageIoStats> totals = new HashMap<>();
        /** The rbd namespaces whose images are exported; {@code *} for all. */
        private Set<String> namespaces = Set.of();

        private Map<ImageId, String> names = Map.of();
        private Instant listedAt = Instant.EPOCH;
        private Instant prunedAt = Instant.EPOCH;
        private boolean isListing;
        private boolean lacksNames;

        PoolCounters(String name) {
            this.name = name;
        }
    }

    private final Config config;
    private final Reactor reactor;
    private final Function<String, CompletableFuture<Map<ImageId, String>>> lister;
    private final Map<Long, PoolCounters> pools = new TreeMap<>();

    /**
     * Creates the collector of per-image I/O metrics.
     *
     * @param lister returns the names of a pool's images; its future may complete on any thread
     */
    public ImageMetrics(
            Config config, Reactor reactor, Function<String, CompletableFuture<Map<ImageId, String>>> lister) {
        this.config = config;
        this.reactor = reactor;
        this.lister = lister;
    }

    /**
     * Applies {@code mgr/prometheus/rbd_stats_pools} to the current pools, and refreshes their image names when due.
     * Returns the ids of the pools for which OSDs should count I/O per image.
     *
     * @param all the names of all pools by their ids; empty to stop counting
     * @param isForImages tests whether a pool has the application rbd; {@code *} in the option selects these pools
     */
    public Set<Long> tick(Map<Long, String> all, Predicate<Long> isForImages) {
        pools.entrySet().removeIf(pool -> !pool.getValue().name.equals(all.get(pool.getKey())));
        String[] specs = config.get(MGR_PROMETHEUS_RBD_STATS_POOLS).split("[\\s,]+");
        all.forEach((id, name) -> {
            Set<String> namespaces = new HashSet<>();
            for (String spec : specs) {
                String[] parts = spec.split("/", 2);
                if (parts[0].equals(name) || parts[0].equals("*") && isForImages.test(id)) {
                    namespaces.add(parts.length == 1 ? "*" : parts[1]);
                }
            }
            if (namespaces.isEmpty()) {
                pools.remove(id);
            } else {
                pools.computeIfAbsent(id, _ -> new PoolCounters(name)).namespaces = namespaces;
            }
        });
        pools.values().forEach(this::refresh);
        return Set.copyOf(pools.keySet());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles failures
    private void refresh(PoolCounters pool) {
        Instant now = reactor.clock().now();
        long interval = config.get(MGR_PROMETHEUS_RBD_STATS_POOLS_REFRESH_INTERVAL);
        boolean isDue = Duration.between(pool.prunedAt, now).abs().toSeconds() >= interval;
        boolean hasPaused = Duration.between(pool.listedAt, now).abs().compareTo(PAUSE) >= 0;
        if (pool.isListing || !hasPaused || !isDue && !pool.lacksNames) {
            return;
        }
        pool.isListing = true;
        pool.lacksNames = false;
        pool.listedAt = now;
        lister.apply(pool.name)
                .whenComplete((names, error) -> reactor.execute(() -> listed(pool, names, error, isDue)));
    }

    private void listed(
            PoolCounters pool, @Nullable Map<ImageId, String> names, @Nullable Throwable error, boolean prunes) {
        pool.isListing = false;
        if (names == null) {
            LOG.debug("cannot list the images of the pool {}", pool.name, error);
            pool.lacksNames = true;
            return;
        }
        pool.names = names;
        // Images without a name, such as those in the trash, are kept for a while, so that they cause no more listings.
        if (prunes) {
            pool.totals.keySet().retainAll(names.keySet());
            pool.prunedAt = pool.listedAt;
        }
    }

    /** Adds the per-image I/O counters from one OSD's report to the totals. */
    public void add(List<RbdImageIoStats> loads) {
        for (RbdImageIoStats load : loads) {
            PoolCounters pool = pools.get(load.image().pool());
            if (pool == null) {
                continue;
            }
            boolean isNew = !pool.totals.containsKey(load.image());
            if (!isNew || pool.totals.size() < RbdImageIoStats.IMAGES_MAX) {
                pool.totals.merge(load.image(), load, RbdImageIoStats::plus);
                pool.lacksNames |= isNew && !pool.names.containsKey(load.image());
            }
        }
    }

    /** Drops all per-image counters and names, because the manager has become a standby. */
    public void clear() {
        pools.clear();
    }

    /**
     * Returns the I/O counters of all rbd images, including idle ones. Omits the images with the longest names if the
     * labels exceed their size limit.
     */
    public List<ImageIoSample> samples() {
        List<ImageIoSample> samples = new ArrayList<>();
        for (PoolCounters pool : pools.values()) {
            pool.names.forEach((image, name) -> {
                boolean isShown = pool.namespaces.contains("*") || pool.namespaces.contains(image.namespace());
                if (isShown && samples.size() < RbdImageIoStats.IMAGES_MAX) {
                    RbdImageIoStats total =
                            pool.totals.getOrDefault(image, new RbdImageIoStats(image, IoTotals.ZERO, IoTotals.ZERO));
                    samples.add(new ImageIoSample(
                            new ImageSpec(pool.name, image.namespace(), name), total.reads(), total.writes()));
                }
            });
        }
        int characters = samples.stream().mapToInt(ImageMetrics::labelLength).sum();
        if (characters > LABEL_CHARACTERS_MAX) {
            samples.sort(Comparator.comparingInt(ImageMetrics::labelLength));
        }
        while (characters > LABEL_CHARACTERS_MAX) {
            characters -= labelLength(samples.removeLast());
        }
        return samples;
    }

    private static int labelLength(ImageIoSample sample) {
        ImageSpec spec = sample.image;
        return spec.pool().length() + spec.namespace().length() + spec.image().length();
    }

    /** Appends the per-image metrics to a Prometheus response. Any thread may call this method. */
    public static void write(List<ImageIoSample> samples, PrometheusTextWriter page) {
        if (!samples.isEmpty()) {
            write("write", samples, ImageIoSample::writes, page);
            write("read", samples, ImageIoSample::reads, page);
        }
    }

    private static void write(
            String kind,
            List<ImageIoSample> samples,
            Function<ImageIoSample, IoTotals> sum,
            PrometheusTextWriter page) {
        page.family("ceph_rbd_" + kind + "_ops", MetricType.COUNTER, "Number of " + kind + "s of an image");
        samples.forEach(one -> page.sample(labels(one), sum.apply(one).ops()));
        page.family("ceph_rbd_" + kind + "_bytes", MetricType.COUNTER, "Bytes in the " + kind + "s of an image");
        samples.forEach(one -> page.sample(labels(one), sum.apply(one).bytes()));
        page.family("ceph_rbd_" + kind + "_latency", MetricType.SUMMARY, "Latency of " + kind + "s in nanoseconds");
        samples.forEach(one -> page.summary(
                labels(one), (double) sum.apply(one).nanos(), sum.apply(one).ops()));
    }

    private static Labels labels(ImageIoSample sample) {
        ImageSpec image = sample.image;
        return Labels.of("pool", image.pool(), "namespace", image.namespace(), "image", image.image());
    }
}
