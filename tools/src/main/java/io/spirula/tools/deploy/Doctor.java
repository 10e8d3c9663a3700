package io.spirula.tools.deploy;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.ConfigException;
import java.util.ArrayList;
import java.util.List;

/** Finds what is missing or dangerous on a host, in facts that a script collects there. */
final class Doctor {
    private static final long MIB_KIB = 1024;
    /** A daemon with the smallest heap that docs/operate/operations.md recommends. */
    private static final long DAEMON_KIB = 1024 * MIB_KIB;

    private static final int FULL = 95;
    private static final int NEARLY_FULL = 85;
    private static final double SKEW_SECONDS = 0.1;

    private final List<Finding> findings = new ArrayList<>();

    private Doctor() {}

    /**
     * A finding.
     *
     * @param isDangerous whether daemons fail or data is at risk, now or soon
     */
    record Finding(boolean isDangerous, String text) {}

    /** The time during which a host was examined, by the clock of this host, in seconds since 1970. */
    record Span(double start, double end) {
        /** Returns how far a clock is ahead of this host's clock, at least; 0 if they may be equal. */
        double ahead(double clock) {
            return clock < start ? clock - start : Math.max(0, clock - end);
        }
    }

    /** Prints a line for each fact: its name and its values, separated by spaces. */
    static String script() {
        return """
            echo "time $(date +%s.%N)"
            echo "user $(getent passwd ceph > /dev/null && echo yes || echo no)"
            awk '/^MemTotal:/ { print "memory", $2 }' /proc/meminfo
            echo "daemons $(ls -d /var/lib/ceph/mon/ceph-* /var/lib/ceph/osd/ceph-* /var/lib/ceph/mds/ceph-* /var/lib/ceph/radosgw/ceph-* 2> /dev/null | wc -l)"
            if command -v timedatectl > /dev/null; then echo "synchronized $(timedatectl show --property NTPSynchronized --value 2> /dev/null)"; fi
            for folder in / /var/log/ceph /var/lib/ceph /var/lib/ceph/mon/ceph-* /var/lib/ceph/osd/ceph-* /var/lib/ceph/osd/ceph-*/block.db; do
              [ -d "$folder" ] || { [ -L "$folder" ] && echo "missing $folder"; continue; }
              df --output=pcent,ipcent "$folder" 2> /dev/null | awk -v folder="$folder" 'NR == 2 { print "disk", folder, $1 + 0, $2 + 0 }'
              findmnt --noheadings --output OPTIONS --target "$folder" | grep -qE '(^|,)ro(,|$)' && echo "readonly $folder"
            done
            for link in /var/lib/ceph/osd/ceph-*/block; do
              if [ -L "$link" ] && ! [ -e "$link" ]; then echo "detached $link"; fi
            done
            awk '$2 ~ "^/var/lib/ceph/" { print $2 }' /etc/fstab 2> /dev/null | while read -r folder; do
              findmnt "$folder" > /dev/null || echo "unmounted $folder"
            done
            systemctl list-units --failed --plain --no-legend 'ceph-*' 2> /dev/null | awk '{ print "failed", $1 }'
            if grep -qsE '^ *[0-9]+: [0-9A-F]+:0CE4 [0-9A-F:]+ 0A ' /proc/net/tcp /proc/net/tcp6 && ! pgrep -f 'ceph-mo[n]' > /dev/null; then
              echo "taken 3300"
            fi
            [ -r /etc/ceph/ceph.conf ] && awk '{ print "conf", $0 }' /etc/ceph/ceph.conf
            true
            """;
    }

    /**
     * Returns the findings.
     *
     * @param facts the output of the script
     * @param span the time during which the script ran
     */
    static List<Finding> findings(String facts, Span span) {
        return new Doctor().examine(facts, span);
    }

    private List<Finding> examine(String facts, Span span) {
        long memory = 0;
        long daemons = 0;
        StringBuilder conf = new StringBuilder();
        for (String line : facts.lines().toList()) {
            String[] words = line.strip().split(" ");
            String value = words.length > 1 ? words[1] : "";
            switch (words[0]) {
                case "time" -> clock(span.ahead(Double.parseDouble(value)));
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
                case "missing" -> danger("the folder behind " + value + " is gone: is its disk mounted?");
                case "failed" ->
                    danger(value + " has failed: 'journalctl -u " + value + "' says why; 'systemctl reset-failed "
                            + value + "' lets it start again");
                case "taken" ->
                    warn("another program listens at port " + value + ", which a monitor needs: 'ss -tlnp' shows it");
                case "conf" -> conf.append(line.substring("conf".length())).append('\n');
                default -> {}
            }
        }
        configuration(conf.toString());
        if (daemons * DAEMON_KIB > memory) {
            danger(daemons + " daemons need " + daemons + " GiB of memory at least, and the host has "
                    + memory / MIB_KIB + " MiB: add memory or move OSDs to other hosts");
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

    private void clock(double ahead) {
        if (Math.abs(ahead) > SKEW_SECONDS) {
            danger("the clock differs by " + Math.round(Math.abs(ahead) * 10) / 10.0
                    + " s from the clock of the host where this command runs: monitors need equal clocks");
        }
    }

    private void disk(String folder, int usedPercent, int inodesPercent) {
        int most = Math.max(usedPercent, inodesPercent);
        if (most >= NEARLY_FULL) {
            String what = usedPercent >= inodesPercent ? "space" : "inodes";
            findings.add(new Finding(
                    most >= FULL, "the file system of " + folder + " has used " + most + " % of its " + what));
        }
    }

    private void danger(String text) {
        findings.add(new Finding(true, text));
    }

    private void warn(String text) {
        findings.add(new Finding(false, text));
    }
}
