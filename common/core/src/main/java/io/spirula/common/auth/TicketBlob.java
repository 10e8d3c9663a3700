package io.spirula.common.auth;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;

/**
 * The encrypted form of a ticket that its holder stores, with the id of the secret that encrypts it. Ceph:
 * CephXTicketBlob.
 */
record TicketBlob(long secretId, Bytes blob) {
    /** The secret id of tickets that are encrypted with the key {@code mon.} instead of a rotating secret. */
    static final long MON_KEY = -1;

    static final TicketBlob NONE = new TicketBlob(0, Bytes.EMPTY);
    static final Codec<TicketBlob> CODEC =
            Codec.of((b, out) -> out.u8(1).u64(b.secretId).bytes(b.blob), in -> {
                in.u8();
                return new TicketBlob(in.u64(), in.bytes().compact());
            });
}
