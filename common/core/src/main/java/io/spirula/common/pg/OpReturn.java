package io.spirula.common.pg;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;

/**
 * The result of one operation of a write. The PG log keeps it, so that a repeated write gets the same reply. Ceph:
 * pg_log_op_return_item_t.
 */
public record OpReturn(int result, Bytes output) {
    public static final Codec<OpReturn> CODEC = Codec.of(
            (r, out) -> out.u32(r.result).bytes(r.output),
            in -> new OpReturn(in.i32(), in.bytes().compact()));
}
