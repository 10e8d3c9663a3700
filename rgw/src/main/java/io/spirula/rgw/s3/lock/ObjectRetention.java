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
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/** Reads and changes the retention of a version. */
public final class ObjectRetention {
    /** Sets the retention. An empty document removes it. */
    public static final Operation PUT =
            new ObjectSetting("Retention", ObjectRetention::toHeaders, ObjectRetention::put);

    private static final String MODE = "x-amz-object-lock-mode";
    private static final String UNTIL = "x-amz-object-lock-retain-until-date";

    private ObjectRetention() {}

    public static CompletableFuture<Response> get(Call call) {
        ObjectLock.requireLocks(call);
        Retention retention = S3Error.NO_SUCH_OBJECT_LOCK_CONFIGURATION.throwIfNull(Retention.of(call.object()));
        return Documents.answer(
                "Retention",
                xml -> xml.text("Mode", retention.mode().name()).text("RetainUntilDate", retention.until()));
    }

    private static void toHeaders(XmlElement retention, Headers headers) {
        headers.remove(MODE).remove(UNTIL);
        if (!retention.children().isEmpty()) {
            headers.set(MODE, retention.required("Mode")).set(UNTIL, retention.required("RetainUntilDate"));
        }
    }

    private static CompletableFuture<Response> put(Call call) {
        ObjectLock.requireLocks(call);
        boolean bypass = ObjectLock.bypass(call);
        Instant now = call.gateway().clock().now();
        String mode = call.headers().get(MODE);
        Retention next = mode == null
                ? null
                : Retention.of(RetentionMode.named(mode), call.headers().get(UNTIL, ""), now);
        return call.update(version -> {
                    Retention before = Retention.of(version);
                    if (before != null) {
                        before.checkChange(next, now, bypass);
                    }
                    return next != null
                            ? next.set(version)
                            : version.withAttribute(Attributes.RETENTION_MODE, null)
                                    .withAttribute(Attributes.RETAIN_UNTIL, null);
                })
                .thenApply(x -> Response.of(200));
    }
}
