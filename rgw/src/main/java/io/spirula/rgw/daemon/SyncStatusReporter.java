package io.spirula.rgw.daemon;

import io.spirula.common.env.Reactor;
import io.spirula.common.json.JsonFormatter;
import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.common.mgrlink.GatewayStatusKeys;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.Rados;
import io.spirula.rgw.admin.BucketAdmin;
import io.spirula.rgw.admin.SyncStatusDocument;
import io.spirula.rgw.repair.DamagedIndexMonitor;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.zone.RealmMembership;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Reports the status of the replication, the damaged bucket indexes, the overdue backlogs of packing and the failing
 * tasks to the manager, which shows them in its API and as health checks. It also says where the gateway serves, when
 * its certificate ends, what it encrypts, and which buckets have unsafe settings.
 *
 * @param endpoints the URLs at which the gateway listens
 * @param metadata describes the gateway, with the names that Ceph's rgw_rados.cc uses
 */
record SyncStatusReporter(
        Reactor reactor,
        Rados rados,
        GatewayServer gateway,
        DamagedIndexMonitor indexes,
        ReplicationWarnings replication,
        UnsafeBuckets unsafeBuckets,
        GuessableRootKeys guessable,
        List<String> endpoints,
        Map<String, String> metadata) {
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration FAILURE_INTERVAL = Duration.ofMillis(200);
    private static final int FAILURE_REPORTS = 5;

    /**
     * Tells the manager why the gateway does not serve. The manager does not acknowledge reports, and the client has
     * yet to find it, so the report is repeated for a second.
     */
    static void reportNotServing(Reactor reactor, Rados rados, Map<String, String> metadata, String reason) {
        var state = new MgrOpen.Service(metadata, Map.of(GatewayStatusKeys.START_FAILURE, reason));
        reactor.execute(() -> {
            for (int i = 0; i < FAILURE_REPORTS; i++) {
                reactor.schedule(
                        FAILURE_INTERVAL.multipliedBy(i), () -> ClusterAccess.reportService(rados, "rgw", state));
            }
        });
    }

    /** Reports like {@link #reportNotServing}. The future completes after the last repetition. */
    static CompletableFuture<Void> reportStartFailure(
            Reactor reactor, Rados rados, Map<String, String> metadata, String reason) {
        reportNotServing(reactor, rados, metadata, reason);
        CompletableFuture<Void> done = new CompletableFuture<>();
        reactor.execute(
                () -> reactor.schedule(FAILURE_INTERVAL.multipliedBy(FAILURE_REPORTS), () -> done.complete(null)));
        return done;
    }

    /** Reports until the reactor is closed. */
    void start() {
        reactor.execute(this::report);
    }

    private String attributed(List<String> lines) {
        return lines.stream()
                .map(line -> "gateway " + metadata.get("id") + " on " + metadata.get("hostname") + ": " + line)
                .collect(Collectors.joining("\n"));
    }

    /** Sends a report without waiting for the store, whose failures it has to tell. */
    private void report() {
        String damaged = indexes.damaged().stream().map(BucketAdmin::name).collect(Collectors.joining("\n"));
        String failing = String.join("\n", gateway.lastingFailures());
        String backlogs = attributed(gateway.packer().overdueBacklogs(GatewayPools.DATA));
        reactor.schedule(INTERVAL, this::report);
        Map<String, String> status =
                new TreeMap<>(Map.of("damaged_indexes", damaged, "failing_tasks", failing, "pack_backlogs", backlogs));
        status.put(GatewayStatusKeys.JOURNAL_BACKLOGS, attributed(gateway.overdueJournals()));
        status.putAll(replication.report());
        status.put("encryption", String.join("\n", gateway.encryptionSummary()));
        status.putAll(unsafeBuckets.report());
        status.put(
                GatewayStatusKeys.BLOCKED_TOPICS,
                String.join("\n", gateway.blockedTopics().lines()));
        status.put(GatewayStatusKeys.GUESSABLE_ROOT_KEYS, String.join("\n", guessable.refresh()));
        status.put(GatewayStatusKeys.ENDPOINTS, String.join(" ", endpoints));
        gateway.certificateExpires()
                .ifPresent(end -> status.put(
                        GatewayStatusKeys.CERTIFICATE_EXPIRES, Long.toString(Math.max(0, end.getEpochSecond()))));
        RealmMembership membership = gateway.site().membership();
        Map<String, String> all = new TreeMap<>(metadata);
        all.put("zone_id", membership.self().id());
        all.put("zone_name", membership.period().nameOf(membership.self().id()));
        if (!membership.isInRealm()) {
            ClusterAccess.reportService(rados, "rgw", new MgrOpen.Service(all, status));
            return;
        }
        all.put("realm_id", membership.period().realmId());
        all.put("realm_name", membership.period().realmName());
        all.put("zonegroup_id", membership.group().id());
        all.put("zonegroup_name", membership.group().name());
        status.put(
                "sync_status",
                SyncStatusDocument.write(
                                JsonFormatter.compact(),
                                membership,
                                gateway.site().status())
                        .toString());
        ClusterAccess.reportService(rados, "rgw", new MgrOpen.Service(all, status));
    }
}
