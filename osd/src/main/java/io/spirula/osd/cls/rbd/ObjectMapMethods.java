package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.rbd.ObjectStates;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ClassMethodHelpers;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The cls_rbd methods for the objects {@code rbd_object_map.ID}, each with the {@link ObjectStates} of an image or a
 * snapshot.
 */
final class ObjectMapMethods {
    private static final long MOST_OBJECTS = 256_000_000;
    /** The number of bytes in a footer before the checksums of blocks: its length, the header's checksum, a count. */
    private static final int FOOTER_START = 12;

    private ObjectMapMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                query("object_map_load", (object, in, out) -> read(object).encode(out, false)),
                change("object_map_save", (object, in) -> store(object, in.get(ObjectStates.CODEC))),
                change("object_map_resize", ObjectMapMethods::resize),
                change("object_map_update", ObjectMapMethods::update),
                change("object_map_snap_add", ObjectMapMethods::addSnapshot),
                change("object_map_snap_remove", ObjectMapMethods::removeSnapshot));
    }

    /**
     * Reads the rbd object map from the object's data.
     *
     * @throws io.spirula.osd.cls.ClassMethodException with ENOENT if there is none
     * @throws io.spirula.common.encoding.MalformedInput if it is damaged
     */
    private static ObjectStates read(ClassMethodContext object) {
        require(object.exists() && object.size() != 0, Errno.ENOENT);
        return ObjectStates.CODEC.fromBytes(object.read(0, 0));
    }

    private static void store(ClassMethodContext object, ObjectStates map) {
        object.writeFull(ObjectStates.CODEC.toBytes(map));
    }

    /** Resizes an object map. Fails with ESTALE if objects beyond the new end still exist. */
    private static void resize(ClassMethodContext object, Decoder in) {
        long count = in.u64();
        int state = in.u8();
        require(Long.compareUnsigned(count, MOST_OBJECTS) <= 0, Errno.EINVAL);
        ObjectStates map = object.exists() && object.size() != 0 ? read(object) : ObjectStates.empty();
        require(count >= map.size() || !map.replace(count, map.size(), any -> state), Errno.ESTALE);
        object.reserve(Math.max(0, ObjectStates.bytes(count) - ObjectStates.bytes(map.size())));
        map.resize(count, state);
        store(object, map);
    }

    /**
     * Sets the state of a range of objects in the object map. Reads and writes only the affected blocks and their CRCs.
     */
    private static void update(ClassMethodContext object, Decoder in) {
        long from = in.u64();
        long to = in.u64();
        int state = in.u8();
        Integer expected = in.bool() ? in.u8() : null;
        ClassMethodHelpers.requireExistence(object);
        long size = ObjectStates.decodeSize(new Decoder(object.read(0, ObjectStates.HEADER)));
        require(Long.compareUnsigned(from, to) < 0 && Long.compareUnsigned(to, size) <= 0, Errno.ERANGE);

        long length = ObjectStates.bytes(size);
        long firstBlock = ObjectStates.byteOf(from) / ObjectStates.BLOCK;
        long start = firstBlock * ObjectStates.BLOCK;
        long end = Math.min(length, (ObjectStates.byteOf(to - 1) / ObjectStates.BLOCK + 1) * ObjectStates.BLOCK);
        int blocks = (int) ((end - start + ObjectStates.BLOCK - 1) / ObjectStates.BLOCK);
        long sumsOffset = ObjectStates.HEADER + length + FOOTER_START + 4 * firstBlock;
        Decoder sums = new Decoder(object.read(sumsOffset, 4L * blocks));
        Bytes states = object.read(ObjectStates.HEADER + start, end - start);
        for (int block = 0; block < blocks; block++) {
            ObjectStates.check(sums.i32(), ObjectStates.checksum(states, block * ObjectStates.BLOCK));
        }

        byte[] packed = states.toArray();
        long shift = 4 * start;
        if (ObjectStates.replace(packed, from - shift, to - shift, replacement(expected, state))) {
            Bytes changed = Bytes.wrap(packed);
            object.write(ObjectStates.HEADER + start, changed);
            Encoder newSums = new Encoder();
            for (int block = 0; block < blocks; block++) {
                newSums.u32(ObjectStates.checksum(changed, block * ObjectStates.BLOCK));
            }
            object.write(sumsOffset, newSums.toBytes());
        }
    }

    /**
     * Returns the function that maps an object's old state to its new one in an object map update.
     *
     * @param expected the state to replace, or null to replace any
     */
    private static IntUnaryOperator replacement(@Nullable Integer expected, int state) {
        return old -> expected == null
                        || old == expected
                        || expected == ObjectStates.EXISTS && old == ObjectStates.EXISTS_CLEAN
                ? state
                : old;
    }

    private static void addSnapshot(ClassMethodContext object, Decoder in) {
        ObjectStates map = read(object);
        if (map.replace(0, map.size(), old -> old == ObjectStates.EXISTS ? ObjectStates.EXISTS_CLEAN : old)) {
            store(object, map);
        }
    }

    /**
     * Merges the object map of a removed snapshot (the input) into the object map of the next snapshot or the head. An
     * object in the state EXISTS_CLEAN becomes EXISTS if the removed map has it as EXISTS, or is too short to contain
     * it.
     */
    private static void removeSnapshot(ClassMethodContext object, Decoder in) {
        ObjectStates removed = in.get(ObjectStates.CODEC);
        ObjectStates map = read(object);
        boolean changed = false;
        for (long i = 0; i < map.size(); i++) {
            if (map.get(i) == ObjectStates.EXISTS_CLEAN
                    && (i >= removed.size() || removed.get(i) == ObjectStates.EXISTS)) {
                map.set(i, ObjectStates.EXISTS);
                changed = true;
            }
        }
        if (changed) {
            store(object, map);
        }
    }
}
