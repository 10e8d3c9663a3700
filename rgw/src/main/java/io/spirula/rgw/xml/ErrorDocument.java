package io.spirula.rgw.xml;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.S3Exception;

/** Makes the responses that report errors of S3. */
public final class ErrorDocument {
    private static final int MAX_CHARS = 2048;

    private ErrorDocument() {}

    /** Truncates client input to 2,048 characters before it is echoed in an error response or a log. */
    public static String brief(String text) {
        return text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) + "..." : text;
    }

    /** Returns the response with an error's status, headers and XML document. */
    public static Response of(S3Exception error, String requestId) {
        XmlWriter xml = new XmlWriter()
                .start("Error")
                .text("Code", error.error().code())
                .text("Message", brief(String.valueOf(error.getMessage())));
        error.details().forEach((name, value) -> xml.text(name, brief(value)));
        Bytes body = xml.text("RequestId", requestId)
                .text("HostId", "spirula")
                .end("Error")
                .toBytes();
        Headers headers = error.headers().set("content-type", "application/xml");
        return new Response(error.error().status(), headers, ByteSource.of(body), body.size());
    }
}
