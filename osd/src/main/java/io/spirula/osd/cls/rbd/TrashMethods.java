package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethods.change;
import static io.spirula.osd.cls.ClassMethods.query;
import static io.spirula.osd.cls.ClassMethods.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassContext;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.OmapAccess;
import java.util.List;

/** The cls_rbd methods for a pool's trash and for its list of namespaces. */
final class TrashMethods {
    private static final String IMAGE = "id_";
    private static final String NAMESPACE = "name_";

    private TrashMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                change("trash_add", TrashMethods::add),
                change("trash_remove", (object, in) -> removeExisting(object, OmapAccess.key(IMAGE, in.name()))),
                query("trash_list", TrashMethods::list),
                query(
                        "trash_get",
                        (object, in, out) -> out.raw(OmapAccess.getRaw(object, OmapAccess.key(IMAGE, in.bytes())))),
                change("trash_state_set", TrashMethods::setState),
                change("namespace_add", TrashMethods::addNamespace),
                change(
                        "namespace_remove",
                        (object, in) -> removeExisting(object, OmapAccess.key(NAMESPACE, in.name()))),
                query("namespace_list", TrashMethods::listNamespaces));
    }

    private static void add(ClassContext object, Decoder in) {
        object.create();
        Bytes id = in.name();
        TrashedImage image = in.get(TrashedImage.CODEC);
        require(DirectoryMethods.isValidId(id), Errno.EINVAL);
        require(OmapAccess.find(object, OmapAccess.key(IMAGE, id), TrashedImage.CODEC) == null, Errno.EEXIST);
        OmapAccess.put(object, OmapAccess.key(IMAGE, id), TrashedImage.CODEC, image);
    }

    private static void removeExisting(ClassContext object, Bytes key) {
        require(OmapAccess.raw(object, key) != null, Errno.ENOENT);
        OmapAccess.remove(object, key);
    }

    private static void list(ClassContext object, Decoder in, Encoder out) {
        OmapAccess.encode(
                OmapAccess.ListRequest.decode(in).read(object, IMAGE, TrashedImage.CODEC), TrashedImage.CODEC, out);
    }

    /**
     * Sets a trashed image's state by compare-and-set. Fails with ESTALE if the current state is neither the expected
     * nor the new one.
     */
    private static void setState(ClassContext object, Decoder in) {
        Bytes key = OmapAccess.key(IMAGE, in.name());
        int state = in.u8();
        int expected = in.u8();
        TrashedImage old = OmapAccess.get(object, key, TrashedImage.CODEC);
        if (old.state() == expected) {
            TrashedImage changed = new TrashedImage(old.source(), old.name(), old.deleted(), old.kept(), state);
            OmapAccess.put(object, key, TrashedImage.CODEC, changed);
        } else {
            require(old.state() == state, Errno.ESTALE);
        }
    }

    private static void addNamespace(ClassContext object, Decoder in) {
        Bytes key = OmapAccess.key(NAMESPACE, in.name());
        require(OmapAccess.raw(object, key) == null, Errno.EEXIST);
        OmapAccess.putRaw(object, key, Bytes.EMPTY);
    }

    private static void listNamespaces(ClassContext object, Decoder in, Encoder out) {
        out.list(OmapAccess.ListRequest.decode(in).read(object, NAMESPACE).keySet(), (name, o) -> o.bytes(name));
    }
}
