package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ClassMethodException;
import io.spirula.osd.cls.OmapAccess;
import java.util.List;

/**
 * The cls_rbd methods for an image's live {@link MigrationSpec}. A migrating image is marked so that older clients
 * refuse to open it: by a feature bit, or by a different magic text in a format 1 header.
 */
final class MigrationMethods {
    private static final String KEY = "migration";
    private static final String OLD_HEADER_TEXT = "<<< Migrating RBD Image      >>>\n";

    private MigrationMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                change("migration_set", MigrationMethods::start),
                change("migration_set_state", MigrationMethods::setState),
                query("migration_get", (object, in, out) -> out.put(MigrationSpec.CODEC, read(object))),
                change("migration_remove", MigrationMethods::end));
    }

    private static void start(ClassMethodContext object, Decoder in) {
        MigrationSpec migration = in.get(MigrationSpec.CODEC);
        require(OmapAccess.raw(object, Bytes.of(KEY)) == null, Errno.EEXIST);
        Long features = ImageFeatures.find(object);
        if (features == null) {
            require(!isOldHeaderMarked(object), Errno.EEXIST);
            require(migration.role() == MigrationSpec.SOURCE, Errno.EINVAL);
            object.write(0, Bytes.of(OLD_HEADER_TEXT));
        } else if ((features & FeatureBits.MIGRATING) == 0) {
            ImageFeatures.store(object, features | FeatureBits.MIGRATING);
        } else {
            require(migration.role() == MigrationSpec.DESTINATION, Errno.EEXIST);
        }
        OmapAccess.put(object, KEY, MigrationSpec.CODEC, migration);
    }

    /**
     * Returns whether a format 1 header starts with the magic text of a migrating image.
     *
     * @throws ClassMethodException with ENXIO if the object is not such a header
     */
    private static boolean isOldHeaderMarked(ClassMethodContext object) {
        String text = object.read(0, OLD_HEADER_TEXT.length() + 1).utf8();
        return switch (text) {
            case Format1Header.TEXT + "\0" -> false;
            case OLD_HEADER_TEXT + "\0" -> true;
            default -> throw new ClassMethodException(Errno.ENXIO);
        };
    }

    private static MigrationSpec read(ClassMethodContext object) {
        Long features = ImageFeatures.find(object);
        boolean marked = features == null ? isOldHeaderMarked(object) : (features & FeatureBits.MIGRATING) != 0;
        require(marked, Errno.EINVAL);
        return OmapAccess.get(object, KEY, MigrationSpec.CODEC);
    }

    private static void setState(ClassMethodContext object, Decoder in) {
        int state = in.u8();
        Bytes description = in.name();
        OmapAccess.put(object, KEY, MigrationSpec.CODEC, read(object).withState(state, description));
    }

    private static void end(ClassMethodContext object, Decoder in) {
        Long features = ImageFeatures.find(object);
        if (features == null) {
            require(isOldHeaderMarked(object), Errno.EINVAL);
            object.write(0, Bytes.of(Format1Header.TEXT));
        } else if ((features & FeatureBits.MIGRATING) != 0) {
            ImageFeatures.store(object, features & ~FeatureBits.MIGRATING);
        }
        OmapAccess.removeAny(object, KEY);
    }
}
