package io.spirula.common.mgrlink;

import io.spirula.common.clusterstats.PgMapDigest;
import io.spirula.common.command.Json;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.PgId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The manager's report of statistics and health checks to the monitor in whose process it runs. It is immutable. Ceph:
 * MMonMgrReport.
 *
 * @param checks the health checks of the manager and its modules that have failed
 * @param activePgs the PGs that OSDs have reported as active since the last report, so that their creation has ended
 * @param pgDump the manager's part of the output of {@code ceph report}; null unless the monitor has asked for them
 * @param nanos the time that the manager has spent on this report
 */
public record ManagerReport(
        PgMapDigest digest,
        List<HealthCheck> checks,
        ServiceMap serviceMap,
        List<ProgressBar> progress,
        List<PgId> activePgs,
        @Nullable Json pgDump,
        long nanos) {
    public static final ManagerReport EMPTY =
            new ManagerReport(PgMapDigest.EMPTY, List.of(), ServiceMap.EMPTY, List.of(), List.of(), null, 0);

    /** Returns the report of a manager that has no statistics, because an error has stopped it. */
    public static ManagerReport ofFailure(String error) {
        var check = new HealthCheck("MGR_DOWN", HealthCheck.WARN, "the manager has failed: " + error, 0, List.of());
        return new ManagerReport(PgMapDigest.EMPTY, List.of(check), ServiceMap.EMPTY, List.of(), List.of(), null, 0);
    }

    /**
     * The daemons that have registered for a service, such as {@code rgw}.
     *
     * @param dump the answer to {@code service dump}
     * @param statusText the lines for {@code ceph status}, each after a line break
     * @param gateways the addresses of the S3 gateways
     * @param gatewayVersions the versions of Spirula that the gateways run, by names such as {@code rgw.a}
     */
    public record ServiceMap(
            Json dump, String statusText, List<EntityAddr> gateways, Map<String, String> gatewayVersions) {
        static final ServiceMap EMPTY = new ServiceMap(
                Json.object()
                        .put("epoch", 0)
                        .put("modified", TimeFormats.iso(Instant.EPOCH))
                        .put("services", Json.object()),
                "",
                List.of(),
                Map.of());

        /** Returns whether a blocklist entry names the address of a registered S3 gateway. */
        public boolean isGateway(EntityAddr entry) {
            return gateways.stream()
                    .anyMatch(addr -> addr.withKind(entry.kind()).equals(entry));
        }
    }

    /**
     * A running progress event.
     *
     * @param text the event's message and bar, in two lines
     * @param done the progress from 0 to 1
     * @param isInStatus whether the plain format of {@code ceph status} shows the event
     * @param refs the subject of a module's task, such as its pool; empty for data movement
     */
    public record ProgressBar(String id, String text, double done, boolean isInStatus, Map<String, String> refs) {}
}
