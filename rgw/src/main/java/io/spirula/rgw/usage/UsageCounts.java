package io.spirula.rgw.usage;

import io.spirula.common.encoding.Codec;

/** The number of requests and the bytes of the bodies that they transferred. */
public record UsageCounts(long bytesSent, long bytesReceived, long requests, long successful) {
    public static final UsageCounts NONE = new UsageCounts(0, 0, 0, 0);

    static final Codec<UsageCounts> CODEC = Codec.of(
            (t, out) ->
                    out.u64(t.bytesSent).u64(t.bytesReceived).u64(t.requests).u64(t.successful),
            in -> new UsageCounts(in.u64(), in.u64(), in.u64(), in.u64()));

    public UsageCounts plus(UsageCounts other) {
        return new UsageCounts(
                bytesSent + other.bytesSent,
                bytesReceived + other.bytesReceived,
                requests + other.requests,
                successful + other.successful);
    }
}
