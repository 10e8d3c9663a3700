package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.Locale;

/** The way in which a file's bytes are striped over objects. Ceph: file_layout_t, Striper. */
public record FileLayout(int stripeUnit, int stripeCount, int objectSize, long pool, Bytes namespace) {
    /** The layout of a directory that has none of its own. */
    public static final FileLayout NONE = new FileLayout(0, 0, 0, -1, Bytes.EMPTY);

    public static final Codec<FileLayout> CODEC = Codec.struct(2, 2, FileLayout::encode, FileLayout::decode);

    /** Returns the default layout in a pool: objects of 4 MiB, without striping. */
    public static FileLayout defaultIn(long pool) {
        return new FileLayout(4 << 20, 1, 4 << 20, pool, Bytes.EMPTY);
    }

    public boolean isValid() {
        return stripeUnit > 0
                && stripeUnit % 65536 == 0
                && objectSize >= stripeUnit
                && objectSize % stripeUnit == 0
                && stripeCount > 0;
    }

    /** Returns the layout's period: the number of bytes in one object set. */
    public long periodBytes() {
        return (long) objectSize * stripeCount;
    }

    public static String objectName(long ino, long object) {
        return Long.toHexString(ino) + "." + String.format(Locale.ROOT, "%08x", object);
    }

    /** Returns the number of the first object in the object set that holds a file offset. */
    public long firstObjectAt(long offset) {
        return offset / periodBytes() * stripeCount;
    }

    /** Returns the number of RADOS objects that a file of {@code fileBytes} bytes occupies if it is not sparse. */
    public long objectCount(long fileBytes) {
        long rest = fileBytes % periodBytes();
        return firstObjectAt(fileBytes) + Math.min(stripeCount, Math.ceilDiv(rest, stripeUnit));
    }

    /** Returns the size in bytes of one RADOS object of a file of {@code fileBytes} bytes that is not sparse. */
    public long objectBytes(long object, long fileBytes) {
        long inSet = Math.clamp(fileBytes - object / stripeCount * periodBytes(), 0, periodBytes());
        long stripe = (long) stripeUnit * stripeCount;
        long inLastStripe = inSet % stripe - object % stripeCount * stripeUnit;
        return inSet / stripe * stripeUnit + Math.clamp(inLastStripe, 0, stripeUnit);
    }

    /** Returns the file offset just past an object's last byte, or 0 if the object is empty. */
    public long fileEnd(long object, long objectBytes) {
        if (objectBytes == 0) {
            return 0;
        }
        long last = objectBytes - 1;
        long unit = last / stripeUnit * stripeCount + object % stripeCount;
        return object / stripeCount * periodBytes() + unit * stripeUnit + last % stripeUnit + 1;
    }

    public FileLayout withNamespace(Bytes name) {
        return name.equals(namespace) ? this : new FileLayout(stripeUnit, stripeCount, objectSize, pool, name);
    }

    private void encode(Encoder out) {
        out.u32(stripeUnit).u32(stripeCount).u32(objectSize).u64(pool).bytes(namespace);
    }

    private static FileLayout decode(Decoder in) {
        return new FileLayout(in.i32(), in.i32(), in.i32(), in.u64(), in.name());
    }

    /** Encodes the layout in the legacy format, which has no namespace. Ceph: ceph_file_layout. */
    void encodeLegacy(Encoder out) {
        out.u32(stripeUnit).u32(stripeCount).u32(objectSize).zeros(12).u32(Math.max(0, pool));
    }

    static FileLayout decodeLegacy(Decoder in) {
        var layout = new FileLayout(in.i32(), in.i32(), in.i32(), in.skip(12).i32(), Bytes.EMPTY);
        return (layout.stripeUnit | layout.stripeCount | layout.objectSize) == 0 && layout.pool == 0 ? NONE : layout;
    }
}
