package io.spirula.mon.health;

import static io.spirula.common.config.MonConf.MON_WARN_OLDER_VERSION_DELAY;
import static io.spirula.common.config.MonConf.MON_WARN_ON_OLDER_VERSION;

import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.timer.PeriodicTrigger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The health check DAEMON_OLD_VERSION, which is raised if daemons have run different versions for longer than an
 * upgrade takes. All of Spirula's daemons report the same Ceph version, so Spirula's own version decides among them.
 * The time begins anew with another leader. Source: HealthMonitor::check_for_older_version.
 */
public final class OldVersionHealth {
    private static final Duration UPDATE_INTERVAL = Duration.ofSeconds(15);
    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

    /** Orders versions by their numbers, such as 0.9.0 before 0.10.0. A snapshot precedes its release. */
    private static final Comparator<String> ORDER = Comparator.comparing(OldVersionHealth::numbers, Arrays::compare)
            .thenComparing(version -> !version.endsWith("-SNAPSHOT"));

    private final Config config;
    private final Clock clock;
    private final PeriodicTrigger updates;
    private SortedMap<String, List<String>> olderByVersion = new TreeMap<>();
    private long mixedSinceNanos;

    public OldVersionHealth(Config config, Clock clock) {
        this.config = config;
        this.clock = clock;
        updates = new PeriodicTrigger(clock);
    }

    private static int[] numbers(String version) {
        return NUMBER.matcher(version)
                .results()
                .mapToInt(m -> Integer.parseInt(m.group()))
                .toArray();
    }

    /**
     * Finds the daemons with older versions. Reads the metadata only a few times a minute, because a large cluster has
     * megabytes of it.
     *
     * @param daemons returns the metadata of the running daemons, by names such as {@code osd.3}
     */
    public void tick(Supplier<Map<String, Map<String, String>>> daemons) {
        if (!updates.isDue(UPDATE_INTERVAL)) {
            return;
        }
        if (olderByVersion.isEmpty()) {
            mixedSinceNanos = clock.nanoTime();
        }
        olderByVersion = new TreeMap<>();
        Map<String, Map<String, String>> current = new LinkedHashMap<>(daemons.get());
        removeOlder(current, "ceph_version_short", "");
        removeOlder(current, ReportedCephVersion.SPIRULA_VERSION_KEY, "spirula-");
    }

    /** Forgets the older versions, because another monitor has become the leader. */
    public void reset() {
        olderByVersion.clear();
    }

    /** Moves the daemons whose metadata has an older version under {@code key} to {@link #olderByVersion}. */
    private void removeOlder(Map<String, Map<String, String>> current, String key, String label) {
        String newest = current.values().stream()
                .map(metadata -> metadata.get(key))
                .filter(Objects::nonNull)
                .distinct()
                .max(ORDER)
                .orElse("");
        for (var each = current.entrySet().iterator(); each.hasNext(); ) {
            var daemon = each.next();
            String version = daemon.getValue().getOrDefault(key, newest);
            if (!version.equals(newest) && ORDER.compare(version, newest) < 0) {
                String shown = LogRateLimiter.printable(label + version);
                olderByVersion.computeIfAbsent(shown, _ -> new ArrayList<>()).add(daemon.getKey());
                each.remove();
            }
        }
    }

    public void check(Consumer<HealthCheck> add) {
        Duration mixed = Duration.ofNanos(clock.nanoTime() - mixedSinceNanos);
        if (olderByVersion.isEmpty()
                || !config.get(MON_WARN_ON_OLDER_VERSION)
                || mixed.compareTo(config.get(MON_WARN_OLDER_VERSION_DELAY)) < 0) {
            return;
        }
        List<String> detail = new ArrayList<>();
        olderByVersion.forEach((version, names) -> detail.add(String.join(" ", names)
                + (names.size() == 1 ? " is" : " are") + " running an older version of ceph: " + version));
        boolean several = olderByVersion.size() > 1;
        boolean one = !several && olderByVersion.firstEntry().getValue().size() == 1;
        String summary = "There " + (one ? "is a daemon" : "are daemons") + " running "
                + (several ? "multiple old versions" : "an older version") + " of ceph";
        add.accept(new HealthCheck(
                "DAEMON_OLD_VERSION", several ? HealthCheck.ERR : HealthCheck.WARN, summary, detail.size(), detail));
    }
}
