package io.spirula.mon.health;

import io.spirula.common.auth.AuthServer.Reply;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.env.Clock;
import io.spirula.common.env.ClockGuard;
import io.spirula.common.health.HealthWarningFactory;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.message.HealthChecks;
import io.spirula.common.message.mon.MonClock;
import io.spirula.common.message.quorum.MonHealthChecks;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.mon.session.MonSessionMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The health checks for daemons whose clocks are not trusted, and for daemons whose logins are refused. Each monitor
 * knows only those that connect to it, so peons report theirs to the leader.
 */
public final class DaemonSessionHealth {
    private static final String CLOCK = "CLOCK_UNTRUSTED";
    private static final String REFUSED = "AUTH_DAEMON_REFUSED";
    private static final Map<String, String> SUMMARIES = new TreeMap<>(Map.of(
            CLOCK, "a host's clock has jumped or differs from the others, so nothing expires by it",
            REFUSED, "the monitors refuse the logins of daemons"));
    private static final int DETAILS_MAX = 50;

    /** A daemon that is refused retries every few seconds. A shorter series of refusals is somebody's typing error. */
    private static final Duration SERIES_MIN = Duration.ofSeconds(5);

    private static final Duration PAUSE_MAX = Duration.ofSeconds(30);

    private record Refusals(long firstNanos, long lastNanos, String reason) {}

    private final String name;
    private final Clock clock;
    private final MonSessionMap sessions;
    private final Predicate<EntityName> exists;
    private final Map<EntityName, Refusals> refused = new TreeMap<>();
    private final Map<String, HealthChecks> byMonitor = new TreeMap<>();

    /**
     * Creates the checks of one monitor.
     *
     * @param name this monitor's name
     * @param exists tests whether the cluster has a key or a daemon of a name. Anybody can claim any name
     */
    public DaemonSessionHealth(String name, Clock clock, MonSessionMap sessions, Predicate<EntityName> exists) {
        this.name = name;
        this.clock = clock;
        this.sessions = sessions;
        this.exists = exists;
    }

    /** Returns whether a code in a monitor's report is one of these checks. */
    static boolean raises(String code) {
        return SUMMARIES.containsKey(code);
    }

    /** Notes the outcome of a login. */
    public void loginEnded(EntityName who, Reply reply) {
        boolean isDaemon = who.type() != EntityType.CLIENT || (who.id() + ".").startsWith("rgw.");
        if (reply instanceof Reply.Denied denied && isDaemon && exists.test(who)) {
            long now = clock.nanoTime();
            refused.merge(
                    who,
                    new Refusals(now, now, denied.reason()),
                    (before, next) -> new Refusals(before.firstNanos, now, next.reason));
        } else {
            refused.remove(who);
        }
    }

    /**
     * Updates this monitor's own checks, and returns its report for the leader.
     *
     * @param others the monitor's other checks, or null. A leader keeps only one report of each monitor
     */
    public MonHealthChecks measure(@Nullable MonHealthChecks others) {
        Map<String, HealthChecks.Check> raised =
                new TreeMap<>(others == null ? Map.of() : others.healthChecks().checks());
        Map.of(CLOCK, wrongClocks(), REFUSED, refusals()).forEach((code, lines) -> {
            if (!lines.isEmpty()) {
                List<String> shown = lines.stream().limit(DETAILS_MAX).toList();
                String summary = SUMMARIES.getOrDefault(code, "");
                raised.put(code, new HealthChecks.Check(HealthChecks.Severity.WARN, summary, shown, lines.size()));
            }
        });
        MonHealthChecks report = new MonHealthChecks(0, new HealthChecks(raised));
        reported(name, report);
        return report;
    }

    private List<String> wrongClocks() {
        List<String> lines = new ArrayList<>();
        if (clock instanceof ClockGuard own && !own.isTrusted()) {
            lines.add("the clock of mon." + name + " is " + ClockGuard.describe(own.error()));
        }
        sessions.subscribers(MonClock.SUBSCRIPTION, session -> {
            Duration error = session.takeClockError();
            if (!error.isZero()) {
                lines.add("the clock of " + session.name() + " on host " + CommandInvocation.shown(session.hostname())
                        + " is " + ClockGuard.describe(error));
            }
        });
        return lines;
    }

    private List<String> refusals() {
        refused.values().removeIf(series -> clock.nanoTime() - series.lastNanos > PAUSE_MAX.toNanos());
        return refused.entrySet().stream()
                .filter(e -> e.getValue().lastNanos - e.getValue().firstNanos >= SERIES_MIN.toNanos())
                .map(e -> e.getKey() + " is refused: " + CommandInvocation.shown(e.getValue().reason))
                .toList();
    }

    /** Replaces the checks of a monitor with those of its report. */
    public void reported(String monitor, MonHealthChecks report) {
        byMonitor.put(monitor, report.healthChecks());
    }

    /** Raises the checks that members of the quorum have reported. */
    public void check(List<String> quorum, Consumer<HealthCheck> add) {
        SUMMARIES.forEach((code, summary) -> HealthWarningFactory.ifAny(
                add,
                code,
                summary,
                quorum.stream()
                        .flatMap(monitor -> Stream.ofNullable(byMonitor.get(monitor)))
                        .flatMap(report -> Stream.ofNullable(report.checks().get(code)))
                        .flatMap(check -> check.detail().stream())
                        .distinct()
                        .toList()));
    }
}
