package io.spirula.rgw.operation;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.checksum.ChecksummedBody;
import io.spirula.rgw.checksum.VerifyingByteSource;
import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.gateway.BucketObjects;
import io.spirula.rgw.gateway.BucketRegistry;
import io.spirula.rgw.gateway.GatewayStorageLayer;
import io.spirula.rgw.gateway.ObjectVersion;
import io.spirula.rgw.gateway.User;
import io.spirula.rgw.gateway.UserRegistry;
import io.spirula.rgw.gateway.Versioning;
import io.spirula.rgw.iam.Caller;
import io.spirula.rgw.message.Headers;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.RequestBodyBudget;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.EvaluationBudget;
import io.spirula.rgw.store.ThrottledTable;
import io.spirula.rgw.stream.ByteSource;
import io.spirula.rgw.stream.UserThrottle;
import io.spirula.rgw.xml.RequestXmlSchema;
import io.spirula.rgw.xml.XmlElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated S3 request with its bucket, its key and the services that an operation needs.
 *
 * @param sender the request with its decoded body
 * @param caller the sender with its rights
 * @param memory counts the request's document until the operation ends
 * @param keepAlive sends whitespace to prevent client timeouts during a long operation
 * @param budget bounds the evaluation of policies
 * @param pace throttles the store accesses of the calling user
 * @param found the bucket; null if the request addresses none, or one that does not exist yet
 * @param version the version that the request concerns, if its action depends on an existing object
 * @param authorizations the checks of rights that the request has passed for this target. They are repeated at its
 *     commit if the bucket or the version has changed, because a client can delay its request's body for long.
 */
public record RequestContext(
        GatewayStorageLayer gateway,
        Authorizer access,
        AuthenticatedRequest sender,
        Caller caller,
        RequestBodyBudget.Reservation memory,
        ResponseKeepAlive keepAlive,
        EvaluationBudget budget,
        UserThrottle pace,
        RequestTarget target,
        @Nullable Bucket found,
        @Nullable ObjectVersion version,
        List<Consumer<RequestContext>> authorizations) {
    /** The largest XML or JSON document that a request may have. */
    private static final int MAX_DOCUMENT_BYTES = 4 << 20;

    public Request request() {
        return sender.request();
    }

    public QueryParameters query() {
        return request().query();
    }

    public Headers headers() {
        return request().headers();
    }

    /** Returns the bucket that the request addresses. */
    public Bucket bucket() {
        if (found == null) {
            throw S3Error.NO_SUCH_BUCKET.ofBucket(target.bucket());
        }
        return found;
    }

    public Bytes key() {
        return target.key();
    }

    /**
     * Returns the bucket's objects. Their changes fail with AccessDenied if the bucket has withdrawn the right to them
     * since the request began, and with SlowDown, which clients retry, if the settings for new versions have changed.
     */
    public BucketObjects objects() {
        return objects(() -> version);
    }

    private BucketObjects objects(Supplier<@Nullable ObjectVersion> changed) {
        return gateway.objects(bucket(), NotificationEventResolver.of(this), user(), pace)
                .requiring(() -> gateway.buckets().readAgain(bucket()).thenAccept(now -> {
                    authorizeAgain(now, changed.get());
                    requireSameSettings(now);
                }));
    }

    private void requireSameSettings(Bucket now) {
        S3Error.SLOW_DOWN.throwUnless(
                now.versioning() == bucket().versioning()
                        && now.objectLock() == bucket().objectLock()
                        && now.hasSameDocuments(
                                bucket(),
                                "encryption",
                                "object-lock",
                                Authorizer.OWNERSHIP_CONTROLS,
                                Authorizer.PUBLIC_ACCESS_BLOCK),
                "The bucket's settings have changed during the request. Please send it again.");
    }

    private void authorizeAgain(Bucket now, @Nullable ObjectVersion present) {
        if (!now.equals(found) || !Objects.equals(present, version)) {
            RequestContext changed = at(target, now).with(present);
            authorizations.forEach(check -> check.accept(changed));
            S3Error.SLOW_DOWN.throwUnless(
                    now.owner().equals(bucket().owner()), "The bucket's owner has changed during the request.");
        }
    }

    public BucketRegistry buckets() {
        return gateway.buckets(pace);
    }

    public UserRegistry users() {
        return new UserRegistry(new ThrottledTable(gateway.users().table(), pace));
    }

    /**
     * Returns a stored configuration of the bucket, such as its policy. Fails with {@code missing} if there is none.
     */
    public String bucketDocument(String name, S3Error missing) {
        String stored = bucket().document(name);
        if (stored == null) {
            throw missing.ofBucket(bucket().name());
        }
        return stored;
    }

    /**
     * Changes the bucket, and returns a response with this status and no body. The edit must depend on its argument
     * instead of {@link #bucket}, because it runs again after a concurrent change.
     */
    public CompletableFuture<Response> updateBucket(int status, UnaryOperator<Bucket> edit) {
        return buckets()
                .update(bucket(), now -> {
                    authorizeAgain(now, version);
                    return edit.apply(now);
                })
                .thenApply(x -> Response.of(status));
    }

    /** Returns the id of the version that the request addresses, or null if it is for the current one. */
    public @Nullable String versionId() {
        return target.versionId();
    }

    /** Adds the id of a version to a response, unless the bucket has never had versions. */
    public Response withVersionId(Response response, ObjectVersion of) {
        return bucket().versioning() == Versioning.OFF ? response : response.with("x-amz-version-id", of.id());
    }

    /** Returns the existing version that the request concerns. */
    public ObjectVersion object() {
        if (version == null) {
            throw S3Error.NO_SUCH_KEY.exception().with("Key", key().utf8());
        }
        return version;
    }

    /** Returns the user or the IAM account that owns what the request creates; null if the request is anonymous. */
    public @Nullable User user() {
        return caller.owner();
    }

    /** Fails with MissingContentLength unless the request has a content length or a Transfer-Encoding header. */
    public void requireLength() {
        S3Error.MISSING_CONTENT_LENGTH.throwIf(sender.length() < 0 && !headers().has("transfer-encoding"));
    }

    /** Fails with EntityTooLarge if {@code bytes} exceeds the maximum size of a single upload. */
    public void checkSize(long bytes) {
        S3Error.ENTITY_TOO_LARGE.throwIf(bytes > gateway.maxPutBytes());
    }

    /**
     * Wraps an upload's data so that it fails like {@link #checkSize}. Fails immediately if the declared length is too
     * large.
     */
    public ByteSource limited(ByteSource data) {
        checkSize(sender.length());
        return gateway.maxPutBytes() == GatewayStorageLayer.MAX_PUT_BYTES
                ? data // The store enforces this limit itself.
                : VerifyingByteSource.ofSize(data, this::checkSize, size -> {});
    }

    /** Returns the ID of the owner of what the request creates, or the name of the anonymous user. */
    public String userId() {
        User user = user();
        return user == null ? "anonymous" : user.id();
    }

    /** Returns the caller's tenant, which applies to bucket names without a tenant prefix. */
    public String tenant() {
        return caller.tenant();
    }

    public RequestContext with(@Nullable ObjectVersion other) {
        return new RequestContext(
                gateway, access, sender, caller, memory, keepAlive, budget, pace, target, found, other, authorizations);
    }

    /** Returns a copy of this context that addresses another object of the same bucket. */
    public RequestContext at(Bytes key, @Nullable String versionId) {
        RequestTarget other = new RequestTarget(target.tenant(), target.bucket(), key, versionId);
        return new RequestContext(
                gateway,
                access,
                sender,
                caller,
                memory,
                keepAlive,
                budget,
                pace,
                other,
                found,
                null,
                new ArrayList<>());
    }

    /** Returns a copy of this context that addresses an object of another bucket. */
    public RequestContext at(RequestTarget other, Bucket bucket) {
        return new RequestContext(
                gateway,
                access,
                sender,
                caller,
                memory,
                keepAlive,
                budget,
                pace,
                other,
                bucket,
                null,
                new ArrayList<>());
    }

    /**
     * Reads the whole body, which is an XML or JSON document, and verifies the checksums that the request declares.
     * Fails with MaxMessageLengthExceeded if it is too long, and with SlowDown if there is no memory for it.
     */
    public CompletableFuture<Bytes> document() {
        return document(MAX_DOCUMENT_BYTES);
    }

    /** Reads the body like {@link #document()}, and parses it as XML with this root element. */
    public CompletableFuture<XmlElement> xml(String root) {
        return document().thenApply(body -> RequestXmlSchema.parse(body, root));
    }

    CompletableFuture<Bytes> document(int maxBytes) {
        return memory.read(new ChecksummedBody(request().body(), headers(), sender.trailer(), List.of()), maxBytes);
    }

    /**
     * Reads the whole request body without verifying the x-amz-checksum-* headers. CompleteMultipartUpload needs this,
     * because its checksum headers describe the assembled object and not the body.
     */
    public CompletableFuture<Bytes> documentAboutObject() {
        return memory.read(request().body(), MAX_DOCUMENT_BYTES);
    }

    /**
     * Updates the metadata of the authorized object version. Fails with OperationAborted if it was overwritten
     * meanwhile, because the caller may not be authorized for the new object.
     */
    public CompletableFuture<ObjectVersion> update(UnaryOperator<ObjectVersion> edit) {
        ObjectVersion allowed = object();
        class LatestAttempt {
            ObjectVersion edited = allowed;
        }
        LatestAttempt attempt = new LatestAttempt();
        return objects(() -> attempt.edited).update(key(), versionId(), present -> {
            S3Error.OPERATION_ABORTED.throwUnless(present.order().equals(allowed.order()));
            attempt.edited = present;
            return edit.apply(present);
        });
    }
}
