package io.spirula.rgw.operation;

import io.spirula.rgw.iam.Caller;
import io.spirula.rgw.minio.MinioPolicy;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The product whose rules a user or a bucket follows where Amazon S3 and MinIO decide differently. */
public enum AccessRules {
    S3,

    /**
     * The rules for what has been imported from MinIO. Such a user has no rights without a policy, and its new buckets
     * follow these rules too. Such a bucket ignores ACLs. Its policy is read as {@link MinioPolicy#ofBucket} says only
     * if it was imported, too.
     */
    MINIO;

    private static final String DOCUMENT = "access-rules";

    /**
     * The attribute with the rules of a bucket's policy. It includes the policy's hash code, because a gateway of
     * release 0.2 replaces the policy and keeps this attribute.
     */
    private static final String POLICY_DOCUMENT = "policy-rules";

    public static AccessRules of(Bucket bucket) {
        return bucket.document(DOCUMENT) == null ? S3 : MINIO;
    }

    public static AccessRules of(@Nullable User user) {
        return user != null && user.settings().containsKey(UserSettingNames.MINIO_NAME) ? MINIO : S3;
    }

    /** Returns the rules of a request's sender. An anonymous one follows those of the bucket. */
    public static AccessRules of(RequestContext call) {
        Caller caller = call.caller();
        Bucket bucket = call.found();
        return caller.user() == null && bucket != null ? of(bucket) : of(caller.ownUser());
    }

    /** Returns the rules by which a bucket's policy is read. One that release 0.2 has stored has the bucket's. */
    public static AccessRules ofPolicy(Bucket bucket) {
        return of(bucket) == S3 || bucket.document(Authorizer.POLICY) == null || S3.isRecordedForPolicy(bucket)
                ? S3
                : MINIO;
    }

    /** Returns whether a bucket's policy is read by MinIO's rules, although it may have been written for S3. */
    public static boolean hasUnconfirmedTranslation(Bucket bucket) {
        return ofPolicy(bucket) == MINIO && !MINIO.isRecordedForPolicy(bucket);
    }

    private boolean isRecordedForPolicy(Bucket bucket) {
        return recordOfPolicy(bucket).equals(bucket.document(POLICY_DOCUMENT));
    }

    private String recordOfPolicy(Bucket bucket) {
        return name() + " " + Objects.hashCode(bucket.document(Authorizer.POLICY));
    }

    /** Returns a copy of a bucket with these rules. Its policy keeps its own, as far as these rules allow that. */
    public Bucket storedIn(Bucket bucket) {
        return ofPolicy(bucket).storedForPolicyOf(bucket.withDocument(DOCUMENT, this == S3 ? null : toString()));
    }

    /** Returns a copy of a bucket whose present policy is read by these rules, if the bucket has MinIO's. */
    public Bucket storedForPolicyOf(Bucket bucket) {
        boolean matters = of(bucket) == MINIO && bucket.document(Authorizer.POLICY) != null;
        return bucket.withDocument(POLICY_DOCUMENT, matters ? recordOfPolicy(bucket) : null);
    }

    /** Returns a bucket policy in the gateway's language. */
    public String bucketPolicy(String text) {
        return this == S3 ? text : MinioPolicy.ofBucket(text).document();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
