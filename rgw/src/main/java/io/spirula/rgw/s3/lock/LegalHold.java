package io.spirula.rgw.s3.lock;

import io.spirula.rgw.gateway.Attributes;
import io.spirula.rgw.message.Headers;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.Call;
import io.spirula.rgw.operation.Documents;
import io.spirula.rgw.operation.ObjectSetting;
import io.spirula.rgw.operation.Operation;
import io.spirula.rgw.xml.XmlElement;
import java.util.concurrent.CompletableFuture;

/** Reads and changes the legal hold of a version, which keeps it until the hold is switched off. */
public final class LegalHold {
    /** Switches the hold on or off. */
    public static final Operation PUT = new ObjectSetting("LegalHold", LegalHold::toHeaders, LegalHold::put);

    private static final String HEADER = "x-amz-object-lock-legal-hold";

    private LegalHold() {}

    public static CompletableFuture<Response> get(Call call) {
        ObjectLock.requireLocks(call);
        String status = S3Error.NO_SUCH_OBJECT_LOCK_CONFIGURATION.throwIfNull(
                call.object().attribute(Attributes.LEGAL_HOLD));
        return Documents.answer("LegalHold", xml -> xml.text("Status", status));
    }

    private static void toHeaders(XmlElement hold, Headers headers) {
        String status = hold.required("Status");
        S3Error.MALFORMED_XML.throwUnless(status.equals("ON") || status.equals("OFF"), "Status must be ON or OFF.");
        headers.set(HEADER, status);
    }

    private static CompletableFuture<Response> put(Call call) {
        ObjectLock.requireLocks(call);
        String status = call.headers().get(HEADER);
        return call.update(version -> version.withAttribute(Attributes.LEGAL_HOLD, status))
                .thenApply(x -> Response.of(200));
    }
}
