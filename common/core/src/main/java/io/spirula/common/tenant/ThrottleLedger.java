package io.spirula.common.tenant;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigDerivedValue;
import io.spirula.common.env.Clock;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.metrics.PerfCounters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which tenants a daemon has throttled and why, for {@code dump_tenants}, the performance counters and the log.
 * It also carries the operator's settings to the daemon's schedulers. Thread-safe.
 */
public final class ThrottleLedger {
    private static final Logger LOG = LoggerFactory.getLogger(ThrottleLedger.class);
    private static final int ROWS_MAX = 1000;

    /** The total of a tenant's pauses that is worth a line in the log. */
    private static final long LOGGED_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The effect of a limit on a tenant. */
    public enum Effect {
        PAUSED("Pauses of tenants after expensive requests"),
        QUEUED("Requests that have waited because their tenant had used up its share"),
        REFUSED("Requests that were refused because their tenant had used up its share"),
        EVICTED("Connections that were ended to make room for others");

        private final String description;

        Effect(String description) {
            this.description = description;
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The occasions on which one limit has had one effect on a tenant.
     *
     * @param paused the total of the pauses
     * @param age the time since the last occasion
     */
    public record Throttling(String tenant, String reason, Effect effect, long count, Duration paused, Duration age) {}

    private record Cause(String tenant, String reason, Effect effect) {}

    private static final class Row {
        long count;
        long pausedNanos;
        long loggedNanos;
        long lastNanos;
    }

    private final Clock clock;
    private final LogRateLimiter lines;

    /** The latest causes, the oldest first. */
    private final LinkedHashMap<Cause, Row> rows = new LinkedHashMap<>();

    private final Map<Effect, Long> totals = new EnumMap<>(Effect.class);
    private long pausedNanos;
    private volatile Supplier<ThrottleSettings> settings = () -> ThrottleSettings.DEFAULT;

    /** Creates an empty ledger with the default settings. */
    public ThrottleLedger(Clock clock) {
        this.clock = clock;
        lines = new LogRateLimiter(clock, 1);
    }

    /** Applies the options {@code tenant_throttle_*} and their later changes. Returns this ledger. */
    public ThrottleLedger follow(Config config) {
        settings = ConfigDerivedValue.of(config, ThrottleSettings::of);
        return this;
    }

    ThrottleSettings settings() {
        return settings.get();
    }

    /**
     * Records that a limit has affected a tenant once.
     *
     * @param reason the resource that the tenant has used too much of, as docs/reference/limits.md names it
     */
    public synchronized void record(String tenant, String reason, Effect effect) {
        Cause cause = new Cause(tenant, reason, effect);
        Row row = count(cause);
        if (effect != Effect.QUEUED) { // Queues are the ordinary backpressure of a busy daemon.
            log(cause, row);
        }
    }

    synchronized void recordPause(String tenant, String reason, long nanos) {
        Cause cause = new Cause(tenant, reason, Effect.PAUSED);
        Row row = count(cause);
        row.pausedNanos += nanos;
        pausedNanos += nanos;
        if (row.pausedNanos - row.loggedNanos >= LOGGED_PAUSE_NANOS) {
            row.loggedNanos = row.pausedNanos;
            log(cause, row);
        }
    }

    private Row count(Cause cause) {
        Row row = Objects.requireNonNullElseGet(rows.get(cause), Row::new);
        rows.putLast(cause, row);
        if (rows.size() > ROWS_MAX) {
            rows.pollFirstEntry();
        }
        row.count++;
        row.lastNanos = clock.nanoTime();
        totals.merge(cause.effect, 1L, Long::sum);
        return row;
    }

    private void log(Cause cause, Row row) {
        lines.log(
                cause,
                LOG::warn,
                () -> "throttling " + cause.tenant + " for its " + cause.reason + ": "
                        + cause.effect.label() + " " + (row.count == 1 ? "once" : row.count + " times")
                        + (row.pausedNanos > 0
                                ? ", for " + TimeUnit.NANOSECONDS.toMillis(row.pausedNanos) + " ms"
                                : ""));
    }

    /** Returns how often any tenant has met an effect since the start. */
    public synchronized long total(Effect effect) {
        return totals.getOrDefault(effect, 0L);
    }

    private synchronized long pausedMillis() {
        return TimeUnit.NANOSECONDS.toMillis(pausedNanos);
    }

    /** Returns the totals of all tenants as the group of performance counters {@code tenants}. */
    public PerfCounters counters() {
        PerfCounters counters = new PerfCounters("tenants");
        for (Effect effect : Effect.values()) {
            counters.total(effect.label(), shown(effect.description), () -> total(effect));
        }
        counters.total("paused_ms", shown("Milliseconds for which tenants were paused"), this::pausedMillis);
        return counters;
    }

    private static PerfCounters.Description shown(String text) {
        return PerfCounters.Description.shown(text, "", PerfCounters.SHOWN);
    }

    /** Returns the latest 1,000 combinations of tenant, reason and effect, the latest first. */
    public synchronized List<Throttling> recent() {
        long now = clock.nanoTime();
        List<Throttling> all = new ArrayList<>();
        rows.reversed()
                .forEach((cause, row) -> all.add(new Throttling(
                        cause.tenant,
                        cause.reason,
                        cause.effect,
                        row.count,
                        Duration.ofNanos(row.pausedNanos),
                        Duration.ofNanos(now - row.lastNanos))));
        return all;
    }
}
