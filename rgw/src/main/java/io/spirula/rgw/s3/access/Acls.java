package io.spirula.rgw.s3.access;

import io.spirula.rgw.gateway.ObjectVersion;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.operation.Call;
import io.spirula.rgw.policy.AccessControlList;
import io.spirula.rgw.policy.BucketAccess;
import java.util.concurrent.CompletableFuture;

/** Reads and changes the ACL of a bucket, an object or one of its versions. */
public final class Acls {
    private Acls() {}

    public static CompletableFuture<Response> getOfBucket(Call call) {
        return AclDocument.write(
                call.users(), call.access().settings(call.bucket()).acl());
    }

    public static CompletableFuture<Response> putOfBucket(Call call) {
        return RequestedAcl.of(call, call.bucket().owner())
                .thenCompose(acl -> call.updateBucket(200, bucket -> {
                    BucketAccess settings = call.access().settings(bucket);
                    settings.ownership().requireAcls();
                    settings.block().requireAllowed(acl);
                    return bucket.withAcl(acl.toStored());
                }));
    }

    public static CompletableFuture<Response> getOfObject(Call call) {
        ObjectVersion version = call.object();
        return AclDocument.write(call.users(), AccessControlList.ofStored(version.acl(), version.owner()));
    }

    public static CompletableFuture<Response> putOfObject(Call call) {
        BucketAccess settings = call.access().settings(call.bucket());
        settings.ownership().requireAcls();
        return RequestedAcl.of(call, call.object().owner())
                .thenCompose(acl -> {
                    settings.block().requireAllowed(acl);
                    return call.update(version -> version.withAcl(acl.toStored()));
                })
                .thenApply(x -> Response.of(200));
    }
}
