package io.spirula.rgw.s3.access;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.AccessRules;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.policy.AccessControlList;
import io.spirula.rgw.policy.AclHeaders;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.BucketAccessSettings;
import io.spirula.rgw.policy.Grant;
import io.spirula.rgw.policy.Grantee;
import io.spirula.rgw.policy.ObjectOwnership;
import io.spirula.rgw.policy.PrincipalBindings;
import io.spirula.rgw.policy.PrincipalName;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads the ACL that a request specifies in its headers or XML body, and verifies that all grantees exist. */
public final class RequestedAcl {
    private RequestedAcl() {}

    /**
     * Returns the ACL of the object that a request uploads. Its owner is the owner of the object. Fails if the bucket's
     * ownership controls or its public access block refuse the ACL.
     */
    public static CompletableFuture<AccessControlList> ofUpload(RequestContext call) {
        BucketAccessSettings bucket = call.access().settings(call.bucket());
        if (bucket.ownership() == ObjectOwnership.ACLS_IGNORED) { // The headers may name users of another server.
            return CompletableFuture.completedFuture(AccessControlList.ofPrivate(bucket.owner()));
        }
        return headers(call).thenCompose(headers -> {
            AccessControlList acl = bucket.ownership().ofNewObject(headers, call.userId(), bucket.owner());
            bucket.block().requireAllowed(acl);
            if (acl.isShared()) {
                // An uploader that does not own the object could otherwise grant itself access to it.
                call.require(
                        bucket.ownership() == ObjectOwnership.BUCKET_OWNER
                                ? new Right.OnTarget(Action.PUT_OBJECT_ACL)
                                : new Right.NotDenied(Action.PUT_OBJECT_ACL));
            }
            return bound(call, acl, bucket.owner());
        });
    }

    /** Returns the ACL of a new bucket. Fails if it has grants to others, and the sender lacks s3:PutBucketAcl. */
    public static CompletableFuture<AccessControlList> ofNewBucket(RequestContext call, User owner) {
        if (AccessRules.of(call) == AccessRules.MINIO) {
            return CompletableFuture.completedFuture(AccessControlList.ofPrivate(owner.id()));
        }
        return headers(call).thenCompose(headers -> {
            AccessControlList acl = headers.forOwner(owner.id(), owner.id());
            if (acl.isShared()) {
                Arn bucket = Arn.ofBucket(call.target().tenant(), call.target().bucket());
                call.require(
                        owner.id().equals(call.userId())
                                ? new Right.OnOwnBuckets(Action.PUT_BUCKET_ACL)
                                : new Right.AllowedOnNew(Action.PUT_BUCKET_ACL, bucket));
            }
            return bound(call, acl, owner.id());
        });
    }

    /** Returns the new ACL of an existing bucket or object, from the headers or the body of a request. */
    static CompletableFuture<AccessControlList> replacing(RequestContext call, AccessControlList present) {
        PrincipalBindings ofOwner = present.bindings().only(PrincipalName.ofUserId(present.owner()));
        return of(call, present.owner())
                .thenCompose(acl ->
                        bound(call, acl.withBindings(ofOwner), call.bucket().owner()));
    }

    /**
     * Binds the users of an ACL that are not bound yet, except the bucket's owner, whom a change of the owner binds.
     */
    private static CompletableFuture<AccessControlList> bound(
            RequestContext call, AccessControlList acl, String bucketOwner) {
        if (acl.owner().equals(bucketOwner) && !acl.isShared()) {
            return CompletableFuture.completedFuture(acl);
        }
        List<PrincipalName> names = acl.userIds()
                .filter(id -> !id.equals(bucketOwner) && !id.equals("anonymous"))
                .map(PrincipalName::ofUserId)
                .filter(name -> acl.bindings().only(name).equals(PrincipalBindings.NONE))
                .toList();
        return call.bind(names)
                .thenApply(added -> acl.withBindings(PrincipalBindings.join(List.of(acl.bindings(), added))));
    }

    private static CompletableFuture<AccessControlList> of(RequestContext call, String owner) {
        return call.document()
                .thenCompose(body -> headers(call).thenCompose(headers -> {
                    if (body.isEmpty()) {
                        if (headers.isEmpty()) {
                            throw S3Error.MISSING_SECURITY_HEADER.exception().with("MissingHeaderName", "x-amz-acl");
                        }
                        return CompletableFuture.completedFuture(
                                headers.forOwner(owner, call.bucket().owner()));
                    }
                    S3Error.UNEXPECTED_CONTENT.throwUnless(headers.isEmpty());
                    return resolve(call.users(), AclDocument.parse(body, owner))
                            .thenApply(grants -> new AccessControlList(owner, grants));
                }));
    }

    private static CompletableFuture<AclHeaders> headers(RequestContext call) {
        AclHeaders headers = AclHeaders.of(call.headers());
        return resolve(call.users(), headers.grants()).thenApply(grants -> new AclHeaders(headers.canned(), grants));
    }

    /** Replaces e-mail addresses by users. Fails if a user does not exist. */
    private static CompletableFuture<List<Grant>> resolve(UserRegistry users, List<Grant> grants) {
        return AsyncLoop.map(
                grants,
                grant -> resolve(users, grant.grantee()).thenApply(found -> new Grant(found, grant.permission())));
    }

    private static CompletableFuture<Grantee> resolve(UserRegistry users, Grantee grantee) {
        return switch (grantee) {
            case Grantee.Group group -> CompletableFuture.completedFuture(group);
            case Grantee.CanonicalUser named ->
                users.find(named.id()).thenApply(user -> {
                    if (user == null) {
                        throw S3Exception.ofArgument("CanonicalUser/ID", named.id(), "Invalid id");
                    }
                    return named;
                });
            case Grantee.EmailAddress email ->
                users.findByEmail(email.address())
                        .thenApply(S3Error.UNRESOLVABLE_GRANT_BY_EMAIL_ADDRESS::throwIfNull)
                        .thenApply(user -> new Grantee.CanonicalUser(user.id()));
        };
    }
}
