package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * A message that opens, renews or closes a client's session with a metadata server. Ceph: MClientSession.
 *
 * @param maxCaps the number of capabilities that the client may keep, in {@link #RECALL_STATE}
 * @param metadata a description of the client, with its {@code root}; or the {@code error_string} of a rejection
 * @param features the first 64 of CephFS's feature bits
 * @param capAuths the rules for the client's own checks of writes, in {@link #OPEN}
 */
public record ClientSession(
        int op,
        long seq,
        Instant stamp,
        int maxCaps,
        Map<String, String> metadata,
        long features,
        List<CapAuth> capAuths)
        implements Message {
    public static final MessageType<ClientSession> TYPE =
            new MessageType<>(22, "MClientSession", 4, 1, ClientSession::encode, ClientSession::decode);

    public static final int REQUEST_OPEN = 0;
    public static final int OPEN = 1;
    public static final int REQUEST_CLOSE = 2;
    public static final int CLOSE = 3;
    public static final int REQUEST_RENEWCAPS = 4;
    public static final int RENEWCAPS = 5;
    public static final int STALE = 6;
    public static final int RECALL_STATE = 7;
    public static final int FLUSHMSG = 8;
    public static final int FLUSHMSG_ACK = 9;
    public static final int REJECT = 11;
    public static final int REQUEST_FLUSH_MDLOG = 12;

    /** The CephFS feature bit for versioned structures in replies, which clients have since nautilus. */
    public static final long REPLY_ENCODING = 1 << 9;

    /** The CephFS feature bits that Spirula supports: all up to MULTI_RECONNECT, and OP_GETVXATTR. */
    public static final long FEATURES = 0x1fff | 1 << 17;

    /**
     * A key of the session metadata by which a client asks not to wait for quiesced directories: its changes there fail
     * with EAGAIN instead. Upstream Ceph ignores the key.
     */
    public static final String NO_QUIESCE_WAIT = "no_quiesce_wait";

    /** The CephFS feature bit for snap realms with a modification time, which libcephfs 18 shows for {@code .snap}. */
    public static final long NEW_SNAPREALM_INFO = 1 << 19;

    /** The CephFS feature bit of an MDS that supports {@link MdsOp#FILE_BLOCKDIFF}. */
    public static final long BLOCKDIFF = 1 << 23;

    /**
     * The maximum size of a session message. It is small because decoded client metadata takes many times the memory of
     * its encoding.
     */
    private static final int MAX_BYTES = 256 << 10;

    public ClientSession {
        metadata = SortedCollections.copy(metadata);
        capAuths = List.copyOf(capAuths);
    }

    public ClientSession(int op, long seq, Instant stamp, int maxCaps, Map<String, String> metadata, long features) {
        this(op, seq, stamp, maxCaps, metadata, features, List.of());
    }

    public static ClientSession of(int op, long seq) {
        return new ClientSession(op, seq, Instant.EPOCH, 0, Map.of(), 0);
    }

    /** Returns the message with which a client asks an MDS to open a session. */
    public static ClientSession requestOpen(Map<String, String> metadata) {
        return new ClientSession(REQUEST_OPEN, 0, Instant.EPOCH, 0, metadata, FEATURES);
    }

    private void encode(Payload.PayloadEncoder out) {
        out.u32(op).u64(seq).time(stamp).u32(maxCaps).u32(0);
        if (metadata.isEmpty() && features == 0 && capAuths.isEmpty()) {
            out.version(1, 1);
        } else {
            out.map(metadata, (k, o) -> o.string(k), (v, o) -> o.string(v))
                    .u32(8)
                    .u64(features);
            out.struct(1, 1, metrics -> metrics.u32(0));
        }
        if (!capAuths.isEmpty()) {
            out.version(6, 1);
            out.u32(0).list(capAuths, (rule, o) -> o.put(CapAuth.CODEC, rule));
        }
    }

    private static ClientSession decode(Payload.PayloadDecoder in) {
        if (in.remaining() > MAX_BYTES) {
            throw new MalformedInput("a session message of " + in.remaining() + " bytes");
        }
        int op = in.i32();
        long seq = in.u64();
        Instant stamp = in.time();
        int maxCaps = in.i32();
        in.skip(4);
        Map<String, String> metadata = in.version() >= 2 ? in.map(Decoder::string, Decoder::string) : Map.of();
        Bytes bits = in.version() >= 3 ? in.bytes() : Bytes.EMPTY;
        long features = new Decoder(Bytes.concat(List.of(bits, Bytes.zeros(8)))).u64();
        List<CapAuth> capAuths = List.of();
        if (op == OPEN && in.version() >= 6) {
            in.structBytes(); // the metrics
            capAuths = in.skip(4).list(rule -> rule.get(CapAuth.CODEC));
        }
        return new ClientSession(op, seq, stamp, maxCaps, metadata, features, capAuths);
    }
}
