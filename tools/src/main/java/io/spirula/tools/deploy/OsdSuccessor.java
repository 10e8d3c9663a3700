package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;

/**
 * The cluster's note of the disk that replaces a working OSD, by which a repeated command recognizes its work.
 *
 * @param id the id of the old OSD
 */
record OsdSuccessor(Deployment deployment, String id) {
    /** The config-key entries with the uuid and the path of each OSD's last successor, for a repeated command. */
    private static final String SUCCESSORS = "spirula/successor/";

    /** Returns the successor's uuid, the uuid of the old disk, and the successor's path, or nothing. */
    List<String> note() {
        String note = deployment.values(SUCCESSORS).get(id);
        return note == null ? List.of() : List.of(note.split(" ", 3));
    }

    /**
     * Removes the OSD in favor of one that a server has started on the new disk. Leaves an OSD alone that has got the
     * id after an earlier run.
     */
    void handOverTo(String uuid, String path) {
        JsonNode entry = deployment.osdEntry(id).orElse(null);
        if (entry != null && !is(uuid, entry)) {
            if (note().indexOf(uuid) == 0) {
                deployment.out().println(path + " has replaced the former osd." + id + " already");
                return;
            }
            record(uuid, entry, path);
        }
        new OsdRemoval(deployment).remove(id);
    }

    void record(String uuid, JsonNode entry, String path) {
        if (!deployment.isDryRun()) {
            String note = String.join(" ", uuid, entry.path("uuid").asText(), path);
            deployment.cluster().run("config-key set", Map.of("key", SUCCESSORS + id, "val", note));
        }
    }

    /** Returns whether an earlier run was for this disk and this OSD. A later OSD may have got the same id. */
    boolean is(String uuid, JsonNode entry) {
        List<String> note = note();
        return note.size() == 3
                && note.getFirst().equals(uuid)
                && (note.get(1).equals(entry.path("uuid").asText())
                        || Deployment.texts(entry.path("state")).contains("destroyed"));
    }
}
