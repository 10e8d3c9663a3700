package io.spirula.osd.cls.cmpomap;

import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethodException;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A cmpomap request to compare omap values. The given value is the left operand, and the stored one the right.
 *
 * @param mode 1 for strings, 2 for unsigned 64-bit integers. Ceph: CEPH_OSD_CMPXATTR_MODE_*.
 * @param operator Ceph: CEPH_OSD_CMPXATTR_OP_*.
 */
record OmapComparison(int mode, int operator, SortedMap<Bytes, Bytes> given) {
    private static final int TEXT = 1;
    private static final int NUMBER = 2;

    static OmapComparison decode(Decoder in) {
        return new OmapComparison(in.u8(), in.u8(), new TreeMap<>(in.map(Decoder::name, Decoder::name)));
    }

    /**
     * Returns whether the comparison holds.
     *
     * @throws ClassMethodException with EINVAL if the request is invalid, and with EIO if the stored value is not a
     *     number
     */
    boolean holds(Bytes value, Bytes stored) {
        int order = switch (mode) {
            // As in Ceph, whose strings consist of signed characters.
            case TEXT -> PooledBuffer.view(value).compareTo(PooledBuffer.view(stored));
            case NUMBER ->
                Long.compareUnsigned(number(value, Errno.EINVAL), stored.isEmpty() ? 0 : number(stored, Errno.EIO));
            default -> throw new ClassMethodException(Errno.EINVAL);
        };
        return switch (operator) {
            case 1 -> order == 0;
            case 2 -> order != 0;
            case 3 -> order > 0;
            case 4 -> order >= 0;
            case 5 -> order < 0;
            case 6 -> order <= 0;
            default -> throw new ClassMethodException(Errno.EINVAL);
        };
    }

    /**
     * Returns whether the comparison holds. If numbers are compared and the stored value is not a number, returns false
     * instead of failing.
     */
    boolean selects(Bytes value, Bytes stored) {
        try {
            return holds(value, stored);
        } catch (ClassMethodException e) {
            if (e.errno() == Errno.EIO) {
                return false;
            }
            throw e;
        }
    }

    private static long number(Bytes value, int errno) {
        require(value.size() >= Long.BYTES, errno);
        return new Decoder(value).u64();
    }
}
