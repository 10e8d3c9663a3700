package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.Methods.change;
import static io.spirula.osd.cls.Methods.query;
import static io.spirula.osd.cls.Methods.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassContext;
import io.spirula.osd.cls.ClassException;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.Omap;
import java.util.List;

/**
 * The cls_rbd methods for an image's live {@link Migration}. A migrating image is marked so that older clients refuse
 * to open it: by a feature bit, or by a different magic text in a format 1 header.
 */
final class MigrationMethods {
    private static final String KEY = "migration";
    private static final String OLD_HEADER_TEXT = "<<< Migrating RBD Image      >>>\n";

    private MigrationMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                change("migration_set", MigrationMethods::start),
                change("migration_set_state", MigrationMethods::setState),
                query("migration_get", (object, in, out) -> out.put(Migration.CODEC, read(object))),
                change("migration_remove", MigrationMethods::end));
    }

    private static void start(ClassContext object, Decoder in) {
        Migration migration = in.get(Migration.CODEC);
        require(Omap.raw(object, Bytes.of(KEY)) == null, Errno.EEXIST);
        Long features = ImageFeatures.find(object);
        if (features == null) {
            require(!isOldHeaderMarked(object), Errno.EEXIST);
            require(migration.role() == Migration.SOURCE, Errno.EINVAL);
            object.write(0, Bytes.of(OLD_HEADER_TEXT));
        } else if ((features & ImageFeatures.MIGRATING) == 0) {
            ImageFeatures.store(object, features | ImageFeatures.MIGRATING);
        } else {
            require(migration.role() == Migration.DESTINATION, Errno.EEXIST);
        }
        Omap.put(object, KEY, Migration.CODEC, migration);
    }

    /**
     * Returns whether a format 1 header starts with the magic text of a migrating image. Throws ClassException with
     * ENXIO if the object is not such a header.
     */
    private static boolean isOldHeaderMarked(ClassContext object) {
        String text = object.read(0, OLD_HEADER_TEXT.length() + 1).utf8();
        return switch (text) {
            case OldHeader.TEXT + "\0" -> false;
            case OLD_HEADER_TEXT + "\0" -> true;
            default -> throw new ClassException(Errno.ENXIO);
        };
    }

    private static Migration read(ClassContext object) {
        Long features = ImageFeatures.find(object);
        boolean marked = features == null ? isOldHeaderMarked(object) : (features & ImageFeatures.MIGRATING) != 0;
        require(marked, Errno.EINVAL);
        return Omap.get(object, KEY, Migration.CODEC);
    }

    private static void setState(ClassContext object, Decoder in) {
        int state = in.u8();
        Bytes description = in.name();
        Omap.put(object, KEY, Migration.CODEC, read(object).withState(state, description));
    }

    private static void end(ClassContext object, Decoder in) {
        Long features = ImageFeatures.find(object);
        if (features == null) {
            require(isOldHeaderMarked(object), Errno.EINVAL);
            object.write(0, Bytes.of(OldHeader.TEXT));
        } else if ((features & ImageFeatures.MIGRATING) != 0) {
            ImageFeatures.store(object, features & ~ImageFeatures.MIGRATING);
        }
        Omap.removeAny(object, KEY);
    }
}
