package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.Methods.change;
import static io.spirula.osd.cls.Methods.query;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.osd.cls.ClassContext;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.Omap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The cls_rbd methods for image metadata: key-value pairs that users attach to an image, such as configuration
 * overrides.
 */
final class MetadataMethods {
    private static final String PREFIX = "metadata_";
    /** The number of entries in a list if the client asks for 0. */
    private static final long DEFAULT_MAX = 64;

    private MetadataMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                query("metadata_list", MetadataMethods::list),
                change("metadata_set", MetadataMethods::set),
                change("metadata_remove", (object, in) -> Omap.remove(object, Omap.key(PREFIX, in.name()))),
                query(
                        "metadata_get",
                        (object, in, out) -> out.bytes(Omap.getRaw(object, Omap.key(PREFIX, in.bytes())))));
    }

    private static void list(ClassContext object, Decoder in, Encoder out) {
        Omap.Listing asked = Omap.Listing.decode(in);
        Omap.Listing listing = new Omap.Listing(asked.after(), asked.max() == 0 ? DEFAULT_MAX : asked.max());
        Omap.encode(listing.read(object, PREFIX), Omap.STRING, out);
    }

    private static void set(ClassContext object, Decoder in) {
        SortedMap<Bytes, Bytes> values = new TreeMap<>();
        in.map(Decoder::name, Decoder::bytes).forEach((key, value) -> values.put(Omap.key(PREFIX, key), value));
        object.setOmap(values);
    }
}
