package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ClassMethodException;
import java.util.ArrayList;
import java.util.List;

/**
 * The header of an image of the old format 1. It is the data of the header object, and clients read most of it without
 * this class. Ceph: rbd_obj_header_ondisk.
 *
 * @param preamble the fields before the image's size
 * @param sequence the newest snapshot id that the image has ever had
 * @param snapshots the newest first
 */
record Format1Header(Bytes preamble, long imageSize, long sequence, int reserved, List<Snapshot> snapshots) {
    /** The magic text at the start of a format 1 image header. */
    static final String TEXT = "<<< Rados Block Device Image >>>\n";

    private static final int SIZE = 112;
    private static final int PREAMBLE = 80;

    /** The estimated heap size in bytes of a decoded snapshot. */
    private static final int SNAPSHOT_BYTES = 256;

    record Snapshot(long id, long imageSize, Bytes name) {}

    static boolean isIn(ClassMethodContext object) {
        return object.read(0, SIZE).size() == SIZE;
    }

    /**
     * Reads the format 1 header from the object's data.
     *
     * @throws ClassMethodException with EINVAL if there is none
     */
    static Format1Header read(ClassMethodContext object) {
        require(isIn(object), Errno.EINVAL);
        try {
            return decode(object, new Decoder(object.read(0, 0)));
        } catch (MalformedInput e) {
            throw new ClassMethodException(Errno.EIO);
        }
    }

    private static Format1Header decode(ClassMethodContext object, Decoder in) {
        Bytes preamble = in.raw(PREAMBLE);
        long imageSize = in.u64();
        long sequence = in.u64();
        int count = in.i32();
        int reserved = in.i32();
        long namesLength = in.u64();
        List<long[]> ids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            object.reserve(SNAPSHOT_BYTES);
            ids.add(new long[] {in.u64(), in.u64()});
        }
        Decoder names = new Decoder(in.raw(namesLength > in.remaining() ? -1 : (int) namesLength));
        List<Snapshot> snapshots = new ArrayList<>();
        for (long[] id : ids) {
            snapshots.add(new Snapshot(id[0], id[1], terminated(names)));
        }
        return new Format1Header(preamble, imageSize, sequence, reserved, snapshots);
    }

    private static Bytes terminated(Decoder in) {
        Encoder text = new Encoder();
        for (int c = in.u8(); c != 0; c = in.u8()) {
            text.u8(c);
        }
        return text.toBytes();
    }

    Format1Header with(long newSequence, List<Snapshot> changed) {
        return new Format1Header(preamble, imageSize, newSequence, reserved, changed);
    }

    void store(ClassMethodContext object) {
        Encoder names = new Encoder();
        snapshots.forEach(snapshot -> names.raw(snapshot.name).u8(0));
        Encoder out = new Encoder().raw(preamble).u64(imageSize).u64(sequence);
        out.u32(snapshots.size()).u32(reserved).u64(names.size());
        snapshots.forEach(snapshot -> out.u64(snapshot.id).u64(snapshot.imageSize));
        object.writeFull(out.raw(names.toBytes()).toBytes());
    }
}
