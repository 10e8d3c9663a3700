package io.spirula.osd.op;

import io.spirula.common.auth.caps.OsdCaps;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOpCode;
import java.util.ArrayList;
import java.util.List;

/**
 * The properties of a vector of operations as a whole. Ceph: OpInfo.
 *
 * @param writeOrdered whether the op vector is ordered with changes of the object, even if it changes nothing
 * @param cache whether an operation of the op vector is for cache tiers
 * @param isPgOp whether the op vector applies to the placement group instead of an object
 * @param needs the required capabilities, including those of called methods
 */
public record OpInfo(
        boolean reads,
        boolean writes,
        boolean writeOrdered,
        boolean cache,
        boolean isPgOp,
        OsdCaps.RequiredPermissions needs) {

    /**
     * Classifies an op vector as read, write and so on, and determines the caps that it needs.
     *
     * @throws io.spirula.common.encoding.MalformedInput if a CALL op cannot be decoded
     * @throws io.spirula.osd.cls.ClassMethodException if a called class method does not exist
     */
    public static OpInfo of(OpEnvironment environment, List<ObjectOp> ops, boolean readWriteOrdered) {
        boolean reads = false;
        boolean writes = false;
        List<OsdCaps.ClassMethodCall> calls = new ArrayList<>(0);
        boolean ordered = readWriteOrdered;
        boolean isPgOp = false;
        boolean cache = false;
        for (ObjectOp op : ops) {
            OsdOpCode code = op.op();
            cache |= (op.code() & OsdOpCode.MODE_CACHE) != 0;
            if (code == null) {
                reads |= (op.code() & OsdOpCode.MODE_READ) != 0;
                writes |= (op.code() & OsdOpCode.MODE_WRITE) != 0;
                continue; // its execution returns EOPNOTSUPP
            }
            if (code == OsdOpCode.CALL) {
                calls.add(ClassCallOps.describeForCaps(environment, op));
            } else if (code == OsdOpCode.WATCH && ((ObjectOpArgs.Watch) op.args()).op() == ObjectOpArgs.Watch.PING) {
                ordered = true; // a ping changes nothing, but is ordered. Source: osd_op_util.cc
                reads = true;
            } else {
                reads |= code.reads() || code == OsdOpCode.WATCH; // WATCH reads the existing watches
                writes |= code.modifies();
            }
            isPgOp |= code.isPg();
        }
        OsdCaps.RequiredPermissions needs = new OsdCaps.RequiredPermissions(reads, writes || cache, List.copyOf(calls));
        for (OsdCaps.ClassMethodCall call : calls) {
            reads |= call.reads();
            writes |= call.writes();
        }
        return new OpInfo(reads, writes, ordered || writes || cache, cache, isPgOp, needs);
    }
}
