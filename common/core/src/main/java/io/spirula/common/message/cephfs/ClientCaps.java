package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import java.time.Instant;
import java.util.List;

/**
 * A change of a capability: the MDS grants or revokes bits; the client releases bits, requests others or flushes dirty
 * attributes. Ceph: MClientCaps.
 *
 * @param tid the tid of a cap flush
 * @param follows the newest snapshot before the flushed changes
 * @param epochBarrier the OSD map that the receiver must have before it uses the capability
 * @param oldestFlushTid the tid of the client's oldest unacknowledged cap flush
 */
public record ClientCaps(
        long tid,
        int op,
        CapState cap,
        long follows,
        CapInodeAttributes inode,
        long maxSize,
        int epochBarrier,
        long oldestFlushTid,
        CallerCredentials caller,
        int flags,
        CapPeer move)
        implements Message {
    public static final MessageType<ClientCaps> TYPE =
            new MessageType<>(0x310, "MClientCaps", 11, 1, ClientCaps::encode, ClientCaps::decode);

    public static final int GRANT = 0;
    public static final int REVOKE = 1;
    public static final int EXPORT = 3;
    public static final int IMPORT = 4;
    public static final int UPDATE = 5;
    public static final int FLUSH = 7;
    public static final int FLUSH_ACK = 8;
    public static final int FLUSHSNAP = 9;
    public static final int FLUSHSNAP_ACK = 10;

    /** Set if the client waits for the acknowledgement of its cap flush. */
    public static final int FLAG_SYNC = 1;

    private static final int PEER_BYTES = 21;

    /** The encoded size in bytes of the fields from the file size to time_warp_seq. */
    private static final int FILE_BYTES = 84;

    /** Creates a cap message that neither imports nor exports a capability. */
    public ClientCaps(
            long tid,
            int op,
            CapState cap,
            long follows,
            CapInodeAttributes inode,
            long maxSize,
            int epochBarrier,
            long oldestFlushTid,
            CallerCredentials caller,
            int flags) {
        this(tid, op, cap, follows, inode, maxSize, epochBarrier, oldestFlushTid, caller, flags, CapPeer.NONE);
    }

    /**
     * The capability at another rank that an {@link #IMPORT} replaces, or that an {@link #EXPORT} creates. Ceph:
     * ceph_mds_cap_peer.
     *
     * @param rank the other rank; -1 tells the kernel client that an export ends the capability instead of moving it
     * @param id the capability's id at the other rank; 0 tells libcephfs that an export ends the capability
     * @param migrateSeq the migration sequence number of the sender's capability, which every cap message has; of a
     *     client's capabilities on an inode, the one with the highest number is authoritative
     * @param snapTrace the {@link SnapRealm realms} of an imported inode
     */
    public record CapPeer(int rank, long id, int migrateSeq, Bytes snapTrace) {
        public static final CapPeer NONE = new CapPeer(-1, 0, 0, Bytes.EMPTY);

        private void encodePeer(Encoder out) {
            out.u64(id).u32(1).u32(migrateSeq).u32(rank).u8(0);
        }

        private static CapPeer decodePeer(Decoder in, int migrateSeq, Bytes snapTrace) {
            long id = in.u64();
            return new CapPeer(in.skip(8).i32(), id, migrateSeq, snapTrace);
        }
    }

    /**
     * The state of a capability on an inode, as the sender of a cap message knows it.
     *
     * @param issueSeq the sequence number of the last reply that carried the capability
     * @param dirty the capability bits whose dirty attributes this message flushes
     */
    public record CapState(long ino, long realm, long id, int seq, int issueSeq, int caps, int wanted, int dirty) {}

    /**
     * The sender's view of the inode's attributes.
     *
     * @param xattrs an encoded map of names and values, or nothing
     * @param files the number of a directory's entries that are not directories
     */
    public record CapInodeAttributes(
            ModeAndOwner owner,
            int links,
            long xattrVersion,
            Bytes xattrs,
            FileSizeAndTruncation size,
            FileTimes times,
            FileLayout layout,
            InlineData inline,
            long changeAttr,
            long files,
            long subdirectories) {
        public static final CapInodeAttributes NONE = new CapInodeAttributes(
                new ModeAndOwner(0, 0, 0),
                0,
                0,
                Bytes.EMPTY,
                new FileSizeAndTruncation(0, 0, 0),
                FileTimes.at(Instant.EPOCH),
                FileLayout.NONE,
                InlineData.OMITTED,
                0,
                -1,
                -1);
    }

    private void encode(Payload.PayloadEncoder out) {
        CapInodeAttributes a = inode;
        out.u32(op).u64(cap.ino).u64(cap.realm).u64(cap.id).u32(cap.seq).u32(cap.issueSeq);
        out.u32(cap.caps)
                .u32(cap.wanted)
                .u32(cap.dirty)
                .u32(move.migrateSeq)
                .u64(follows)
                .u32(move.snapTrace.size());
        out.u32(a.owner.uid())
                .u32(a.owner.gid())
                .u32(a.owner.mode())
                .u32(a.links)
                .u32(a.xattrs.size())
                .u64(a.xattrVersion);
        if (op == EXPORT) {
            move.encodePeer(out);
            out.zeros(FILE_BYTES - PEER_BYTES);
        } else {
            out.u64(a.size.bytes()).u64(maxSize).u64(a.size.truncateSize()).u32(a.size.truncateSeq());
            out.time(a.times.mtime()).time(a.times.atime()).time(a.times.ctime());
            a.layout.encodeLegacy(out);
            out.u32(a.times.warpSeq());
        }
        out.raw(move.snapTrace).bytes(Bytes.EMPTY);
        if (op == IMPORT) {
            move.encodePeer(out);
        }
        out.put(InlineData.CODEC, a.inline);
        out.u32(epochBarrier)
                .u64(oldestFlushTid)
                .u32(caller.uid())
                .u32(caller.gid())
                .bytes(a.layout.namespace());
        out.time(a.times.btime()).u64(a.changeAttr).u32(flags).u64(a.files).u64(a.subdirectories);
        out.middle(a.xattrs);
    }

    private static ClientCaps decode(Payload.PayloadDecoder in) {
        int op = in.i32();
        var cap = new CapState(in.u64(), in.u64(), in.u64(), in.i32(), in.i32(), in.i32(), in.i32(), in.i32());
        int migrateSeq = in.i32();
        long follows = in.u64();
        int snapTraceBytes = in.i32();
        int uid = in.i32();
        int gid = in.i32();
        var owner = new ModeAndOwner(in.i32(), uid, gid);
        int links = in.i32();
        long xattrVersion = in.skip(4).u64();
        CapPeer move = op == EXPORT
                ? CapPeer.decodePeer(new Decoder(in.raw(FILE_BYTES)), migrateSeq, Bytes.EMPTY)
                : new CapPeer(-1, 0, migrateSeq, Bytes.EMPTY);
        Decoder file = op == EXPORT ? new Decoder(Bytes.zeros(FILE_BYTES)) : in;
        long bytes = file.u64();
        long maxSize = file.u64();
        var size = new FileSizeAndTruncation(bytes, file.u64(), file.i32());
        Instant mtime = file.time();
        Instant atime = file.time();
        Instant ctime = file.time();
        FileLayout layout = FileLayout.decodeLegacy(file);
        int warpSeq = file.i32();
        Bytes snapTrace = in.raw(snapTraceBytes);
        in.bytes();
        if (op == IMPORT) {
            move = CapPeer.decodePeer(new Decoder(in.raw(PEER_BYTES)), migrateSeq, snapTrace.compact());
        }
        InlineData inline = in.get(InlineData.CODEC);
        int barrier = in.i32();
        long oldestFlushTid = in.u64();
        var caller = new CallerCredentials(in.i32(), in.i32(), List.of());
        layout = layout.withNamespace(in.name());
        var times = new FileTimes(ctime, mtime, atime, in.time(), warpSeq);
        long changeAttr = in.u64();
        int flags = in.i32();
        boolean counted = in.version() >= 11;
        var inode = new CapInodeAttributes(
                owner,
                links,
                xattrVersion,
                in.middle().compact(),
                size,
                times,
                layout,
                inline,
                changeAttr,
                counted ? in.u64() : -1,
                counted ? in.u64() : -1);
        return new ClientCaps(in.tid(), op, cap, follows, inode, maxSize, barrier, oldestFlushTid, caller, flags, move);
    }
}
