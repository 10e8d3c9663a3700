package io.spirula.mgr.rbd;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.command.Json;
import io.spirula.common.control.CommandOutputFormats;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A background task that removes one rbd image, as stored in the object {@code rbd_task} of the image's pool and
 * namespace. Source of the format: pybind/mgr/rbd_support/task.py.
 *
 * @param sequence the task's position in the queue
 * @param fromTrash whether the image is in the trash, where {@code spec} has its id in place of its name
 */
public record ImageRemovalTask(long sequence, String id, boolean fromTrash, ImageSpec spec, String imageId) {
    private static final String REMOVE = "remove";
    private static final String TRASH_REMOVE = "trash remove";

    /** Returns the key of the task in the omap. */
    public Bytes key() {
        return Bytes.of(String.format("%016X", sequence));
    }

    public Bytes encode() {
        return Bytes.of(line(json()));
    }

    /**
     * Decodes a task from its omap value. Returns null if the value is malformed or the task is not an image removal.
     */
    public static @Nullable ImageRemovalTask decode(Bytes stored) {
        JsonNode json;
        try {
            json = Jackson.mapper().readTree(stored.utf8());
        } catch (IOException e) {
            return null;
        }
        JsonNode refs = json.path("refs");
        String action = refs.path("action").asText();
        boolean fromTrash = action.equals(TRASH_REMOVE);
        String imageId = refs.path("image_id").asText();
        String image = fromTrash ? imageId : refs.path("image_name").asText();
        String id = json.path("id").asText();
        if (!(fromTrash || action.equals(REMOVE)) || id.isEmpty() || imageId.isEmpty() || image.isEmpty()) {
            return null;
        }
        ImageSpec spec = new ImageSpec(
                refs.path("pool_name").asText(), refs.path("pool_namespace").asText(), image);
        return new ImageRemovalTask(json.path("sequence").asLong(), id, fromTrash, spec, imageId);
    }

    String message() {
        return "Removing image " + spec + (fromTrash ? " from trash" : "");
    }

    /** Returns the task's JSON field {@code refs} (action, pool, namespace and image), in upstream Ceph's key order. */
    Map<String, String> refs() {
        Map<String, String> refs = new LinkedHashMap<>();
        refs.put("action", fromTrash ? TRASH_REMOVE : REMOVE);
        refs.put("pool_name", spec.pool());
        refs.put("pool_namespace", spec.namespace());
        if (!fromTrash) {
            refs.put("image_name", spec.image());
        }
        refs.put("image_id", imageId);
        return refs;
    }

    Json json() {
        return Json.object()
                .put("sequence", sequence)
                .put("id", id)
                .put("message", message())
                .put("refs", CommandOutputFormats.object(refs()));
    }

    /** Returns JSON in one line with spaces, as Python prints it. */
    static String line(Json json) {
        return Json.render(json, "json-pretty").utf8().replaceAll(",\n *", ", ").replaceAll("\n *", "");
    }
}
