package io.spirula.common.message;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;

/** A versioned structure that is passed on without being decoded. */
public record UndecodedStruct(int version, int compat, Bytes body) {
    public static final Codec<UndecodedStruct> CODEC = Codec.of(
            (s, out) -> out.u8(s.version).u8(s.compat).bytes(s.body),
            in -> new UndecodedStruct(in.u8(), in.u8(), in.bytes()));
}
