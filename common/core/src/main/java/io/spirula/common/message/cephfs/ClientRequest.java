package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request for a metadata operation. Ceph: MClientRequest.
 *
 * @param oldestTid the tid of the client's oldest request without a final reply
 * @param forwards the number of times that a rank has forwarded the request
 * @param code the code of an {@link MdsOp}, or an unknown number
 * @param ino the number of the new inode, if the request is replayed
 * @param path the target; the new name for link and rename
 * @param path2 the source for link and rename; otherwise a text, such as the name of an attribute
 * @param data the value of an attribute, or the metadata of a snapshot
 * @param encryption {@link Encryption#NONE}, unless the directory is encrypted or ignores the case of names
 */
public record ClientRequest(
        long tid,
        long oldestTid,
        int mdsMapEpoch,
        int flags,
        int retries,
        int forwards,
        int code,
        CallerCredentials caller,
        long ino,
        RequestArgs args,
        FilePath path,
        FilePath path2,
        List<CapRelease> releases,
        Instant stamp,
        Bytes data,
        Encryption encryption)
        implements Message {
    public static final MessageType<ClientRequest> TYPE =
            new MessageType<>(24, "MClientRequest", 5, 1, ClientRequest::encode, ClientRequest::decode);

    /** Marks a replayed request: a previous MDS sent an unsafe reply, but no safe one. */
    public static final int FLAG_REPLAY = 1;

    /**
     * Asks for the dentry of the last path component in the reply. The kernel client looks up and opens a file in one
     * request.
     */
    public static final int FLAG_WANT_DENTRY = 2;

    /** The maximum size of a request's front segment. It is large enough for a user's 65,536 supplementary groups. */
    private static final int MAX_FRONT_BYTES = 1 << 20;

    /**
     * A release of capabilities and of a dentry lease, piggybacked on a client's request.
     *
     * @param caps the capabilities that the client keeps
     */
    public record CapRelease(
            long ino, long capId, int caps, int wanted, int seq, int issueSeq, int nameSeq, Bytes name) {
        private void encode(Encoder out) {
            out.u64(ino)
                    .u64(capId)
                    .u32(caps)
                    .u32(wanted)
                    .u32(seq)
                    .u32(issueSeq)
                    .u32(0)
                    .u32(nameSeq)
                    .bytes(name);
        }

        private static CapRelease decode(Decoder in) {
            return new CapRelease(
                    in.u64(),
                    in.u64(),
                    in.i32(),
                    in.i32(),
                    in.i32(),
                    in.i32(),
                    in.skip(4).i32(),
                    in.name());
        }
    }

    /**
     * The fscrypt fields of a request. In a case-insensitive directory, the alternate name also holds the original
     * spelling.
     */
    public record Encryption(Bytes alternateName, Bytes auth, Bytes file) {
        public static final Encryption NONE = new Encryption(Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY);

        private void encode(Payload.PayloadEncoder out) {
            out.bytes(alternateName);
            if (!auth.isEmpty() || !file.isEmpty()) {
                out.version(6, 1);
                out.bytes(auth).bytes(file);
            }
        }

        private static Encryption decode(Payload.PayloadDecoder in) {
            Bytes name = in.version() >= 5 ? in.name() : Bytes.EMPTY;
            return in.version() >= 6
                    ? new Encryption(name, in.name(), in.name())
                    : new Encryption(name, Bytes.EMPTY, Bytes.EMPTY);
        }
    }

    public ClientRequest {
        releases = List.copyOf(releases);
    }

    /**
     * Creates a request with the defaults of a simple client: it is the first attempt, no other request is outstanding,
     * and no capabilities are released.
     */
    public static ClientRequest of(
            long tid,
            MdsOp op,
            CallerCredentials caller,
            RequestArgs args,
            FilePath path,
            FilePath path2,
            Instant stamp,
            Bytes data) {
        return new ClientRequest(
                tid, tid, 0, 0, 0, 0, op.code(), caller, 0, args, path, path2, List.of(), stamp, data, Encryption.NONE);
    }

    /** Returns the operation, or null if its code is unknown. */
    public @Nullable MdsOp op() {
        return MdsOp.of(code);
    }

    public boolean isReplay() {
        return (flags & FLAG_REPLAY) != 0;
    }

    public boolean wantsDentry() {
        return (flags & FLAG_WANT_DENTRY) != 0;
    }

    private void encode(Payload.PayloadEncoder out) {
        out.u16(1)
                .u64(oldestTid)
                .u32(mdsMapEpoch)
                .u32(flags)
                .u8(retries)
                .u8(forwards)
                .u16(releases.size());
        out.u32(code).u32(caller.uid()).u32(caller.gid()).u64(ino);
        RequestArgs.encode(args, out);
        out.put(FilePath.CODEC, path).put(FilePath.CODEC, path2);
        releases.forEach(release -> release.encode(out));
        out.time(stamp).list(caller.groups(), (gid, o) -> o.u64(gid));
        encryption.encode(out);
        out.data(data);
    }

    private static ClientRequest decode(Payload.PayloadDecoder in) {
        if (in.version() < 4 || in.u16() != 1) {
            throw new MalformedInput("a file system request whose head is not of version 1");
        }
        if (in.remaining() > MAX_FRONT_BYTES) {
            throw new MalformedInput("a file system request of " + in.remaining() + " bytes");
        }
        long oldestTid = in.u64();
        int epoch = in.i32();
        int flags = in.i32();
        int retries = in.u8();
        int forwards = in.u8();
        int releaseCount = in.u16();
        int code = in.i32();
        int uid = in.i32();
        int gid = in.i32();
        long ino = in.u64();
        RequestArgs args = RequestArgs.decode(MdsOp.of(code), in);
        FilePath path = in.get(FilePath.CODEC);
        FilePath path2 = in.get(FilePath.CODEC);
        List<CapRelease> releases = new ArrayList<>();
        for (int i = 0; i < releaseCount; i++) {
            releases.add(CapRelease.decode(in));
        }
        Instant stamp = in.time();
        var caller = new CallerCredentials(uid, gid, in.list(8, Decoder::u64));
        return new ClientRequest(
                in.tid(),
                oldestTid,
                epoch,
                flags,
                retries,
                forwards,
                code,
                caller,
                ino,
                args,
                path,
                path2,
                releases,
                stamp,
                in.data().compact(), // A request may wait for long, and a slice would keep its whole frame.
                Encryption.decode(in));
    }
}
