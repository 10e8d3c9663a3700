package io.spirula.tools.vstart;

import io.spirula.common.config.CephConf;
import io.spirula.common.store.AtomicFile;
import io.spirula.common.store.DirectoryTreeDeleter;
import io.spirula.tools.CommandFailed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The directory of a cluster. Contains {@code ceph.conf}, two keyrings, {@code run/NAME.pid}, {@code log/NAME.log}, and
 * a data directory for each daemon.
 */
record ClusterDirectory(Path root) {
    private static final int SERVER_DISKS = 4;
    private static final String DAEMONS = "vstart daemons";
    private static final String ACCESS_KEY = "vstart access key";
    private static final String SECRET_KEY = "vstart secret key";

    /**
     * The name of the file that lists what the directory contained before the cluster was created, so that those files
     * are never deleted. The names in it are separated by slashes.
     */
    private static final String KEPT = "vstart.kept";

    /**
     * The characters that have a special meaning in a ceph.conf value: they separate file names, or start a comment or
     * an escape. The cluster directory's path must not contain them.
     */
    private static final String CONF_SYNTAX = ",;#\\";

    /** The names of the files and directories that belong to a cluster. All others are the user's. */
    private static final Pattern OWN_NAMES =
            Pattern.compile("ceph\\.conf|(daemons\\.)?keyring|run|log|crash|env|dashboard\\.password|client\\.rgw"
                    + "|server|osd\\.\\d+|(mon|mds)\\.[a-z]");

    Path conf() {
        return root.resolve("ceph.conf");
    }

    /**
     * Returns the path of the keyring for clients. The daemons' keys are in a separate keyring, because clients of Ceph
     * 16.2 and 18.2 could not read a file that contains them.
     */
    Path keyring() {
        return root.resolve("keyring");
    }

    /** Returns the keyring with all keys that the cluster has started with. */
    Path daemonsKeyring() {
        return root.resolve("daemons.keyring");
    }

    /** Returns the shell script with the variables that clients need. */
    Path environment() {
        return root.resolve("env");
    }

    Path pidFile(String daemon) {
        return root.resolve("run").resolve(daemon + ".pid");
    }

    Path adminSocket(String daemon) {
        return root.resolve("run").resolve(daemon + ".asok");
    }

    Path log(String daemon) {
        return root.resolve("log").resolve(daemon + ".log");
    }

    /** Returns the file with a daemon's standard output and error. */
    Path output(String daemon) {
        return root.resolve("log").resolve(daemon + ".out");
    }

    Path data(String daemon) {
        return root.resolve(daemon);
    }

    boolean exists() {
        return Files.isRegularFile(conf());
    }

    /** Returns whether vstart created a cluster here. A copy of its {@code ceph.conf} elsewhere does not count. */
    boolean isOwn() {
        return Files.exists(root.resolve(KEPT)) && CephConf.load(conf()).raw("global", DAEMONS) != null;
    }

    /**
     * Returns the names of the daemons in the configuration, monitors first, such as {@code mon.a} and {@code osd.0}.
     */
    List<String> daemons() {
        String listed = CephConf.load(conf()).raw("global", DAEMONS);
        if (listed == null) {
            throw new CommandFailed(conf() + " was not written by vstart: it lists no '" + DAEMONS + "'");
        }
        return List.of(listed.split(" "));
    }

    /** The keys of the S3 gateway's first user. */
    record GatewayKeys(String accessKey, String secretKey) {}

    /** Adds the section of the S3 gateway to the configuration file, which then holds a secret. */
    void writeGatewayConf(ClusterSpec plan, String accessKey, String secretKey) throws IOException {
        writePrivately(
                conf(),
                Files.readString(conf())
                        + """
            [%2$s]
            rgw frontends = beast endpoint=127.0.0.1:%3$d
            %4$s = %5$s
            %6$s = %7$s
            keyring = %1$s/daemons.keyring
            admin socket = %1$s/run/$name.asok
            log file = %1$s/log/$name.log
            pid file = %1$s/run/$name.pid
            """.formatted(
                                        root,
                                        ClusterSpec.GATEWAY,
                                        plan.gatewayPort(),
                                        ACCESS_KEY,
                                        accessKey,
                                        SECRET_KEY,
                                        secretKey));
    }

    GatewayKeys gatewayKeys() {
        CephConf conf = CephConf.load(conf());
        return new GatewayKeys(
                Objects.requireNonNull(conf.raw(ClusterSpec.GATEWAY, ACCESS_KEY)),
                Objects.requireNonNull(conf.raw(ClusterSpec.GATEWAY, SECRET_KEY)));
    }

    /** Returns the S3 gateway's port. */
    int gatewayPort() {
        String frontends = Objects.requireNonNull(CephConf.load(conf()).raw(ClusterSpec.GATEWAY, "rgw frontends"));
        return lastPort(frontends);
    }

    String gatewayUrl() {
        return "http://127.0.0.1:" + gatewayPort();
    }

    private int lastPort(String value) {
        Matcher port = Pattern.compile(".*(?::|port=)(\\d{1,5})\\b").matcher(value);
        if (!port.lookingAt()) {
            throw new CommandFailed("vstart: '" + value + "' in " + conf() + " names no port");
        }
        return Integer.parseInt(port.group(1));
    }

    /** Writes the configuration of a cluster that {@code spirula server} runs with its ports from {@code port} on. */
    void writeServerConf(int port, GatewayKeys keys) throws IOException {
        writePrivately(conf(), """
                # A cluster made by vstart. Upstream Ceph's clients can use it: ceph -c %1$s/ceph.conf -s
                [global]
                %2$s = %3$s
                mon host = %4$s
                run dir = %1$s/run
                bluestore block size = %5$s
                mon allow pool delete = true
                %6$s
                [client.admin]
                keyring = %7$s/ceph.client.admin.keyring

                [%8$s]
                rgw frontends = beast endpoint=127.0.0.1:%9$d
                %10$s = %11$s
                %12$s = %13$s
                """.formatted(
                        root,
                        DAEMONS,
                        ClusterSpec.SERVER,
                        IntStream.range(0, SERVER_DISKS)
                                .mapToObj(i -> "[v2:127.0.0.1:" + (port + 2 + i) + "]")
                                .collect(Collectors.joining(",")),
                        shareOfDisk(SERVER_DISKS),
                        diskWarning(),
                        serverDisks().getFirst(),
                        ClusterSpec.GATEWAY,
                        port,
                        ACCESS_KEY,
                        keys.accessKey,
                        SECRET_KEY,
                        keys.secretKey));
    }

    private List<String> serverDisks() {
        return IntStream.rangeClosed(1, SERVER_DISKS)
                .mapToObj(i -> data(ClusterSpec.SERVER) + "/disk" + i)
                .toList();
    }

    /** Returns the arguments of {@code spirula} for a server that listens on loopback only. */
    List<String> serverArguments() {
        List<String> arguments = new ArrayList<>(List.of("server", "-c", conf().toString()));
        arguments.addAll(List.of("--rgw-frontends", "endpoint=127.0.0.1:" + gatewayPort()));
        arguments.addAll(List.of("--public-addr", "127.0.0.1", "--mon-port", Integer.toString(gatewayPort() + 2)));
        arguments.addAll(serverDisks());
        return arguments;
    }

    /** Returns whether the paths in the configuration file lead to another directory. */
    boolean wasMoved() {
        return !(root + "/run").equals(CephConf.load(conf()).raw("global", "run dir"));
    }

    /** Atomically creates or replaces a file that only its owner can read. */
    void writePrivately(Path file, String text) throws IOException {
        AtomicFile.write(file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Writes the configuration file for the daemons and for clients, including those of upstream Ceph. */
    void writeConf(ClusterSpec plan, String fsid) throws IOException {
        List<String> hosts = new ArrayList<>();
        List<String> names = new ArrayList<>();
        for (int i = 0; i < plan.monitors(); i++) {
            hosts.add("[v2:127.0.0.1:" + (plan.port() + i) + "]");
            names.add(ClusterSpec.monitorName(i).substring("mon.".length()));
        }
        // Daemons that the user adds later have no section, so they find their keys in the clients' keyring.
        String keyringSections = plan.daemons().stream()
                .filter(daemon -> daemon.startsWith("osd.") || daemon.startsWith("mds."))
                .map(daemon -> "[" + daemon + "]\nkeyring = " + daemonsKeyring() + "\n")
                .collect(Collectors.joining());
        String replicas = Integer.toString(Math.min(3, plan.osds()));
        Files.writeString(conf(), """
            # A cluster made by vstart. Upstream Ceph's clients can use it: ceph -c %1$s/ceph.conf -s
            [global]
            fsid = %2$s
            %3$s = %4$s
            mon host = %5$s
            mon initial members = %6$s
            auth cluster required = %7$s
            auth service required = %7$s
            auth client required = %7$s
            keyring = %1$s/keyring
            run dir = %1$s/run
            crash dir = %1$s/crash
            mon data = %1$s/$name
            osd data = %1$s/$name
            osd objectstore = %8$s
            bluestore block size = %10$s
            osd pool default size = %9$s
            osd pool default pg num = 32
            osd pool default pg autoscale mode = off
            osd crush chooseleaf type = 0
            mon osd reporter subtree level = osd
            mon allow pool delete = true
            mon allow pool size one = true
            %13$s[mon]
            %12$skeyring = %1$s/daemons.keyring
            admin socket = %1$s/run/$name.asok
            log file = %1$s/log/$name.log
            pid file = %1$s/run/$name.pid
            [osd]
            admin socket = %1$s/run/$name.asok
            log file = %1$s/log/$name.log
            pid file = %1$s/run/$name.pid
            [mds]
            admin socket = %1$s/run/$name.asok
            log file = %1$s/log/$name.log
            pid file = %1$s/run/$name.pid
            %11$s""".formatted(
                        root,
                        fsid,
                        DAEMONS,
                        String.join(" ", plan.daemons()),
                        String.join(",", hosts),
                        String.join(",", names),
                        plan.auth(),
                        plan.objectStore(),
                        replicas,
                        shareOfDisk(plan.osds()),
                        keyringSections,
                        diskWarning(),
                        plan.isSecure() ? "" : "ms cluster mode = crc secure\nms client mode = crc secure\n"));
    }

    /**
     * Returns the line that turns MON_DISK_LOW off if a new cluster would raise it at once, on a well-filled disk with
     * ample space for its monitors. Otherwise returns an empty text.
     */
    private String diskWarning() throws IOException {
        FileStore disk = Files.getFileStore(root);
        long gibibytes = disk.getUsableSpace() >> 30;
        boolean isLow = gibibytes <= 30 && disk.getUsableSpace() < 0.31 * disk.getTotalSpace();
        return isLow && gibibytes >= 2 ? "mon data avail warn = 0\n" : "";
    }

    /**
     * Returns the capacity to configure for each OSD, such as {@code 20G}: an equal share of the file system's free
     * space. All OSDs share one file system, and would otherwise each report all of it.
     */
    private String shareOfDisk(int osds) throws IOException {
        return Math.max(1, Files.getFileStore(root).getUsableSpace() / Math.max(1, osds) >> 30) + "G";
    }

    /**
     * Checks that ceph.conf can name paths in this directory.
     *
     * @throws CommandFailed if the directory's path has a character of the configuration syntax
     */
    void requireUsable() {
        if (root.toString().chars().anyMatch(c -> CONF_SYNTAX.indexOf(c) >= 0)) {
            throw new CommandFailed(
                    "vstart: ceph.conf cannot name " + root + ": choose a path without any of " + CONF_SYNTAX);
        }
    }

    /**
     * Records the directory's existing entries, so that {@link #clear} never deletes them. Fails if another command is
     * creating a cluster here.
     */
    void claim() throws IOException {
        List<String> kept = new ArrayList<>();
        for (Path entry : contents(Files.createDirectories(root))) {
            if (!Files.isDirectory(entry)
                    || !Files.isReadable(entry)
                    || !contents(entry).isEmpty()) {
                kept.add(root.relativize(entry).toString());
            }
        }
        Files.writeString(root.resolve(KEPT), String.join("/", kept), StandardOpenOption.CREATE_NEW);
    }

    /** Deletes the cluster's files, except for those that the directory had before {@link #claim}. */
    void clear() throws IOException {
        Path note = root.resolve(KEPT);
        List<String> kept = Files.exists(note) ? List.of(Files.readString(note).split("/", -1)) : List.of();
        for (Path entry : contents(root)) {
            String name = root.relativize(entry).toString();
            if (OWN_NAMES.matcher(name).matches() && !kept.contains(name)) {
                DirectoryTreeDeleter.delete(entry);
            }
        }
        Files.deleteIfExists(note); // last, so that a repetition after an error keeps the same files
    }

    static List<Path> contents(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    /**
     * Creates the cluster's directories with access only for their owner, because the stores and logs contain keys and
     * data.
     */
    void createDirectories(List<String> daemons) throws IOException {
        for (String name :
                Stream.concat(Stream.of("run", "log"), daemons.stream()).toList()) {
            Files.setPosixFilePermissions(
                    Files.createDirectories(root.resolve(name)), PosixFilePermissions.fromString("rwx------"));
        }
    }

    /** Deletes a cluster that vstart has created, and its directory unless that has other files. */
    void delete() throws IOException {
        daemons();
        clear();
        if (contents(root).isEmpty()) {
            Files.delete(root);
        }
    }
}
