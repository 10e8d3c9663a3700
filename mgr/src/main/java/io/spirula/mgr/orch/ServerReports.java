package io.spirula.mgr.orch;

import io.spirula.common.env.Clock;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.RecordJson;
import io.spirula.mgr.stats.ServiceDaemonRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The reports of the servers that run, from the service map. */
final class ServerReports {
    /** A server reports every few seconds, unless it waits for a command. */
    private static final Duration SILENCE = Duration.ofSeconds(25);

    /** The time in which all servers find a new manager. */
    private static final Duration FIRST_REPORTS = Duration.ofSeconds(15);

    private static final Pattern NAME = Pattern.compile("\\w[\\w.-]{0,252}");

    private final ServiceDaemonRegistry services;
    private final Clock clock;
    private Map<String, Optional<HostReport>> parsed = Map.of();
    private @Nullable Long activeSinceNanos;

    /** A report, the time at which it has arrived, and the key of its sender. */
    record Received(HostReport report, Instant time, EntityName key) {}

    ServerReports(ServiceDaemonRegistry services, Clock clock) {
        this.services = services;
        this.clock = clock;
    }

    /** Returns the last report of each server that runs, by its host. */
    SortedMap<String, Received> current() {
        SortedMap<String, Received> reports = new TreeMap<>();
        Map<String, Optional<HostReport>> used = new HashMap<>();
        for (ServiceDaemonRegistry.Registration server : services.of(HostReport.SERVICE)) {
            String text = server.status().getOrDefault(HostReport.STATUS_KEY, "");
            if (clock.nanoTime() - server.seenNanos() < SILENCE.toNanos() && isKeyOfServer(server.key())) {
                used.computeIfAbsent(text, this::parse)
                        .ifPresent(report ->
                                reports.put(report.host(), new Received(report, server.seen(), server.key())));
            }
        }
        parsed = used;
        return reports;
    }

    private Optional<HostReport> parse(String text) {
        Optional<HostReport> known = parsed.get(text);
        return known != null
                ? known
                : RecordJson.decode(HostReport.class, text)
                        .filter(report -> NAME.matcher(report.host()).matches());
    }

    /** Any client may register in the service map, but only administrators can create keys with these names. */
    private static boolean isKeyOfServer(EntityName key) {
        return key.type() == EntityType.CLIENT && (key.id() + ".").startsWith(HostReport.KEY + ".");
    }

    /** Returns whether this manager has been active for so long that a server without a report is offline. */
    boolean areComplete() {
        if (activeSinceNanos == null) {
            activeSinceNanos = clock.nanoTime();
        }
        return clock.nanoTime() - activeSinceNanos > FIRST_REPORTS.toNanos();
    }

    void clear() {
        activeSinceNanos = null;
    }
}
