package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.types.EntityAddr;

/** A client's watch on an object, as the object's metadata stores it. Ceph: watch_info_t. */
public record WatchInfo(long cookie, int timeoutSeconds, EntityAddr addr) {
    public static final Codec<WatchInfo> CODEC = Codec.struct(
            4,
            3,
            (w, out) -> out.u64(w.cookie).u32(w.timeoutSeconds).put(EntityAddr.CODEC, w.addr),
            (in, version) ->
                    new WatchInfo(in.u64(), in.i32(), version >= 4 ? in.get(EntityAddr.CODEC) : EntityAddr.NONE));
}
