package io.spirula.it.hosts;

import io.spirula.it.interop.Await;
import io.spirula.it.interop.Shell;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.tier.ReleaseDirectory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Hosts 1 to n with the current Debian package, made by {@code it/system/hosts/lab}. Host N is hN at 10.99.0.N. */
final class HostLab implements AutoCloseable {

    private static final String PROGRAM = Path.of("hosts/lab").toAbsolutePath().toString();

    private static final String PLAYBOOK =
            Path.of("../../tools/packaging/ansible/site.yml").toAbsolutePath().toString();

    private final Shell shell = new Shell(Map.of());
    private final String directory = Path.of("target/hosts").toAbsolutePath().toString();
    private final List<String> disks = new ArrayList<>();
    private final Path packageFile;
    /** Locked while the lab is open: all tests use the same hosts, so a test in another JVM waits for its turn. */
    private final FileChannel turn;

    private HostLab(Path packageFile) throws IOException {
        this.packageFile = packageFile;
        turn = FileChannel.open(Path.of(directory + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        turn.lock();
    }

    /** Skips the test if this machine can't run such hosts. Fails instead if CI=true. */
    static HostLab require() throws IOException {
        Prerequisites.root();
        Prerequisites.installed("debootstrap systemd-container iproute2", "debootstrap", "systemd-nspawn", "ip");
        Prerequisites.installed("ansible-core openssh-client", "ansible-playbook", "ssh");
        HostLab lab = new HostLab(ReleaseDirectory.file("*.deb"));
        try {
            lab.lab("root").ok();
            lab.lab("destroy").ok(); // Hosts of a test that was killed.
            return lab;
        } catch (AssertionError e) {
            lab.turn.close();
            throw e;
        }
    }

    Shell.Result lab(String... words) {
        List<String> command = new ArrayList<>(List.of(PROGRAM, directory));
        command.addAll(List.of(words));
        return shell.run(command);
    }

    /** Starts hosts, and installs the package on them. */
    void start(int count) {
        IntStream.rangeClosed(1, count).parallel().forEach(this::install);
    }

    /** Starts a host that sees some devices of this machine, and installs the package on it. */
    void install(int host, String... devices) {
        String number = Integer.toString(host);
        lab(Stream.concat(Stream.of("start", number), Stream.of(devices)).toArray(String[]::new))
                .ok();
        lab("copy", number, packageFile.toString(), "/root/spirula.deb").ok();
        // The optimizing compiler would take 40 % of the daemons' time.
        run(host, """
            set -e
            dpkg --install /root/spirula.deb
            echo SPIRULA_JAVA_OPTS=-XX:TieredStopAtLevel=1 >> /etc/default/ceph
            printf '[Service]\\nEnvironment=SPIRULA_JAVA_OPTS=-XX:TieredStopAtLevel=1\\n' |
              install -D -m 644 /dev/stdin /etc/systemd/system/spirula.service.d/compiler.conf
            systemctl daemon-reload""").ok();
    }

    /**
     * Returns the path of a sparse loop device, which lasts until the lab is closed. Like an OSD in a directory, it is
     * as large as the free space: with very unequal weights, CRUSH would leave some PGs without a third host.
     */
    String disk() {
        String script =
                "truncate -s $(df -B1 --output=avail \"${0%/*}\" | tail -n 1) \"$0\" && losetup --find --show \"$0\" && rm \"$0\"";
        disks.add(shell.run("sh", "-c", script, directory + "/disk").ok().out().strip());
        return disks.getLast();
    }

    /** Runs the project's playbook from this machine. Returns its output, which ends with its exit code. */
    String playbook(Path inventory, String... options) {
        Path output = inventory.resolveSibling("output");
        List<String> command = new ArrayList<>(List.of(
                "sh", "-c", """
                output=$1; shift; : > "$output"
                export LC_ALL=C.UTF-8 ANSIBLE_PIPELINING=1 ANSIBLE_HOST_KEY_CHECKING=0 ANSIBLE_HOME="$output.home"
                export ANSIBLE_SSH_ARGS='-o UserKnownHostsFile=/dev/null -o ControlMaster=auto -o ControlPersist=20s'
                ("$@"; echo "exit code $?") < /dev/null > "$output" 2>&1 &
                """, "sh", output.toString(), PROGRAM, directory, "client", "ansible-playbook", PLAYBOOK));
        command.addAll(List.of("-i", inventory.toString(), "--private-key", directory + "/root/root/.ssh/id_ed25519"));
        command.addAll(List.of("-u", "root", "-e", "spirula_package=" + packageFile));
        command.addAll(List.of(options));
        shell.run(command).ok();
        return Await.that(
                "the playbook ends",
                Duration.ofMinutes(10),
                () -> shell.run("cat", output.toString()).out(),
                text -> text.contains("exit code "));
    }

    /** Runs a shell command on a host. */
    Shell.Result run(int host, String command) {
        return lab("run", Integer.toString(host), "sh", "-c", command);
    }

    /** Starts a shell command on a host, whose output is appended to a file there. */
    void startInBackground(int host, String command, String output) {
        run(host, "(" + command + "; echo code $?) > " + output + " 2>&1 &").ok();
    }

    /** Copies the package with a higher version to a host. */
    void copyNextVersion(int host, String version, String target) {
        String script = """
            set -e
            work=$(mktemp -d)
            trap 'rm -rf "$work"' EXIT
            dpkg-deb --raw-extract "$1" "$work/package"
            sed -i "s/^Version: .*/Version: $2/" "$work/package/DEBIAN/control"
            dpkg-deb --root-owner-group -Znone --build "$work/package" "$work/next.deb"
            "$3" "$4" copy "$5" "$work/next.deb" "$6"
            """;
        shell.run(
                        "sh",
                        "-c",
                        script,
                        "sh",
                        packageFile.toString(),
                        version,
                        PROGRAM,
                        directory,
                        Integer.toString(host),
                        target)
                .ok();
    }

    @Override
    public void close() throws IOException {
        try (turn) {
            disks.forEach(disk -> shell.run("losetup", "--detach", disk)); // Takes effect when the hosts are gone.
            lab("destroy").ok();
        }
    }
}
