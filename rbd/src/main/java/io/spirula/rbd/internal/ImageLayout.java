package io.spirula.rbd.internal;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.FileLayout;
import java.util.function.Consumer;

/** The striping of an image over its data objects, which is that of a CephFS file. Ceph: Striper. */
public record ImageLayout(FileLayout file) {
    public static final long IMAGE_BYTES_MAX = 1L << 62;
    public static final String LIMITS =
            "the object size must be a power of two from 4 KiB to 32 MiB, the stripe unit must"
                    + " divide it and have at least 512 bytes, and the stripe count must be from 1 to 4096";

    /** A range of one data object. */
    record ObjectExtent(long object, int offset, int length) {}

    /** Receives the parts of an object's range that are contiguous in the image. */
    interface PartVisitor {
        /** Receives a part that starts {@code from} bytes into the range. */
        void visit(long imageOffset, int from, int length);
    }

    public static boolean isValid(long objectSize, long stripeUnit, long stripeCount) {
        return Long.bitCount(objectSize) == 1
                && objectSize >= 4 << 10
                && objectSize <= 32 << 20
                && stripeUnit >= 512
                && objectSize % stripeUnit == 0
                && stripeCount >= 1
                && stripeCount <= 4096;
    }

    public static ImageLayout of(int objectSize, int stripeUnit, int stripeCount) {
        return new ImageLayout(new FileLayout(stripeUnit, stripeCount, objectSize, -1, Bytes.EMPTY));
    }

    int objectSize() {
        return file.objectSize();
    }

    long objectCount(long imageBytes) {
        return file.objectCount(imageBytes);
    }

    /** Returns how many bytes of an object lie before an offset of the image. */
    int bytesBefore(long object, long imageOffset) {
        return (int) file.objectBytes(object, imageOffset);
    }

    /** Visits each object that has bytes of a range of the image. */
    void forEachExtent(long offset, long length, Consumer<ObjectExtent> visitor) {
        long end = objectCount(offset + length);
        for (long object = file.firstObjectAt(offset); object < end; object++) {
            int from = bytesBefore(object, offset);
            int to = bytesBefore(object, offset + length);
            if (from < to) {
                visitor.accept(new ObjectExtent(object, from, to - from));
            }
        }
    }

    void forEachPart(ObjectExtent extent, PartVisitor visitor) {
        int from = 0;
        while (from < extent.length) {
            int inObject = extent.offset + from;
            int length = Math.min(extent.length - from, file.stripeUnit() - inObject % file.stripeUnit());
            visitor.visit(file.fileEnd(extent.object, inObject + 1L) - 1, from, length);
            from += length;
        }
    }
}
