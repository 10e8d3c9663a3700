package io.spirula.mgr.advice;

import static java.util.stream.Collectors.joining;

import io.spirula.common.deployment.DeploymentMetadata;
import io.spirula.common.format.ShellWords;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The way in which a daemon was started, which decides the commands for it. Daemons report these values themselves, so
 * each one is quoted for the shell.
 *
 * @param daemon a name such as {@code osd.3} or {@code client.rgw.a}
 * @param metadata the daemon's metadata, with the keys of {@link DeploymentMetadata}
 */
record Installation(String daemon, Map<String, String> metadata) {
    private static final String IN_LABELED_DIRECTORY = "/osd";

    private String value(String key) {
        return metadata.getOrDefault(key, "");
    }

    String host() {
        return value("hostname");
    }

    boolean isServer() {
        return value(DeploymentMetadata.KIND).equals(DeploymentMetadata.SERVER);
    }

    /** Returns whether the daemon's server keeps its monitor in a home, and its ceph.conf in the usual place. */
    boolean hasHome() {
        return metadata.containsKey(DeploymentMetadata.HAS_HOME);
    }

    /** Returns whether an OSD is in a labeled directory of a server. An attached one has Ceph's directory instead. */
    boolean isLabeled() {
        return isServer() && value("osd_data").endsWith(IN_LABELED_DIRECTORY);
    }

    String vstartDirectory() {
        return value(DeploymentMetadata.VSTART_DIR);
    }

    /** Returns the directories of a server's disks. */
    List<String> disks() {
        return isServer() ? List.of(value(DeploymentMetadata.DISKS).split(",", -1)) : List.of();
    }

    /** Returns the directory of an OSD's disk: for a labeled one, the directory with the label. */
    String directory() {
        String data = value("osd_data");
        return isLabeled() ? data.substring(0, data.length() - IN_LABELED_DIRECTORY.length()) : data;
    }

    /** Returns the installation of a daemon without metadata that was probably started as this one was. */
    Installation sibling(String name, String host) {
        Map<String, String> inherited = new TreeMap<>(metadata);
        inherited.keySet().removeIf(key -> !key.startsWith(DeploymentMetadata.KIND));
        inherited.put("hostname", host);
        if (value(DeploymentMetadata.KIND).equals(DeploymentMetadata.SYSTEMD)) {
            String type = name.substring(0, name.indexOf('.'));
            String id = name.substring(type.length() + 1);
            inherited.put(DeploymentMetadata.UNIT, "ceph-" + (type.equals("client") ? "radosgw" : type) + "@" + id);
        }
        return new Installation(name, inherited);
    }

    /**
     * Returns this installation without the directories of programs that differ from those of a trusted one. A daemon
     * must not be able to choose what an administrator runs.
     */
    Installation confirmedBy(Installation trusted) {
        Map<String, String> confirmed = new TreeMap<>(metadata);
        Stream.of(DeploymentMetadata.BIN, DeploymentMetadata.VSTART_DIR)
                .filter(key -> !value(key).equals(trusted.value(key)))
                .forEach(confirmed::remove);
        return new Installation(daemon, confirmed);
    }

    /** Returns a command line for a program of the distribution. Those of a package are in the path. */
    String program(String name, String... arguments) {
        String bin = value(DeploymentMetadata.BIN);
        return line(bin.isEmpty() || bin.startsWith("/usr/lib/") ? name : bin + "/" + name, arguments);
    }

    /** Returns the step that starts daemons of this host again, whether they have ended or hang. */
    static Step restart(List<Installation> daemons) {
        Installation first = daemons.getFirst();
        String what = first.isServer() ? "the server" : daemons.size() == 1 ? first.daemon : "the daemons";
        if (!first.vstartDirectory().isEmpty()) {
            Stream<String> names =
                    daemons.stream().map(Installation::vstartName).distinct();
            String vstart = first.program("vstart", "restart", "--dir", first.vstartDirectory());
            return Step.run("Start " + what + " again.", first.host(), vstart + " " + words(names));
        }
        if (daemons.stream().noneMatch(one -> one.unit().isEmpty())) {
            Stream<String> units = daemons.stream().map(Installation::unit).distinct();
            return Step.run("Start " + what + " again.", first.host(), "systemctl restart " + words(units));
        }
        if (first.isServer()) {
            return Step.run(
                    "Stop the server if it runs, and start it again. Add the options that it had.",
                    first.host(),
                    first.program("spirula", "server")
                            + (first.hasHome() ? " --home " : " ")
                            + words(first.disks().stream()));
        }
        return Step.say("Start " + what + " again" + (first.host().isEmpty() ? "" : " on " + first.host())
                + ", with the program or container that ran it. Neither systemd nor vstart is known to manage it.");
    }

    /** Returns the step that shows the end of the daemon's log. */
    Step log(String text) {
        if (!vstartDirectory().isEmpty()) {
            String base = vstartDirectory() + "/log/" + vstartName();
            String files = words(isServer() ? Stream.of(base + ".out") : Stream.of(base + ".log", base + ".out"));
            return Step.run(text, host(), "tail -n 30 " + files);
        }
        return unit().isEmpty()
                ? Step.say(text + (isServer() ? " The server logs to its standard error." : ""))
                : Step.run(text, host(), line("journalctl", "-n", "30", "-u", unit()));
    }

    /** Returns the daemon's service, or nothing if the name is an option, a pattern, a target or a foreign service. */
    private String unit() {
        String unit = value(DeploymentMetadata.UNIT);
        return unit.matches("(ceph|spirula)[\\w@:.\\\\-]*") && !unit.endsWith(".target") ? unit : "";
    }

    private String vstartName() {
        return isServer() ? "server" : daemon;
    }

    static String line(String program, String... arguments) {
        return words(Stream.concat(Stream.of(program), Stream.of(arguments)));
    }

    static String words(Stream<String> words) {
        return words.map(ShellWords::quoted).collect(joining(" "));
    }
}
