package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ClassMethodException;
import io.spirula.osd.cls.ClassMethodHelpers;
import io.spirula.osd.cls.OmapAccess;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The cls_rbd methods for the directory objects that map names to ids and back: {@code rbd_directory} for images, and
 * {@code rbd_group_directory} for groups. Beside the directory, each image has an object {@code rbd_id.NAME} with its
 * id.
 */
final class RbdDirectoryMethods {
    private static final String NAME = "name_";
    private static final String ID = "id_";
    private static final String STATE = "state";
    private static final int READY = 0;
    private static final int ADD_DISABLED = 1;

    private RbdDirectoryMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                query("get_id", RbdDirectoryMethods::getId),
                change("set_id", RbdDirectoryMethods::setId),
                query("dir_get_id", (object, in, out) -> lookUp(object, NAME, in, out)),
                query("dir_get_name", (object, in, out) -> lookUp(object, ID, in, out)),
                query("dir_list", RbdDirectoryMethods::list),
                change("dir_add_image", RbdDirectoryMethods::add),
                change("dir_remove_image", (object, in) -> remove(object, in.name(), in.name())),
                change("dir_rename_image", RbdDirectoryMethods::rename),
                query("dir_state_assert", RbdDirectoryMethods::assertState),
                change("dir_state_set", RbdDirectoryMethods::setState),
                query("group_dir_list", RbdDirectoryMethods::list),
                change("group_dir_add", RbdDirectoryMethods::add),
                change("group_dir_remove", (object, in) -> remove(object, in.name(), in.name())),
                change("group_dir_rename", RbdDirectoryMethods::rename));
    }

    /** Returns whether an id has ASCII letters and digits only, and at least one. */
    static boolean isValidId(Bytes id) {
        return id.utf8().matches("[0-9A-Za-z]+");
    }

    private static void getId(ClassMethodContext object, Decoder in, Encoder out) {
        Bytes stored = object.read(0, 0);
        require(!stored.isEmpty(), Errno.ENOENT);
        out.bytes(ClassMethodContext.stored(OmapAccess.STRING, stored));
    }

    private static void setId(ClassMethodContext object, Decoder in) {
        ClassMethodHelpers.requireExistence(object);
        Bytes id = in.name();
        require(isValidId(id), Errno.EINVAL);
        require(object.size() == 0, Errno.EEXIST);
        object.write(0, OmapAccess.STRING.toBytes(id));
    }

    private static void lookUp(ClassMethodContext object, String prefix, Decoder in, Encoder out) {
        out.bytes(OmapAccess.get(object, OmapAccess.key(prefix, in.bytes()), OmapAccess.STRING));
    }

    private static void list(ClassMethodContext object, Decoder in, Encoder out) {
        OmapAccess.encode(
                OmapAccess.ListRequest.decode(in).read(object, NAME, OmapAccess.STRING), OmapAccess.STRING, out);
    }

    private static void add(ClassMethodContext object, Decoder in) {
        object.create();
        add(object, in.name(), in.name(), true);
    }

    private static void add(ClassMethodContext object, Bytes name, Bytes id, boolean newId) {
        require(!name.isEmpty() && isValidId(id), Errno.EINVAL);
        require(OmapAccess.raw(object, OmapAccess.key(NAME, name)) == null, Errno.EEXIST);
        require(!newId || OmapAccess.raw(object, OmapAccess.key(ID, id)) == null, Errno.EBADF);
        SortedMap<Bytes, Bytes> entries = new TreeMap<>();
        entries.put(OmapAccess.key(NAME, name), OmapAccess.STRING.toBytes(id));
        entries.put(OmapAccess.key(ID, id), OmapAccess.STRING.toBytes(name));
        object.setOmap(entries);
    }

    private static void remove(ClassMethodContext object, Bytes name, Bytes id) {
        Bytes storedId = OmapAccess.get(object, OmapAccess.key(NAME, name), OmapAccess.STRING);
        Bytes storedName = OmapAccess.get(object, OmapAccess.key(ID, id), OmapAccess.STRING);
        require(storedId.equals(id) && storedName.equals(name), Errno.ESTALE); // Another client has renamed the image.
        object.removeOmap(List.of(OmapAccess.key(NAME, name), OmapAccess.key(ID, id)));
    }

    private static void rename(ClassMethodContext object, Decoder in) {
        Bytes from = in.name();
        Bytes to = in.name();
        Bytes id = in.name();
        remove(object, from, id);
        add(object, to, id, false);
    }

    private static void assertState(ClassMethodContext object, Decoder in, Encoder out) {
        int expected = in.u8();
        require(OmapAccess.get(object, STATE, OmapAccess.U8) == expected, Errno.ENOENT);
    }

    /**
     * Implements {@code dir_state_set}: allows or forbids adding images to an rbd directory. Forbidding, which precedes
     * a namespace's removal, fails with EBUSY unless the directory is empty.
     */
    private static void setState(ClassMethodContext object, Decoder in) {
        int state = in.u8();
        switch (state) {
            case READY -> {}
            case ADD_DISABLED -> {
                ClassMethodHelpers.requireExistence(object);
                require(OmapAccess.pairs(object, NAME).findAny().isEmpty(), Errno.EBUSY);
            }
            default -> throw new ClassMethodException(Errno.EINVAL);
        }
        OmapAccess.put(object, STATE, OmapAccess.U8, state);
    }
}
