package io.spirula.rgw.daemon;

import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.mgrlink.GatewayStatusKeys;
import io.spirula.rgw.replication.ReplicationState;
import io.spirula.rgw.replication.ReplicationStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the buckets whose replication to a target has been stopped, failing or behind for too long. It logs them, and
 * lists them for the manager's health checks. A bucket has only the first of these warnings that applies.
 */
final class ReplicationWarnings {
    /** The most buckets that a report, or one round of the log, names for each kind of warning. */
    static final int MAX_NAMED = 20;

    private static final Logger LOG = LoggerFactory.getLogger(ReplicationWarnings.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final int MAX_LINE_CHARS = 500;

    private final Supplier<List<ReplicationStatus>> statuses;
    private final Supplier<Duration> limit;
    private final Clock clock;

    /** The kinds of the warnings that have been logged and have not ended, by their buckets. */
    private final Map<String, String> logged = new TreeMap<>();

    private Map<String, String> report = Map.of();

    /** @param kind the key in the gateway's status */
    private record Warning(String bucket, String kind, String line) {}

    /** @param limit returns the time after which trouble is a warning; zero for never */
    ReplicationWarnings(Supplier<List<ReplicationStatus>> statuses, Supplier<Duration> limit, Clock clock) {
        this.statuses = statuses;
        this.limit = limit;
        this.clock = clock;
    }

    /** Keeps the warnings current until the reactor is closed. */
    void start(Reactor reactor) {
        reactor.schedule(INTERVAL, () -> {
            start(reactor);
            update();
        });
    }

    /** Returns the entries for the gateway's status: see {@link GatewayStatusKeys#REPLICATION_STOPPED}. */
    Map<String, String> report() {
        return report;
    }

    void update() {
        Duration age = limit.get();
        Instant now = clock.now();
        List<ReplicationStatus> all = age.isPositive() ? statuses.get() : List.of();
        Map<String, List<Warning>> byKind = new TreeMap<>();
        Map<String, String> kinds = new HashMap<>();
        for (ReplicationStatus status : all) {
            warning(status, age, now).ifPresent(warning -> {
                byKind.computeIfAbsent(warning.kind, x -> new ArrayList<>()).add(warning);
                kinds.put(warning.bucket, warning.kind);
            });
        }
        Map<String, String> next = new TreeMap<>();
        byKind.forEach((kind, warnings) -> {
            StringBuilder text = new StringBuilder().append(warnings.size());
            warnings.stream().limit(MAX_NAMED).forEach(one -> text.append('\n').append(one.line));
            next.put(kind, text.toString());
            warnings.stream()
                    .filter(one -> !kind.equals(logged.get(one.bucket)))
                    .limit(MAX_NAMED)
                    .forEach(one -> {
                        logged.put(one.bucket, kind);
                        LOG.warn("{}", one.line);
                    });
        });
        report = Collections.unmodifiableMap(next);
        for (String bucket : List.copyOf(logged.keySet())) {
            if (!kinds.containsKey(bucket)) {
                logged.remove(bucket);
                LOG.info("the warning about the replication of bucket {} has ended", bucket);
            }
        }
    }

    private static Optional<Warning> warning(ReplicationStatus status, Duration age, Instant now) {
        ReplicationState.Backlog backlog = status.backlog();
        ReplicationState.Trouble trouble = status.trouble();
        if (isOlder(trouble.stoppedMs(), age, now)) {
            return warning(
                    status,
                    GatewayStatusKeys.REPLICATION_STOPPED,
                    "is stopped since " + time(trouble.stoppedMs()) + ": " + status.problem());
        }
        if (isOlder(trouble.failingMs(), age, now)) {
            String reason = backlog.failures().stream()
                    .map(failure -> ": " + failure.reason())
                    .findFirst()
                    .orElse("");
            return warning(
                    status,
                    GatewayStatusKeys.REPLICATION_FAILING,
                    "has had failures since " + time(trouble.failingMs()) + ", now of " + backlog.failed()
                            + " change(s)" + reason);
        }
        return isOlder(backlog.oldestMs(), age, now)
                ? warning(
                        status,
                        GatewayStatusKeys.REPLICATION_BEHIND,
                        "has " + backlog.changes() + " change(s) to send, the oldest from " + time(backlog.oldestMs()))
                : Optional.empty();
    }

    private static Optional<Warning> warning(ReplicationStatus status, String kind, String text) {
        // A reason may quote the target's answer.
        String line = ("the replication of bucket " + status.bucket() + " to " + status.target() + " " + text)
                .replaceAll("\\p{Cc}|\\R", " ");
        return Optional.of(
                new Warning(status.bucket(), kind, line.substring(0, Math.min(line.length(), MAX_LINE_CHARS))));
    }

    private static boolean isOlder(long sinceMs, Duration age, Instant now) {
        return sinceMs != 0
                && Duration.between(Instant.ofEpochMilli(sinceMs), now).compareTo(age) > 0;
    }

    private static Instant time(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
    }
}
