package io.spirula.mgr.advice;

import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.OsdState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The advice for OSDs that are down or out, and for those whose disks are suspect. */
record OsdProblems(Evidence cluster) {
    static final String UNREACHABLE = "OSD_UNREACHABLE";

    /** The checks whose details name an OSD with a suspect disk, and what they say about it. */
    enum DiskCheck {
        DEVICE_HEALTH("is failing, damaged or worn"),
        OSD_TOO_MANY_REPAIRS("has returned bad data"),
        OSD_SLOW_DISK("is slow");

        private final String finding;

        DiskCheck(String finding) {
            this.finding = finding;
        }
    }

    /** The time around the moment at which an OSD was marked down, in which other events count as its cause. */
    private static final Duration NEAR = Duration.ofMinutes(2);

    private static final String STOPPING = "stopping: ";
    private static final Pattern OF_DISK =
            Pattern.compile("(?i)input/output|\\bEIO\\b|\\bdisk\\b|\\bdevice\\b|corrupt|checksum|read-only file");

    /** Returns the OSDs that are down, except for those that were destroyed, or are out and have never run. */
    List<Outage> outages() {
        return cluster.osds()
                .filter(id -> {
                    OsdMapEntry osd = cluster.map().osd(id);
                    return !osd.isUp()
                            && !osd.has(OsdState.DESTROYED)
                            && (osd.isIn() || osd.info().upFrom() > 0);
                })
                .mapToObj(this::outage)
                .toList();
    }

    private Outage outage(int id) {
        OsdMapEntry row = cluster.map().osd(id);
        Installation osd = cluster.osd(id);
        Instant since = row.info().upFrom() == 0 ? null : row.xinfo().downStamp();
        List<String> unreachable = cluster.details(UNREACHABLE, osd.daemon());
        List<String> lastWords = since == null ? List.of() : lastWords(osd.daemon(), since);
        List<String> disk = diskFindings(DiskCheck.DEVICE_HEALTH, id);
        List<String> reasons = new ArrayList<>(unreachable);
        reasons.addAll(lastWords);
        if (since == null || reasons.isEmpty()) {
            reasons.add(since == null ? "It has never started." : verdict(osd, since));
        }
        reasons.addAll(disk);
        if (!row.isIn()) {
            reasons.add(
                    row.has(OsdState.AUTOOUT)
                            ? "The monitors have marked it out, so its data goes to other OSDs if there are enough."
                            : "An operator has taken it out.");
        }
        boolean isDiskFault = !disk.isEmpty() || lastWords.stream().anyMatch(OF_DISK.asPredicate());
        List<Step> steps = unreachable.isEmpty() ? stepsToStart(id, isDiskFault) : stepsToReach(id);
        String state = !unreachable.isEmpty() ? " is unreachable" : row.isIn() ? " is down" : " is down and out";
        Problem problem = new Problem(
                unreachable.isEmpty() ? row.isIn() ? "OSD_DOWN" : "" : UNREACHABLE,
                row.isIn() || row.has(OsdState.AUTOOUT) ? HealthCheck.WARN : HealthCheck.OK,
                osd.daemon() + state,
                since,
                cluster.factsOfOsd(id),
                reasons,
                steps);
        return new Outage(osd, problem, unreachable.isEmpty());
    }

    /** Returns what the OSD itself has reported about its end. */
    private List<String> lastWords(String daemon, Instant since) {
        Instant from = since.minus(NEAR);
        Optional<String> stop = cluster.lastLogged(entry -> entry.text().startsWith(STOPPING)
                        && entry.name().toString().equals(daemon)
                        && entry.stamp().isAfter(from))
                .map(entry -> "It has stopped after an error: " + entry.text().substring(STOPPING.length()));
        Optional<String> crash = cluster.crashes().reversed().stream()
                .filter(one -> one.daemon().equals(daemon) && one.time().isAfter(from))
                .findFirst()
                .map(one -> "It has crashed: " + one.message());
        return stop.or(() -> crash).stream().toList();
    }

    /** Returns why the monitors have marked the OSD down. Only the cluster log has that. */
    private String verdict(Installation osd, Instant since) {
        String subject = osd.daemon() + " ";
        List<String> texts = cluster.log().reversed().stream()
                .filter(entry -> entry.text().startsWith(subject))
                .filter(entry -> Duration.between(entry.stamp(), since).abs().compareTo(NEAR) < 0)
                .map(entry -> entry.text().substring(subject.length()))
                .toList();
        for (String text : texts) {
            if (text.startsWith("marked itself down")) {
                // The OSD's last log entry can be lost, for example with a monitor on the same disk.
                return cluster.serverRuns(osd)
                        ? "It has marked itself down while its server runs on. Usually its disk has failed or is gone."
                        : "It has marked itself down, as it does when it is stopped or its store fails.";
            } else if (text.startsWith("marked down after no beacon")) {
                return "It has stopped reporting to the monitors. Its process has ended, or its host is down.";
            } else if (text.startsWith("failed ") && text.contains("connection refused")) {
                return "Its process has ended without notice: " + text.replaceAll(".*by (osd\\.\\d+).*", "$1")
                        + " found its port closed. It was killed, or has crashed.";
            } else if (text.startsWith("failed ") && text.endsWith("(its disk hangs)")) {
                return "Its disk has stopped answering. The OSD returns by itself if the disk does.";
            } else if (text.startsWith("failed ")) {
                List<String> reporters = texts.stream()
                        .filter(line -> line.startsWith("reported failed by "))
                        .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                        .distinct()
                        .sorted()
                        .toList();
                return "It was reported failed by " + (reporters.isEmpty() ? "its peers" : String.join(", ", reporters))
                        + ", whose heartbeats it did not answer. It hangs, or its host or network is down."
                        + " If a firewall blocks it, this page says so within a minute.";
            }
        }
        return "The recent cluster log does not say why.";
    }

    private List<Step> stepsToStart(int id, boolean isDiskFault) {
        Installation osd = cluster.osd(id);
        List<Step> steps = new ArrayList<>();
        if (cluster.map().has(OsdMapFlag.NOUP)) {
            steps.add(SettingProblems.unset(cluster, "The flag noup keeps every OSD down.", "noup"));
        }
        if (isDiskFault) {
            steps.add(replace(id, "Replace the disk."));
        }
        if (cluster.serverRuns(osd)) {
            steps.add(Step.run(
                    "Check that the disk is mounted and can be read.",
                    osd.host(),
                    Installation.line("ls", "-lL", osd.directory())));
        }
        steps.add(cluster.restart(osd));
        steps.add(osd.log("If it fails again, its log has the reason."));
        if (!isDiskFault) {
            steps.add(replace(id, "If the disk has failed, replace it."));
        }
        if (!cluster.map().isIn(id)) {
            steps.add(cluster.spirula("If it is not to return, remove it.", "remove-osd", Integer.toString(id)));
        }
        return steps;
    }

    /** Returns the OSDs that are up, although some of their connections fail. */
    Stream<Problem> partlyUnreachable() {
        return cluster.osds()
                .filter(id -> cluster.map().isUp(id)
                        && !cluster.details(UNREACHABLE, "osd." + id).isEmpty())
                .mapToObj(id -> new Problem(
                        UNREACHABLE,
                        HealthCheck.WARN,
                        "osd." + id + " is partly cut off",
                        null,
                        cluster.factsOfOsd(id),
                        cluster.details(UNREACHABLE, "osd." + id),
                        stepsToReach(id)));
    }

    private List<Step> stepsToReach(int id) {
        Installation osd = cluster.osd(id);
        return List.of(
                Step.run(
                        "Look for a firewall rule that drops this traffic, and remove it. OSDs need TCP between all"
                                + " hosts in both directions, by default on the ports 6800 to 7300.",
                        osd.host(),
                        "nft list ruleset"),
                Step.say("The OSD runs, so it needs no restart. It recovers as soon as the traffic passes."));
    }

    private Step replace(int id, String text) {
        Installation osd = cluster.osd(id);
        if (!osd.isServer()) {
            return Step.say(text).see("/docs/operate/repair?at=disks-and-stores");
        }
        String page = "/docs/operate/operations?at=replacing-a-disk";
        if (osd.isLabeled() && !cluster.map().isUp(id)) {
            return Step.run(
                            text + " Mount an empty one at " + osd.directory() + ", and let the server fill it.",
                            osd.host(),
                            osd.program("spirula", "replace-disk", osd.directory()))
                    .see(page);
        }
        String how = osd.isLabeled()
                ? " Mount a new one on " + osd.host() + ", and name it in place of NEW_DIRECTORY."
                : " Put a new one into " + osd.host() + ", and name it in place of NEW_DISK.";
        String disk = osd.isLabeled() ? "/mnt/NEW_DIRECTORY" : "/dev/NEW_DISK";
        return cluster.spirula(text + how, "replace-osd", Integer.toString(id), disk)
                .see(page);
    }

    /** Returns the OSDs that run, but are out. No health check reports them, because that is how a disk is emptied. */
    Stream<Problem> leftOut() {
        return cluster.osds()
                .filter(id -> cluster.map().isUp(id) && !cluster.map().isIn(id))
                .mapToObj(id -> new Problem(
                        "",
                        HealthCheck.OK,
                        "osd." + id + " runs, but is out",
                        null,
                        cluster.factsOfOsd(id),
                        List.of("It gets no data, so its disk adds neither space nor redundancy."),
                        List.of(mark(id, "in", "Take it in, unless you are emptying it in order to remove it."))));
    }

    private Step mark(int id, String direction, String text) {
        String number = Integer.toString(id);
        return cluster.ceph(text, "osd", direction, number)
                .button("Take " + direction + " osd." + id, "osd " + direction, "ids", List.of(number))
                .previewed("osd", direction, number);
    }

    /** Returns the OSDs that run on a suspect disk. */
    Stream<Problem> suspectDisks() {
        return Stream.of(DiskCheck.values())
                .filter(check -> cluster.check(check.name()) != null)
                .flatMap(check -> cluster.osds()
                        .filter(id -> cluster.map().isUp(id)
                                && !diskFindings(check, id).isEmpty())
                        .mapToObj(id -> suspectDisk(check, id)));
    }

    private List<String> diskFindings(DiskCheck kind, int id) {
        HealthCheck check = cluster.check(kind.name());
        return check == null
                ? List.of()
                : check.detail().stream()
                        .filter(Pattern.compile("\\bosd\\." + id + "\\b").asPredicate())
                        .toList();
    }

    private Problem suspectDisk(DiskCheck check, int id) {
        Installation osd = cluster.osd(id);
        // The list "devices" also has the disk of the database. OSDs of release 0.1 report only that list.
        String all = osd.metadata().getOrDefault("devices", "");
        String device =
                osd.metadata().getOrDefault("bluestore_bdev_devices", all).replaceFirst(",.*", "");
        List<Step> steps = new ArrayList<>();
        if (check != DiskCheck.DEVICE_HEALTH && !device.isEmpty()) {
            steps.add(Step.run("Check the disk.", osd.host(), Installation.line("smartctl", "-x", "/dev/" + device)));
        }
        boolean isFilledFirst = check == DiskCheck.DEVICE_HEALTH && osd.isServer();
        if (cluster.map().isIn(id) && !isFilledFirst) {
            steps.add(mark(id, "out", "Move its data to the other OSDs, if they can hold it."));
        }
        steps.add(replace(id, check == DiskCheck.DEVICE_HEALTH ? "Replace the disk." : "Replace a faulty disk."));
        return new Problem(
                check.name(),
                HealthCheck.WARN,
                "The disk of osd." + id + " " + check.finding,
                null,
                cluster.factsOfOsd(id),
                diskFindings(check, id),
                steps);
    }
}
