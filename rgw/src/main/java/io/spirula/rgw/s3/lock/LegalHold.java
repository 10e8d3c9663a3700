package io.spirula.rgw.s3.lock;

import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.PutObjectSubresourceOperation;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.xml.XmlElement;
import java.util.concurrent.CompletableFuture;

/** Reads and changes the legal hold of a version, which keeps it until the hold is switched off. */
public final class LegalHold {
    /** The PutObjectLegalHold operation. */
    public static final S3Operation PUT =
            new PutObjectSubresourceOperation("LegalHold", LegalHold::toHeaders, LegalHold::put);

    private static final String HEADER = "x-amz-object-lock-legal-hold";

    private LegalHold() {}

    public static CompletableFuture<Response> get(RequestContext call) {
        ObjectLock.requireLocks(call);
        String status = S3Error.NO_SUCH_OBJECT_LOCK_CONFIGURATION.throwIfNull(
                call.object().attribute(ObjectAttributeNames.LEGAL_HOLD));
        return XmlResponses.answer("LegalHold", xml -> xml.text("Status", status));
    }

    private static void toHeaders(XmlElement hold, Headers headers) {
        String status = hold.required("Status");
        S3Error.MALFORMED_XML.throwUnless(status.equals("ON") || status.equals("OFF"), "Status must be ON or OFF.");
        headers.set(HEADER, status);
    }

    private static CompletableFuture<Response> put(RequestContext call) {
        ObjectLock.requireLocks(call);
        String status = call.headers().get(HEADER);
        return call.protect(version -> version.withAttribute(ObjectAttributeNames.LEGAL_HOLD, status))
                .thenApply(x -> Response.of(200));
    }
}
