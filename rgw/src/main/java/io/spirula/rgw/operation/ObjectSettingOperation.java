package io.spirula.rgw.operation;

import io.spirula.rgw.message.Headers;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.xml.RequestXmlSchema;
import io.spirula.rgw.xml.XmlElement;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * An operation whose document has a setting that uploads have in headers, such as tags. The document replaces these
 * headers before the action is checked, so that policies judge the setting that is stored.
 *
 * @param root the name of the document's root element
 * @param toHeaders checks the document, and sets or removes each of the setting's headers
 * @param store stores the setting of the headers
 */
public record ObjectSettingOperation(String root, BiConsumer<XmlElement, Headers> toHeaders, S3Operation store)
        implements S3Operation {
    /** Small, because the sender may have no rights. Ten tags need less, even if all characters are escaped. */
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
