package io.spirula.common.message.op;

import io.spirula.common.encoding.Bytes;

/**
 * The result of one operation of a request: 0, a count or a negative errno, and the returned bytes. Ceph: OSDOp with
 * its rval and outdata.
 */
public record ObjectOpResult(int code, int flags, ObjectOpArgs args, int result, Bytes output) {
    public static ObjectOpResult of(ObjectOp op, int result, Bytes output) {
        return new ObjectOpResult(op.code(), op.flags(), op.args(), result, output);
    }
}
