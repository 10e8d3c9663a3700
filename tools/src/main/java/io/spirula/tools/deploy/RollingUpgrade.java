package io.spirula.tools.deploy;

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Installs a package on all hosts, one after the other. A host lies within one failure domain, so only one failure
 * domain is down at a time. Before the next host is upgraded, all PGs must be active and clean again.
 *
 * @param timeout how long to wait for a healthy cluster before and after each host
 * @param interruptsClients whether daemons are stopped even if clients have to wait for them
 */
record RollingUpgrade(Deployment deployment, Duration timeout, boolean interruptsClients) {
    private static final String PACKAGE_COPY = "/var/cache/spirula-upgrade.deb"; // Only root may write this directory.

    /**
     * The time for which the upgrade retries the ok-to-stop checks once the cluster is healthy. The time is short,
     * because a refusal is then unlikely to go away.
     */
    private static final Duration OK_TO_STOP_TIMEOUT = Duration.ofSeconds(20);

    private static final String NOOUT = "noout";

    private static final String BY_HAND =
            "install the package on one server after the other, and restart it; see docs/operate/upgrade.md";

    void run(DebianPackage release) {
        deployment.requireInventory("upgrade", BY_HAND);
        requireUpgradedServers(release);
        Map<String, InstalledPackage> before = installations(release);
        VersionRules rules = new VersionRules(deployment);
        if (!before.values().stream().allMatch(installed -> installed.is(release))) {
            before.forEach((name, installed) -> {
                if (!installed.is(release)) {
                    requireFit(name, release);
                }
            });
            rules.admit(release, before);
        }
        Runnable requireTurn = deployment.takeOverUpgrade();
        // Another upgrade may have changed a host before it was taken over.
        installations(release).forEach((name, installed) -> {
            if (!installed.is(release)) {
                install(name, release, requireTurn);
            } else if (deployment.unfinished().containsKey(name)) {
                change(name, requireTurn, () -> requireRunningOsd(name));
            }
        });
        requireTurn.run();
        deployment.out().println("all hosts have version " + release.version());
        rules.reportOthersThan(release.version());
    }

    /** Refuses to begin while a host that this command cannot upgrade runs another version, or is down. */
    private void requireUpgradedServers(DebianPackage release) {
        for (String name : deployment.onlyServers()) {
            List<String> upgraded = RunningVersions.ofAll(deployment).getOrDefault(release.version(), List.of());
            if (deployment.osdsOf(name).stream().noneMatch(osd -> upgraded.contains("osd." + osd))) {
                throw new DeployException(name + " runs 'spirula server', and not with version " + release.version()
                        + ", so nothing was changed. First " + BY_HAND);
            }
        }
    }

    /** Returns the hosts' packages, first those of the hosts whose upgrade is unfinished. */
    private Map<String, InstalledPackage> installations(DebianPackage release) {
        Set<String> unfinished = deployment.unfinished().keySet();
        Map<String, InstalledPackage> hosts = new LinkedHashMap<>();
        deployment.inventory().keySet().stream()
                .sorted(Comparator.comparing(name -> !unfinished.contains(name)))
                .forEach(name -> {
                    if (deployment.isInMaintenance(name)) {
                        throw new DeployException(name + " is in maintenance, so nothing was changed now: run"
                                + " 'spirula maintenance exit " + name + "' first");
                    }
                    if (unfinished.contains(name)) {
                        awaitDpkg(name); // An earlier command's dpkg may still run.
                    }
                    hosts.put(name, installation(name, release));
                });
        return hosts;
    }

    private void requireFit(String name, DebianPackage release) {
        String script = HostScript.CHECK_PACKAGE_FITS.with(release.architecture(), Long.toString(release.neededKib()));
        Host.ScriptResult result = deployment.host(name).run(script);
        if (!result.isOk()) {
            throw new DeployException(name + " can't install version " + release.version()
                    + ", so nothing was changed now: " + result.error());
        }
    }

    /** Waits while another program uses a host's dpkg. The next step reports a host that does not answer. */
    private void awaitDpkg(String name) {
        Host host = deployment.host(name);
        deployment.await("dpkg is free on " + name, timeout, () -> {
            Host.ScriptResult result = host.run(HostScript.PROBE_DPKG.with());
            return result.isUnreachable() ? null : result.problem();
        });
    }

    /**
     * Fails the upgrade if all OSDs of a host stay down. The cluster's health does not reveal this, because the cluster
     * may have marked those OSDs out and recovered their data.
     */
    private void requireRunningOsd(String name) {
        List<String> osds = deployment.osdsOf(name);
        deployment.await("an OSD of " + name + " runs", timeout, () -> {
            boolean isAnyUp = deployment
                    .osdEntries()
                    .anyMatch(osd -> Deployment.isUp(osd)
                            && osds.contains(osd.path("osd").asText()));
            return osds.isEmpty() || isAnyUp
                    ? null
                    : "all its OSDs are down: repair them, or install the previous package";
        });
    }

    /**
     * Returns the package that is installed on a host.
     *
     * @throws DeployException if the host is unreachable, or the new package cannot open one of its stores
     */
    private InstalledPackage installation(String name, DebianPackage release) {
        Host.ScriptResult result = deployment.host(name).run(HostScript.DESCRIBE_INSTALLATION.with());
        if (!result.isOk()) {
            throw new DeployException(name + " does not answer or has no working package, so nothing was changed now: "
                    + result.error() + "\nRepair the host, or remove it with 'spirula remove-host " + name
                    + "'. Then run the upgrade again.");
        }
        InstalledPackage installed = InstalledPackage.of(name, result.out(), deployment.osdsOf(name));
        installed.formats().forEach((osd, format) -> {
            if (!release.formats().contains(format)) {
                throw new DeployException("version " + release.version() + " can't open the store of osd." + osd
                        + " on " + name + ", which has format " + format + ", so nothing was changed: see"
                        + " 'Going back' in docs/operate/upgrade.md");
            }
        });
        return installed;
    }

    private void install(String name, DebianPackage release, Runnable requireTurn) {
        Host host = deployment.host(name);
        awaitDpkg(name);
        requireTurn.run();
        // The slow steps come before the health check, which must be recent when the daemons stop.
        Host.ScriptResult copied = host.copy(release.file(), PACKAGE_COPY);
        if (!copied.isOk()) {
            throw new DeployException("can't copy the package to " + name + ": " + copied.error());
        }
        awaitOkToStop(name);
        change(
                name,
                requireTurn,
                () -> deployment.run(
                        host, name, "install " + release.version(), HostScript.INSTALL_PACKAGE.with(PACKAGE_COPY)));
    }

    /** Waits until the cluster is healthy and all daemons of a host are ok-to-stop. */
    private void awaitOkToStop(String name) {
        // Daemons that an earlier run has left broken may need this package to start again.
        boolean isUnfinished = deployment.unfinished().containsKey(name);
        if (!isUnfinished) {
            awaitHealth("before " + name + " is upgraded");
        }
        if (interruptsClients) {
            return;
        }
        List<String> osds = deployment.osdsOf(name);
        try {
            deployment.retry("clients can do without " + name, isUnfinished ? timeout : OK_TO_STOP_TIMEOUT, () -> {
                if (!osds.isEmpty()) {
                    deployment.cluster().run("osd ok-to-stop", Map.of("ids", osds));
                }
                if (deployment.hasMds(name)) {
                    deployment.cluster().run("mds ok-to-stop", Map.of("ids", List.of(Deployment.mdsName(name))));
                }
                if (deployment.monitors().contains(name)
                        && deployment.monitors().size() > 1) {
                    deployment.cluster().run("mon ok-to-stop", Map.of("ids", List.of(name)));
                }
            });
        } catch (DeployException e) {
            throw new DeployException(
                    e.getMessage() + "\nIf clients may wait while its daemons restart, add --interrupt-clients.");
        }
    }

    /**
     * Runs {@code work}, which restarts a host's daemons, and waits until the cluster is healthy again and the host's
     * gateways serve. Sets the flag noout for the host meanwhile, so that its OSDs are not marked out. If the operator
     * had already set the flag, it is not cleared afterwards.
     *
     * @param requireTurn ends this upgrade if another one has taken over, which then owns the host's record and flag
     */
    private void change(String name, Runnable requireTurn, Runnable work) {
        requireTurn.run();
        boolean isOwnFlag = !deployment.osdsOf(name).isEmpty()
                && (NOOUT.equals(deployment.unfinished().get(name)) || !deployment.hasFlag(name, NOOUT));
        Map<String, Object> flag = Map.of("flags", NOOUT, "who", List.of(name));
        deployment.begin(name, isOwnFlag ? NOOUT : "");
        if (isOwnFlag) {
            deployment.cluster().run("osd set-group", flag);
        }
        requireTurn.run(); // Either this upgrade ends here, or a later one finds the record.
        try {
            work.run();
            awaitHealth("after " + name + " was upgraded");
            awaitGateways(name);
        } catch (DeployException e) {
            if (isOwnFlag) {
                clearAfterFailure(name, requireTurn, flag);
            }
            throw e;
        }
        requireTurn.run();
        if (isOwnFlag) {
            deployment.cluster().run("osd unset-group", flag);
        }
        deployment.finish(name);
    }

    /**
     * Clears a host's flag noout after its upgrade has failed. Its OSDs may stay down, so the cluster must be able to
     * mark them out and recover their data.
     */
    private void clearAfterFailure(String name, Runnable requireTurn, Map<String, Object> flag) {
        try {
            requireTurn.run();
            deployment.cluster().run("osd unset-group", flag);
            deployment.begin(name, "");
        } catch (DeployException e) {
            deployment.out().println(name + " keeps the flag noout until the next upgrade: " + e.getMessage());
        }
    }

    /** Waits for a host's S3 gateways. The cluster's health does not depend on them in all releases. */
    private void awaitGateways(String name) {
        Host host = deployment.host(name);
        deployment.await(
                "the gateways of " + name + " serve",
                timeout,
                () -> host.run(HostScript.PROBE_ENABLED_GATEWAYS.with()).problem());
    }

    private void awaitHealth(String when) {
        deployment.await(
                "the cluster is healthy " + when, timeout, () -> RedundancyCheck.problem(deployment.cluster()));
    }
}
