package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The fixed arguments of a {@link ClientRequest}, whose form depends on its operation. Ceph: ceph_mds_request_args. */
public sealed interface RequestArgs {
    int SIZE = 56;

    RequestArgs NONE = new None();

    /** Stands for the arguments of an operation that has none. */
    record None() implements RequestArgs {}

    /**
     * The arguments of getattr and of lookups by name.
     *
     * @param mask the shared capabilities whose attributes must be current in the reply
     */
    record Getattr(int mask) implements RequestArgs {}

    /**
     * The arguments of lookups by inode number.
     *
     * @param snap the snapshot id, or 0 for the head inode
     */
    record LookupIno(int mask, long snap) implements RequestArgs {}

    /**
     * The arguments of setattr.
     *
     * @param mask the attributes to set, from this record's constants
     */
    record Setattr(int mask, ModeAndOwner owner, Instant mtime, Instant atime, Instant btime, long size, long oldSize)
            implements RequestArgs {
        public static final int MODE = 1;
        public static final int UID = 1 << 1;
        public static final int GID = 1 << 2;
        public static final int MTIME = 1 << 3;
        public static final int ATIME = 1 << 4;
        public static final int LENGTH = 1 << 5;
        public static final int BTIME = 1 << 9;
        public static final int KILL_SGUID = 1 << 10;
        public static final int KILL_SUID = 1 << 13;
        public static final int KILL_SGID = 1 << 14;

        public boolean has(int bits) {
            return (mask & bits) != 0;
        }
    }

    /**
     * The arguments of readdir and lssnap. A limit of 0 lets the MDS choose. The request's second path is the name
     * after which to continue.
     */
    record Readdir(int frag, int maxEntries, int maxBytes, int flags, int offsetHash) implements RequestArgs {}

    /**
     * The arguments of readdir_snapdiff.
     *
     * @param other the id of the snapshot to compare with the snapshot in the request's path
     */
    record SnapshotDiff(Readdir page, long other) implements RequestArgs {}

    /**
     * The arguments of file_blockdiff.
     *
     * @param firstObject the object at which to continue: 0, or the position from the last reply
     */
    record BlockDiff(long firstObject, long maxObjects) implements RequestArgs {}

    /** The arguments of mknod and mkdir. */
    record MknodMkdir(int mode, int rdev) implements RequestArgs {}

    /**
     * The arguments of open and create.
     *
     * @param layout the layout of a new file; zeros, and -1 for the pool, stand for the inherited values
     */
    record Open(int flags, int mode, FileLayout layout, int mask) implements RequestArgs {
        public static final int READ_ONLY = 0;
        public static final int WRITE_ONLY = 1;
        public static final int READ_WRITE = 2;
        public static final int CREATE = 0x40;
        public static final int EXCLUSIVE = 0x80;
        public static final int TRUNCATE = 0x200;
        public static final int LAZY = 0x2000;
        public static final int DIRECTORY = 0x10000;

        public boolean has(int flag) {
            return (flags & flag) != 0;
        }

        public boolean reads() {
            return (flags & 3) != WRITE_ONLY;
        }

        public boolean writes() {
            return (flags & 3) != READ_ONLY;
        }
    }

    record Setxattr(int flags, int osdMapEpoch) implements RequestArgs {
        public static final int CREATE = 1;
        public static final int REPLACE = 2;
        public static final int REMOVE = 1 << 31;
    }

    record SetLayout(FileLayout layout) implements RequestArgs {}

    /**
     * The arguments of setfilelock and getfilelock.
     *
     * @param lock the requested lock; its client id is not sent, and is 0
     */
    record FileLockArgs(int rule, FileLock lock, boolean blocks) implements RequestArgs {
        public static final int FCNTL = 1;
        public static final int FLOCK = 2;
        public static final int FCNTL_INTERRUPT = 3;
        public static final int FLOCK_INTERRUPT = 4;
    }

    static void encode(RequestArgs args, Encoder out) {
        int from = out.size();
        switch (args) {
            case None a -> {}
            case Getattr a -> out.u32(a.mask);
            case LookupIno a -> out.u32(a.mask).u64(a.snap);
            case Setattr a -> {
                out.u32(a.owner.mode()).u32(a.owner.uid()).u32(a.owner.gid());
                out.time(a.mtime)
                        .time(a.atime)
                        .u64(a.size)
                        .u64(a.oldSize)
                        .u32(a.mask)
                        .time(a.btime);
            }
            case Readdir a -> encodePage(a, out);
            case SnapshotDiff a -> encodePage(a.page, out).u64(a.other);
            case BlockDiff a -> out.u64(a.firstObject).u64(a.maxObjects);
            case MknodMkdir a -> out.u32(a.mode).u32(a.rdev);
            case Open a -> {
                out.u32(a.flags).u32(a.mode).u32(a.layout.stripeUnit()).u32(a.layout.stripeCount());
                out.u32(a.layout.objectSize()).u32(a.layout.pool()).u32(a.mask);
            }
            case Setxattr a -> out.u32(a.flags).u32(a.osdMapEpoch);
            case SetLayout a -> a.layout.encodeLegacy(out);
            case FileLockArgs a -> {
                out.u8(a.rule).u8(a.lock.type()).u64(a.lock.owner()).u64(a.lock.pid());
                out.u64(a.lock.start()).u64(a.lock.length()).bool(a.blocks);
            }
        }
        out.zeros(SIZE - (out.size() - from));
    }

    static RequestArgs decode(@Nullable MdsOp op, Decoder whole) {
        Decoder in = new Decoder(whole.raw(SIZE));
        return switch (op) {
            case LOOKUP, GETATTR, LOOKUPSNAP -> new Getattr(in.i32());
            case LOOKUPHASH, LOOKUPPARENT, LOOKUPINO, LOOKUPNAME -> new LookupIno(in.i32(), in.u64());
            case SETATTR -> setattr(in);
            case READDIR, LSSNAP -> page(in);
            case READDIR_SNAPDIFF -> new SnapshotDiff(page(in), in.u64());
            case FILE_BLOCKDIFF -> new BlockDiff(in.u64(), in.u64());
            case MKNOD, MKDIR -> new MknodMkdir(in.i32(), in.i32());
            case OPEN, CREATE ->
                new Open(
                        in.i32(),
                        in.i32(),
                        new FileLayout(in.i32(), in.i32(), in.i32(), in.i32(), Bytes.EMPTY),
                        in.i32());
            case SETXATTR -> new Setxattr(in.i32(), in.i32());
            case SETLAYOUT, SETDIRLAYOUT -> new SetLayout(FileLayout.decodeLegacy(in));
            case SETFILELOCK, GETFILELOCK -> lock(in);
            case GETVXATTR, RMXATTR, LINK, UNLINK, RENAME, RMDIR, SYMLINK, MKSNAP, RMSNAP, RENAMESNAP -> NONE;
            case null -> NONE;
        };
    }

    private static Encoder encodePage(Readdir a, Encoder out) {
        return out.u32(a.frag).u32(a.maxEntries).u32(a.maxBytes).u16(a.flags).u32(a.offsetHash);
    }

    private static Readdir page(Decoder in) {
        return new Readdir(in.i32(), in.i32(), in.i32(), in.u16(), in.i32());
    }

    private static Setattr setattr(Decoder in) {
        var owner = new ModeAndOwner(in.i32(), in.i32(), in.i32());
        Instant mtime = in.time();
        Instant atime = in.time();
        long size = in.u64();
        long oldSize = in.u64();
        return new Setattr(in.i32(), owner, mtime, atime, in.time(), size, oldSize);
    }

    private static FileLockArgs lock(Decoder in) {
        int rule = in.u8();
        int type = in.u8();
        long owner = in.u64();
        long pid = in.u64();
        return new FileLockArgs(rule, new FileLock(in.u64(), in.u64(), 0, owner, pid, type), in.bool());
    }
}
