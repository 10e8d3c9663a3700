package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The commands that add and replace OSDs. The uuid on the disk tells which OSD it belongs to. */
record OsdCommands(Site site) {
    private static final Duration START = Duration.ofMinutes(2);

    /** Adds an OSD on a disk or in a folder, or completes an interrupted run. */
    void add(String name, OsdLayout layout) {
        Host host = site.host(name);
        String uuid = prepare(host, name, layout);
        JsonNode owner = owner(uuid);
        if (owner != null && Site.isUp(owner)) {
            site.out()
                    .println(name + ": " + layout.data() + " is osd."
                            + owner.path("osd").asText() + " already");
        } else {
            start(host, name, layout, uuid, Map.of("uuid", uuid));
        }
    }

    /** Prepares a disk or folder, and returns its uuid. Throws DeployException if it has other data. */
    private String prepare(Host host, String name, OsdLayout layout) {
        String path = layout.data();
        String[] lines = site.run(host, name, "prepare " + path, OsdScripts.prepare(layout))
                .split("\n");
        if (lines.length > 1 && owner(lines[0]) == null) {
            throw new DeployException(path + " has the data of a removed OSD, or of another cluster. If nobody needs"
                    + " it, empty the folder, or unmount the disk and run 'wipefs --all " + path + "'");
        }
        return lines[0];
    }

    private @Nullable JsonNode owner(String uuid) {
        return site.osdEntries()
                .filter(o -> o.path("uuid").asText().equals(uuid))
                .findFirst()
                .orElse(null);
    }

    /**
     * Gives an OSD a new disk or folder, on the same host. The OSD keeps its id and its place in the CRUSH map, so only
     * its own data moves.
     */
    void replace(String id, OsdLayout layout) {
        JsonNode entry = entry(id);
        String name = hostOf(id);
        Host host = site.host(name);
        String uuid = prepare(host, name, layout);
        JsonNode owner = owner(uuid);
        if (owner != null && !owner.path("osd").asText().equals(id)) {
            throw new DeployException(layout.data() + " has the data of osd."
                    + owner.path("osd").asText() + ": give an empty disk or folder");
        }
        if (!entry.path("uuid").asText().equals(uuid)
                && !Site.texts(entry.path("state")).contains("destroyed")) {
            // Fails if the data is not available without this OSD. The old disk is not used again.
            site.cluster().run("osd ok-to-stop", Map.of("ids", List.of(id)));
            site.run(host, name, "stop osd." + id, Scripts.stop("ceph-osd@" + id));
            site.retry("osd." + id + " is destroyed", START, () -> {
                site.cluster().run("osd down", Map.of("ids", List.of(id)));
                site.cluster()
                        .run(
                                "osd destroy",
                                Map.of("id", Integer.parseInt(id), "force", true, "yes_i_really_mean_it", true));
            });
        }
        start(host, name, layout, uuid, Map.of("uuid", uuid, "id", Integer.parseInt(id)));
    }

    private void start(Host host, String name, OsdLayout layout, String uuid, Map<String, Object> osd) {
        JsonNode created = site.cluster().run("osd new", new TreeMap<>(osd));
        String id = created.path("osdid").asText();
        List<String> caps = List.of("mon", "allow profile osd", "mgr", "allow profile osd", "osd", "allow *");
        String keyring = site.cluster()
                .run("auth get-or-create", Map.of("entity", "osd." + id, "caps", caps, "format", "plain"))
                .asText();
        site.run(host, name, "start osd." + id, OsdScripts.start(id, uuid, layout, keyring));
        site.await("osd." + id + " is up", START, () -> Site.isUp(entry(id)) ? null : "it is down");
    }

    private JsonNode entry(String id) {
        return site.osdEntries()
                .filter(o -> o.path("osd").asText().equals(id))
                .findFirst()
                .orElseThrow(() -> new DeployException("the cluster has no osd." + id + ": see 'ceph osd tree'"));
    }

    private String hostOf(String id) {
        return site.osds().entrySet().stream()
                .filter(host -> host.getValue().contains(id))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow(() -> new DeployException(
                        "osd." + id + " is on no host of the CRUSH map: add it with 'spirula add-osd'"));
    }
}
