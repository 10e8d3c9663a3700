package io.spirula.mgr.health;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.format.ShellWords;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.mgrlink.GatewayStatusKeys;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.stats.ServiceDaemonRegistry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Raises health checks for the damaged indexes, backlogs and failing tasks that S3 gateways name in their status. */
public record GatewayHealthModule(ServiceDaemonRegistry daemons) implements ManagerModule {
    private static final int NAMES_IN_SUMMARY = 3;
    private static final int DETAILS_MAX = 50;

    @Override
    public void check(Consumer<HealthCheck> checks) {
        checkIndexes(checks);
        checkSettings(checks);
        checkReplication(checks, "RGW_REPLICATION_STOPPED", GatewayStatusKeys.REPLICATION_STOPPED, "is stopped");
        checkReplication(checks, "RGW_REPLICATION_FAILING", GatewayStatusKeys.REPLICATION_FAILING, "keeps failing");
        checkReplication(checks, "RGW_REPLICATION_BEHIND", GatewayStatusKeys.REPLICATION_BEHIND, "is behind");
        List<String> backlogs = reportedLines("pack_backlogs");
        if (!backlogs.isEmpty()) {
            String summary = "small S3 objects wait in the bucket indexes for their data pool";
            checks.accept(new HealthCheck("RGW_PACK_BACKLOG", HealthCheck.WARN, summary, backlogs.size(), backlogs));
        }
        List<String> changes = reportedLines(GatewayStatusKeys.JOURNAL_BACKLOGS);
        if (!changes.isEmpty()) {
            String summary = "changes of S3 objects wait for the journals of their bucket indexes";
            checks.accept(new HealthCheck("RGW_JOURNAL_BACKLOG", HealthCheck.WARN, summary, changes.size(), changes));
        }
        List<String> keys = reportedLines(GatewayStatusKeys.GUESSABLE_ROOT_KEYS);
        if (!keys.isEmpty()) {
            String summary = "the S3 root's secret key can be guessed, so it works only from loopback";
            checks.accept(new HealthCheck("RGW_ROOT_SECRET_WEAK", HealthCheck.WARN, summary, keys.size(), keys));
        }
        List<String> tasks = reportedLines("failing_tasks");
        if (!tasks.isEmpty()) {
            String summary = tasks.size() + " background task(s) of S3 gateways are failing";
            checks.accept(new HealthCheck("RGW_TASK_FAILING", HealthCheck.WARN, summary, tasks.size(), tasks));
        }
    }

    private void checkReplication(Consumer<HealthCheck> checks, String code, String key, String state) {
        String summary = "the replication of %s bucket(s) to other S3 servers " + state;
        checkBuckets(code, key, summary, "'radosgw-admin bucket replication status' shows %s more")
                .ifPresent(checks);
    }

    private void checkSettings(Consumer<HealthCheck> checks) {
        List<String> topics = reportedLines(GatewayStatusKeys.BLOCKED_TOPICS);
        if (!topics.isEmpty()) {
            String summary = "S3 events wait, because the endpoints of their topics are not allowed";
            checks.accept(new HealthCheck("RGW_TOPIC_BLOCKED", HealthCheck.WARN, summary, topics.size(), topics));
        }
        checkBuckets(
                        "RGW_UPLOADERS_OWN_OBJECTS",
                        GatewayStatusKeys.UPLOADERS_OWN_OBJECTS,
                        "in %s bucket(s), uploaders keep access to their objects; 'radosgw-admin ownership set"
                                + " --object-owner=bucket-owner' ends that",
                        "and %s more")
                .ifPresent(checks);
        checkBuckets(
                        "RGW_DENY_STOPS_NO_USER",
                        GatewayStatusKeys.ANONYMOUS_DENIALS,
                        "in the policies of %s bucket(s), a Deny for \"*\" stops only anonymous clients",
                        "and %s more")
                .ifPresent(checks);
    }

    /**
     * Uses the report with the most buckets. All gateways report the same ones, except for one that is starting.
     *
     * @param summary a format for the number of buckets
     * @param rest a format for the number of buckets that the report does not name
     */
    private Optional<HealthCheck> checkBuckets(String code, String key, String summary, String rest) {
        return daemons.values(ServiceDaemonRegistry.GATEWAYS, key).stream()
                .map(report -> report.lines().limit(1 + DETAILS_MAX).toList())
                .filter(lines -> !lines.isEmpty() && lines.getFirst().matches("[1-9][0-9]{0,8}"))
                .max(Comparator.comparingInt(lines -> Integer.parseInt(lines.getFirst())))
                .map(lines -> {
                    int count = Integer.parseInt(lines.getFirst());
                    List<String> detail = new ArrayList<>();
                    lines.stream().skip(1).map(CommandInvocation::shown).forEach(detail::add);
                    if (count > detail.size()) {
                        detail.add(rest.formatted(count - detail.size()));
                    }
                    return new HealthCheck(code, HealthCheck.WARN, summary.formatted(count), count, detail);
                });
    }

    private List<String> reportedLines(String key) {
        return daemons.values(ServiceDaemonRegistry.GATEWAYS, key).stream()
                .flatMap(String::lines)
                .map(CommandInvocation::shown)
                .distinct()
                .sorted()
                .toList();
    }

    private void checkIndexes(Consumer<HealthCheck> checks) {
        List<String> buckets = reportedLines("damaged_indexes");
        if (buckets.isEmpty()) {
            return;
        }
        String summary = buckets.size() + " bucket(s) have a damaged index: "
                + String.join(", ", buckets.subList(0, Math.min(NAMES_IN_SUMMARY, buckets.size())))
                + (buckets.size() > NAMES_IN_SUMMARY ? ", ..." : "");
        List<String> detail = buckets.stream()
                .map(name -> "bucket " + name + " has lost part of its index, or cannot read it; run 'radosgw-admin"
                        + " bucket check --bucket=" + ShellWords.quoted(name) + " --fix'")
                .toList();
        checks.accept(new HealthCheck("BUCKET_INDEX_DAMAGED", HealthCheck.ERR, summary, buckets.size(), detail));
    }
}
