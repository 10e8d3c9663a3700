package io.spirula.rgw.s3.object;

import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.lifecycle.LifecycleConfiguration;
import io.spirula.rgw.lifecycle.LifecycleConfiguration.ScheduledExpiration;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.storage.MultipartUpload;
import io.spirula.rgw.storage.ObjectVersion;

/** The headers that announce what the bucket's lifecycle rules will remove. */
public final class ExpirationHeaders {
    private ExpirationHeaders() {}

    /** Adds the x-amz-expiration header if a lifecycle rule will expire the object. */
    public static Response write(Response response, RequestContext call, ObjectVersion version) {
        LifecycleConfiguration rules = call.versionId() == null ? LifecycleConfiguration.of(call.bucket()) : null;
        ScheduledExpiration expiry = rules == null ? null : rules.expiry(call.key(), version);
        return expiry == null
                ? response
                : response.with(
                        "x-amz-expiration",
                        "expiry-date=\"" + HttpTime.format(expiry.date()) + "\", rule-id=\""
                                + Headers.encode(expiry.rule()) + "\"");
    }

    /** Adds x-amz-abort-date and x-amz-abort-rule-id if a lifecycle rule will abort the multipart upload. */
    public static Response write(Response response, RequestContext call, MultipartUpload upload) {
        LifecycleConfiguration rules = LifecycleConfiguration.of(call.bucket());
        ScheduledExpiration expiry = rules == null ? null : rules.expiry(call.key(), upload);
        return expiry == null
                ? response
                : response.with("x-amz-abort-date", HttpTime.format(expiry.date()))
                        .with("x-amz-abort-rule-id", Headers.encode(expiry.rule()));
    }
}
