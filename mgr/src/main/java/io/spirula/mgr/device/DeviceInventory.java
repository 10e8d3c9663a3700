package io.spirula.mgr.device;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.device.SmartReport;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.stats.SmartReports;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Lists the disks of all OSDs, from the OSDs' metadata and SMART data. Ceph: DaemonStateIndex. */
public record DeviceInventory(ClusterView cluster, SmartReports reports, Clock clock) {
    /** The age from which a report no longer vouches for a disk. */
    private static final Duration OUTDATED = Duration.ofDays(1);

    /** One OSD's use of a disk. */
    private record Use(int osd, String dev, Map<String, String> metadata) {
        String host() {
            return CommandInvocation.shown(metadata.getOrDefault("hostname", ""));
        }

        /** Returns this disk's value in a list such as {@code sda=X,sdb=Y}. */
        String value(String list) {
            for (String entry : metadata.getOrDefault(list, "").split(",", -1)) {
                if (entry.startsWith(dev + "=")) {
                    return CommandInvocation.shown(entry.substring(dev.length() + 1));
                }
            }
            return "";
        }

        String key() {
            String id = value("device_ids");
            return id.isEmpty() ? dev : id;
        }
    }

    /**
     * Returns the disks, sorted by id. An id ends with {@code @HOST} if it would not be unique otherwise: virtual disks
     * often have no serial number, or the same on each host.
     */
    public List<Device> list() {
        List<Device> devices = new ArrayList<>();
        uses().stream().collect(groupingBy(Use::key, TreeMap::new, toList())).forEach((key, uses) -> {
            Map<String, List<Use>> hosts = uses.stream().collect(groupingBy(Use::host, TreeMap::new, toList()));
            boolean isUnique = hosts.size() == 1 && !key.equals(uses.getFirst().dev);
            hosts.forEach((host, here) -> addDisks(isUnique ? key : key + "@" + host, here, devices));
        });
        return devices;
    }

    /**
     * Adds the disk with an id on one host. Several names for it are paths to one disk, unless smartctl finds different
     * serial numbers: a USB enclosure may give its own id to all its disks.
     */
    private void addDisks(String id, List<Use> uses, List<Device> devices) {
        long serials = uses.stream()
                .flatMap(use -> Optional.ofNullable(reports.of(use.osd, use.key())).stream())
                .map(sample -> sample.report().serial())
                .filter(serial -> !serial.isEmpty())
                .distinct()
                .count();
        if (serials <= 1) {
            devices.add(device(id, uses));
        } else {
            uses.stream()
                    .collect(groupingBy(Use::dev, TreeMap::new, toList()))
                    .forEach((dev, same) -> devices.add(device(id + ":" + dev, same)));
        }
    }

    private List<Use> uses() {
        List<Use> uses = new ArrayList<>();
        for (int osd : OsdIdParser.existing(cluster.osdMap())) {
            Map<String, String> metadata = cluster.metadata().ofOsd(osd);
            for (String dev : metadata.getOrDefault("devices", "").split(",", -1)) {
                if (!dev.isEmpty() && !cluster.osdMap().osd(osd).has(OsdState.DESTROYED)) {
                    uses.add(new Use(osd, CommandInvocation.shown(dev), metadata));
                }
            }
        }
        return uses;
    }

    private Device device(String id, List<Use> uses) {
        SortedMap<String, String> paths = new TreeMap<>();
        SortedSet<Integer> osds = new TreeSet<>();
        for (Use use : uses) {
            paths.put(use.dev, use.value("device_paths"));
            osds.add(use.osd);
        }
        Use first = uses.getFirst();
        Optional<SmartReports.Sample> latest = uses.stream()
                .flatMap(use -> Optional.ofNullable(reports.of(use.osd, use.key())).stream())
                .max(Comparator.comparing(
                        sample -> Objects.requireNonNullElse(sample.report().time(), Instant.MIN)));
        SmartReport smart =
                latest.map(sample -> aged(sample.report())).orElseGet(() -> SmartReport.unknown(whyNoReport(first)));
        String size = first.value("device_sizes");
        return new Device(
                id,
                first.host(),
                paths,
                osds,
                smart.model().isEmpty() ? first.value("device_models").replace('_', ' ') : smart.model(),
                smart.serial().isEmpty() ? first.value("device_serials") : smart.serial(),
                size.matches("\\d{1,18}") ? Long.parseLong(size) : 0,
                smart,
                latest.map(SmartReports.Sample::json).orElse(""));
    }

    private SmartReport aged(SmartReport report) {
        Instant time = report.time();
        if (report.health() != SmartReport.Health.GOOD
                || time == null
                || time.plus(OUTDATED).isAfter(clock.now())) {
            return report;
        }
        String reason = "there has been no SMART data since " + time;
        return new SmartReport(
                SmartReport.Health.UNKNOWN, reason, report.model(), report.serial(), report.wear(), time);
    }

    private String whyNoReport(Use use) {
        if (!SmartReport.isSupported(use.dev)) {
            return SmartReport.VIRTUAL;
        }
        return "osd." + use.osd + (cluster.osdMap().isUp(use.osd) ? " has not reported SMART data" : " is down");
    }
}
