package io.spirula.common.message.cephfs;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The operation of a {@link ClientRequest}. Ceph: CEPH_MDS_OP_*. */
public enum MdsOp {
    LOOKUP(0x100),
    GETATTR(0x101),
    LOOKUPHASH(0x102),
    LOOKUPPARENT(0x103),
    LOOKUPINO(0x104),
    LOOKUPNAME(0x105),
    GETVXATTR(0x106),
    GETFILELOCK(0x110),
    OPEN(0x302),
    READDIR(0x305),
    LOOKUPSNAP(0x400),
    LSSNAP(0x402),
    SETXATTR(0x1105),
    RMXATTR(0x1106),
    SETLAYOUT(0x1107),
    SETATTR(0x1108),
    SETFILELOCK(0x1109),
    SETDIRLAYOUT(0x110a),
    MKNOD(0x1201),
    LINK(0x1202),
    UNLINK(0x1203),
    RENAME(0x1204),
    MKDIR(0x1220),
    RMDIR(0x1221),
    SYMLINK(0x1222),
    CREATE(0x1301),
    MKSNAP(0x1400),
    RMSNAP(0x1401),
    RENAMESNAP(0x1403),
    READDIR_SNAPDIFF(0x1404),
    FILE_BLOCKDIFF(0x1405);

    private static final Map<Integer, MdsOp> BY_CODE =
            Stream.of(values()).collect(Collectors.toUnmodifiableMap(MdsOp::code, op -> op));

    private final int code;

    MdsOp(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /**
     * Returns whether the operation modifies metadata. The snapshot diffs only read, although their codes have the bit
     * CEPH_MDS_OP_WRITE.
     */
    public boolean isWrite() {
        return (code & 0x1000) != 0 && this != READDIR_SNAPDIFF && this != FILE_BLOCKDIFF;
    }

    /** Returns the operation with a code, or null if the code is unknown. */
    public static @Nullable MdsOp of(int code) {
        return BY_CODE.get(code);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
