package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import java.time.Duration;

/** A replica's acknowledgement of a lease. Ceph: pg_lease_ack_t. */
public record PgLeaseAck(Duration readableUntilUpperBound) {
    public static final Codec<PgLeaseAck> CODEC =
            Codec.struct(1, 1, (l, out) -> out.span(l.readableUntilUpperBound), in -> new PgLeaseAck(in.span()));
}
