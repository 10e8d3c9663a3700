package io.spirula.common.message.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a request on an object, with its code, arguments and input. Ceph: OSDOp with its ceph_osd_op and
 * indata. {@link ObjectOpResult} holds the result.
 *
 * @param code one of {@link OsdOpCode}, or an unknown number
 * @param flags the {@code FLAG_*} of this class
 * @param input data to write, names and values of attributes, or encoded arguments, depending on the code
 */
public record ObjectOp(int code, int flags, ObjectOpArgs args, Bytes input) {
    /** Fails the operation if the object exists. Ceph: CEPH_OSD_OP_FLAG_EXCL. */
    public static final int FLAG_EXCL = 0x1;

    /** Ignores a failure of this operation, so that the request continues. Ceph: CEPH_OSD_OP_FLAG_FAILOK. */
    public static final int FLAG_FAILOK = 0x2;

    /** The encoded size of a ceph_osd_op in bytes. */
    static final int HEADER_SIZE = 2 + 4 + ObjectOpArgs.SIZE + 4;

    public ObjectOp(OsdOpCode code, ObjectOpArgs args, Bytes input) {
        this(code.code(), 0, args, input);
    }

    public ObjectOp(OsdOpCode code, Bytes input) {
        this(code, ObjectOpArgs.UndecodedArgs.NONE, input);
    }

    public ObjectOp(OsdOpCode code) {
        this(code, Bytes.EMPTY);
    }

    /** Returns the operation's code, or null if the number is unknown. */
    public @Nullable OsdOpCode op() {
        return OsdOpCode.of(code);
    }

    public ObjectOp withFlags(int newFlags) {
        return new ObjectOp(code, newFlags, args, input);
    }

    public boolean hasFlag(int flag) {
        return (flags & flag) != 0;
    }

    static void encodeHeader(int code, int flags, ObjectOpArgs args, int payloadLength, Encoder out) {
        out.u16(code).u32(flags);
        ObjectOpArgs.encode(args, out);
        out.u32(payloadLength);
    }

    /** A decoded ceph_osd_op. The operation's payload is elsewhere in the message. */
    record DecodedCephOsdOp(int code, int flags, ObjectOpArgs args, int payloadLength) {
        static DecodedCephOsdOp decode(Decoder in) {
            int code = in.u16();
            return new DecodedCephOsdOp(code, in.i32(), ObjectOpArgs.decode(code, in), in.i32());
        }

        /**
         * Returns the operation's payload, which begins at offset {@code at} of the message's data segment.
         *
         * @throws MalformedInput if the segment is too short
         */
        Bytes payload(Bytes data, int at) {
            if (payloadLength < 0 || payloadLength > data.size() - at) {
                throw new MalformedInput("an operation's payload ends behind the message's data");
            }
            return data.slice(at, payloadLength);
        }
    }

    @Override
    public String toString() {
        OsdOpCode op = op();
        String details = switch (args) {
            case ObjectOpArgs.Extent extent -> " " + extent.offset() + "~" + extent.length();
            case ObjectOpArgs.AllocHint hint ->
                " object_size " + hint.expectedObjectSize() + " write_size " + hint.expectedWriteSize();
            default -> "";
        };
        return (op == null ? "op-0x" + Integer.toHexString(code) : op.toString())
                + details
                + (input.isEmpty() ? "" : " in=" + input.size() + "b");
    }
}
