package io.spirula.common.message.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.maps.ObjectLocator;

/** The object to which a client should send its request instead. Ceph: request_redirect_t. */
public record RequestRedirect(ObjectLocator locator, Bytes object) {
    public static final Codec<RequestRedirect> CODEC = Codec.struct(
            1,
            1,
            // The last number was the length of instructions for the OSD, which no release uses.
            (r, out) -> out.put(ObjectLocator.CODEC, r.locator).bytes(r.object).u32(0),
            in -> new RequestRedirect(in.get(ObjectLocator.CODEC), in.name()));
}
