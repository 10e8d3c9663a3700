package io.spirula.tools.deploy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.device.SmartReport;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.format.TextTable;
import io.spirula.common.json.Jackson;
import io.spirula.host.plan.KnownDisk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * Lists the disks of hosts, with their health and their use. A host with separate daemons is asked over ssh, so that
 * its free disks appear. Of a server, and of a host that does not answer, the cluster knows the disks of the OSDs.
 */
final class DiskListing {
    /** The command {@code spirula devices}. */
    @Command(
            name = "devices",
            description = "List the hosts' disks: model, serial number, size, health, and their OSDs or 'free'.",
            footer = "spirula devices host2")
    static final class Subcommand implements Callable<Integer> {
        @ParentCommand
        private @Nullable Spirula parent;

        @Parameters(paramLabel = "HOST", arity = "0..1", description = "The host's name (default: all hosts).")
        @Nullable
        String host;

        @Mixin
        ClusterOptions options = new ClusterOptions();

        @Override
        public Integer call() {
            return Objects.requireNonNull(parent).on(options, deployment -> new DiskListing(deployment).print(host));
        }
    }

    private final Deployment deployment;
    private final TextTable table = new TextTable("HOST", "DEVICE", "SIZE", "MODEL", "SERIAL", "USE", "HEALTH");
    private final List<String> notes = new ArrayList<>();
    private final JsonNode known;
    private final Set<String> runningOsds;
    private final List<KnownDisk> serverDisks;
    private boolean allAnswer = true;

    DiskListing(Deployment deployment) {
        this.deployment = deployment;
        known = deployment.cluster().run("device ls");
        serverDisks = deployment.serverDisks();
        runningOsds = deployment
                .osdEntries()
                .filter(Deployment::isUp)
                .map(osd -> "osd." + osd.path("osd").asText())
                .collect(Collectors.toSet());
    }

    /** Prints the disks of a host, or with null of all hosts. Returns the exit code: 1 if a host does not answer. */
    int print(@Nullable String only) {
        Map<String, String> inventory = deployment.inventory();
        Set<String> hosts = new TreeSet<>(inventory.keySet());
        hosts.addAll(deployment.osds().keySet());
        serverDisks.forEach(disk -> hosts.add(disk.host()));
        if (only != null && !hosts.contains(only)) {
            throw new DeployException("the cluster has no host " + only + "; it has " + String.join(", ", hosts));
        }
        for (String name : only == null ? hosts : Set.of(only)) {
            addHost(name, inventory.containsKey(name));
        }
        deployment.out().print(table);
        notes.forEach(deployment.out()::println);
        return allAnswer ? 0 : 1;
    }

    private void addHost(String name, boolean hasSsh) {
        Set<String> osds = new TreeSet<>();
        deployment.osdsOf(name).forEach(id -> osds.add("osd." + id));
        serverDisks.stream().filter(disk -> disk.host().equals(name)).forEach(disk -> osds.add("osd." + disk.osd()));
        List<JsonNode> unlisted = new ArrayList<>(known.valueStream()
                .filter(device -> daemons(device).stream().anyMatch(osds::contains))
                .toList());
        unlisted.forEach(device -> daemons(device).forEach(osds::remove));
        boolean answers = hasSsh && addPresentDisks(name, unlisted);
        if (!answers) {
            allAnswer &= !hasSsh;
            notes.add(name + (hasSsh ? " does not answer" : " is not reached by ssh")
                    + ", so only the disks of its OSDs are listed.");
        }
        for (JsonNode device : unlisted) {
            row(
                    name,
                    String.join(",", device.findValuesAsText("dev")),
                    size(device),
                    device.path("model").asText(),
                    device.path("serial").asText(),
                    String.join(" ", daemons(device)),
                    answers ? "missing: the host no longer has this disk" : condition(device));
        }
        if (!osds.isEmpty()) {
            notes.add(name + ": the cluster does not know the disks of " + String.join(", ", osds) + ".");
        }
    }

    /**
     * Adds the disks that a host shows, and removes them from {@code unlisted}. Returns false if it does not answer.
     */
    private boolean addPresentDisks(String name, List<JsonNode> unlisted) {
        Host host = deployment.reachable(name);
        if (host == null) {
            return false;
        }
        Host.ScriptResult result = host.run(HostScript.LIST_DISKS.with(SmartReport.OPTIONS.toArray(String[]::new)));
        if (!result.isOk()) {
            notes.add(name + ": failed to list the disks: " + result.error());
            return false;
        }
        Map<String, SmartReport> reports = new HashMap<>();
        result.out()
                .lines()
                .skip(1)
                .map(line -> line.split(" ", 2))
                .forEach(words -> reports.put(words[0], SmartReport.parse(words[words.length - 1])));
        List<JsonNode> ofOsds = List.copyOf(unlisted);
        for (JsonNode disk : blockDevices(name, result.out())) {
            String dev = disk.path("kname").asText();
            SmartReport smart = reports.getOrDefault(
                    dev,
                    SmartReport.unknown(
                            SmartReport.isSupported(dev) ? SmartReport.NOT_INSTALLED : SmartReport.VIRTUAL));
            String serial = smart.serial().isEmpty() ? disk.path("serial").asText("") : smart.serial();
            List<JsonNode> same = ofOsds.stream()
                    .filter(device -> isSame(device, disk, serial))
                    .toList();
            unlisted.removeAll(same);
            if (!same.isEmpty() || isCandidate(disk)) {
                row(
                        name,
                        dev,
                        size(disk),
                        smart.model().isEmpty() ? disk.path("model").asText("") : smart.model(),
                        serial,
                        same.isEmpty() ? use(disk) : String.join(" ", daemons(same.getFirst())),
                        smart.condition());
            }
        }
        return true;
    }

    private static JsonNode blockDevices(String host, String output) {
        try {
            return Jackson.mapper()
                    .readTree(output.lines().findFirst().orElse(""))
                    .path("blockdevices");
        } catch (JsonProcessingException e) {
            throw new DeployException(host + ": lsblk printed no JSON");
        }
    }

    /** The name that an OSD has reported holds only while it runs: after a reboot, another disk may have that name. */
    private boolean isSame(JsonNode device, JsonNode disk, String serial) {
        boolean hasName =
                device.findValuesAsText("dev").contains(disk.path("kname").asText());
        if (daemons(device).stream().anyMatch(runningOsds::contains)) {
            return hasName;
        }
        String reported = device.path("serial").asText();
        return reported.isEmpty()
                ? hasName && !isBlank(disk)
                : reported.equals(serial.strip())
                        || reported.equals(disk.path("serial").asText());
    }

    /** Leaves out optical drives, empty slots, memory, and images that may be stored in this very cluster. */
    private static boolean isCandidate(JsonNode disk) {
        return disk.path("type").asText().matches("disk|loop")
                && disk.path("size").asLong() > 0
                && !disk.path("kname").asText().matches("(zram|ram|rbd|nbd|zd)\\d+")
                && !disk.path("fstype").asText().equals("squashfs");
    }

    private static boolean isBlank(JsonNode disk) {
        return Stream.of("children", "fstype", "pttype", "mountpoint").noneMatch(disk::hasNonNull);
    }

    private static String use(JsonNode disk) {
        if (isBlank(disk)) {
            return disk.path("ro").asBoolean() ? "read-only" : "free";
        }
        return disk.findValues("mountpoint").stream()
                .filter(JsonNode::isTextual)
                .map(JsonNode::asText)
                .sorted()
                .findFirst()
                .map(path -> "mounted on " + path)
                .orElse("has " + disk.path("fstype").asText("partitions"));
    }

    private static List<String> daemons(JsonNode device) {
        return Deployment.texts(device.path("daemons"));
    }

    private static String size(JsonNode device) {
        long bytes = device.path("size").asLong();
        return bytes > 0 ? NumberFormats.bytes(bytes) : "";
    }

    private static String condition(JsonNode device) {
        String reason = device.path("reason").asText();
        return device.path("health").asText() + (reason.isEmpty() ? "" : ": " + reason);
    }

    private void row(String... cells) {
        table.row(Stream.of(cells)
                .map(cell -> cell.isBlank() ? "-" : CommandInvocation.shown(cell.strip()))
                .toList());
    }
}
