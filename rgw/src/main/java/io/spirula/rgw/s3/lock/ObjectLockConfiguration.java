package io.spirula.rgw.s3.lock;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.BucketXmlConfiguration;
import io.spirula.rgw.operation.EventHoldDuration;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.xml.XmlElement;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The object lock configuration of buckets, which can give each new version a retention. */
public final class ObjectLockConfiguration {
    private static final String ROOT = "ObjectLockConfiguration";

    /** The stored ObjectLockConfiguration document of a bucket. */
    public static final BucketXmlConfiguration DOCUMENT = new BucketXmlConfiguration(
            "object-lock", ROOT, S3Error.OBJECT_LOCK_CONFIGURATION_NOT_FOUND, ObjectLockConfiguration::check);

    private ObjectLockConfiguration() {}

    public static CompletableFuture<Response> get(RequestContext call) {
        if (call.bucket().objectLock() && DOCUMENT.of(call.bucket()) == null) {
            return XmlResponses.answer(ROOT, xml -> xml.text("ObjectLockEnabled", "Enabled"));
        }
        return DOCUMENT.get(call);
    }

    /**
     * Handles PutObjectLockConfiguration. Irreversibly enables Object Lock; the bucket must have versioning enabled.
     */
    public static CompletableFuture<Response> put(RequestContext call) {
        return call.xml(ROOT).thenCompose(document -> {
            check(document);
            return call.updateBucket(200, bucket -> with(bucket, document));
        });
    }

    /** Returns a bucket with a valid configuration. Fails with InvalidBucketState unless the bucket keeps versions. */
    public static Bucket with(Bucket bucket, XmlElement document) {
        if (bucket.versioning() != Versioning.ENABLED) {
            throw S3Error.INVALID_BUCKET_STATE.exception("Object locks need a bucket that keeps versions.");
        }
        return bucket.withObjectLock().withDocument(DOCUMENT.name(), DOCUMENT.text(document));
    }

    /** Returns whether a bucket's default retention is as strong as another's, in its mode, period and event hold. */
    public static boolean protectsAtLeast(Bucket bucket, Bucket other) {
        Retention own = defaultRetention(bucket, Instant.EPOCH);
        Retention least = defaultRetention(other, Instant.EPOCH);
        return least == null
                || own != null
                        && (own.mode() == least.mode() || own.mode() == RetentionMode.COMPLIANCE)
                        && !own.until().isBefore(least.until())
                        && !heldUntil(own).isBefore(heldUntil(least));
    }

    private static Instant heldUntil(Retention retention) {
        return retention.hold() == null ? Instant.EPOCH : retention.hold().after(Instant.EPOCH);
    }

    private static void check(XmlElement configuration) {
        if (!configuration.required("ObjectLockEnabled").equals("Enabled")) {
            throw XmlElement.malformed("ObjectLockEnabled must be Enabled.");
        }
        XmlElement rule = configuration.child("Rule");
        if (rule != null) {
            retention(rule.child("DefaultRetention", "A rule needs a default retention."), Instant.EPOCH);
        }
    }

    private static Retention retention(XmlElement rule, Instant now) {
        RetentionMode mode = RetentionMode.named(rule.required("Mode"));
        EventHoldDuration hold = EventHoldDuration.of(rule.child("DefaultEventHold"));
        boolean onlyHold = hold != null && rule.child("Days") == null && rule.child("Years") == null;
        return new Retention(mode, onlyHold ? now : now.plus(period(rule)), hold, false);
    }

    private static Duration period(XmlElement retention) {
        String days = retention.value("Days");
        String years = retention.value("Years");
        if ((days == null) == (years == null)) {
            throw XmlElement.malformed("A default retention needs either days or years.");
        }
        String text = days == null ? String.valueOf(years) : days;
        S3Error.INVALID_RETENTION_PERIOD.throwUnless(
                text.matches("0*[1-9][0-9]{0,4}"),
                (days == null ? "Years" : "Days") + " must be a whole number from 1 to 99999, not '" + text + "'.");
        return (days == null ? ChronoUnit.YEARS : ChronoUnit.DAYS).getDuration().multipliedBy(Integer.parseInt(text));
    }

    /** Returns the default retention for an object version created at {@code now}, or null if the bucket has none. */
    static @Nullable Retention defaultRetention(Bucket bucket, Instant now) {
        XmlElement configuration = bucket.objectLock() ? DOCUMENT.of(bucket) : null;
        XmlElement rule = configuration == null ? null : configuration.child("Rule");
        XmlElement retention = rule == null ? null : rule.child("DefaultRetention");
        return retention == null ? null : retention(retention, now);
    }
}
