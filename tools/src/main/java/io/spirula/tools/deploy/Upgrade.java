package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Installs a package on all hosts, one after the other. A host is in one failure domain, so never more than one is
 * affected. Each host waits until all data has all its copies again after the previous one.
 *
 * @param patience how long to wait for a healthy cluster before and after each host
 * @param interruptsClients whether daemons are stopped even if clients have to wait for them
 */
record Upgrade(Site site, Duration patience, boolean interruptsClients) {
    private static final String COPY = "/var/cache/spirula-upgrade.deb"; // Only root may write this directory.

    /** The time after which a healthy cluster that cannot spare a host will not change its mind. */
    private static final Duration CONSENT = Duration.ofSeconds(20);

    private static final String NOOUT = "noout";

    void run(Release release) {
        Set<String> unfinished = site.unfinished().keySet();
        Map<String, Installation> hosts = new LinkedHashMap<>();
        site.inventory().keySet().stream()
                .sorted(Comparator.comparing(name -> !unfinished.contains(name)))
                .forEach(name -> hosts.put(name, installation(name, release)));
        hosts.forEach((name, installed) -> {
            if (!installed.isComplete() || !installed.version().equals(release.version())) {
                install(name, release);
            } else if (unfinished.contains(name)) {
                change(name, () -> requireRunningOsd(name));
            }
        });
        site.out().println("all hosts have version " + release.version());
    }

    /** Fails if a host runs none of its OSDs. The cluster may look healthy by now, because it has replaced them. */
    private void requireRunningOsd(String name) {
        List<String> osds = site.osdsOf(name);
        site.await("an OSD of " + name + " runs", patience, () -> {
            boolean isAnyUp = site.osdEntries()
                    .anyMatch(osd ->
                            Site.isUp(osd) && osds.contains(osd.path("osd").asText()));
            return osds.isEmpty() || isAnyUp
                    ? null
                    : "all its OSDs are down: repair them, or install the previous package";
        });
    }

    /** Examines a host. Throws DeployException if it cannot take the package. */
    private Installation installation(String name, Release release) {
        Host.Result result = site.host(name).run(Installation.SCRIPT);
        if (!result.isOk()) {
            throw new DeployException(name + " does not answer or has no working package, so nothing was changed now: "
                    + result.error() + "\nRepair the host, or remove it with 'spirula remove-host " + name
                    + "'. Then run the upgrade again.");
        }
        Installation installed = Installation.of(result.out(), site.osdsOf(name));
        installed.formats().forEach((osd, format) -> {
            if (!release.formats().isEmpty() && !release.formats().contains(format)) {
                throw new DeployException("version " + release.version() + " can't open the store of osd." + osd
                        + " on " + name + ", which has format " + format + ", so nothing was changed: see"
                        + " 'Going back' in docs/operate/operations.md");
            }
        });
        return installed;
    }

    private void install(String name, Release release) {
        Host host = site.host(name);
        // First, because it takes a while, and the cluster has to be healthy when the daemons stop.
        Host.Result copied = host.copy(release.file(), COPY);
        if (!copied.isOk()) {
            throw new DeployException("can't copy the package to " + name + ": " + copied.error());
        }
        awaitConsent(name);
        change(name, () -> site.run(host, name, "install " + release.version(), Scripts.install(COPY)));
    }

    /** Waits until the cluster can do without the daemons of a host. */
    private void awaitConsent(String name) {
        // Daemons that an earlier run has left broken may need this very change.
        boolean isUnfinished = site.unfinished().containsKey(name);
        if (!isUnfinished) {
            awaitHealth("before " + name + " is upgraded");
        }
        if (interruptsClients) {
            return;
        }
        List<String> osds = site.osdsOf(name);
        try {
            site.retry("clients can do without " + name, isUnfinished ? patience : CONSENT, () -> {
                if (!osds.isEmpty()) {
                    site.cluster().run("osd ok-to-stop", Map.of("ids", osds));
                }
                if (site.hasMds(name)) {
                    site.cluster().run("mds ok-to-stop", Map.of("ids", List.of(Site.mdsName(name))));
                }
                if (site.monitors().contains(name) && site.monitors().size() > 1) {
                    site.cluster().run("mon ok-to-stop", Map.of("ids", List.of(name)));
                }
            });
        } catch (DeployException e) {
            throw new DeployException(
                    e.getMessage() + "\nIf clients may wait while its daemons restart, add --interrupt-clients.");
        }
    }

    /**
     * Runs work that restarts a host's daemons, and waits for them. Meanwhile the flag noout keeps the cluster from
     * replacing the host's OSDs. A flag that the operator has set stays.
     */
    private void change(String name, Runnable work) {
        boolean isOwnFlag =
                !site.osdsOf(name).isEmpty() && (NOOUT.equals(site.unfinished().get(name)) || !hasFlag(name));
        Map<String, Object> flag = Map.of("flags", NOOUT, "who", List.of(name));
        site.begin(name, isOwnFlag ? NOOUT : "");
        if (isOwnFlag) {
            site.cluster().run("osd set-group", flag);
        }
        try {
            work.run();
            awaitHealth("after " + name + " was upgraded");
        } catch (DeployException e) {
            if (isOwnFlag) {
                clearAfterFailure(name, flag);
            }
            throw e;
        }
        if (isOwnFlag) {
            site.cluster().run("osd unset-group", flag);
        }
        site.finish(name);
    }

    /** Clears the flag noout, so that the cluster replaces the data of a host that may be lost. */
    private void clearAfterFailure(String name, Map<String, Object> flag) {
        try {
            site.cluster().run("osd unset-group", flag);
            site.begin(name, "");
        } catch (DeployException e) {
            site.out().println(name + " keeps the flag noout until the next upgrade: " + e.getMessage());
        }
    }

    private boolean hasFlag(String name) {
        JsonNode flags = site.cluster().run("osd dump").path("crush_node_flags");
        return Site.texts(flags.path(name)).contains(NOOUT);
    }

    private void awaitHealth(String when) {
        site.await("the cluster is healthy " + when, patience, () -> Health.trouble(site.cluster()));
    }
}
