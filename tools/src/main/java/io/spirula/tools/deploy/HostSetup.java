package io.spirula.tools.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.spirula.common.config.ConfigValueParser;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.Errno;
import io.spirula.common.types.IpNetwork;
import io.spirula.common.value.HostPort;
import io.spirula.host.HostNetwork;
import io.spirula.host.JoinToken;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.DiskSet;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.Overview;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The commands that start the server of a host: for a new cluster, a further host, or in place of separate daemons.
 *
 * @param wrappingKey the server's option {@code --wrapping-key}; empty for none
 */
record HostSetup(Deployment deployment, String wrappingKey) {
    private static final String KEY_SOURCE = "none|file:/[\\w/.@+:-]+|(credential|vault):[\\w.-]+";
    private static final Path SETTINGS = Path.of("/etc/default/spirula");
    private static final Duration TOKEN_VALIDITY = Duration.ofMinutes(20);
    private static final Duration RECOVERY = Duration.ofMinutes(30);

    HostSetup {
        if (!wrappingKey.isEmpty()
                && !Stream.of(wrappingKey.split(", *", -1)).allMatch(one -> one.matches(KEY_SOURCE))) {
            throw new DeployException("--wrapping-key needs file:/ABSOLUTE/PATH, credential:NAME, vault:KEY or none");
        }
        if (wrappingKey.matches(".*file:/(home|root|run/user|tmp|var/tmp)/.*")) {
            throw new DeployException("the server's unit hides home and temporary directories: move the wrapping key");
        }
    }

    /** Returns the wrapping key of this host's server or monitor, or an empty string. */
    static String localWrappingKey() {
        try {
            String files = DiskDirectory.read(ClusterOptions.HOST_CONF).orElse("")
                    + (Files.isReadable(SETTINGS) ? Files.readString(SETTINGS) : "");
            Matcher key = Pattern.compile(
                            "(?m)(?:--wrapping-key |^\\s*wrapping[_ -]key *= *)([^\\s\"]+(?:(?<=,) *[^\\s\"]+)*)")
                    .matcher(files);
            return key.find() ? key.group(1) : "";
        } catch (IOException e) {
            throw new DeployException("can't read this host's settings: " + DiskSet.describe(e));
        }
    }

    /** Returns the numeric IP address for a host's address or name. */
    static String numeric(String address) {
        HostPort given = ConfigValueParser.parse("ADDRESS", address, text -> HostPort.parse(text, -1));
        InetAddress[] all;
        try {
            all = InetAddress.getAllByName(address);
        } catch (UnknownHostException e) {
            throw new DeployException("there is no host " + address + ": give its address, or add it to /etc/hosts");
        }
        // Debian's /etc/hosts gives a host's own name the address 127.0.1.1.
        boolean isLiteral = IpNetwork.literal(given.host()) != null;
        return Stream.of(all)
                .filter(one -> isLiteral || !one.isLoopbackAddress())
                .map(HostSetup::text)
                .findFirst()
                .orElseThrow(() -> new DeployException(address + " stands for " + text(all[0])
                        + " here, which other hosts can't reach: give the host's address in the network"));
    }

    private static String text(InetAddress address) {
        return EntityAddr.msgr2(new InetSocketAddress(address, 0), 0).host();
    }

    /** A host's name, version and kind of daemons, read before its server starts. */
    private record Probe(String name, String version, boolean hasSeparateDaemons) {}

    private static String withoutSsh(String address) {
        return "Add this host's key to /root/.ssh/authorized_keys there, and connect once with ssh. Or print a token with"
                + " 'spirula token', and run 'spirula add-host " + address + " --join TOKEN' there.";
    }

    private static Probe probe(String address) {
        List<String> lines = new SshHost(address)
                .run(InputStream.nullInputStream(), withoutSsh(address), "start-server.sh", "probe", address)
                .lines()
                .toList();
        return new Probe(lines.getFirst(), HostReport.Release.version(lines.get(1)), lines.contains("daemons"));
    }

    private void start(String name, String address, String token) {
        deployment.out().println(name + (deployment.isDryRun() ? ": would start the server" : ": start the server"));
        if (!deployment.isDryRun()) {
            new SshHost(address)
                    .run(
                            new ByteArrayInputStream(token.getBytes(UTF_8)),
                            withoutSsh(address),
                            "start-server.sh",
                            "start",
                            address,
                            wrappingKey.replace(" ", ""));
        }
        deployment.await("the server of " + name + " has reported", Deployment.START, () -> {
            Overview.Host host = deployment.host(name);
            return host.report() != null && host.record().hasHome()
                    ? null
                    : "see 'journalctl -u spirula' there if this lasts";
        });
    }

    /** Creates a cluster with one monitor, on this host. */
    void bootstrap(String address) {
        if (!HostNetwork.isOwn(address)) {
            throw new DeployException("this host does not have the address " + address);
        }
        String name = probe(address).name;
        start(name, address, "");
        if (!deployment.isDryRun()) {
            deployment.out().println("the cluster runs, and 'spirula add-osd " + name + " DISK' gives it a disk");
        }
    }

    /**
     * Adds a host, brings a reinstalled one back, or adopts its separate daemons.
     *
     * @param interruptsClients whether separate daemons stop even if clients have to wait for the server
     */
    void add(String address, boolean wantsMonitor, boolean interruptsClients) {
        // A report outlasts its server for some seconds.
        serverAt(deployment.completeOverview(), address).ifPresent(deployment::awaitNextReport);
        Overview overview = deployment.overview();
        String name = serverAt(overview, address)
                .map(Overview.Host::name)
                .orElseGet(() -> join(overview, address, interruptsClients));
        if (!deployment.isDryRun()) {
            if (wantsMonitor) {
                deployment.order("orch host run", "hostname", name, "what", "mon");
            }
            deployment.cluster().run("config-key rm", Map.of("key", Deployment.SEPARATE_HOSTS + name));
        }
        deployment.awaitMonitors();
    }

    private static Optional<Overview.Host> serverAt(Overview overview, String address) {
        return overview.hosts().stream()
                .filter(host -> host.report() != null && host.report().address().equals(address))
                .findFirst();
    }

    private String join(Overview overview, String address, boolean interruptsClients) {
        Probe host = probe(address);
        HostReport twin = overview.host(host.name).map(Overview.Host::report).orElse(null);
        String separate = deployment.values(Deployment.SEPARATE_HOSTS).get(host.name);
        // A second machine with the name of an absent host would follow that host's orders, too.
        overview.host(host.name)
                .map(Overview.Host::record)
                .filter(known -> twin == null
                        && !known.address().isEmpty()
                        && !List.of(known.address(), known.wantedAddress()).contains(address))
                .ifPresent(known -> {
                    throw new DeployException(
                            "there is a host " + host.name + " already, which was at " + known.address()
                                    + ": give the new host another name with hostnamectl. If it takes that host's place, first run"
                                    + " 'ceph orch host set-addr " + host.name + " " + address + "'");
                });
        if (twin != null || separate != null && !host.hasSeparateDaemons && isUp(host.name)) {
            throw new DeployException(
                    "there is a host " + host.name + " already, at " + (twin != null ? twin.address() : separate)
                            + ": give the new host another name with hostnamectl. If it is the same host, run"
                            + " 'spirula set-address " + host.name + " " + address + "'");
        }
        List<String> versions = overview.hosts().stream()
                .map(other -> other.record().version())
                .filter(version -> !version.isEmpty())
                .distinct()
                .toList();
        if (!versions.isEmpty() && !versions.contains(host.version)) {
            throw new DeployException(host.name + " has version " + host.version + " and the cluster has "
                    + String.join(" and ", versions) + ", so nothing was changed: install the cluster's package there");
        }
        if (host.hasSeparateDaemons) {
            awaitHealth("before the daemons of " + host.name + " stop");
            if (!interruptsClients) {
                requireOkToStop(host.name);
            }
        }
        start(
                host.name,
                address,
                deployment.isDryRun()
                        ? ""
                        : JoinToken.issue(deployment.cluster().connected(), TOKEN_VALIDITY)
                                .encode());
        if (host.hasSeparateDaemons) {
            awaitHealth("with the server of " + host.name);
        }
        return host.name;
    }

    private boolean isUp(String host) {
        ClusterState state = deployment.state();
        return state.quorum().contains(host)
                || IntStream.range(0, state.map().maxOsd())
                        .anyMatch(osd ->
                                state.map().isUp(osd) && state.hostOf(osd).equals(host));
    }

    private void requireOkToStop(String name) {
        try {
            deployment.ask("orch host ok-to-stop", Map.of("hostname", name));
        } catch (DeployException e) {
            if (e.errno != Errno.ENOENT) { // The host has neither a monitor nor an OSD.
                throw new DeployException(e.getMessage() + "\nIf clients may wait meanwhile, add --interrupt-clients.");
            }
        }
    }

    private void awaitHealth(String when) {
        deployment.await("the cluster is healthy " + when, RECOVERY, () -> {
            String problem = deployment.overview().unhealthy();
            return problem.isEmpty() ? null : problem;
        });
    }

    /** Gives each host with separate daemons of release 0.2 a server, one after the other. */
    void adopt(boolean interruptsClients) {
        deployment
                .values(Deployment.SEPARATE_HOSTS)
                .values()
                .forEach(address -> add(numeric(address), false, interruptsClients));
        deployment.out().println(deployment.isDryRun() ? "all hosts would run a server" : "all hosts run a server");
    }
}
