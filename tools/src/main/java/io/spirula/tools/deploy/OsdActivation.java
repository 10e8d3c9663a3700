package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.spirula.common.types.Uuid;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The command {@code spirula activate}, which starts the OSDs whose disks a host has, after a reinstallation or a move.
 * A disk belongs to this cluster if the OSD map has its uuid. Nothing is written to any other disk.
 *
 * @param name the host's name
 * @param paths the disks and directories to use; empty to search the host
 */
record OsdActivation(Deployment deployment, String name, List<String> paths) {
    private static final String ENCRYPTED = "luks-";

    /** A line of {@code find-osds.sh}. */
    private record Found(String kind, String uuid, String path) {
        boolean hasData() {
            return !kind.endsWith("db");
        }
    }

    /**
     * Starts all OSDs that can be started.
     *
     * @throws DeployException at the end, with a line for each that could not
     */
    void run() {
        if (!deployment.inventory().containsKey(name) && deployment.isServer(name)) {
            throw new DeployException(name + " runs 'spirula server', which recognizes its disks by itself: mount them,"
                    + " and restart it with their directories. See 'Replacing a machine' in docs/operate/server.md");
        }
        Host host = deployment.member(name);
        List<Found> found = search(host);
        Map<String, JsonNode> osds = new HashMap<>();
        deployment.osdEntries().forEach(osd -> osds.put(osd.path("uuid").asText(), osd));
        List<Found> own = select(found, osds);
        List<Found> stopped = own.stream()
                .filter(disk -> !isRunning(disk, osds.getOrDefault(disk.uuid, MissingNode.getInstance())))
                .toList();
        if (stopped.stream().anyMatch(disk -> disk.kind.startsWith(ENCRYPTED)) && unlockDatabases(host, found)) {
            found = search(host);
        }
        int epoch = deployment.osdMapEpoch();
        List<String> failures = new ArrayList<>();
        List<String> started = new ArrayList<>();
        for (Found disk : stopped) {
            String id = osds.getOrDefault(disk.uuid, MissingNode.getInstance())
                    .path("osd")
                    .asText();
            try {
                start(host, id, disk, databaseOf(disk, found));
                started.add(id);
            } catch (DeployException e) { // One bad disk must not keep the others down.
                failures.add(e.getMessage());
            }
        }
        deployment.awaitStart(started, epoch);
        if (paths.isEmpty()) {
            reportAbsent(own, osds);
        }
        if (!failures.isEmpty()) {
            throw new DeployException(String.join("\n", failures));
        }
    }

    private List<Found> search(Host host) {
        return deployment
                .run(host, name, "look for the disks of OSDs", HostScript.FIND_OSDS.with(paths.toArray(String[]::new)))
                .lines()
                .map(line -> line.split(" ", 3))
                .filter(words -> words.length == 3 && words[1].matches("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"))
                .map(words -> new Found(words[0], words[1], words[2]))
                .distinct()
                .toList();
    }

    /** Returns the data disks of this cluster. Refuses what the operator has named and must not be started. */
    private List<Found> select(List<Found> found, Map<String, JsonNode> osds) {
        for (String path : paths) {
            if (found.stream().noneMatch(one -> Path.of(one.path).startsWith(path))) {
                throw new DeployException(path + " has no OSD: 'spirula add-osd' creates one on an empty disk");
            }
        }
        Map<String, Found> own = new LinkedHashMap<>();
        for (Found disk : found.stream().filter(Found::hasData).toList()) {
            if (!osds.containsKey(disk.uuid)) {
                String problem = disk.path + " has the data of a removed OSD, or of another cluster";
                if (!paths.isEmpty()) {
                    throw new DeployException(problem + ", so nothing was changed");
                }
                deployment.out().println(name + ": " + problem + ", and is left alone");
                continue;
            }
            Found twin = own.put(disk.uuid, disk);
            if (twin != null) {
                throw new DeployException(twin.path + " and " + disk.path + " have the same OSD, so nothing was"
                        + " changed: name the disks to use. An old copy of an OSD must never be started");
            }
        }
        return List.copyOf(own.values());
    }

    private boolean isRunning(Found disk, JsonNode osd) {
        String id = osd.path("osd").asText();
        if (!Deployment.isUp(osd)) {
            return false;
        }
        if (!deployment.osdsOf(name).contains(id)) {
            throw new DeployException(disk.path + " has osd." + id + ", which is up on another host, so nothing was"
                    + " changed. If you have just moved the disk, wait until the OSD is marked down");
        }
        // The map keeps the last OSDs up for minutes, because no peer reports them.
        boolean runs = deployment.host(name).run(HostScript.PROBE_OSD.with(id)).isOk();
        if (runs) {
            deployment.out().println(name + ": " + disk.path + " is osd." + id + ", which runs");
        }
        return runs;
    }

    /** Unlocks the disks of databases whose keys this cluster has. Returns whether there are any. */
    private boolean unlockDatabases(Host host, List<Found> found) {
        List<Found> volumes = found.stream()
                .filter(one -> one.kind.equals(ENCRYPTED + "db"))
                .filter(one -> EncryptedDisks.storedKey(deployment, Uuid.parse(one.uuid))
                        .isPresent())
                .toList();
        volumes.forEach(volume -> unlock(host, volume));
        return !volumes.isEmpty();
    }

    private String unlock(Host host, Found disk) {
        return new EncryptedDisks(deployment, host, name)
                .unlock(disk.path, disk.kind.substring(ENCRYPTED.length()), Uuid.parse(disk.uuid));
    }

    private static @Nullable String databaseOf(Found disk, List<Found> found) {
        return found.stream()
                .filter(one -> one.kind.equals("db") && one.uuid.equals(disk.uuid))
                .map(Found::path)
                .findFirst()
                .orElse(null);
    }

    private void start(Host host, String id, Found disk, @Nullable String database) {
        boolean isEncrypted = disk.kind.startsWith(ENCRYPTED);
        boolean isRaw = disk.kind.endsWith("block");
        String data = isEncrypted ? unlock(host, disk) : disk.path;
        if (isEncrypted && deployment.isDryRun()) { // The contents of locked disks are unknown.
            deployment.step(name, "start osd." + id);
            return;
        }
        if (isRaw && database == null) {
            throw new DeployException("the database of osd." + id + " on " + disk.path + " is on no disk of " + name
                    + ": move the disk of its --block.db there too, or name its directory");
        }
        OsdLayout layout = new OsdLayout(data, isRaw, database);
        deployment.run(host, name, "attach " + disk.path, layout.prepareScript());
        disableOnFormerHost(id);
        deployment.run(host, name, "start osd." + id, layout.startScript(id, disk.uuid, ""));
    }

    /** Keeps the unit on the host that had the disk from failing at each boot. */
    private void disableOnFormerHost(String id) {
        deployment.osds().forEach((former, ids) -> {
            Host host = ids.contains(id) && !former.equals(name) ? deployment.reachable(former) : null;
            if (host != null) {
                deployment.run(host, former, "disable osd." + id, HostScript.STOP_OSD.with(id));
            }
        });
    }

    private void reportAbsent(List<Found> own, Map<String, JsonNode> osds) {
        List<String> expected = deployment.osdsOf(name);
        String absent = osds.entrySet().stream()
                .filter(osd -> own.stream().noneMatch(disk -> disk.uuid.equals(osd.getKey())))
                .filter(osd -> !Deployment.isUp(osd.getValue()))
                .map(osd -> osd.getValue().path("osd").asText())
                .filter(expected::contains)
                .sorted()
                .map(id -> "osd." + id)
                .collect(Collectors.joining(", "));
        if (!absent.isEmpty()) {
            deployment
                    .out()
                    .println("warning: " + name + " has no disk of " + absent
                            + ": name the directory if it is not near the top of /srv or /mnt,"
                            + " or see 'spirula replace-osd'");
        } else if (own.isEmpty()) {
            deployment.out().println(name + ": no disk has an OSD of this cluster");
        }
    }
}
