package io.spirula.rgw.s3.lock;

import io.spirula.common.env.Clock;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.EventHoldDuration;
import io.spirula.rgw.operation.PutObjectSubresourceOperation;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.xml.XmlElement;
import java.util.concurrent.CompletableFuture;

/** Reads and changes the retention of a version. */
public final class ObjectRetention {
    /** The PutObjectRetention operation. An empty document removes the retention. */
    public static final S3Operation PUT =
            new PutObjectSubresourceOperation("Retention", ObjectRetention::toHeaders, ObjectRetention::put);

    private ObjectRetention() {}

    public static CompletableFuture<Response> get(RequestContext call) {
        ObjectLock.requireLocks(call);
        Retention retention = S3Error.NO_SUCH_OBJECT_LOCK_CONFIGURATION.throwIfNull(Retention.of(call.object()));
        return XmlResponses.answer("Retention", xml -> {
            xml.text("Mode", retention.mode().name())
                    .text("RetainUntilDate", retention.end(call.clock().now()));
            xml.optional("EventHold", retention.holdStatus());
            if (retention.hold() != null) {
                retention.hold().write(xml);
            }
        });
    }

    private static void toHeaders(XmlElement retention, Headers headers) {
        headers.remove(Retention.MODE).remove(Retention.UNTIL).remove(Retention.EVENT_HOLD);
        EventHoldDuration.set(headers, EventHoldDuration.of(retention.child("EventHoldDuration")));
        if (retention.children().isEmpty()) {
            return;
        }
        headers.set(Retention.MODE, retention.required("Mode"));
        String hold = retention.value("EventHold");
        if (hold != null) {
            headers.set(Retention.EVENT_HOLD, hold);
        }
        if (hold == null || retention.child("RetainUntilDate") != null) {
            headers.set(Retention.UNTIL, retention.required("RetainUntilDate"));
        }
    }

    private static CompletableFuture<Response> put(RequestContext call) {
        ObjectLock.requireLocks(call);
        boolean bypass = ObjectLock.bypass(call);
        Clock clock = call.clock();
        String mode = call.headers().get(Retention.MODE);
        return call.protect(version -> {
                    Retention before = Retention.of(version);
                    Retention next = mode == null
                            ? null
                            : Retention.of(RetentionMode.named(mode), call.headers(), before, clock);
                    if (before != null) {
                        before.checkChange(next, clock.earliestNow(), bypass);
                    }
                    return Retention.set(version, next);
                })
                .thenApply(x -> Response.of(200));
    }
}
