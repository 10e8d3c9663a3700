package io.spirula.rgw.usage;

import io.spirula.common.encoding.Codec;

/** The number of requests and the bytes of the bodies that they transferred. */
public record Traffic(long bytesSent, long bytesReceived, long requests, long successful) {
    public static final Traffic NONE = new Traffic(0, 0, 0, 0);

    static final Codec<Traffic> CODEC = Codec.of(
            (t, out) ->
                    out.u64(t.bytesSent).u64(t.bytesReceived).u64(t.requests).u64(t.successful),
            in -> new Traffic(in.u64(), in.u64(), in.u64(), in.u64()));

    public Traffic plus(Traffic other) {
        return new Traffic(
                bytesSent + other.bytesSent,
                bytesReceived + other.bytesReceived,
                requests + other.requests,
                successful + other.successful);
    }
}
