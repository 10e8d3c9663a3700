package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.time.Instant;
import java.util.Map;

/**
 * An inode in a reply, with the capabilities that the client gets on it. Ceph: InodeStat.
 *
 * @param snap the snapshot, or {@link #HEAD}
 * @param version the inode's version, which is even; a client applies the attributes of an odd version even if it has
 *     seen that version
 * @param xattrs an encoded map of names and values, or nothing if the client has them
 * @param maxSize the size up to which the client may write
 * @param files the number of a directory's entries that are not directories
 * @param snapTime the time of the snapshot; Spirula's MDS sends 0 if it has lost the inode's state in that snapshot
 */
public record InodeStat(
        long ino,
        long snap,
        int rdev,
        long version,
        long xattrVersion,
        CapGrant cap,
        FileLayout layout,
        FileTimes times,
        FileSizeAndTruncation size,
        long maxSize,
        ModeAndOwner owner,
        int links,
        long files,
        long subdirectories,
        RecursiveStats tree,
        Bytes symlink,
        Bytes xattrs,
        InlineData inline,
        Quota quota,
        long changeAttr,
        int pin,
        Instant snapTime,
        Map<Bytes, Bytes> snapMetadata) {
    /** The snapshot id of the current state. Ceph: CEPH_NOSNAP. */
    public static final long HEAD = -2;

    public static final Codec<InodeStat> CODEC = Codec.struct(6, 1, InodeStat::encode, InodeStat::decode);

    /** The hash function of dentry names, which determines the readdir order. Ceph: CEPH_STR_HASH_RJENKINS. */
    private static final int RJENKINS = 2;

    /**
     * The capability that a reply issues on an inode. A rank that is not the inode's authority issues none. Ceph:
     * ceph_mds_reply_cap.
     *
     * @param migrateSeq of a client's capabilities on an inode, the one with the highest number is authoritative
     * @param authoritative whether the client may use the capability to write. Ceph: CEPH_CAP_FLAG_AUTH
     */
    public record CapGrant(int caps, int wanted, long id, int seq, int migrateSeq, long realm, boolean authoritative) {
        public static final CapGrant NONE = new CapGrant(0, 0, 0, 0, 0, 0, false);
    }

    private void encode(Encoder out) {
        out.u64(ino).u64(snap).u32(rdev).u64(version).u64(xattrVersion);
        out.u32(cap.caps)
                .u32(cap.wanted)
                .u64(cap.id)
                .u32(cap.seq)
                .u32(cap.migrateSeq)
                .u64(cap.realm)
                .bool(cap.authoritative);
        layout.encodeLegacy(out);
        out.time(times.ctime()).time(times.mtime()).time(times.atime()).u32(times.warpSeq());
        out.u64(size.bytes()).u64(maxSize).u64(size.truncateSize()).u32(size.truncateSeq());
        out.u32(owner.mode())
                .u32(owner.uid())
                .u32(owner.gid())
                .u32(links)
                .u64(files)
                .u64(subdirectories);
        out.u64(tree.bytes()).u64(tree.files()).u64(tree.directories()).time(tree.ctime());
        out.u32(0)
                .bytes(symlink)
                .u64(RJENKINS)
                .bytes(xattrs)
                .put(InlineData.CODEC, inline)
                .put(Quota.CODEC, quota);
        out.bytes(layout.namespace())
                .time(times.btime())
                .u64(changeAttr)
                .u32(pin)
                .time(snapTime)
                .u64(tree.snapshots());
        out.map(snapMetadata, (k, o) -> o.bytes(k), (v, o) -> o.bytes(v)).bool(false);
    }

    private static InodeStat decode(Decoder in, int structVersion) {
        long ino = in.u64();
        long snap = in.u64();
        int rdev = in.i32();
        long version = in.u64();
        long xattrVersion = in.u64();
        var cap = new CapGrant(in.i32(), in.i32(), in.u64(), in.i32(), in.i32(), in.u64(), (in.u8() & 1) != 0);
        FileLayout layout = FileLayout.decodeLegacy(in);
        var times = new FileTimes(in.time(), in.time(), in.time(), Instant.EPOCH, in.i32());
        long bytes = in.u64();
        long maxSize = in.u64();
        var size = new FileSizeAndTruncation(bytes, in.u64(), in.i32());
        var owner = new ModeAndOwner(in.i32(), in.i32(), in.i32());
        int links = in.i32();
        long files = in.u64();
        long subdirectories = in.u64();
        var tree = new RecursiveStats(in.u64(), in.u64(), in.u64(), 0, in.time());
        Bytes symlink = in.skip(8 * in.count(8)).name();
        Bytes xattrs = in.skip(8).name();
        InlineData inline = in.get(InlineData.CODEC);
        Quota quota = in.get(Quota.CODEC);
        layout = layout.withNamespace(in.name());
        times = new FileTimes(times.ctime(), times.mtime(), times.atime(), in.time(), times.warpSeq());
        long changeAttr = in.u64();
        int pin = structVersion >= 2 ? in.i32() : -1;
        Instant snapTime = structVersion >= 3 ? in.time() : Instant.EPOCH;
        tree = tree.plus(new RecursiveStats(0, 0, 0, structVersion >= 4 ? in.u64() : 0, Instant.EPOCH));
        Map<Bytes, Bytes> metadata = structVersion >= 5 ? in.map(Decoder::name, Decoder::name) : Map.of();
        return new InodeStat(
                ino,
                snap,
                rdev,
                version,
                xattrVersion,
                cap,
                layout,
                times,
                size,
                maxSize,
                owner,
                links,
                files,
                subdirectories,
                tree,
                symlink,
                xattrs,
                inline,
                quota,
                changeAttr,
                pin,
                snapTime,
                metadata);
    }

    public boolean isDirectory() {
        return owner.type() == ModeAndOwner.DIRECTORY;
    }
}
