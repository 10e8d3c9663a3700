package io.spirula.rgw.operation;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.xml.XmlWriter;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Makes responses of XML documents. */
public final class XmlResponses {
    private XmlResponses() {}

    public static Response xml(XmlWriter document) {
        return Response.of(200, "application/xml", document.toBytes());
    }

    /** Returns a response with a document in S3's namespace. {@code content} writes the children of its root. */
    public static Response xml(String root, Consumer<XmlWriter> content) {
        XmlWriter xml = XmlWriter.s3(root);
        content.accept(xml);
        return xml(xml.end(root));
    }

    /** Returns the response of {@link #xml(String, Consumer)} as a completed future. */
    public static CompletableFuture<Response> answer(String root, Consumer<XmlWriter> content) {
        return CompletableFuture.completedFuture(xml(root, content));
    }

    /** Returns a response whose XML is {@code beginning} followed by the already serialized {@code end}. */
    public static Response xml(XmlWriter beginning, Bytes end) {
        Bytes first = beginning.toBytes();
        return new Response(
                200,
                new Headers().set("content-type", "application/xml"),
                ByteSource.of(first, end),
                (long) first.size() + end.size());
    }

    /** Returns an entity tag with its quotes. */
    public static String quoted(String etag) {
        return '"' + etag + '"';
    }
}
