package io.spirula.rgw.operation;

import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.xml.RequestXmlSchema;
import io.spirula.rgw.xml.XmlElement;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * An operation such as PutObjectTagging, whose XML body holds a setting that uploads pass in headers. The body is
 * converted to these headers before authorization, so that policy conditions see the value that will be stored.
 *
 * @param root the name of the document's root element
 * @param toHeaders checks the document, and sets or removes each of the setting's headers
 * @param store stores the setting of the headers
 */
public record PutObjectSubresourceOperation(String root, BiConsumer<XmlElement, Headers> toHeaders, S3Operation store)
        implements S3Operation {
    /**
     * The maximum body size. Small, because the body is read before authorization; ten fully escaped tags still fit.
     */
    private static final int MAX_DOCUMENT_BYTES = 64 << 10;

    @Override
    public CompletableFuture<RequestContext> prepare(RequestContext call) {
        call.bucket(); // fails if it does not exist
        return call.document(MAX_DOCUMENT_BYTES).thenApply(body -> {
            toHeaders.accept(RequestXmlSchema.parse(body, root), call.headers());
            return call;
        });
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        return store.run(call);
    }
}
