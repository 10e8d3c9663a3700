package io.spirula.host;

import io.spirula.common.daemon.SecretOutput;
import io.spirula.common.deployment.S3Pools;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.format.ShellWords;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.host.disk.Membership;
import io.spirula.mgr.plan.Assignment;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.FaultTolerance;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.Layout;
import io.spirula.mgr.plan.LayoutPlan;
import io.spirula.mgr.plan.MediaPlan;
import io.spirula.mgr.plan.PoolPlan;
import io.spirula.rgw.daemon.RgwMain;
import io.spirula.rgw.daemon.RootKey;
import io.spirula.rgw.storage.User;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints how to reach the server and which failures it survives: at the start, and each line again when it changes. */
final class ServerReport {
    /** The number of times that the manager is asked for a recovery after a change. The PGs report with a delay. */
    private static final int LOOKS = 5;

    private final ServerOptions options;
    private final PrintStream out;
    private List<String> printed = List.of();

    /** The lines from the maps. They are kept for an unchanged state, because many PGs take long to compute. */
    private List<String> tolerance = List.of();

    private List<Object> computedFor = List.of();

    private int looksLeft;

    ServerReport(ServerOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    void update(ClusterLink.Snapshot cluster, RunningHost host, Optional<String> strangers) {
        ClusterLink link = host.link;
        List<DiskAgent> agents = host.agents;
        RgwMain.Started gateway = host.services.listening();
        ClusterState state = cluster.state();
        Membership machine = link.membership();
        Optional<Path> conf =
                agents.stream().flatMap(agent -> agent.conf().stream()).findFirst();
        List<String> lines = new ArrayList<>();
        if (gateway != null) {
            lines.add("S3 endpoint  "
                    + host.services.endpoints().stream()
                            .map(endpoint -> ServerOptions.url(
                                    endpoint,
                                    machine.address(),
                                    endpoint.address().getPort()))
                            .collect(Collectors.joining(" ")));
            User.AccessKey key = gateway.key();
            if (key != null) {
                lines.add("access key   " + key.accessKey());
                if (gateway.isKeyNew()) {
                    String command = RootKey.commandToShow("-c", conf.orElse(Path.of("DISK", "ceph.conf")));
                    lines.add("secret key   " + SecretOutput.orCommand(key.secretKey(), command));
                }
            } else {
                lines.add("access key   that of any S3 user of the cluster; 'radosgw-admin user create' adds one");
            }
        }
        lines.add("console      "
                + (PoolPlan.layout(state).isPresent() && !host.daemons.hasHome()
                        ? ServerOptions.url(options.mainEndpoint(), machine.address(), options.portOfConsole())
                        : "not on this machine, see 'ceph mgr services'"));
        conf.ifPresent(file -> lines.add("RADOS, RBD   export CEPH_CONF=" + ShellWords.quoted(file.toString())));
        WrappingKey wrapping = options.secrets().text().wrapping();
        if (!wrapping.isNone()) {
            lines.add("encrypted    the keys on these disks, under "
                    + wrapping.names().getFirst() + "; 'spirula doctor DISK' tells what else");
        }
        if (wrapping.names().size() > 1) {
            lines.add("             when all servers have this key first, take a backup, and drop the other keys");
        }
        if (!state.map().pools().isEmpty()) {
            List<String> survival = tolerance(state);
            boolean isRecovering = looksLeft > 0 && isRecovering(cluster.admin());
            looksLeft = isRecovering ? LOOKS : Math.max(0, looksLeft - 1);
            String caveat = isRecovering ? " (once the running recovery has ended)" : "";
            LayoutPlan.describe(state).forEach(line -> lines.add("layout       " + line));
            MediaPlan.describe(state).ifPresent(line -> lines.add("media        " + line));
            survival.forEach(line -> lines.add(line.contains(" any ") ? line + caveat : line));
        }
        Stream.of(
                        sharedDevices(state, machine.host()),
                        fullDisks(state),
                        strangers.map(servers -> "the peers are not one cluster: " + servers).stream(),
                        PoolPlan.unplaceable(state).stream(),
                        link.missing(state).stream().map(ServerReport::describeMissing),
                        host.warnings())
                .flatMap(warnings -> warnings)
                .forEach(warning -> lines.add("WARNING      " + warning));
        agents.stream().flatMap(agent -> agent.unused().stream()).forEach(text -> lines.add("not in use   " + text));
        print(lines);
    }

    void waiting(String reason) {
        print(List.of("waiting      " + reason));
    }

    /** Reports what a {@link ReadOnlyServer} can do, and the disks that it lacks. */
    void withHalfOfDisks(boolean serves, List<KnownDisk> missing, List<String> problems) {
        List<String> lines = new ArrayList<>(
                List.of(
                        serves
                                ? "read-only    half of the disks are missing: S3 serves reads, and nothing else works"
                                : "waiting      S3 does not start: these disks may lack the newest data",
                        "             bring a missing disk back, or stop the server and run 'spirula recover' with the same directories"));
        Stream.concat(missing.stream().map(ServerReport::describeMissing), problems.stream())
                .forEach(warning -> lines.add("WARNING      " + warning));
        print(lines);
    }

    private static String describeMissing(KnownDisk disk) {
        return "osd." + disk.osd() + " is missing; it was in " + disk.path();
    }

    void resting(Assignment assignment) {
        print(List.of(
                assignment.isGone()
                        ? "removed      this host has left its cluster: stop the server"
                        : "maintenance  the daemons are stopped until 'spirula maintenance exit " + assignment.host()
                                + "'"));
    }

    private void print(List<String> lines) {
        out.print(lines.stream()
                .filter(line -> !printed.contains(line))
                .map(line -> line + "\n")
                .collect(Collectors.joining()));
        printed = lines;
    }

    /** Returns whether the maps promise too much, because members of acting sets may still lack objects. */
    private static boolean isRecovering(ClusterAdmin admin) {
        return admin.ask(ClusterCommand.of("pg stat"))
                .at("/pg_summary/num_pg_by_state")
                .valueStream()
                .anyMatch(pgs -> pgs.path("name").asText().matches("(?!creating).*(recover|peering|activating).*"));
    }

    private List<String> tolerance(ClusterState state) {
        List<Object> version = List.of(state.map().epoch(), state.monitors(), state.quorum(), state.disks());
        if (!version.equals(computedFor)) {
            computedFor = version;
            looksLeft = LOOKS;
            FaultTolerance disks = FaultTolerance.ofDisks(state);
            tolerance = new ArrayList<>(List.of(
                    "usable       "
                            + NumberFormats.bytes(
                                    FaultTolerance.usableBytes(state, S3Pools.defaultDataPool(state.map())))
                            + " for S3" + redundancy(state.map()),
                    "survives     " + disks.describe("disk"),
                    "survives     "
                            + FaultTolerance.ofHosts(state).describe(options.peers() == null ? "host" : "server")));
            if (state.map().poolId(S3Pools.defaultDataPool(state.map())) < 0) {
                tolerance.removeFirst();
            }
            if (disks.keeping() <= 0) {
                tolerance.add("WARNING      the next disk that fails may take data with it");
            }
        }
        return tolerance;
    }

    private static String redundancy(OsdMap map) {
        PgPool pool = map.pool(map.poolId(S3Pools.defaultDataPool(map)));
        if (pool == null) {
            return "";
        }
        return ", with the layout " + Layout.of(map, pool);
    }

    private static Stream<String> sharedDevices(ClusterState state, String host) {
        Map<Integer, String> devices = state.devices();
        return state.disks().stream()
                .filter(disk -> disk.host().equals(host) && state.map().isUp(disk.osd()))
                .collect(Collectors.groupingBy(
                        disk -> devices.getOrDefault(disk.osd(), ""),
                        TreeMap::new,
                        Collectors.mapping(KnownDisk::path, Collectors.toList())))
                .values()
                .stream()
                .filter(paths -> paths.size() > 1)
                .map(paths -> String.join(", ", paths) + " are on one device, and are lost together");
    }

    private static Stream<String> fullDisks(ClusterState state) {
        return state.disks().stream()
                .filter(disk -> state.map().isUp(disk.osd()))
                .flatMap(disk -> {
                    var osd = state.map().osd(disk.osd());
                    String name = disk.path() + " of " + disk.host();
                    return osd.has(OsdState.FULL)
                            ? Stream.of(name + " is full, so writes are refused: delete data, or add disks")
                            : osd.has(OsdState.NEARFULL) || osd.has(OsdState.BACKFILLFULL)
                                    ? Stream.of(name + " is nearly full")
                                    : Stream.empty();
                });
    }
}
