package io.spirula.tools.deploy;

import io.spirula.common.types.Errno;
import io.spirula.host.disk.DiskContents;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.mgr.plan.HostRecord;
import io.spirula.mgr.plan.Overview;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The jobs for a whole host that runs a server. */
record HostJobs(Deployment deployment) {
    private static final Path HOME = Path.of("/var/lib/ceph");

    /** Moves a host's data to the other hosts, and removes its daemons from the cluster. */
    void remove(String name) {
        try {
            deployment.tell(deployment.order("orch host rm", "hostname", name, "force", true));
        } catch (DeployException e) {
            // A script may switch the host off next, so a misspelled name must fail.
            if (e.errno != Errno.ENOENT
                    || deployment.state().host(name).state() != HostRecord.State.GONE
                            && !deployment.values(Deployment.SEPARATE_HOSTS).containsKey(name)) {
                throw e;
            }
            deployment.out().println(e.getMessage());
            forgetSeparateDaemons(name);
            return;
        }
        deployment.await(name + " is removed", Deployment.DRAIN, () -> {
            Overview overview = deployment.overview();
            return overview.host(name)
                    .filter(host -> host.record().state() == HostRecord.State.LEAVING)
                    .map(host -> overview.removals().entrySet().stream()
                            .filter(removal -> host.daemons().contains("osd." + removal.getKey()))
                            .map(removal -> "osd." + removal.getKey() + ": " + removal.getValue())
                            .findFirst()
                            .orElse("its monitor leaves when all others are in the quorum"))
                    .orElse(null);
        });
        if (!deployment.isDryRun()) {
            if (deployment.overview().host(name).isPresent()) {
                throw new DeployException("the removal of " + name + " has been cancelled");
            }
            forgetSeparateDaemons(name);
            deployment.awaitMonitors();
            deployment
                    .out()
                    .println(name + " is removed. It had keys with all rights: unless you trust its next owner, see"
                            + " 'Removing a host' in docs/operate/operations.md.");
        }
    }

    private void forgetSeparateDaemons(String name) {
        if (!deployment.isDryRun()) {
            deployment.cluster().run("config-key rm", Map.of("key", Deployment.SEPARATE_HOSTS + name));
        }
    }

    void enterMaintenance(String name, boolean interruptsClients, Duration timeout) {
        deployment.tell(deployment.order("orch host maintenance enter", "hostname", name, "force", interruptsClients));
        deployment.await("the daemons of " + name + " have stopped", timeout, () -> {
            List<String> running = deployment.host(name).running();
            return running.isEmpty() ? null : "still up: " + String.join(", ", running);
        });
        if (!deployment.isDryRun()) {
            deployment.out().println(name + " may be switched off. 'spirula maintenance exit " + name + "' ends that.");
        }
    }

    /** @param isOffline whether to end the maintenance of a host that does not return */
    void exitMaintenance(String name, boolean isOffline, Duration timeout) {
        deployment.tell(deployment.order("orch host maintenance exit", "hostname", name, "offline", isOffline));
        if (isOffline) {
            return;
        }
        try {
            deployment.await("the daemons of " + name + " are back", timeout, () -> {
                Overview.Host host = deployment.host(name);
                return host.maintenance() == null
                        ? null
                        : host.maintenance().daemons().stream()
                                .filter(daemon -> !host.running().contains(daemon))
                                .map(daemon -> daemon + ": " + problemOf(host, daemon))
                                .collect(Collectors.joining("; "));
            });
        } catch (DeployException e) {
            throw new DeployException(e.getMessage()
                    + "\nThe maintenance ends ten minutes after the server is back. To let the cluster recover without"
                    + " the missing daemons now, add --offline.");
        }
    }

    void addMds(String name) {
        deployment.tell(deployment.order("orch host run", "hostname", name, "what", "mds"));
        deployment.await(
                "the metadata server of " + name + " runs",
                Deployment.START,
                () -> problemOf(deployment.host(name), "mds."));
    }

    /** Returns null if a daemon whose name has a prefix runs on a host, and otherwise what its server says about it. */
    static @Nullable String problemOf(Overview.Host host, String prefix) {
        String reported = Stream.ofNullable(host.report())
                .flatMap(report -> report.daemons().entrySet().stream())
                .filter(daemon -> prefix.endsWith(".")
                        ? daemon.getKey().startsWith(prefix)
                        : daemon.getKey().equals(prefix))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("its server has not started it");
        boolean runs = host.running().stream()
                .anyMatch(daemon -> prefix.endsWith(".") ? daemon.startsWith(prefix) : daemon.equals(prefix));
        return !reported.isEmpty() ? reported : runs ? null : "it has not joined the cluster";
    }

    /** Returns the addresses in the words {@code HOST ADDRESS HOST ADDRESS ...} by the names of their hosts. */
    static Map<String, String> parseAddresses(List<String> words) {
        if (words.size() % 2 != 0) {
            throw new DeployException("set-address needs a host's name and then its address, for each host");
        }
        Map<String, String> addresses = new LinkedHashMap<>();
        for (int i = 0; i < words.size(); i += 2) {
            String address = HostSetup.numeric(words.get(i + 1));
            if (!words.get(i).matches("[\\w.-]+")
                    || addresses.containsValue(address)
                    || addresses.put(words.get(i), address) != null) {
                throw new DeployException("give each host's name and each address once");
            }
        }
        return addresses;
    }

    /** @param conf the ceph.conf in use, which may be on a disk of this host's server */
    void setAddresses(Map<String, String> addresses, boolean interruptsClients, Path conf) {
        boolean isInterrupted = false;
        try {
            deployment.overview();
        } catch (DeployException e) {
            if (!announce(addresses, conf, e)) {
                return;
            }
            isInterrupted = true;
        }
        // While monitors are still away, the gate would refuse each host.
        boolean isForced = interruptsClients || isInterrupted;
        addresses.forEach((name, address) -> {
            awaitReport(name, address);
            deployment.tell(
                    deployment.order("orch host set-addr", "hostname", name, "addr", address, "force", isForced));
            deployment.await(name + " serves at " + address, Deployment.START, () -> {
                Overview.Host host = deployment.host(name);
                if (host.report() == null || !host.report().address().equals(address)) {
                    return "its server has not reported from there. If all monitors have moved, run this command there, too";
                }
                return host.report().daemons().keySet().stream()
                        .filter(daemon -> daemon.matches("(mon|osd)\\..*")
                                && host.report()
                                        .daemons()
                                        .getOrDefault(daemon, "")
                                        .matches("|it is starting"))
                        .filter(daemon -> !host.running().contains(daemon)
                                && !host.record().stopped().contains(daemon))
                        .map(daemon -> daemon + " has not returned")
                        .findFirst()
                        .orElse(null);
            });
        });
    }

    /** Waits for a host's next report if the last one may be from before it got an address. */
    private void awaitReport(String name, String address) {
        deployment
                .overview()
                .host(name)
                .filter(host ->
                        host.report() != null && !host.report().addresses().contains(address))
                .ifPresent(deployment::awaitNextReport);
    }

    /** Tells this host's server where to find the monitors. Returns false if this host lacks the key for more. */
    private boolean announce(Map<String, String> addresses, Path conf, DeployException failure) {
        DiskDirectory disk = Stream.of(conf.toAbsolutePath().resolveSibling(""), HOME)
                .map(DiskDirectory::new)
                .filter(one -> one.examine() instanceof DiskContents.Labeled)
                .findFirst()
                .orElseThrow(() -> failure);
        boolean hasKey = !disk.isHome() || disk.hasMonitor();
        deployment
                .out()
                .println("the monitors do not answer: run this command on the other hosts, too, while it waits");
        deployment.await("the monitors answer", Deployment.START, () -> {
            try {
                disk.announce(addresses);
                return hasKey
                        ? deployment.overview().hosts().isEmpty() ? "no server has reported" : null
                        : addresses.values().stream().anyMatch(Files.readString(conf)::contains)
                                ? null
                                : "the server has not found them";
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return hasKey && !deployment.isDryRun();
    }
}
