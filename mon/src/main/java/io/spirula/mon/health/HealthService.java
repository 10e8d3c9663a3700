package io.spirula.mon.health;

import static io.spirula.common.config.MonConf.MON_HEALTH_RUNBOOK;
import static io.spirula.common.config.MonConf.MON_HEALTH_TO_CLOG;
import static io.spirula.common.config.MonConf.MON_HEALTH_TO_CLOG_INTERVAL;
import static io.spirula.common.config.MonConf.MON_WARN_ON_CACHE_POOLS_WITHOUT_HIT_SETS;
import static io.spirula.common.config.MonConf.MON_WARN_ON_CRUSH_STRAW_CALC_VERSION_ZERO;
import static io.spirula.common.config.MonConf.MON_WARN_ON_LEGACY_CRUSH_TUNABLES;
import static io.spirula.common.config.MonConf.MON_WARN_ON_POOL_NO_REDUNDANCY;
import static io.spirula.common.config.MonConf.MON_WARN_ON_POOL_PG_NUM_NOT_POWER_OF_TWO;

import io.spirula.common.config.Config;
import io.spirula.common.config.Setting;
import io.spirula.common.env.Clock;
import io.spirula.common.health.ClusterHealth;
import io.spirula.common.health.Runbook;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapHealth;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.mon.log.LogService;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.mgrmap.MgrmapService;
import io.spirula.mon.osdmap.OsdmapService;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Determines the health of the cluster from the maps and the manager's report. Writes changes to the cluster log. Ceph:
 * HealthMonitor.
 */
public final class HealthService {
    /** The options that enable or disable individual health checks of the OSD map, by check code. */
    private static final Map<String, Setting<Boolean>> OPTIONS = Map.of(
            "POOL_MIN_SIZE_UNSAFE", MON_WARN_ON_POOL_NO_REDUNDANCY,
            "POOL_NO_REDUNDANCY", MON_WARN_ON_POOL_NO_REDUNDANCY,
            "POOL_PG_NUM_NOT_POWER_OF_TWO", MON_WARN_ON_POOL_PG_NUM_NOT_POWER_OF_TWO,
            "OLD_CRUSH_TUNABLES", MON_WARN_ON_LEGACY_CRUSH_TUNABLES,
            "OLD_CRUSH_STRAW_CALC_VERSION", MON_WARN_ON_CRUSH_STRAW_CALC_VERSION_ZERO,
            "CACHE_POOL_NO_HIT_SET", MON_WARN_ON_CACHE_POOLS_WITHOUT_HIT_SETS);

    private final OsdmapService osdmap;
    private final MgrmapService mgrmap;
    private final ManagerReportCache reports;
    private final LogService log;
    private final HealthMutes mutes;
    private final Config config;

    private final Clock clock;
    private SortedMap<String, HealthCheck> before = Collections.emptySortedMap();
    private OsdMap checkedMap;
    private long lastLoggedNanos;
    private NavigableMap<String, HealthCheck> ofMap = Collections.emptyNavigableMap();
    private final List<Consumer<Consumer<HealthCheck>>> sources = new ArrayList<>();

    public HealthService(
            OsdmapService osdmap,
            MgrmapService mgrmap,
            ManagerReportCache reports,
            LogService log,
            HealthMutes mutes,
            Config config,
            Clock clock) {
        this.osdmap = osdmap;
        this.mgrmap = mgrmap;
        this.reports = reports;
        this.log = log;
        this.mutes = mutes;
        this.config = config;
        this.clock = clock;
        checkedMap = osdmap.map();
        lastLoggedNanos = clock.nanoTime();
    }

    /** Adds a source of further checks, such as those of the quorum or of file systems. */
    public void addChecks(Consumer<Consumer<HealthCheck>> source) {
        sources.add(source);
    }

    /** Returns the line that links a check to its entry in the runbook, or an empty string if there is no runbook. */
    String runbookLine(String code) {
        String runbook = config.get(MON_HEALTH_RUNBOOK);
        return runbook.isEmpty() ? "" : "    runbook: " + runbook + "#" + Runbook.anchor(code) + "\n";
    }

    HealthMutes mutes() {
        return mutes;
    }

    /** Returns the failed checks that are not muted, by their codes. */
    Map<String, HealthCheck> unmutedChecks() {
        return unmutedChecks(checks());
    }

    private Map<String, HealthCheck> unmutedChecks(SortedMap<String, HealthCheck> all) {
        Map<String, HealthCheck> rest = new TreeMap<>(all);
        rest.keySet().removeAll(mutes.all().keySet());
        return rest;
    }

    /** Returns the worst severity of the checks that are not muted. */
    public String status() {
        return statusOf(checks());
    }

    private String statusOf(SortedMap<String, HealthCheck> all) {
        return status(unmutedChecks(all));
    }

    /** Returns the cluster's health as of the last {@link #tick}. */
    public ClusterHealth last() {
        return of(before);
    }

    /** Returns the cluster's health, given the raised health checks and the current mutes. */
    ClusterHealth of(SortedMap<String, HealthCheck> checks) {
        return new ClusterHealth(statusOf(checks), checks, mutes.all());
    }

    /** Returns all failed checks by their codes. */
    public SortedMap<String, HealthCheck> checks() {
        OsdMap map = osdmap.map();
        TreeMap<String, HealthCheck> checks = new TreeMap<>();
        ofMap(map).forEach((code, check) -> {
            Setting<Boolean> option = OPTIONS.get(code);
            if (option == null || config.get(option)) {
                checks.put(code, check);
            }
        });
        Consumer<HealthCheck> add = check -> checks.put(check.code(), check);
        reports.latest().checks().forEach(add);
        sources.forEach(source -> source.accept(add));
        if (!mgrmap.map().available() || reports.isOverdue()) {
            add.accept(new HealthCheck("MGR_DOWN", HealthCheck.WARN, "no active mgr", 0, List.of()));
        }
        return checks;
    }

    /** Returns the checks that depend only on the OSD map. They are computed once for each map. */
    private NavigableMap<String, HealthCheck> ofMap(OsdMap map) {
        if (map.epoch() != checkedMap.epoch()) {
            ofMap = OsdMapHealth.of(map);
            UnplacedOsdHealthCheck.check(map, check -> ofMap.put(check.code(), check));
            MinSizeHealthCheck.of(map).ifPresent(check -> ofMap.put(check.code(), check));
            checkedMap = map;
        }
        return ofMap;
    }

    /** Returns the current time, relative to which commands show ages. */
    public Instant now() {
        return clock.steadyNow();
    }

    /** Returns the worst severity of the given checks. */
    public static String status(Map<String, HealthCheck> checks) {
        Collection<HealthCheck> all = checks.values();
        return all.stream().anyMatch(c -> c.severity().equals(HealthCheck.ERR))
                ? HealthCheck.ERR
                : all.stream().anyMatch(c -> c.severity().equals(HealthCheck.WARN)) ? HealthCheck.WARN : HealthCheck.OK;
    }

    /** Writes a summary of the health to the cluster log. A new leader does this. Ceph: Monitor::do_health_to_clog. */
    public void logOverallHealth() {
        Map<String, HealthCheck> all = unmutedChecks();
        String status = status(all);
        LogEntry.Level level = switch (status) {
            case HealthCheck.ERR -> LogEntry.Level.ERROR;
            case HealthCheck.WARN -> LogEntry.Level.WARN;
            default -> LogEntry.Level.INFO;
        };
        String summary = all.values().stream().map(HealthCheck::summary).collect(Collectors.joining("; "));
        log.log(level, "overall " + status + (summary.isEmpty() ? "" : " " + summary));
        lastLoggedNanos = clock.nanoTime();
    }

    /** Writes changes of the health since the last call to the cluster log. */
    public void tick() {
        SortedMap<String, HealthCheck> now = checks();
        now.forEach((code, check) -> {
            HealthCheck was = before.get(code);
            LogEntry.Level level =
                    check.severity().equals(HealthCheck.ERR) ? LogEntry.Level.ERROR : LogEntry.Level.WARN;
            if (was == null) {
                log.log(level, "Health check failed: " + check.summary() + " (" + code + ")");
            } else if (!was.summary().equals(check.summary())) {
                log.log(level, "Health check update: " + check.summary() + " (" + code + ")");
            }
        });
        before.forEach((code, was) -> {
            if (!now.containsKey(code)) {
                log.info("Health check cleared: " + code + " (was: " + was.summary() + ")");
            }
        });
        if (now.isEmpty() && !before.isEmpty()) {
            log.info("Cluster is now healthy");
        }
        before = now;
        mutes.tick(now);
        Duration again = config.get(MON_HEALTH_TO_CLOG_INTERVAL);
        if (config.get(MON_HEALTH_TO_CLOG)
                && !again.isZero()
                && clock.nanoTime() - lastLoggedNanos >= again.toNanos()) {
            logOverallHealth();
        }
    }
}
