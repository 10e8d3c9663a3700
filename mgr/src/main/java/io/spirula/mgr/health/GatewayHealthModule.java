package io.spirula.mgr.health;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.maps.HealthCheck;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.stats.ServiceDaemonRegistry;
import java.util.List;
import java.util.function.Consumer;

/** Raises health checks for the damaged bucket indexes and the failing tasks that S3 gateways name in their status. */
public record GatewayHealthModule(ServiceDaemonRegistry daemons) implements ManagerModule {
    private static final int NAMES_IN_SUMMARY = 3;

    @Override
    public void check(Consumer<HealthCheck> checks) {
        checkIndexes(checks);
        List<String> backlogs = reportedLines("pack_backlogs");
        if (!backlogs.isEmpty()) {
            String summary = "small S3 objects wait in the bucket indexes for their data pool";
            checks.accept(new HealthCheck("RGW_PACK_BACKLOG", HealthCheck.WARN, summary, backlogs.size(), backlogs));
        }
        List<String> tasks = reportedLines("failing_tasks");
        if (!tasks.isEmpty()) {
            String summary = tasks.size() + " background task(s) of S3 gateways are failing";
            checks.accept(new HealthCheck("RGW_TASK_FAILING", HealthCheck.WARN, summary, tasks.size(), tasks));
        }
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
                        + " bucket check --bucket=" + name + " --fix'")
                .toList();
        checks.accept(new HealthCheck("BUCKET_INDEX_DAMAGED", HealthCheck.ERR, summary, buckets.size(), detail));
    }
}
