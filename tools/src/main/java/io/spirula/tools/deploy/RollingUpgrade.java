package io.spirula.tools.deploy;

import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.Overview;
import io.spirula.mgr.plan.Upgrade;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The command {@code spirula upgrade}: installs a package where it is missing, which restarts nothing, and then follows
 * the manager while that lets one host after the other restart.
 *
 * @param patience how long the manager waits for a healthy cluster after each host
 * @param interruptsClients whether hosts restart even if clients have to wait for them
 */
record RollingUpgrade(Deployment deployment, Duration patience, boolean interruptsClients) {
    private static final String DOWNGRADE_LIMIT = "spirula/downgrade-limit";
    private static final Version FIRST_MANAGED = Version.parse("0.3.0-0");
    private static final String WITHOUT_SSH =
            "No host has restarted. Install the package on each host yourself, and run 'spirula upgrade' without it.";

    /** The time in which the servers report a package, and the manager judges an order. */
    private static final Duration FIRST_ROUND = Duration.ofSeconds(10);

    void install(DebianPackage release) {
        deployment.values(Deployment.SEPARATE_HOSTS).keySet().stream()
                .findFirst()
                .ifPresent(name -> {
                    throw new DeployException(name
                            + " has separate daemons, so nothing was changed. If it has release 0.2, run the command on such a host, or"
                            + " install the package on one host after the other. Then run 'spirula adopt'");
                });
        Map<String, HostReport> reports = new TreeMap<>();
        deployment.completeOverview().hosts().forEach(host -> reports.put(host.name(), requireReady(host)));
        if (reports.isEmpty()) {
            throw new DeployException("this cluster has no server: install the package on one host after the other");
        }
        Map<String, HostReport.Release> running = new TreeMap<>();
        reports.forEach((name, report) -> running.put(name, report.release()));
        Optional<Version> limit = VersionRules.admit(
                release,
                running,
                Optional.ofNullable(deployment.values(DOWNGRADE_LIMIT).get("")));
        if (limit.isPresent() && release.version().compareTo(FIRST_MANAGED) < 0) {
            throw new DeployException(
                    "the manager cannot restart a host into release 0.2, so nothing was changed: see 'Going back' in docs/operate/upgrade.md");
        }
        List<HostReport> lacking = reports.values().stream()
                .filter(report -> !has(report, release))
                .toList();
        for (HostReport host : lacking) {
            if (!host.release().running().contains("+")) {
                throw new DeployException(host.host() + " does not run an installed package, so nothing was changed:"
                        + " give it the new tarball or image when 'ceph orch host ok-to-stop' agrees");
            }
            new SshHost(host.address())
                    .run(
                            InputStream.nullInputStream(),
                            WITHOUT_SSH,
                            "install-package.sh",
                            "check",
                            release.architecture(),
                            Long.toString(release.neededKib()));
        }
        limit.ifPresent(version ->
                deployment.cluster().run("config-key set", Map.of("key", DOWNGRADE_LIMIT, "val", version.toString())));
        if (!lacking.isEmpty()) {
            deployment.order("orch upgrade pause"); // No host restarts before all have the package.
        }
        for (HostReport host : lacking) {
            deployment.out().println(host.host() + ": install " + release.version());
            try (InputStream file = Files.newInputStream(release.file())) {
                new SshHost(host.address()).run(file, WITHOUT_SSH, "install-package.sh", "install");
            } catch (IOException e) {
                throw new DeployException("can't read " + release.file() + ": " + e.getMessage());
            }
        }
    }

    private static boolean has(HostReport report, DebianPackage release) {
        return VersionRules.parse(HostReport.Release.version(report.release().installed()), report.host())
                .equals(release.version());
    }

    private static HostReport requireReady(Overview.Host host) {
        if (host.maintenance() != null) {
            throw new DeployException(
                    host.name() + " is in maintenance, so nothing was changed: run 'spirula maintenance exit "
                            + host.name() + "' first");
        }
        if (host.report() == null) {
            throw new DeployException(host.name() + " does not answer, or runs release 0.2, so nothing was changed now."
                    + " Install the package there yourself, repair the host, or run 'spirula remove-host " + host.name()
                    + "'");
        }
        return host.report();
    }

    /** Resumes the manager's upgrade, and returns when all servers run their packages. */
    void follow() {
        deployment.order("orch upgrade resume", "force", interruptsClients, "wait", Math.max(1, patience.toSeconds()));
        Set<String> restarted = new HashSet<>();
        List<String> failures = new ArrayList<>();
        long firstRound = System.nanoTime() + FIRST_ROUND.toNanos();
        deployment.await("all hosts run their package", Deployment.DRAIN, () -> {
            Overview overview = deployment.completeOverview();
            Upgrade.Turn turn = overview.upgrade().turn();
            if (turn != null && restarted.add(turn.host())) {
                deployment.out().println(turn.host() + ": restart with " + HostReport.Release.version(turn.release()));
            }
            Overview.Progress progress = overview.upgradeProgress();
            if (System.nanoTime() - firstRound < 0) {
                return "the manager is looking at the hosts";
            }
            if (progress.needsOperator()) {
                failures.add(progress.waitsFor());
            }
            return !failures.isEmpty() || turn == null && progress.pending().isEmpty() ? null : progress.waitsFor();
        });
        if (!failures.isEmpty()) {
            throw new DeployException(
                    "the upgrade has stopped: " + failures.getFirst() + "\nRepair that, and run the command again.");
        }
        List<Overview.Host> hosts = deployment.completeOverview().hosts();
        hosts.forEach(this::nameDaemonsRunByHand);
        Map<String, List<String>> versions = hosts.stream()
                .collect(Collectors.groupingBy(
                        host -> host.report() == null
                                ? "unknown"
                                : HostReport.Release.version(
                                        host.report().release().running()),
                        TreeMap::new,
                        Collectors.mapping(Overview.Host::name, Collectors.toList())));
        if (versions.size() != 1 || versions.containsKey("unknown")) {
            throw new DeployException("no package waits for a restart, but the hosts have these versions: " + versions);
        }
        deployment
                .out()
                .println(
                        "all hosts have version " + versions.keySet().iterator().next());
    }

    private void nameDaemonsRunByHand(Overview.Host host) {
        HostReport report = host.report();
        host.running().stream()
                .filter(daemon -> report != null && !report.daemons().containsKey(daemon))
                .forEach(daemon -> deployment
                        .out()
                        .println(
                                host.name() + ": restart " + daemon + " yourself, because the server does not run it"));
    }
}
