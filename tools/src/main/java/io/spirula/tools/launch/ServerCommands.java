package io.spirula.tools.launch;

import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.CommonOptions;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.ConfigValueParser;
import io.spirula.common.config.HostName;
import io.spirula.common.config.OptionSupportCheck;
import io.spirula.common.config.RgwConf;
import io.spirula.common.crypto.AesGcm;
import io.spirula.common.daemon.DaemonMainRunner;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.value.Sizes;
import io.spirula.host.ClusterRecovery;
import io.spirula.host.HostSecrets;
import io.spirula.host.InstalledRelease;
import io.spirula.host.JoinToken;
import io.spirula.host.LayoutChange;
import io.spirula.host.Server;
import io.spirula.host.ServerConf;
import io.spirula.host.ServerOptions;
import io.spirula.host.daemon.IdleMemoryRelease;
import io.spirula.host.disk.DiskContents;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.DiskSet;
import io.spirula.host.peer.ClusterSecret;
import io.spirula.host.peer.Peer;
import io.spirula.host.peer.PeerOptions;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.Layout;
import io.spirula.rgw.daemon.RootKey;
import io.spirula.rgw.storage.User;
import io.spirula.tools.cli.ProgramVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Stack;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The subcommands of {@code spirula} for machines that run all their daemons in one process. */
public final class ServerCommands {
    private ServerCommands() {}

    private interface HostProgram {
        void run(DaemonOwner process, DaemonLogControl log) throws IOException, InterruptedException;
    }

    /** Runs a program that owns daemons until it ends or gets a signal, and returns its exit code. */
    private static int launch(CephConf conf, boolean isVerbose, HostProgram program) {
        System.getProperties().putIfAbsent(ReportedCephVersion.SPIRULA_VERSION_PROPERTY, ProgramVersion.number());
        DaemonMainRunner process = new DaemonMainRunner("spirula", Set.of(RadosException.class));
        return process.run(() -> {
            DaemonLogControl log = DaemonLogging.startShared(isVerbose);
            for (EntityType type : List.of(EntityType.MON, EntityType.OSD, EntityType.MDS, EntityType.CLIENT)) {
                EntityName name = new EntityName(type, type == EntityType.CLIENT ? "rgw" : "0");
                OptionSupportCheck.atStart(type, Config.of(name, conf).localValues());
            }
            new ServerConf(conf).logMistakes();
            process.installSignalHandlers(log);
            try {
                program.run(process, log);
                return 0;
            } catch (IOException e) {
                throw new UncheckedIOException(DiskSet.describe(e), e);
            }
        });
    }

    /** The options of the commands that run daemons. */
    static final class DaemonOptions {
        @Option(
                names = {"-c", "--conf"},
                paramLabel = "FILE",
                description = "A ceph.conf with further options for the daemons.")
        @Nullable
        Path conf;

        @Option(
                names = "--wrapping-key",
                paramLabel = "KEY",
                description = "Encrypt the keys on the disks: file:PATH, credential:NAME or vault:KEY.")
        @Nullable
        String wrappingKey;

        HostSecrets secrets(Map<String, String> overrides) {
            CephConf file = conf == null ? CephConf.EMPTY : CephConf.load(conf);
            new ServerConf(file).requireUnderstood();
            for (var option : overrides.entrySet()) {
                file = file.with(option.getKey(), option.getValue());
            }
            return new HostSecrets(wrappingKey, file);
        }
    }

    /** Reads the options {@code --rgw-...} of {@code spirula server} as {@code radosgw} does. */
    static final class GatewayOptions implements IParameterPreprocessor {
        @Override
        public boolean preprocess(
                Stack<String> arguments, CommandSpec command, ArgSpec unused, Map<String, Object> info) {
            try {
                ((Serve) command.userObject()).gatewayOptions = CommonOptions.extract(
                        arguments.reversed(),
                        word -> word.matches("--(no[-_])?rgw[-_].*") && !word.equals("--rgw-frontends"));
                return false;
            } catch (ConfigException e) {
                throw new ParameterException(command.commandLine(), e.getMessage(), e);
            }
        }
    }

    /** The command {@code spirula server}. */
    @Command(
            name = "server",
            description = {
                "Serve S3, RADOS, RBD and the console from some disks, in one process.",
                "It also takes the gateway's other options, as in --rgw-dns-name s3.example."
            },
            preprocessor = GatewayOptions.class,
            footer = "spirula server /mnt/disk1 /mnt/disk2 /mnt/disk3 /mnt/disk4")
    public static final class Serve implements Callable<Integer> {
        @Parameters(arity = "1..*", paramLabel = "DIR", description = "A directory on each disk, empty at first.")
        List<Path> directories = new ArrayList<>();

        @Option(
                names = "--home",
                description = "Keep only a monitor in the one DIR, and get OSDs from 'spirula add-osd'.")
        boolean isHome;

        @Option(
                names = "--witness",
                description = "Only vote, in a small DIR, so that either of two machines may fail.")
        boolean isWitness;

        @Option(names = "--ssd", paramLabel = "DIR", description = "Take this DIR for an SSD, whatever Linux reports.")
        List<Path> ssds = new ArrayList<>();

        @Option(names = "--hdd", paramLabel = "DIR", description = "Take this DIR for a hard disk.")
        List<Path> hardDisks = new ArrayList<>();

        @Option(names = "--process-per-disk", description = "Run each OSD in a process of its own.")
        boolean hasProcessPerDisk;

        @Spec
        private @Nullable CommandSpec spec;

        @Option(
                names = "--join",
                paramLabel = "TOKEN",
                description = "Join a cluster; see 'spirula token'. Also read from SPIRULA_JOIN_TOKEN.")
        @Nullable
        String token;

        @Option(
                names = "--peers",
                paramLabel = "NAMES",
                description =
                        "Form one cluster with these DNS names, or those in file:PATH; needs SPIRULA_CLUSTER_SECRET.")
        @Nullable
        String peers;

        @Option(
                names = "--name",
                paramLabel = "HOST",
                description = "This server among the peers (default: its host name).")
        @Nullable
        String name;

        @Option(
                names = "--node",
                paramLabel = "NODE",
                description = "The machine that this peer may share with others.")
        @Nullable
        String node;

        @Option(
                names = "--probe-port",
                paramLabel = "PORT",
                description = "The port for the probes and the peers (default: 7490 with --peers, else none).")
        @Nullable
        Integer probePort;

        @Option(
                names = "--port",
                paramLabel = "PORT",
                description = "The port of S3 (default: 7480). The next nine are for the console and the monitors.")
        @Nullable
        Integer port;

        @Option(
                names = "--rgw-frontends",
                paramLabel = "TEXT",
                description = "Addresses and TLS of S3, such as 'ssl_port=7443 ssl_certificate=FILE'.")
        @Nullable
        String frontends;

        @Option(names = "--console-port", paramLabel = "PORT", description = "Another port for the console.")
        @Nullable
        Integer consolePort;

        @Option(
                names = "--mon-port",
                paramLabel = "PORT",
                description = "Another first of the eight ports for monitors.")
        @Nullable
        Integer monitorPort;

        @Option(
                names = "--public-addr",
                paramLabel = "IP",
                description = "The address for RADOS and other machines (default: that of the default route).")
        @Nullable
        String address;

        @Option(
                names = "--access-key",
                paramLabel = "KEY",
                description = "The root's access key. Also read from RGW_ACCESS_KEY or MINIO_ROOT_USER.")
        @Nullable
        String accessKey;

        @Option(
                names = "--secret-key",
                paramLabel = "KEY",
                description = "The root's secret key. Also read from RGW_SECRET_KEY or MINIO_ROOT_PASSWORD.")
        @Nullable
        String secretKey;

        @Option(
                names = "--layout",
                paramLabel = "LAYOUT",
                description = "Pin the redundancy of a new cluster, such as copies=3 or 4+2 (default: auto).")
        @Nullable
        String layout;

        /** Declared for the help and the shell's completion. Its value is among {@link #gatewayOptions}. */
        @Option(
                names = "--rgw-crypt-encrypt-all",
                paramLabel = "SSE",
                description = "Encrypt all new S3 objects, with AES256 or aws:kms.")
        @Nullable
        String encryptAll;

        Map<String, String> gatewayOptions = Map.of();

        @Option(
                names = "--provision",
                paramLabel = "FILE",
                description = "Create the S3 users, policies and buckets of a YAML file at the start.")
        @Nullable
        Path provision;

        /** The script launch.sh applies this option, because it sizes the JVM. */
        @Option(
                names = "--memory",
                paramLabel = "SIZE",
                description = "The most memory, such as 768M or 2G (default: the container's or machine's).")
        @Nullable
        String memory;

        @Option(
                names = "--if-empty",
                paramLabel = "create|fail",
                description = "What to do if all directories are empty (default: create).")
        String ifEmpty = "create";

        @Option(names = "--no-gateway", description = "Serve no S3 from this process.")
        boolean lacksGateway;

        @Mixin
        DaemonOptions daemons = new DaemonOptions();

        @Option(names = "--verbose", description = "Also log the daemons' ordinary events.")
        boolean isVerbose;

        @Override
        public Integer call() {
            ServerOptions options = options(System.getenv());
            if (peers != null) { // The JVM would remember for 10 s that a peer has no address yet.
                Security.setProperty("networkaddress.cache.negative.ttl", "0");
            }
            IdleMemoryRelease.start(2 * directories.size() + 1);
            AesGcm.expectBulkData();
            return launch(options.conf(), isVerbose, (process, log) -> {
                if (Server.run(process, options, log, System.out)) {
                    System.out.flush();
                    InstalledRelease.execute(Objects.requireNonNull(spec)
                            .root()
                            .commandLine()
                            .getParseResult()
                            .originalArgs());
                }
            });
        }

        /** Returns the gateway's options. Without a gateway, those for the wrapping key and the console remain. */
        private Map<String, String> overrides() {
            Map<String, String> all = new TreeMap<>(gatewayOptions);
            if (provision != null) {
                all.put(RgwConf.RGW_PROVISION_FILE.name(), provision.toString());
            }
            all.forEach((option, value) -> {
                String flag = option.equals(RgwConf.RGW_PROVISION_FILE.name()) ? "provision" : option.replace('_', '-');
                if (value.isEmpty()) { // A script has probably named a variable that is not set.
                    throw new ConfigException("--" + flag + " must not be empty");
                }
                if (lacksGateway && !option.matches("rgw_crypt_vault_.*|rgw_trusted_proxies")) {
                    throw new ConfigException("--" + flag + " needs the gateway");
                }
            });
            return all;
        }

        private @Nullable PeerOptions peerOptions(Map<String, String> environment, boolean hasToken) {
            if (peers == null) {
                if (name != null || node != null) {
                    throw new ConfigException("--name and --node need --peers");
                }
                return null;
            }
            if (hasToken) {
                throw new ConfigException(
                        "give either --peers or a join token: peers get their tokens from each other");
            }
            if (node != null && !node.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,252}")) {
                throw new ConfigException("--node needs the name of a machine, such as worker-1");
            }
            return new PeerOptions(
                    peers,
                    Objects.requireNonNullElse(probePort, Peer.DEFAULT_PORT),
                    (name != null ? name : HostName.brief()).toLowerCase(Locale.ROOT),
                    node,
                    new ClusterSecret(RootKey.value(environment, ClusterSecret.VARIABLE)));
        }

        private Map<Path, String> media() {
            Map<Path, String> media = new TreeMap<>();
            new TreeMap<>(Map.of("ssd", ssds, "hdd", hardDisks)).forEach((medium, paths) -> {
                for (Path path : paths) {
                    Path absolute = path.toAbsolutePath().normalize();
                    if (isHome
                            || directories.stream()
                                    .noneMatch(one ->
                                            one.toAbsolutePath().normalize().equals(absolute))) {
                        throw new ConfigException(
                                "--" + medium + " needs one of the server's disks, not '" + path + "'");
                    }
                    if (!media.computeIfAbsent(absolute, _ -> medium).equals(medium)) {
                        throw new ConfigException("give '" + path + "' either --ssd or --hdd");
                    }
                }
            });
            return media;
        }

        ServerOptions options(Map<String, String> environment) {
            isHome |= isWitness;
            lacksGateway |= isWitness;
            if (memory != null) {
                ConfigValueParser.parse("--memory", memory, Sizes::bytes);
            }
            if (!Set.of("create", "fail").contains(ifEmpty)) {
                throw new ConfigException("--if-empty is 'create' or 'fail'");
            }
            if (Stream.of(port, consolePort, monitorPort, probePort)
                    .anyMatch(one -> one != null && (one < 1 || one > 65_526))) {
                throw new ConfigException("a port is a number from 1 to 65526");
            }
            for (Path directory : directories) {
                if (directory.toString().isEmpty()
                        || !directory.toAbsolutePath().toString().matches("[^,;=$\"{}\\p{Cntrl}]*")) {
                    throw new ConfigException("cannot use '" + directory
                            + "': name each directory, by a path without any of , ; = $ \" { }");
                }
            }
            User.AccessKey given = RootKey.of(accessKey, secretKey, "--access-key and --secret-key");
            if (lacksGateway && given != null) {
                throw new ConfigException("--access-key and --secret-key need the gateway");
            }
            String join = token != null ? token : RootKey.value(environment, "SPIRULA_JOIN_TOKEN");
            if (port != null && frontends != null && frontends.contains("endpoint=")) {
                throw new ConfigException("--port listens on all addresses: beside an endpoint of --rgw-frontends,"
                        + " give another endpoint=ADDRESS:PORT instead");
            }
            HostSecrets secrets = daemons.secrets(overrides());
            PeerOptions amongPeers = peerOptions(environment, join != null);
            ServerConf file = new ServerConf(secrets.conf());
            String peerName = amongPeers == null ? null : amongPeers.host();
            if (!lacksGateway) {
                file.requireGateway(peerName, environment);
            }
            String endpoints = frontends == null
                    ? file.frontends(port, peerName, !lacksGateway)
                    : port == null ? frontends : "port=" + port + " " + frontends;
            if (isHome
                    && (directories.size() > 1
                            || peers != null
                            || layout != null
                            || consolePort != null
                            || !lacksGateway)) {
                throw new ConfigException(
                        (isWitness ? "--witness needs one directory" : "--home needs one directory and --no-gateway")
                                + ", and excludes --peers, --layout and --console-port");
            }
            if (isWitness
                    && join == null
                    && !(new DiskDirectory(directories.getFirst()).examine() instanceof DiskContents.Labeled)) {
                throw new ConfigException("a new witness needs --join TOKEN: get one with 'spirula token'");
            }
            return new ServerOptions(
                    directories,
                    media(),
                    isHome,
                    Optional.ofNullable(environment.get("SPIRULA_HELPER"))
                            .map(Path::of)
                            .orElse(null),
                    hasProcessPerDisk,
                    endpoints,
                    consolePort != null ? consolePort : file.consolePort(),
                    monitorPort,
                    address != null ? address : file.address(),
                    pinned(layout),
                    join == null ? null : JoinToken.decode(join),
                    ifEmpty.equals("create"),
                    !lacksGateway,
                    given != null ? given : RootKey.in(environment),
                    amongPeers == null ? probePort : Integer.valueOf(amongPeers.port()),
                    amongPeers,
                    secrets.conf(),
                    secrets);
        }
    }

    /** The command {@code spirula token}. */
    @Command(
            name = "token",
            description = "Print a token with which further servers join this one's cluster.",
            footer = "spirula token /mnt/disk1")
    public static final class Token implements Runnable {
        @Parameters(
                paramLabel = "DIR",
                arity = "0..1",
                description =
                        "A disk of the running server, or another directory with a ceph.conf (default: /etc/ceph).")
        Path directory = Path.of("/etc/ceph");

        @Option(names = "--valid", paramLabel = "TIME", description = "How long it works, such as 10m (default: 1h).")
        String validity = "1h";

        @Override
        public void run() {
            System.out.println(
                    JoinToken.issue(new DiskDirectory(directory).conf(), ConfigValueParser.span("--valid", validity))
                            .encode());
        }
    }

    /** The command {@code spirula change-layout}. */
    @Command(
            name = "change-layout",
            description = "Move the S3 data of running servers to another redundancy.",
            footer = "spirula change-layout /mnt/disk1 4+2")
    public static final class ChangeLayout implements Callable<Integer> {
        @Parameters(
                index = "0",
                paramLabel = "DIR",
                description = "A disk of a running server, or another directory with a ceph.conf.")
        Path directory = Path.of("");

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "LAYOUT",
                description = "The layout to pin, such as copies=3 or 8+4, or auto to let the manager choose.")
        @Nullable
        String layout;

        @Option(names = "--dry-run", description = "Only show what would move, and check the disks and the space.")
        boolean isDryRun;

        @Option(names = "--pause", description = "Let old data stay where it is for now.")
        boolean pauses;

        @Option(names = "--resume", description = "Let old data move again.")
        boolean resumes;

        @Override
        public Integer call() throws InterruptedException {
            if (Collections.frequency(List.of(layout != null, pauses, resumes), true) != 1
                    || isDryRun && layout == null) {
                throw new ConfigException("give either a layout, or --pause, or --resume");
            }
            Path conf = new DiskDirectory(directory).conf();
            if (layout == null) {
                LayoutChange.pause(conf, pauses, System.out);
            } else {
                LayoutChange.run(conf, pinned(layout), isDryRun, System.out);
            }
            return 0;
        }
    }

    private static @Nullable Layout pinned(@Nullable String layout) {
        return layout == null || layout.equals(Layout.AUTO) ? null : Layout.parse(layout);
    }

    /** The command {@code spirula recover}. */
    @Command(
            name = "recover",
            description = "Let a stopped server go on after the loss of so many disks that it waits.",
            footer = "spirula recover /mnt/disk1 /mnt/disk2 /mnt/disk3 /mnt/disk4")
    public static final class Recover implements Callable<Integer> {
        @Parameters(arity = "1..*", paramLabel = "DIR", description = "The server's directories.")
        List<Path> directories = new ArrayList<>();

        @Option(
                names = "--yes-i-really-mean-it",
                description = "Accept disks that may be outdated, and give all others up for good.")
        boolean isForced;

        @Mixin
        DaemonOptions daemons = new DaemonOptions();

        @Override
        public Integer call() {
            HostSecrets secrets = daemons.secrets(Map.of());
            return launch(
                    secrets.conf(),
                    false,
                    (process, log) -> ClusterRecovery.run(process, directories, isForced, secrets, log, System.out));
        }
    }
}
