package io.spirula.rgw.operation;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.storage.ObjectVersion;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Asks for the right to an action on a request's target, and looks up the version if the decision depends on it. */
public final class TargetAuthorization {
    private TargetAuthorization() {}

    /**
     * Fails with AccessDenied if the action is not allowed, and with an error such as NoSuchKey if it needs an object
     * that does not exist.
     *
     * @return the call, with the version that it concerns if the action needs an existing object
     */
    public static CompletableFuture<RequestContext> require(RequestContext call, Action action) {
        call.require(new Right.KeyAllows(action));
        if (action == Action.LIST_ALL_MY_BUCKETS || action == Action.CREATE_BUCKET) {
            call.require(new Right.OnOwnBuckets(action));
            return CompletableFuture.completedFuture(call);
        }
        if (call.found() == null && AccessRules.of(call) == AccessRules.MINIO) {
            call.require(new Right.AllowedOnNew(action, call.target().arn()));
        }
        call.bucket(); // fails if it does not exist
        if (!action.needsObject()) {
            call.require(new Right.OnTarget(action));
            return CompletableFuture.completedFuture(call);
        }
        boolean isRead = action == Action.GET_OBJECT && call.request().method().equals("GET");
        CompletableFuture<@Nullable ObjectVersion> found = isRead
                ? call.objects().findWithData(call.key(), call.versionId())
                : call.objects().find(call.key(), call.versionId());
        return found.thenApply(version -> {
            RequestContext loaded = call.with(version);
            if (version == null || version.deleteMarker()) {
                throw missing(loaded, action);
            }
            loaded.require(new Right.OnTarget(action));
            return loaded;
        });
    }

    /**
     * Returns the error for a request to an object that does not exist, such as NoSuchKey. A caller without
     * s3:ListBucket gets AccessDenied instead, so that it does not learn which keys exist.
     */
    private static S3Exception missing(RequestContext call, Action action) {
        call.require(new Right.MissingObject(action));
        boolean current = call.versionId() == null;
        ObjectVersion marker = call.version();
        if (marker == null) {
            return new S3Exception(current ? S3Error.NO_SUCH_KEY : S3Error.NO_SUCH_VERSION)
                    .with("Key", call.key().utf8())
                    .withHeader("x-amz-delete-marker", "false");
        }
        if (!current && call.headers().has("x-amz-copy-source")) {
            return S3Error.INVALID_REQUEST.exception("A delete marker cannot be copied.");
        }
        return new S3Exception(current ? S3Error.NO_SUCH_KEY : S3Error.METHOD_NOT_ALLOWED)
                .with("Key", call.key().utf8())
                .withHeader("x-amz-delete-marker", "true")
                .withHeader("x-amz-version-id", marker.id());
    }
}
