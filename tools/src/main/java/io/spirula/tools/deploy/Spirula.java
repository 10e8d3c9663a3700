package io.spirula.tools.deploy;

import io.spirula.common.config.ConfigException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The {@code spirula} command, which builds and maintains a cluster on several hosts. */
public final class Spirula {
    static final String USAGE = """
        usage: spirula bootstrap ADDRESS               create a cluster; this host gets the first monitor
               spirula add-host ADDRESS [--monitor]    the first three hosts get a monitor in any case
               spirula add-osd HOST DEVICE|DIR...      erases nothing: the disk or folder has to be empty
               spirula add-mds HOST                    start a metadata server for file systems
               spirula replace-osd ID DEVICE|DIR       give an OSD a new disk, on the same host
               spirula remove-host HOST                move its data away, then remove its daemons
               spirula upgrade PACKAGE.deb [--wait S]  one host after the other, without interruption for clients
                       [--keep-format]                 do not convert the stores, so that the upgrade can be undone
                       [--interrupt-clients]           go on even if clients have to wait for a host
               spirula status
               spirula doctor [--here]                 what is missing or dangerous, on all hosts or on this one

        Runs on a host with a monitor, as root, and reaches the other hosts by ssh as root. Each command can be repeated,
        and completes what an interrupted one has left. docs/operations.md explains them.
        """;

    private static final Path CONF = Path.of("/etc/ceph/ceph.conf");

    private final Site site;
    private final Host local;

    Spirula(Site site, Host local) {
        this.site = site;
        this.local = local;
    }

    public static void main(String[] args) {
        System.exit(run(List.of(args), System.out, System.err));
    }

    private static int run(List<String> words, PrintStream out, PrintStream err) {
        try (RadosCluster cluster = new RadosCluster(CONF)) {
            Site site = new Site(cluster, SshHost::at, out, Spirula::second);
            return new Spirula(site, SshHost.local()).run(words);
        } catch (DeployException | ConfigException e) {
            err.println("spirula: " + e.getMessage());
            return 1;
        }
    }

    private static void second() {
        try {
            Thread.sleep(Duration.ofSeconds(1));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DeployException("interrupted; run the same command again to complete it");
        }
    }

    /** Runs a command and returns its exit code. Throws DeployException if it fails. */
    int run(List<String> words) {
        List<String> rest = new ArrayList<>(words);
        String command = rest.isEmpty() ? "" : rest.removeFirst();
        switch (command) {
            case "bootstrap" ->
                new HostCommands(site).bootstrap(local, HostCommands.numeric(only(rest, "the address of this host")));
            case "add-host" -> {
                boolean wantsMonitor = rest.remove("--monitor");
                new HostCommands(site).add(HostCommands.numeric(only(rest, "the address of the host")), wantsMonitor);
            }
            case "add-osd" -> {
                if (rest.size() < 2) {
                    throw new DeployException("add-osd needs a host and a disk or folder on it");
                }
                OsdCommands osds = new OsdCommands(site);
                rest.stream().skip(1).forEach(path -> osds.add(rest.getFirst(), absolute(path)));
            }
            case "replace-osd" -> {
                if (rest.size() != 2 || !rest.getFirst().matches("(osd\\.)?[0-9]{1,9}")) {
                    throw new DeployException("replace-osd needs the OSD's number and its new disk or folder");
                }
                new OsdCommands(site).replace(rest.getFirst().replace("osd.", ""), absolute(rest.get(1)));
            }
            case "add-mds" -> new HostCommands(site).addMds(only(rest, "the name of the host"));
            case "remove-host" -> new HostCommands(site).remove(only(rest, "the name of the host"));
            case "upgrade" -> upgrade(rest);
            case "status" -> {
                return new Overview(site, site.out()).status();
            }
            case "doctor" -> {
                return doctor(rest);
            }
            case "help", "--help", "-h" -> site.out().print(USAGE);
            default -> throw new DeployException((command.isEmpty() ? "" : "no command " + command + "\n") + USAGE);
        }
        return 0;
    }

    private void upgrade(List<String> rest) {
        Duration patience = Duration.ofMinutes(30);
        int option = rest.indexOf("--wait");
        if (option >= 0) {
            if (option + 1 == rest.size() || !rest.get(option + 1).matches("[0-9]{1,7}")) {
                throw new DeployException("--wait needs a number of seconds");
            }
            patience = Duration.ofSeconds(Long.parseLong(rest.remove(option + 1)));
            rest.remove(option);
        }
        Set<Upgrade.Choice> choices = EnumSet.noneOf(Upgrade.Choice.class);
        if (rest.remove("--keep-format")) {
            choices.add(Upgrade.Choice.KEEP_FORMAT);
        }
        if (rest.remove("--interrupt-clients")) {
            choices.add(Upgrade.Choice.INTERRUPT_CLIENTS);
        }
        Release release = Release.of(Path.of(only(rest, "the package's file")), local);
        // Looking for a missing file opens all jars of this program, which its upgrade replaces. Open jars stay
        // readable.
        ClassLoader.getSystemResource("io/spirula/none");
        new Upgrade(site, patience, choices).run(release);
    }

    private int doctor(List<String> rest) {
        boolean isHere = rest.remove("--here") || !Files.exists(CONF);
        if (!rest.isEmpty()) {
            throw new DeployException("doctor takes --here only");
        }
        Overview overview = new Overview(site, site.out());
        if (isHere) {
            return overview.doctor(Map.of("this host", local));
        }
        Map<String, Host> hosts = new TreeMap<>();
        site.inventory().forEach((name, address) -> hosts.put(name, site.hosts().apply(address)));
        return Math.max(overview.doctor(hosts), overview.ports());
    }

    private static String only(List<String> words, String what) {
        if (words.size() != 1 || words.getFirst().startsWith("-")) {
            throw new DeployException("give one argument: " + what);
        }
        return words.getFirst();
    }

    private static String absolute(String path) {
        if (!path.matches("/[^'\\s]+")) {
            throw new DeployException(path + " is not an absolute path without spaces and quotes");
        }
        return path;
    }
}
