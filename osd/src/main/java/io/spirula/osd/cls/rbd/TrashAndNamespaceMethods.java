package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.rbd.TrashEntry;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.OmapAccess;
import java.util.List;

/** The cls_rbd methods for a pool's trash and for its list of namespaces. */
final class TrashAndNamespaceMethods {
    private static final String IMAGE = "id_";
    private static final String NAMESPACE = "name_";

    private TrashAndNamespaceMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                change("trash_add", TrashAndNamespaceMethods::add),
                change("trash_remove", (object, in) -> removeExisting(object, OmapAccess.key(IMAGE, in.name()))),
                query("trash_list", TrashAndNamespaceMethods::list),
                query(
                        "trash_get",
                        (object, in, out) -> out.raw(OmapAccess.getRaw(object, OmapAccess.key(IMAGE, in.bytes())))),
                change("trash_state_set", TrashAndNamespaceMethods::setState),
                change("namespace_add", TrashAndNamespaceMethods::addNamespace),
                change(
                        "namespace_remove",
                        (object, in) -> removeExisting(object, OmapAccess.key(NAMESPACE, in.name()))),
                query("namespace_list", TrashAndNamespaceMethods::listNamespaces));
    }

    private static void add(ClassMethodContext object, Decoder in) {
        object.create();
        Bytes id = in.name();
        TrashEntry image = in.get(TrashEntry.CODEC);
        require(RbdDirectoryMethods.isValidId(id), Errno.EINVAL);
        require(OmapAccess.find(object, OmapAccess.key(IMAGE, id), TrashEntry.CODEC) == null, Errno.EEXIST);
        OmapAccess.put(object, OmapAccess.key(IMAGE, id), TrashEntry.CODEC, image);
    }

    private static void removeExisting(ClassMethodContext object, Bytes key) {
        require(OmapAccess.raw(object, key) != null, Errno.ENOENT);
        OmapAccess.remove(object, key);
    }

    private static void list(ClassMethodContext object, Decoder in, Encoder out) {
        OmapAccess.encode(
                OmapAccess.ListRequest.decode(in).read(object, IMAGE, TrashEntry.CODEC), TrashEntry.CODEC, out);
    }

    /**
     * Sets a trashed image's state by compare-and-set. Fails with ESTALE if the current state is neither the expected
     * nor the new one.
     */
    private static void setState(ClassMethodContext object, Decoder in) {
        Bytes key = OmapAccess.key(IMAGE, in.name());
        int state = in.u8();
        int expected = in.u8();
        TrashEntry old = OmapAccess.get(object, key, TrashEntry.CODEC);
        if (old.state() == expected) {
            TrashEntry changed = new TrashEntry(old.source(), old.name(), old.deleted(), old.keptUntil(), state);
            OmapAccess.put(object, key, TrashEntry.CODEC, changed);
        } else {
            require(old.state() == state, Errno.ESTALE);
        }
    }

    private static void addNamespace(ClassMethodContext object, Decoder in) {
        Bytes key = OmapAccess.key(NAMESPACE, in.name());
        require(OmapAccess.raw(object, key) == null, Errno.EEXIST);
        OmapAccess.putRaw(object, key, Bytes.EMPTY);
    }

    private static void listNamespaces(ClassMethodContext object, Decoder in, Encoder out) {
        out.list(OmapAccess.ListRequest.decode(in).read(object, NAMESPACE).keySet(), (name, o) -> o.bytes(name));
    }
}
