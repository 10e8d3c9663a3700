package io.spirula.mgr.health;

import static io.spirula.common.config.MonConf.MON_PG_STUCK_THRESHOLD;

import io.spirula.common.env.ClockGuard;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.PgId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Checks for placement groups that are unavailable, degraded, damaged or short of space. */
public final class PgStateChecks {
    private enum CheckType {
        UNAVAILABLE("PG_AVAILABILITY", HealthCheck.WARN, "Reduced data availability: "),
        DEGRADED("PG_DEGRADED", HealthCheck.WARN, "Degraded data redundancy: "),
        BACKFILL_FULL(
                "PG_BACKFILL_FULL",
                HealthCheck.WARN,
                "Low space hindering backfill (add storage if this doesn't resolve itself): "),
        DAMAGED("PG_DAMAGED", HealthCheck.ERR, "Possible data damage: "),
        RECOVERY_FULL("PG_RECOVERY_FULL", HealthCheck.ERR, "Full OSDs blocking recovery: ");

        private final String code;
        private final String severity;
        private final String summary;

        CheckType(String code, String severity, String summary) {
            this.code = code;
            this.severity = severity;
            this.summary = summary;
        }
    }

    /**
     * A rule that maps a PG state to the health check that it raises.
     *
     * @param inverted whether the absence of the state is the problem
     * @param stuckSince null if the state is a problem at once. Otherwise the state is a problem only when it lasts,
     *     and this function returns when the PG was last free of it.
     */
    private record StateToHealthCheckRule(
            long state,
            CheckType consequence,
            boolean inverted,
            @Nullable Function<PgStats.StateTimestamps, Instant> stuckSince) {
        boolean applies(long now) {
            return (now & state) != 0 != inverted;
        }

        String name() {
            return inverted ? "inactive" : PgState.names(state);
        }
    }

    /** The mapping from PG states to health checks, in the order of the state bits. */
    private static final List<StateToHealthCheckRule> RULES = List.of(
            new StateToHealthCheckRule(PgState.ACTIVE, CheckType.UNAVAILABLE, true, PgStats.StateTimestamps::active),
            new StateToHealthCheckRule(PgState.DOWN, CheckType.UNAVAILABLE, false, null),
            new StateToHealthCheckRule(PgState.RECOVERY_UNFOUND, CheckType.DAMAGED, false, null),
            new StateToHealthCheckRule(PgState.BACKFILL_UNFOUND, CheckType.DAMAGED, false, null),
            new StateToHealthCheckRule(PgState.DEGRADED, CheckType.DEGRADED, false, null),
            new StateToHealthCheckRule(PgState.INCONSISTENT, CheckType.DAMAGED, false, null),
            new StateToHealthCheckRule(
                    PgState.PEERING, CheckType.UNAVAILABLE, false, PgStateChecks::lastPeeredOrActive),
            new StateToHealthCheckRule(PgState.INCOMPLETE, CheckType.UNAVAILABLE, false, null),
            new StateToHealthCheckRule(PgState.STALE, CheckType.UNAVAILABLE, false, PgStats.StateTimestamps::unstale),
            new StateToHealthCheckRule(PgState.BACKFILL_TOOFULL, CheckType.BACKFILL_FULL, false, null),
            new StateToHealthCheckRule(
                    PgState.UNDERSIZED, CheckType.DEGRADED, false, PgStats.StateTimestamps::fullsized),
            new StateToHealthCheckRule(PgState.RECOVERY_TOOFULL, CheckType.RECOVERY_FULL, false, null),
            new StateToHealthCheckRule(PgState.SNAPTRIM_ERROR, CheckType.DAMAGED, false, null));

    private static final long HEALTHY = PgState.ACTIVE;
    private static final long BAD = RULES.stream()
            .filter(r -> !r.inverted)
            .mapToLong(StateToHealthCheckRule::state)
            .reduce(0, (a, b) -> a | b);

    /** The PGs that raise one health check: their number by state, and detail lines for some of them. */
    private static final class AffectedPgs {
        private final Map<Integer, Integer> byRule = new TreeMap<>();
        private final Map<PgId, String> lines = new TreeMap<>();
    }

    private final HealthCheckInput input;
    private final Instant cutoff;
    private final Map<CheckType, AffectedPgs> found = new EnumMap<>(CheckType.class);

    private PgStateChecks(HealthCheckInput input) {
        this.input = input;
        cutoff = input.now().minus(input.config().get(MON_PG_STUCK_THRESHOLD));
    }

    public static void check(HealthCheckInput input, Consumer<HealthCheck> checks) {
        PgStateChecks health = new PgStateChecks(input);
        input.pgs().pgStats().forEach((pg, stats) -> {
            if ((stats.state() & (HEALTHY | BAD)) != HEALTHY) {
                health.checkPg(pg, stats);
            }
        });
        health.found.forEach((consequence, causes) -> checks.accept(health.check(consequence, causes)));
    }

    private static Instant lastPeeredOrActive(PgStats.StateTimestamps stamps) {
        return stamps.active().isAfter(stamps.peered()) ? stamps.active() : stamps.peered();
    }

    private void checkPg(PgId pg, PgStats stats) {
        for (int i = 0; i < RULES.size(); i++) {
            StateToHealthCheckRule rule = RULES.get(i);
            if (!rule.applies(stats.state()) || !isStuck(rule, stats)) {
                continue;
            }
            AffectedPgs causes = found.computeIfAbsent(rule.consequence, c -> new AffectedPgs());
            causes.byRule.merge(i, 1, Integer::sum);
            if (causes.lines.size() <= input.maxDetails()) {
                causes.lines.put(pg, line(pg, stats, rule));
            }
        }
    }

    private boolean isStuck(StateToHealthCheckRule rule, PgStats stats) {
        if (rule.stuckSince == null) {
            return true;
        }
        Instant since = rule.stuckSince.apply(stats.stamps());
        if (ClockGuard.isInFuture(since, input.now())) {
            return true;
        }
        boolean never = since.equals(Instant.EPOCH);
        boolean stillMoving = never && !stats.stamps().change().isBefore(cutoff);
        return !stillMoving && since.isBefore(cutoff);
    }

    private String line(PgId pg, PgStats stats, StateToHealthCheckRule rule) {
        StringBuilder line = new StringBuilder("pg ").append(pg);
        String state = PgState.names(stats.state());
        String acting = OsdIdParser.members(stats.mapping().acting());
        if (rule.stuckSince == null) {
            line.append(" is ").append(state).append(", acting ").append(acting);
            long unfound = stats.stats().get(ObjectStats.Counter.OBJECTS_UNFOUND);
            if (unfound > 0) {
                line.append(", ").append(unfound).append(" unfound");
            }
        } else {
            Instant since = rule.stuckSince.apply(stats.stamps());
            line.append(" is stuck ").append(rule.name());
            line.append(
                    since.equals(Instant.EPOCH)
                            ? " since forever"
                            : " for " + TimeFormats.span(Duration.between(since, input.now())));
            line.append(", current state " + state + ", last acting " + acting);
        }
        PgPool pool = input.map().pool(pg.pool());
        if (pool == null) {
            return line.toString();
        }
        if ((stats.state() & PgState.STALE) != 0 && input.map().pgToUpActing(pg).actingPrimary() < 0) {
            line.append(" (CRUSH rule " + pool.crushRule() + " finds no OSD that is up and in)");
        } else if ((stats.state() & PgState.INCOMPLETE) != 0
                && pool.minSize() > (pool.isErasure() ? input.map().dataShards(pool) : 1)) {
            line.append(" (reducing pool " + input.poolName(pg.pool()) + " min_size from " + pool.minSize()
                    + " may help; search ceph.com/docs for 'incomplete')");
        }
        return line.toString();
    }

    private HealthCheck check(CheckType consequence, AffectedPgs causes) {
        List<String> parts = new ArrayList<>();
        ObjectStats total = input.pgs().total();
        long lost = total.get(ObjectStats.Counter.OBJECTS_DEGRADED);
        long copies = total.get(ObjectStats.Counter.OBJECT_COPIES);
        if (consequence == CheckType.DEGRADED && lost > 0 && copies > 0) {
            parts.add(
                    String.format(Locale.ROOT, "%d/%d objects degraded (%.3f%%)", lost, copies, 100.0 * lost / copies));
        }
        int count = 0;
        for (Map.Entry<Integer, Integer> e : causes.byRule.entrySet()) {
            int pgCount = e.getValue();
            parts.add(pgCount
                    + (pgCount > 1 ? " pgs " : " pg ")
                    + RULES.get(e.getKey()).name());
            count += pgCount;
        }
        return new HealthCheck(
                consequence.code,
                consequence.severity,
                consequence.summary + String.join(", ", parts),
                count,
                List.copyOf(causes.lines.values()));
    }
}
