package io.spirula.host;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.device.SmartReport;
import io.spirula.common.json.Jackson;
import io.spirula.mgr.plan.HostReport;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the block devices from the helper's answer to {@code examine}. */
final class DeviceListing {
    private static final int DEVICES_MAX = 256;

    private DeviceListing() {}

    /** @param facts lines such as {@code devices JSON_OF_LSBLK} and {@code smart sdb JSON_OF_SMARTCTL} */
    static List<HostReport.Device> parse(List<String> facts) {
        Map<String, SmartReport> reports = facts.stream()
                .map(line -> line.split(" ", 3))
                .filter(words -> words[0].equals("smart") && words.length == 3)
                .collect(
                        Collectors.toMap(words -> words[1], words -> SmartReport.parse(words[2]), (first, _) -> first));
        return facts.stream()
                .filter(line -> line.startsWith("devices "))
                .flatMap(line -> Jackson.treeOrMissing(line.substring("devices ".length()))
                        .path("blockdevices")
                        .valueStream())
                .limit(DEVICES_MAX)
                .map(disk -> describe(disk, reports))
                .toList();
    }

    private static HostReport.Device describe(JsonNode disk, Map<String, SmartReport> reports) {
        String name = disk.path("kname").asText();
        SmartReport smart = reports.getOrDefault(
                name,
                SmartReport.unknown(SmartReport.isSupported(name) ? SmartReport.NOT_INSTALLED : SmartReport.VIRTUAL));
        return new HostReport.Device(
                name,
                disk.path("size").asLong(),
                smart.model().isEmpty() ? disk.path("model").asText("") : smart.model(),
                smart.serial().isEmpty() ? disk.path("serial").asText("") : smart.serial(),
                disk.path("rota").asBoolean(),
                use(disk),
                smart.condition(),
                disk.path("type").asText().matches("disk|loop")
                        && disk.path("size").asLong() > 0
                        && !name.matches("(zram|ram|rbd|nbd|zd)\\d+")
                        && !disk.path("fstype").asText().equals("squashfs"));
    }

    private static String use(JsonNode disk) {
        if (Stream.of("children", "fstype", "pttype", "mountpoint").noneMatch(disk::hasNonNull)) {
            return disk.path("ro").asBoolean() ? "read-only" : HostReport.Device.FREE;
        }
        return disk.findValues("mountpoint").stream()
                .filter(JsonNode::isTextual)
                .map(JsonNode::asText)
                .sorted()
                .findFirst()
                .map(path -> "mounted on " + path)
                .orElse("has " + disk.path("fstype").asText("partitions"));
    }
}
