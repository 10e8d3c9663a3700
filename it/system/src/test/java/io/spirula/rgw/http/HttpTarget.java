package io.spirula.rgw.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.it.fuzz.FuzzTarget;
import java.util.List;
import java.util.stream.Stream;

/** The fuzz target for the bytes of a connection to the S3 gateway, which refuses by an HTTP status or by closing. */
public final class HttpTarget {
    private HttpTarget() {}

    public static FuzzTarget create() {
        List<Bytes> seeds = Stream.of(
                        "GET /b/k%20?a=b&c HTTP/1.1\r\nHost: a\r\n\r\nHEAD http://a/b HTTP/1.0\r\n\r\n",
                        "PUT /b/k HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\na",
                        "PUT /b/k HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1;a=b\r\na\r\n0\r\nc: d\r\n\r\n")
                .map(Bytes::of)
                .toList();
        return new FuzzTarget(List.of(), seeds, HttpTarget::serve);
    }

    private static boolean serve(Bytes input) {
        boolean[] served = {false};
        HttpHandler handler =
                request -> ByteAccumulator.all(request.body(), size -> {}).handle((body, error) -> {
                    served[0] = error == null;
                    return error == null ? Response.of(200, "text/plain", body) : Response.of(400);
                });
        EmbeddedChannel channel = TestFrontend.connect(handler);
        channel.writeInbound(Unpooled.wrappedBuffer(input.toArray()));
        channel.finishAndReleaseAll();
        return served[0];
    }
}
