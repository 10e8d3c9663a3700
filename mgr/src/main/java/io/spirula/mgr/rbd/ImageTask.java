package io.spirula.mgr.rbd;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import io.spirula.rbd.internal.ImageSpec;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A background task for one rbd image, as stored in the object {@code rbd_task} of the image's pool and namespace.
 * Source of the format: pybind/mgr/rbd_support/task.py.
 *
 * @param sequence the task's position in the queue
 * @param spec has the image's id in place of its name if the image is in the trash
 */
public record ImageTask(long sequence, String id, Action action, ImageSpec spec, String imageId) {
    /** The work of a task. */
    public enum Action {
        REMOVE("remove"),
        TRASH_REMOVE("trash remove"),
        FLATTEN("flatten");

        private final String text;

        Action(String text) {
            this.text = text;
        }
    }

    /** Returns the key of the task in the omap. */
    public Bytes key() {
        return Bytes.of(String.format("%016X", sequence));
    }

    public Bytes encode() {
        return Bytes.of(line(json()));
    }

    /** Decodes a task from its omap value. Returns null if the value is malformed or its action is unknown. */
    public static @Nullable ImageTask decode(Bytes stored) {
        JsonNode json = Jackson.treeOrMissing(stored.utf8());
        JsonNode refs = json.path("refs");
        Action action = Stream.of(Action.values())
                .filter(known -> known.text.equals(refs.path("action").asText()))
                .findFirst()
                .orElse(null);
        String imageId = refs.path("image_id").asText();
        String image = action == Action.TRASH_REMOVE
                ? imageId
                : refs.path("image_name").asText();
        String id = json.path("id").asText();
        if (action == null || id.isEmpty() || imageId.isEmpty() || image.isEmpty()) {
            return null;
        }
        ImageSpec spec = new ImageSpec(
                refs.path("pool_name").asText(), refs.path("pool_namespace").asText(), image);
        return new ImageTask(json.path("sequence").asLong(), id, action, spec, imageId);
    }

    String message() {
        return switch (action) {
            case REMOVE -> "Removing image " + spec;
            case TRASH_REMOVE -> "Removing image " + spec + " from trash";
            case FLATTEN -> "Flattening image " + spec;
        };
    }

    /** Returns the task's JSON field {@code refs} (action, pool, namespace and image), in upstream Ceph's key order. */
    Map<String, String> refs() {
        Map<String, String> refs = new LinkedHashMap<>();
        refs.put("action", action.text);
        refs.put("pool_name", spec.pool());
        refs.put("pool_namespace", spec.namespace());
        if (action != Action.TRASH_REMOVE) {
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
