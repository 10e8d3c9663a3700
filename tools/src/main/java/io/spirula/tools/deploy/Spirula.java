package io.spirula.tools.deploy;

import io.spirula.common.config.ConfigException;
import io.spirula.common.config.ConfigValueParser;
import io.spirula.common.kms.WrappingKey;
import io.spirula.host.JoinToken;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.librados.RadosException;
import io.spirula.tools.cli.PicocliProgram;
import io.spirula.tools.csi.SetupCsiCommand;
import io.spirula.tools.launch.ServerCommands;
import io.spirula.tools.s3.SmokeTestCommand;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code spirula} command, which runs a server, and builds and maintains its cluster. */
@Command(
        name = "spirula",
        subcommands = {
            ServerCommands.Serve.class,
            ServerCommands.Token.class,
            ServiceSubcommands.ReplaceDisk.class,
            ServerCommands.ChangeLayout.class,
            ServerCommands.Recover.class,
            SmokeTestCommand.class,
            SetupCsiCommand.class,
            ServiceSubcommands.RemoveOsd.class,
            ServiceSubcommands.HostMaintenance.class
        },
        description = {
            "Start with 'server' for some directories, or with 'bootstrap' for whole hosts: see docs/operate/server.md.",
            "The other commands work on either: see docs/operate/operations.md.",
            "They find the cluster through /etc/ceph/ceph.conf, CEPH_CONF or --conf DISK.",
            "A job goes on if its command is interrupted. Repeat the command to follow it."
        })
public final class Spirula {
    private final PrintStream out;

    private Spirula(PrintStream out) {
        this.out = out;
    }

    public static void main(String[] args) {
        System.exit(run(List.of(args), System.out, System.err));
    }

    static int run(List<String> words, PrintStream out, PrintStream err) {
        return PicocliProgram.run(new Spirula(out), words, out, err, (failure, _, _) -> {
            if (!(failure instanceof DeployException
                    || failure instanceof ConfigException
                    || failure instanceof RadosException)) {
                throw failure;
            }
            err.println("spirula: " + failure.getMessage());
            return 1;
        });
    }

    /** Runs a command on the cluster of a ceph.conf, and returns its exit code. Connects at its first request. */
    private int on(Path conf, ToIntFunction<Deployment> command) {
        try (RadosCommandClient cluster = new RadosCommandClient(conf)) {
            return command.applyAsInt(new Deployment(cluster, out, false));
        }
    }

    int on(ClusterOptions options, ToIntFunction<Deployment> command) {
        return on(options.conf(System.getenv()), command);
    }

    /** Runs the steps of a command that changes the cluster, or with {@code --dry-run} prints them. */
    void change(ClusterOptions.ForChange options, Consumer<Deployment> steps) {
        change(new RadosCommandClient(options.conf(System.getenv())), options.isDryRun, steps);
    }

    private void change(RadosCommandClient cluster, boolean isDryRun, Consumer<Deployment> steps) {
        try (cluster) {
            new Deployment(cluster, out, isDryRun).perform(steps);
        }
    }

    @Command(description = "Create a cluster. This host gets the first monitor.", footer = "spirula bootstrap 10.0.0.1")
    void bootstrap(
            @Parameters(paramLabel = "ADDRESS", description = "This host's address.") String address,
            @Option(
                            names = "--wrapping-key",
                            paramLabel = "KEY",
                            description = "Encrypt the keys on the host: file:PATH or credential:NAME.")
                    @Nullable
                    String wrappingKey) {
        String key = Objects.requireNonNullElse(wrappingKey, System.getenv().getOrDefault(WrappingKey.VARIABLE, ""));
        on(ClusterOptions.HOST_CONF, deployment -> {
            new HostSetup(deployment, key).bootstrap(HostSetup.numeric(address));
            return 0;
        });
    }

    @Command(name = "add-host", description = "Add a host to the cluster.", footer = "spirula add-host 10.0.0.2")
    void addHost(
            @Parameters(paramLabel = "ADDRESS", description = "The host's address.") String address,
            @Option(names = "--monitor", description = "Add a monitor. The first three hosts get one in any case.")
                    boolean wantsMonitor,
            @Option(
                            names = "--wrapping-key",
                            paramLabel = "KEY",
                            description = "The key for the keys on the host (default: as on this host).")
                    @Nullable
                    String wrappingKey,
            @Option(
                            names = "--join",
                            paramLabel = "TOKEN",
                            defaultValue = "${env:SPIRULA_JOIN_TOKEN}",
                            description =
                                    "Run on the new host itself, without ssh; see 'spirula token'. Or set SPIRULA_JOIN_TOKEN.")
                    @Nullable
                    String token,
            @Option(
                            names = "--interrupt-clients",
                            description = "Adopt separate daemons even if clients have to wait for them.")
                    boolean interruptsClients,
            @Mixin ClusterOptions.ForChange options) {
        String key = wrappingKey != null ? wrappingKey : HostSetup.localWrappingKey();
        change(
                token == null
                        ? new RadosCommandClient(options.conf(System.getenv()))
                        : new RadosCommandClient(JoinToken.decode(token)::connect),
                options.isDryRun,
                deployment -> new HostSetup(deployment, key)
                        .add(HostSetup.numeric(address), wantsMonitor, interruptsClients));
    }

    @Command(
            description = "Replace the separate daemons of release 0.2 by a server on each host. No data moves.",
            footer = "spirula adopt")
    void adopt(
            @Option(names = "--interrupt-clients", description = "Proceed even if clients have to wait for a host.")
                    boolean interruptsClients,
            @Mixin ClusterOptions.ForChange options) {
        change(options, deployment -> new HostSetup(deployment, HostSetup.localWrappingKey()).adopt(interruptsClients));
    }

    @Command(
            name = "set-address",
            description = "Follow hosts to their new addresses. If many have changed at once, name them all.",
            footer = "spirula set-address host2 10.0.1.2")
    void setAddress(
            @Parameters(
                            arity = "2..*",
                            paramLabel = "HOST ADDRESS",
                            hideParamSyntax = true,
                            description = "A host's name, and the address that it has now. Further pairs may follow.")
                    List<String> words,
            @Option(names = "--interrupt-clients", description = "Proceed even if clients have to wait for a host.")
                    boolean interruptsClients,
            @Mixin ClusterOptions.ForChange options) {
        Map<String, String> addresses = HostJobs.parseAddresses(words);
        change(
                options,
                deployment -> new HostJobs(deployment)
                        .setAddresses(addresses, interruptsClients, options.conf(System.getenv())));
    }

    @Command(
            description = "Start the OSDs on a host's disks, after a reinstallation or a move. Nothing is erased.",
            footer = "spirula activate host2")
    void activate(
            @Parameters(index = "0", paramLabel = "HOST", description = "The host's name.") String host,
            @Parameters(
                            index = "1..*",
                            arity = "0..*",
                            paramLabel = "DEVICE|DIR",
                            description =
                                    "The disks or directories (default: all disks, and directories in /srv and /mnt).")
                    @Nullable
                    List<String> paths,
            @Mixin ClusterOptions.ForChange options) {
        change(
                options,
                deployment -> new DiskJobs(deployment).activate(host, Objects.requireNonNullElse(paths, List.of())));
    }

    @Command(
            name = "add-gateway",
            description = "Start an S3 gateway, or change its port or certificate.",
            footer = "spirula add-gateway host2 --ssl-certificate /etc/ceph/s3.pem")
    void addGateway(
            @Parameters(paramLabel = "HOST", description = "The host's name.") String host,
            @Option(names = "--port", paramLabel = "PORT", description = "The port (default: 7480, or 443 with TLS).")
                    @Nullable
                    Integer port,
            @Option(
                            names = "--ssl-certificate",
                            paramLabel = "FILE",
                            description = "Serve TLS with this PEM file of the host.")
                    @Nullable
                    String certificate,
            @Option(
                            names = "--ssl-private-key",
                            paramLabel = "FILE",
                            description = "The certificate's key, if it is in another file.")
                    @Nullable
                    String privateKey,
            @Mixin ClusterOptions.ForChange options) {
        var frontend = new GatewayCommands.Frontend(port, certificate, privateKey);
        change(options, deployment -> new GatewayCommands(deployment).add(host, frontend));
    }

    @Command(
            name = "remove-gateway",
            description = "Stop a host's S3 gateway for good. Buckets and users stay.",
            footer = "spirula remove-gateway host2")
    void removeGateway(
            @Parameters(paramLabel = "HOST", description = "The host's name.") String host,
            @Mixin ClusterOptions.ForChange options) {
        change(options, deployment -> new GatewayCommands(deployment).remove(host));
    }

    @Command(
            name = "add-osd",
            description = "Create an OSD on each disk or directory. Nothing is erased.",
            footer = "spirula add-osd host2 /dev/sdb /dev/sdc --raw --block.db /dev/nvme0n1")
    void addOsd(
            @Parameters(index = "0", paramLabel = "HOST", description = "The host's name.") String host,
            @Parameters(
                            index = "1..*",
                            arity = "1..*",
                            paramLabel = "DEVICE|DIR",
                            description = "Empty disks or directories.")
                    List<String> paths,
            @Mixin DiskJobs.LayoutOptions layout,
            @Mixin ClusterOptions.ForChange options) {
        change(options, deployment -> new DiskJobs(deployment).add(host, paths, layout));
    }

    @Command(
            name = "replace-osd",
            description = "Replace an OSD's disk on the same host. A working one stays until the new one is filled.",
            footer = "spirula replace-osd 3 /dev/sdd")
    void replaceOsd(
            @Parameters(paramLabel = "ID", description = "The OSD's number.") String id,
            @Parameters(paramLabel = "DEVICE|DIR", description = "An empty disk or directory.") String path,
            @Option(names = "--no-dmcrypt", description = "Give an encrypted OSD a disk without encryption.")
                    boolean endsEncryption,
            @Mixin DiskJobs.LayoutOptions layout,
            @Mixin ClusterOptions.ForChange options) {
        int number = ServiceSubcommands.osdNumber(id);
        if (endsEncryption && layout.isEncrypted) {
            throw new DeployException("give either --dmcrypt or --no-dmcrypt");
        }
        change(options, deployment -> new DiskJobs(deployment).replace(number, path, layout, endsEncryption));
    }

    @Command(
            name = "add-mds",
            description = "Start a metadata server for file systems.",
            footer = "spirula add-mds host2")
    void addMds(
            @Parameters(paramLabel = "HOST", description = "The host's name.") String host,
            @Mixin ClusterOptions.ForChange options) {
        change(options, deployment -> new HostJobs(deployment).addMds(host));
    }

    @Command(
            name = "remove-host",
            description = "Move a host's data away, then remove its daemons.",
            footer = "spirula remove-host host2")
    void removeHost(
            @Parameters(paramLabel = "HOST", description = "The host's name.") String host,
            @Mixin ClusterOptions.ForChange options) {
        change(options, deployment -> new HostJobs(deployment).remove(host));
    }

    @Command(description = "Show the hosts, their daemons and the cluster's health.", footer = "spirula status")
    int status(@Mixin ClusterOptions options) {
        return on(options, deployment -> new StatusAndDoctorCommands(deployment, out).status());
    }

    @Command(
            description = "List the hosts' disks: model, serial number, size, health, and their OSDs or 'free'.",
            footer = "spirula devices host2")
    int devices(
            @Parameters(paramLabel = "HOST", arity = "0..1", description = "The host's name (default: all hosts).")
                    @Nullable
                    String host,
            @Mixin ClusterOptions options) {
        return on(options, deployment -> new StatusAndDoctorCommands(deployment, out).devices(host));
    }

    @Command(
            description = "Restart one host after the other with a new package, without interrupting clients.",
            footer = "spirula upgrade ./spirula.deb")
    void upgrade(
            @Parameters(
                            paramLabel = "PACKAGE.deb",
                            arity = "0..1",
                            description = "The package to install, unless the hosts have it.")
                    @Nullable
                    Path file,
            @Option(
                            names = "--finalize",
                            description = "Do nothing: the S3 gateways finalize an upgrade when they start.")
                    boolean finalizes,
            @Option(
                            names = "--wait",
                            paramLabel = "TIME",
                            defaultValue = "30m",
                            description = "How long to wait for the cluster at each host (default: ${DEFAULT-VALUE}).")
                    String wait,
            @Option(names = "--interrupt-clients", description = "Proceed even if clients have to wait for a host.")
                    boolean interruptsClients,
            @Mixin ClusterOptions options) {
        if (finalizes) {
            if (file != null) {
                throw new DeployException("give either PACKAGE.deb or --finalize");
            }
            out.println("nothing to do: an S3 gateway of this release finalizes the upgrade when it starts");
            return;
        }
        Duration patience = ConfigValueParser.span("--wait", wait);
        Optional<DebianPackage> release = Optional.ofNullable(file).map(DebianPackage::of);
        on(options, deployment -> {
            RollingUpgrade upgrade = new RollingUpgrade(deployment, patience, interruptsClients);
            release.ifPresent(upgrade::install);
            upgrade.follow();
            return 0;
        });
    }

    @Command(
            description = "Report missing or dangerous settings, and what is encrypted.",
            footer = "spirula doctor --here")
    int doctor(
            @Option(names = "--here", description = "Check only this host.") boolean isHere,
            @Parameters(
                            paramLabel = "DIR",
                            arity = "0..1",
                            description = "A disk of a running server, to see what that protects.")
                    @Nullable
                    Path disk,
            @Mixin ClusterOptions options) {
        if (disk != null && (isHere || options.conf != null)) {
            throw new DeployException("give only one of --here, --conf and the disk of a server");
        }
        Path conf = disk != null ? new DiskDirectory(disk).conf() : options.conf(System.getenv());
        boolean isNamed = disk != null || options.conf != null;
        return on(conf, deployment -> {
            StatusAndDoctorCommands overview = new StatusAndDoctorCommands(deployment, out);
            if (isHere || !isNamed && !Files.exists(conf)) {
                return overview.doctorHere();
            }
            int code = 0;
            if (disk == null) {
                code = Math.max(overview.doctor(), overview.ports());
                overview.centralOptions();
            }
            return Math.max(Math.max(code, ClusterComparison.print(deployment)), printProtection(deployment));
        });
    }

    private static int printProtection(Deployment of) {
        new GatewayKeyDiagnosis(of.cluster())
                .warnings()
                .forEach(text -> of.out().println("warning: " + text));
        return new EncryptionDiagnosis(of).print();
    }
}
