package io.spirula.host;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.ConfigException;
import io.spirula.mgr.plan.HostReport.Finding;
import java.util.ArrayList;
import java.util.List;

/** Finds what is missing or dangerous on a host, from the facts that the helper's {@code examine} prints. */
public final class HostDiagnosis {
    private static final long MIB_KIB = 1024;

    /** The least memory with which a daemon of a server works well. */
    private static final long DAEMON_KIB = 256 * MIB_KIB;

    private static final int FULL_PERCENT = 95;
    private static final int NEARLY_FULL_PERCENT = 85;

    private final List<Finding> findings = new ArrayList<>();

    private HostDiagnosis() {}

    public static List<Finding> findings(List<String> facts) {
        return new HostDiagnosis().examine(facts);
    }

    private List<Finding> examine(List<String> facts) {
        long memory = 0;
        long daemons = 0;
        StringBuilder conf = new StringBuilder();
        for (String line : facts) {
            String[] words = line.strip().split(" ");
            String value = words.length > 1 ? words[1] : "";
            switch (words[0]) {
                case "user" -> {
                    if (value.equals("no")) {
                        danger("there is no user ceph: install the package spirula");
                    }
                }
                case "synchronized" -> {
                    if (value.equals("no")) {
                        warn("no time service sets the clock, and monitors need equal clocks:"
                                + " apt install systemd-timesyncd");
                    }
                }
                case "memory" -> memory = Long.parseLong(value);
                case "daemons" -> daemons = Long.parseLong(value);
                case "disk" -> disk(value, Integer.parseInt(words[2]), Integer.parseInt(words[3]));
                case "readonly" ->
                    danger(value + " can't be written to: the disk may have failed, see 'dmesg' and"
                            + " 'spirula replace-osd'");
                case "unmounted" -> danger("the disk of " + value + " is not mounted: 'mount " + value + "' says why");
                case "detached" ->
                    danger("the disk behind " + value + " is gone: see 'dmesg' and 'spirula replace-osd'");
                case "missing" -> danger("the directory behind " + value + " is gone: is its disk mounted?");
                case "failed" -> danger(value + " has failed: 'journalctl -u " + value + "' says why");
                case "delayed" ->
                    danger(value + " keeps failing, and waits before it starts: 'journalctl -u " + value
                            + "' says why");
                case "taken" ->
                    warn("another program listens at port " + value + ", which a monitor needs: 'ss -tlnp' shows it");
                case "shared-user" ->
                    warn("the gateway " + value + " runs as the user ceph, and can read the other daemons' stores:"
                            + " see 'Gateways that 0.1 installed' in docs/operate/upgrade.md");
                case "conf" -> conf.append(line.substring("conf".length())).append('\n');
                default -> {}
            }
        }
        configuration(conf.toString());
        if (daemons * DAEMON_KIB > memory) {
            danger(daemons + " daemons need " + daemons * DAEMON_KIB / MIB_KIB
                    + " MiB of memory at least, and the host has " + memory / MIB_KIB
                    + " MiB: add memory or move OSDs to other hosts");
        }
        return findings;
    }

    private void configuration(String text) {
        try {
            CephConf file = CephConf.parse(text, "/etc/ceph/ceph.conf");
            file.refusals().forEach(this::danger);
            file.mistakes().forEach(this::warn);
        } catch (ConfigException e) {
            danger("no daemon can start: " + e.getMessage());
        }
    }

    private void disk(String directory, int usedPercent, int inodesPercent) {
        int most = Math.max(usedPercent, inodesPercent);
        if (most >= NEARLY_FULL_PERCENT) {
            String what = usedPercent >= inodesPercent ? "space" : "inodes";
            findings.add(new Finding(
                    most >= FULL_PERCENT,
                    "the file system of " + directory + " has used " + most + " % of its " + what));
        }
    }

    private void danger(String text) {
        findings.add(new Finding(true, text));
    }

    private void warn(String text) {
        findings.add(new Finding(false, text));
    }
}
