package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.query;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.OmapAccess;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The cls_rbd methods for image metadata: key-value pairs that users attach to an image, such as configuration
 * overrides.
 */
final class ImageMetadataMethods {
    private static final String PREFIX = "metadata_";
    /** The number of entries in a list if the client asks for 0. */
    private static final long DEFAULT_MAX = 64;

    private ImageMetadataMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                query("metadata_list", ImageMetadataMethods::list),
                change("metadata_set", ImageMetadataMethods::set),
                change("metadata_remove", (object, in) -> OmapAccess.remove(object, OmapAccess.key(PREFIX, in.name()))),
                query(
                        "metadata_get",
                        (object, in, out) -> out.bytes(OmapAccess.getRaw(object, OmapAccess.key(PREFIX, in.bytes())))));
    }

    private static void list(ClassMethodContext object, Decoder in, Encoder out) {
        OmapAccess.ListRequest asked = OmapAccess.ListRequest.decode(in);
        OmapAccess.ListRequest listing =
                new OmapAccess.ListRequest(asked.after(), asked.max() == 0 ? DEFAULT_MAX : asked.max());
        OmapAccess.encode(listing.read(object, PREFIX), OmapAccess.STRING, out);
    }

    private static void set(ClassMethodContext object, Decoder in) {
        SortedMap<Bytes, Bytes> values = new TreeMap<>();
        in.map(Decoder::name, Decoder::bytes).forEach((key, value) -> values.put(OmapAccess.key(PREFIX, key), value));
        object.setOmap(values);
    }
}
