package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.types.EntityId;

/** The identity of a client's request, by which repeated writes are recognized. Ceph: osd_reqid_t. */
public record ReqId(EntityId name, long tid, int incarnation) implements Comparable<ReqId> {
    /** The request id of operations that no client requested. It equals Ceph's default osd_reqid_t. */
    public static final ReqId NONE = new ReqId(EntityId.NONE, 0, 0);

    public static final Codec<ReqId> CODEC = Codec.struct(
            2,
            2,
            (r, out) -> out.put(EntityId.CODEC, r.name).u64(r.tid).u32(r.incarnation),
            in -> new ReqId(in.get(EntityId.CODEC), in.u64(), in.i32()));

    @Override
    public int compareTo(ReqId other) {
        int c = name.type().compareTo(other.name.type());
        c = c != 0 ? c : Long.compare(name.number(), other.name.number());
        c = c != 0 ? c : Integer.compare(incarnation, other.incarnation);
        return c != 0 ? c : Long.compareUnsigned(tid, other.tid);
    }

    // Written out for speed, because every request is looked up several times.

    @Override
    public boolean equals(Object o) {
        return o instanceof ReqId r
                && tid == r.tid
                && incarnation == r.incarnation
                && name.number() == r.name.number()
                && name.type() == r.name.type();
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(name.number()) + Long.hashCode(tid) + incarnation;
    }

    /** Returns the id in Ceph's notation: {@code client.4123.0:17}. */
    @Override
    public String toString() {
        return name + "." + incarnation + ":" + Long.toUnsignedString(tid);
    }
}
