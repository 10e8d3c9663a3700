package io.spirula.mgr.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.command.Json;
import io.spirula.common.health.ClusterHealth;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.mgr.crash.CrashModule;
import io.spirula.mgr.daemon.TestManager;
import io.spirula.mgr.gateway.KnownGateway;
import io.spirula.mon.daemon.FakeConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * A real monitor and manager with three OSDs, so that the advice reads their real log lines and its buttons run real
 * commands. A test supplies what only daemons report: metadata, gateways and some checks.
 */
final class TroubledCluster {
    static final Map<String, String> VSTART =
            Map.of("deployment", "vstart", "deployment_dir", "/tmp/my c", "deployment_bin", "/opt/s/bin");
    static final Map<String, String> SYSTEMD =
            Map.of("deployment", "systemd", "deployment_bin", "/usr/lib/spirula/bin");
    static final Map<String, String> SERVER =
            Map.of("deployment", "server", "deployment_disks", "/mnt/d0,/mnt/d1,/mnt/d2");
    static final Map<String, String> HOME = Map.of(
            "deployment", "server",
            "deployment_disks", "/var/lib/ceph",
            "deployment_home", "true",
            "deployment_unit", "spirula");

    final TestManager monitor = new TestManager();
    final List<FakeConnection> osds = List.of(monitor.bootOsd(0), monitor.bootOsd(1), monitor.bootOsd(2));
    final List<KnownGateway> gateways = new ArrayList<>();
    final List<LogEntry> moreLog = new ArrayList<>();
    final Map<Long, Evidence.PoolUse> pools = new HashMap<>();
    /** The hosts of the OSDs. The monitor is on node0. */
    List<String> hosts = List.of("node0", "node1", "node2");

    Map<String, String> deployment = SYSTEMD;
    /** The OSDs of a {@link #SERVER} that are not in labeled directories. */
    Set<Integer> attached = Set.of();

    private final Map<String, HealthCheck> moreChecks = new TreeMap<>();

    void run(String command) {
        var answer = monitor.command(command.replace('\'', '"'));
        assertThat(answer.result()).as(answer.toString()).isZero();
    }

    OsdMap map() {
        return monitor.daemon.osdmap().map();
    }

    void raise(String code, String... details) {
        moreChecks.put(code, new HealthCheck(code, HealthCheck.WARN, "something is wrong", 1, List.of(details)));
    }

    /** Presses the first button of a problem. */
    void press(Problem problem) {
        Step.Action action = problem.steps().stream()
                .map(Step::action)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
        run(Json.render(action.request(), "json").utf8());
    }

    List<Problem> problems() {
        return Problems.of(evidence());
    }

    List<String> titles() {
        return problems().stream().map(Problem::title).toList();
    }

    private Map<String, String> metadata(String host, String unit, String data) {
        Map<String, String> metadata = new HashMap<>(deployment);
        metadata.putAll(Map.of("hostname", host, "osd_data", data, "devices", "sdb"));
        if (deployment.equals(SYSTEMD)) {
            metadata.put("deployment_unit", unit);
        }
        return metadata;
    }

    Evidence evidence() {
        monitor.pass(Duration.ofSeconds(6));
        MonitorStateSnapshot real = monitor.mgr().store().cluster().state();
        Map<Integer, Map<String, String>> ofOsds = new HashMap<>();
        for (int id = 0; id < osds.size(); id++) {
            boolean isLabeled = deployment.equals(SERVER) && !attached.contains(id);
            String data = isLabeled ? "/mnt/d" + id + "/osd" : "/var/lib/ceph/osd/ceph-" + id;
            ofOsds.put(id, metadata(hosts.get(id), "ceph-osd@" + id, data));
        }
        TreeMap<String, HealthCheck> checks = new TreeMap<>(real.health().checks());
        checks.keySet().removeIf(code -> code.matches("PG_.*|AUTH_.*|OSD_UNREACHABLE")); // These OSDs never report.
        checks.putAll(moreChecks);
        var state = new MonitorStateSnapshot(
                real.role(),
                real.term(),
                real.quorum(),
                real.leader(),
                real.monMap(),
                real.osdMap(),
                real.fsMap(),
                real.mgrMap(),
                new MonitorStateSnapshot.ReportedDaemonMetadata(
                        Map.of("a", metadata("node0", "ceph-mon@a", "")), ofOsds, Map.of()),
                new ClusterHealth(real.health().status(), checks, real.health().mutes()),
                real.store(),
                real.options(),
                real.keys(),
                real.serviceSecrets(),
                real.revokedKeys(),
                real.monitorConfigs());
        List<LogEntry> log = new ArrayList<>(
                monitor.daemon.log().last(1000, LogEntry.Level.DEBUG.code(), LogEntry.CLUSTER, MonCaps.ALL));
        log.addAll(moreLog);
        return new Evidence(state, log, CrashModule.unarchived(monitor.mgr().store()), gateways, pools);
    }
}
