package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import java.time.Duration;

/** The times until which replicas may serve reads, relative to the sender's clock. Ceph: pg_lease_t. */
public record PgLease(Duration readableUntil, Duration readableUntilUpperBound, Duration interval) {
    public static final Codec<PgLease> CODEC = Codec.struct(
            1,
            1,
            (l, out) ->
                    out.span(l.readableUntil).span(l.readableUntilUpperBound).span(l.interval),
            in -> new PgLease(in.span(), in.span(), in.span()));
}
