package io.spirula.rgw.s3.bucket;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.storage.QuotaEnforcer;
import java.util.concurrent.CompletableFuture;

/** Tells whether a bucket exists, with the number and size of its objects as Ceph's gateway does. */
public final class HeadBucket implements S3Operation {
    private final QuotaEnforcer quotas;

    public HeadBucket(QuotaEnforcer quotas) {
        this.quotas = quotas;
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        return call.users()
                .find(call.bucket().owner())
                .thenCompose(owner -> call.buckets().recentUsage(call.bucket()).thenApply(usage -> {
                    String region = call.location(call.bucket()).region();
                    Quota ofUser = quotas.ofUser(owner);
                    Quota ofBucket = quotas.ofBucket(call.bucket(), owner);
                    return Response.of(200)
                            .with("x-amz-bucket-region", region)
                            .with("x-rgw-object-count", Long.toString(usage.objects()))
                            .with("x-rgw-bytes-used", Long.toString(usage.bytes()))
                            .with("x-rgw-quota-user-size", Long.toString(ofUser.maxSize()))
                            .with("x-rgw-quota-user-objects", Long.toString(ofUser.maxObjects()))
                            .with("x-rgw-quota-max-buckets", Long.toString(owner == null ? 0 : owner.maxBuckets()))
                            .with("x-rgw-quota-bucket-size", Long.toString(ofBucket.maxSize()))
                            .with("x-rgw-quota-bucket-objects", Long.toString(ofBucket.maxObjects()));
                }));
    }
}
