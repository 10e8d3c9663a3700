package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ClassMethodException;
import io.spirula.osd.cls.ClassMethodHelpers;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** The cls_rbd methods that run on an image's data objects, such as copyup and sparsify. */
final class DataObjectMethods {
    private static final int EXTENT_BYTES = 128;

    private DataObjectMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                change("copyup", DataObjectMethods::copyUp),
                change("sparse_copyup", DataObjectMethods::copyUpExtents),
                change("assert_snapc_seq", DataObjectMethods::assertSequence),
                change("sparsify", DataObjectMethods::sparsify));
    }

    /**
     * Implements {@code copyup}: writes the parent image's data into a clone's data object, unless the object already
     * exists.
     */
    private static void copyUp(ClassMethodContext object, Decoder in) {
        if (!object.exists()) {
            object.write(0, in.rest());
        }
    }

    private static void copyUpExtents(ClassMethodContext object, Decoder in) {
        SortedMap<Long, Long> extents = new TreeMap<>(Long::compareUnsigned);
        for (int left = in.count(16); left > 0; left--) {
            object.reserve(EXTENT_BYTES);
            extents.put(in.u64(), in.u64());
        }
        Decoder data = new Decoder(in.bytes());
        if (object.exists()) {
            return;
        }
        object.create();
        extents.forEach((offset, length) -> {
            require(Long.compareUnsigned(length, data.remaining()) <= 0, Errno.EINVAL);
            object.write(offset, data.raw(length.intValue()));
        });
    }

    /**
     * Implements {@code assert_snapc_seq}: fails with ERANGE unless the client's snap context sequence is greater than
     * the object's SnapSet sequence (state 0), or not greater (state 1). Clients use it to guard a write against races.
     */
    private static void assertSequence(ClassMethodContext object, Decoder in) {
        long sequence = in.u64();
        int state = in.u8();
        OptionalLong known = object.snapSequence();
        boolean newer = known.isEmpty() || Long.compareUnsigned(sequence, known.getAsLong()) > 0;
        switch (state) {
            case 0 -> require(newer, Errno.ERANGE);
            case 1 -> require(!newer, Errno.ERANGE);
            default -> throw new ClassMethodException(Errno.EOPNOTSUPP);
        }
    }

    private record Extent(int offset, int end) {}

    /** Replaces blocks of zeros by holes, which use no space. */
    private static void sparsify(ClassMethodContext object, Decoder in) {
        long blockSize = in.u64();
        boolean removeEmpty = in.bool();
        ClassMethodHelpers.requireExistence(object);
        require(blockSize != 0, Errno.EINVAL);
        Bytes data = object.read(0, 0);
        int block = Long.compareUnsigned(blockSize, data.size()) > 0 ? Math.max(1, data.size()) : (int) blockSize;
        List<Extent> extents = extents(object, data, block);
        if (extents.isEmpty() && removeEmpty) {
            object.remove();
        } else if (!data.isEmpty() && !extents.equals(List.of(new Extent(0, data.size())))) {
            object.truncate(0);
            extents.forEach(e -> object.write(e.offset, data.slice(e.offset, e.end - e.offset)));
        }
    }

    /** Returns the extents of non-zero blocks, with adjacent blocks merged. */
    private static List<Extent> extents(ClassMethodContext object, Bytes data, int block) {
        List<Extent> extents = new ArrayList<>();
        for (int at = 0; at < data.size(); at += Math.min(block, data.size() - at)) {
            int end = at + Math.min(block, data.size() - at);
            if (!isZero(data, at, end)) {
                boolean continues = !extents.isEmpty() && extents.getLast().end == at;
                object.reserve(continues ? 0 : EXTENT_BYTES);
                extents.add(new Extent(continues ? extents.removeLast().offset : at, end));
            }
        }
        return extents;
    }

    private static boolean isZero(Bytes data, int from, int to) {
        for (int i = from; i < to; i++) {
            if (data.get(i) != 0) {
                return false;
            }
        }
        return true;
    }
}
