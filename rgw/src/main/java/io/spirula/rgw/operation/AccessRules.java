package io.spirula.rgw.operation;

import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.gateway.GatewayStorageLayer;
import io.spirula.rgw.gateway.User;
import io.spirula.rgw.gateway.UserSettingNames;
import io.spirula.rgw.iam.Caller;
import io.spirula.rgw.minio.MinioPolicy;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The product whose rules a user or a bucket follows where Amazon S3 and MinIO decide differently. */
public enum AccessRules {
    S3,

    /**
     * The rules for what has been imported from MinIO. Such a user has no rights without a policy, and its new buckets
     * follow these rules too. Such a bucket ignores ACLs, and reads its policy as {@link MinioPolicy#ofBucket} says.
     */
    MINIO;

    /** Says why a store refuses {@link #MINIO}. */
    public static final String UPGRADE_ADVICE =
            "MinIO's access rules need 'radosgw-admin upgrade finalize' in all zones";

    private static final String DOCUMENT = "access-rules";

    /** Returns whether no gateway of release 0.1, which would ignore {@link #MINIO}, can read the store. */
    public static CompletableFuture<Boolean> isMinioSupported(GatewayStorageLayer gateway) {
        return gateway.keyRing().exists();
    }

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

    public Bucket storedIn(Bucket bucket) {
        return bucket.withDocument(DOCUMENT, this == S3 ? null : toString());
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
