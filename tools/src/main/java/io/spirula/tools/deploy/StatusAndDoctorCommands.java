package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.config.OptionSupportCheck;
import io.spirula.common.value.HostPort;
import io.spirula.host.HostDiagnosis;
import io.spirula.host.InstalledRelease;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.FaultTolerance;
import io.spirula.mgr.plan.HostRecord;
import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.LayoutPlan;
import io.spirula.mgr.plan.MediaPlan;
import io.spirula.mgr.plan.Overview;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The subcommands {@code spirula status}, {@code devices} and {@code doctor}, which report on the cluster and its hosts
 * without changing anything.
 */
record StatusAndDoctorCommands(Deployment deployment, PrintStream out) {
    private static final int CONNECT_MILLIS = 3000;

    /** A report may have waited in a queue, so only a larger difference of clocks is certain. */
    private static final long SKEW_MILLIS = 1000;

    private static final Duration SCAN = Duration.ofMinutes(2);

    /** Prints a line for each host, and the cluster's health. Returns the exit code: 0 if nothing is wrong. */
    int status() {
        Overview overview = deployment.completeOverview();
        Map<String, String> separate = deployment.values(Deployment.SEPARATE_HOSTS);
        if (overview.hosts().isEmpty() && separate.isEmpty()) {
            throw new DeployException("this cluster has no server: run 'ceph status' and 'ceph osd tree'");
        }
        for (Overview.Host host : overview.hosts()) {
            out.printf(
                    "%-16s %-24s %-20s %s%n",
                    host.name(), host.record().address(), describe(host), String.join(" ", host.daemons()));
        }
        separate.forEach((name, address) ->
                out.printf("%-16s %-24s has separate daemons: run 'spirula adopt'%n", name, address));
        overview.removals().forEach((osd, progress) -> out.println("removing osd." + osd + ": " + progress));
        if (!overview.upgradeProgress().waitsFor().isEmpty()) {
            out.println("upgrading: " + overview.upgradeProgress().waitsFor());
        }
        ClusterState state = deployment.state();
        LayoutPlan.describe(state).forEach(line -> out.println("layout       " + line));
        MediaPlan.describe(state).ifPresent(line -> out.println("media        " + line));
        if (!state.map().pools().isEmpty()) {
            out.println("survives     " + FaultTolerance.ofDisks(state).describe("disk"));
            out.println("survives     " + FaultTolerance.ofHosts(state).describe("host"));
        }
        out.println(deployment.cluster().run("health").path("status").asText());
        if (!overview.unhealthy().isEmpty()) {
            out.println(overview.unhealthy());
        }
        return overview.hosts().stream().allMatch(host -> host.report() != null)
                        && overview.unhealthy().isEmpty()
                ? 0
                : 1;
    }

    private static String describe(Overview.Host host) {
        HostReport report = host.report();
        String version = report == null
                ? host.running().isEmpty() ? "does not answer" : "does not report"
                : HostReport.Release.version(report.release().running())
                        + (report.release().installed().equals(report.release().running())
                                ? ""
                                : " (waits to restart with "
                                        + HostReport.Release.version(
                                                report.release().installed()) + ")");
        return version
                + (host.maintenance() != null
                        ? " (maintenance)"
                        : host.record().state() == HostRecord.State.SERVING ? "" : " (draining)");
    }

    /** Requests a new scan of one host, or with {@code *} of all hosts, and returns the scanned hosts. */
    private List<Overview.Host> scan(String name) {
        deployment.completeOverview();
        deployment.order("orch host rescan", "hostname", name);
        Predicate<Overview.Host> isAsked =
                host -> name.equals("*") || host.name().equals(name);
        try {
            deployment.await(
                    "the servers have examined their hosts",
                    SCAN,
                    () -> deployment.overview().hosts().stream()
                            .filter(isAsked.and(host -> host.report() != null
                                    && host.report().scan().number()
                                            < host.record().scans()))
                            .map(host -> host.name() + " has not; a disk may hang there")
                            .findFirst()
                            .orElse(null));
        } catch (DeployException e) {
            out.println("warning: " + e.getMessage());
        }
        return deployment.overview().hosts().stream().filter(isAsked).toList();
    }

    /** Prints the disks of a host, or with null of all hosts. Returns the exit code: 1 if a server does not answer. */
    int devices(@Nullable String only) {
        List<Overview.Host> hosts = scan(Objects.requireNonNullElse(only, "*"));
        if (hosts.isEmpty()) {
            throw new DeployException("this cluster has no server: run 'ceph device ls'");
        }
        Map<String, Object> arguments =
                only == null ? Map.of("format", "plain") : Map.of("format", "plain", "hostname", List.of(only));
        out.println(deployment.ask("orch device ls", arguments).asText().stripTrailing());
        hosts.stream()
                .filter(host ->
                        host.report() == null || !host.report().abilities().hasHelper())
                .forEach(host -> out.println(host.name()
                        + (host.report() == null ? " does not answer" : " does not run the package's service")
                        + ", so only the disks of its OSDs are listed."));
        return hosts.stream().allMatch(host -> host.report() != null) ? 0 : 1;
    }

    /** Prints what is missing or dangerous on each host. Returns the exit code: 0 if nothing is dangerous. */
    int doctor() {
        int code = 0;
        for (Overview.Host host : scan("*")) {
            List<HostReport.Finding> findings = new ArrayList<>(
                    host.report() == null
                            ? List.of(new HostReport.Finding(true, "its server does not answer"))
                            : host.report().scan().findings());
            if (Math.abs(host.clockAheadMillis()) > SKEW_MILLIS) {
                findings.add(new HostReport.Finding(
                        true,
                        "the clock differs by " + Math.abs(host.clockAheadMillis()) / 1000
                                + " s from the manager's: monitors need equal clocks"));
            }
            if (host.report() != null && !host.report().abilities().hasHelper()) {
                findings.add(new HostReport.Finding(
                        false, "its system was not examined: run 'spirula doctor --here' there"));
            }
            code = Math.max(code, print(host.name(), findings));
        }
        return code;
    }

    /** Examines this host without its server. */
    int doctorHere() {
        Path script = InstalledRelease.HOME.resolve("share/system/usr/libexec/spirula/examine-host.sh");
        SshHost.Result facts = SshHost.execute(List.of("sh", script.toString()), InputStream.nullInputStream());
        if (facts.code() != 0) {
            throw new DeployException("can't examine this host: " + facts.error());
        }
        return print("this host", HostDiagnosis.findings(facts.out().lines().toList()));
    }

    private int print(String host, List<HostReport.Finding> findings) {
        findings.forEach(finding -> out.println(host + ": " + finding));
        if (findings.isEmpty()) {
            out.println(host + ": fine");
        }
        return findings.stream().anyMatch(HostReport.Finding::isDangerous) ? 1 : 0;
    }

    /**
     * Warns about the options in the monitors' configuration database that Spirula ignores or does not support. They
     * are not errors, because upstream Ceph's programs in the cluster may need them.
     */
    void centralOptions() {
        for (JsonNode entry : deployment.cluster().run("config dump")) {
            String name = entry.path("name").asText();
            String refusal =
                    OptionSupportCheck.refusal(name, entry.path("value").asText());
            if (refusal != null || OptionSupportCheck.hasNoEffect(name)) {
                out.println(
                        "warning: ceph config, section " + entry.path("section").asText() + ": "
                                + (refusal == null ? OptionSupportCheck.remark(name) : refusal));
            }
        }
    }

    /** Connects to all daemons and prints those that can't be reached from here. Returns 0 if all can. */
    int ports() {
        Set<String> closed = new LinkedHashSet<>();
        deployment
                .cluster()
                .run("mon dump")
                .path("mons")
                .forEach(m -> probe("mon." + m.path("name").asText(), m, closed));
        deployment
                .osdEntries()
                .filter(Deployment::isUp)
                .forEach(o -> probe("osd." + o.path("osd").asText(), o, closed));
        closed.forEach(line -> out.println("DANGER: " + line));
        return closed.isEmpty() ? 0 : 1;
    }

    private static void probe(String daemon, JsonNode entry, Set<String> closed) {
        String address =
                entry.path("public_addrs").path("addrvec").path(0).path("addr").asText();
        HostPort at = HostPort.parse(address, 0);
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(at.host(), at.port()), CONNECT_MILLIS);
        } catch (IOException e) {
            closed.add(daemon + " can't be reached at " + address + ": is it stopped, or behind a firewall?"
                    + " See 'Ports' in docs/operate/server.md");
        }
    }
}
