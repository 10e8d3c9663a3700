package io.spirula.rgw.s3.access;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.policy.AccessControlList;
import io.spirula.rgw.policy.BucketAccessSettings;
import io.spirula.rgw.storage.ObjectVersion;
import java.util.concurrent.CompletableFuture;

/** Reads and changes the ACL of a bucket, an object or one of its versions. */
public final class AclOperations {
    private AclOperations() {}

    public static CompletableFuture<Response> getOfBucket(RequestContext call) {
        return AclDocument.write(
                call.users(), call.access().settings(call.bucket()).acl());
    }

    public static CompletableFuture<Response> putOfBucket(RequestContext call) {
        return RequestedAcl.replacing(
                        call, AccessControlList.ofPrivate(call.bucket().owner()))
                .thenCompose(acl -> call.updateBucket(200, bucket -> {
                    BucketAccessSettings settings = call.access().settings(bucket);
                    settings.ownership().requireAcls();
                    settings.ownership().requireEffective(acl);
                    settings.block().requireAllowed(acl);
                    return bucket.withAcl(acl.toStored());
                }));
    }

    public static CompletableFuture<Response> getOfObject(RequestContext call) {
        return AclDocument.write(call.users(), ofObject(call));
    }

    private static AccessControlList ofObject(RequestContext call) {
        ObjectVersion version = call.object();
        return call.access()
                .settings(call.bucket())
                .owned(Authorizer.objectAcl(call.bucket(), version.acl(), version.owner()));
    }

    public static CompletableFuture<Response> putOfObject(RequestContext call) {
        BucketAccessSettings settings = call.access().settings(call.bucket());
        settings.ownership().requireAcls();
        return RequestedAcl.replacing(call, ofObject(call))
                .thenCompose(acl -> {
                    settings.ownership().requireEffective(acl);
                    settings.block().requireAllowed(acl);
                    return call.protect(
                            version -> version.withOwner(acl.owner()).withAcl(acl.toStored()));
                })
                .thenApply(x -> Response.of(200));
    }
}
