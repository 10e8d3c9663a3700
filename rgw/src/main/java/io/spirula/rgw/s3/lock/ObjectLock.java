package io.spirula.rgw.s3.lock;

import io.spirula.common.env.Clock;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.EnumLookup;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.EventHoldDuration;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.xml.XmlWriter;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Applies S3 Object Lock: sets the retention and legal hold of new versions, and checks deletions against them. */
public final class ObjectLock {
    private static final String HEADER = "x-amz-object-lock-";

    private ObjectLock() {}

    /** Returns the attributes of a new version: the locks of the upload's headers, or the bucket's default. */
    public static Map<String, String> attributes(RequestContext call) {
        Headers headers = call.headers();
        String mode = headers.get(Retention.MODE);
        boolean hasEnd = headers.has(Retention.UNTIL)
                || headers.has(Retention.EVENT_HOLD)
                || EventHoldDuration.of(headers) != null;
        String hold = headers.get(HEADER + "legal-hold");
        if (mode != null || hasEnd || hold != null) {
            requireLocks(call);
        }
        if (mode != null) {
            call.require(new Right.OnTarget(Action.PUT_OBJECT_RETENTION));
        }
        if (hold != null) {
            call.require(new Right.OnTarget(Action.PUT_OBJECT_LEGAL_HOLD));
        }
        S3Error.INVALID_ARGUMENT.throwIf(mode == null && hasEnd, "A retention needs " + Retention.MODE + ".");
        Map<String, String> attributes = new TreeMap<>();
        Clock clock = call.clock();
        Retention retention = mode == null ? null : Retention.of(mode(mode), headers, null, clock);
        if (retention != null) {
            attributes.putAll(retention.attributes());
        } else if (!call.query().has("uploads")) { // A multipart upload gets the default when it is completed.
            attributes.putAll(defaults(call));
        }
        if (hold != null) {
            if (!hold.equals("ON") && !hold.equals("OFF")) {
                throw S3Error.INVALID_ARGUMENT.exception("The legal hold must be ON or OFF.");
            }
            attributes.put(ObjectAttributeNames.LEGAL_HOLD, hold);
        }
        return attributes;
    }

    /** Returns the attributes of the bucket's default retention, which begins now. */
    public static Map<String, String> defaults(RequestContext call) {
        return defaults(call.bucket(), call.clock().latestNow());
    }

    /** Returns the attributes of a bucket's default retention for a version that no request creates. */
    public static Map<String, String> defaults(Bucket bucket, Instant now) {
        Retention retention = ObjectLockConfiguration.defaultRetention(bucket, now);
        return retention == null ? Map.of() : retention.attributes();
    }

    /** Adds the headers that describe the locks of a version to a response. */
    public static void write(Response response, RequestContext call, ObjectVersion version) {
        Retention retention = Retention.of(version);
        if (retention != null && call.isAllowed(new Right.OnTarget(Action.GET_OBJECT_RETENTION))) {
            response.with(Retention.MODE, retention.mode().name())
                    .with(
                            Retention.UNTIL,
                            XmlWriter.time(retention.end(call.clock().now())))
                    .withOptional(Retention.EVENT_HOLD, retention.holdStatus());
            EventHoldDuration.set(response.headers(), retention.hold());
        }
        String hold = version.attribute(ObjectAttributeNames.LEGAL_HOLD);
        if (hold != null && call.isAllowed(new Right.OnTarget(Action.GET_OBJECT_LEGAL_HOLD))) {
            response.with(HEADER + "legal-hold", hold);
        }
    }

    private static RetentionMode mode(String name) {
        RetentionMode mode = EnumLookup.find(RetentionMode.values(), RetentionMode::name, name);
        return S3Error.INVALID_ARGUMENT.throwIfNull(mode, "Unknown object lock mode.");
    }

    /** Fails with InvalidRequest if the request's bucket does not have object locks. */
    static void requireLocks(RequestContext call) {
        S3Error.INVALID_REQUEST.throwUnless(call.bucket().objectLock(), "The bucket has no object lock configuration.");
    }

    /** Returns whether the request sets x-amz-bypass-governance-retention and the caller is allowed to bypass. */
    public static boolean bypass(RequestContext call) {
        return "true".equalsIgnoreCase(call.headers().get("x-amz-bypass-governance-retention"))
                && call.obtains(new Right.OnTarget(Action.BYPASS_GOVERNANCE_RETENTION));
    }

    /** Fails with AccessDenied if a lock forbids to delete a version. */
    public static void checkDelete(@Nullable ObjectVersion version, Instant now, boolean bypass) {
        if (version == null) {
            return;
        }
        Retention retention = Retention.of(version);
        if ("ON".equals(version.attribute(ObjectAttributeNames.LEGAL_HOLD))
                || retention != null && retention.protects(now, bypass)) {
            throw S3Error.ACCESS_DENIED.exception("The version is locked.");
        }
    }
}
