package io.spirula.rgw.operation;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.checksum.ChecksummedBody;
import io.spirula.rgw.checksum.VerifyingByteSource;
import io.spirula.rgw.iam.Caller;
import io.spirula.rgw.iam.IamEntityRegistry;
import io.spirula.rgw.iam.PrincipalBinder;
import io.spirula.rgw.iam.SessionTokens;
import io.spirula.rgw.message.BufferedBody;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.EvaluationBudget;
import io.spirula.rgw.policy.PrincipalBindings;
import io.spirula.rgw.policy.PrincipalName;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.MultisiteCallbacks;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserRegistry;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.ThrottledTable;
import io.spirula.rgw.store.WriteForwardingTable;
import io.spirula.rgw.stream.UserThrottle;
import io.spirula.rgw.xml.RequestXmlSchema;
import io.spirula.rgw.xml.XmlElement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated S3 request with its bucket and its key. It gives an operation views of the store that count against
 * the caller's share and confirm the caller's rights. Anything else reaches an operation through its constructor.
 *
 * @param metadata underlies {@link #buckets}, {@link #users} and {@link #settings}, which operations use instead
 * @param storage underlies {@link #objects}, which operations use instead
 * @param sender the request with its decoded body
 * @param caller the sender with its rights
 * @param memory counts the request's document until the operation ends
 * @param keepAlive sends whitespace to prevent client timeouts during a long operation
 * @param budget bounds the evaluation of policies
 * @param pace throttles the store accesses of the calling user
 * @param found the bucket; null if the request addresses none, or one that does not exist yet
 * @param version the version that the request concerns, if its action depends on an existing object
 * @param granted the rights on which a change of this target depends; they are judged again before its commit
 */
public record RequestContext(
        GatewayMetadata metadata,
        ObjectStorage storage,
        IdGenerator ids,
        RequestAuthorization authorization,
        AuthenticatedRequest sender,
        Caller caller,
        BufferedBody memory,
        ResponseKeepAlive keepAlive,
        EvaluationBudget budget,
        UserThrottle pace,
        RequestTarget target,
        @Nullable Bucket found,
        @Nullable ObjectVersion version,
        List<RequestAuthorization.GrantedRight> granted) {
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

    public Clock clock() {
        return ids.clock();
    }

    /** Returns the region that the gateway reports. */
    public String region() {
        return metadata.multisite().region();
    }

    /** Returns the zone group that holds a bucket's objects. */
    public MultisiteCallbacks.BucketLocation location(Bucket bucket) {
        return metadata.multisite().location(bucket);
    }

    /** Returns the pools of the storage classes. */
    public StorageClassPlacement placement() {
        return storage.pools().placement();
    }

    public Authorizer access() {
        return authorization.authorizer();
    }

    /**
     * Asks for a right that the request needs. It must still hold when the request commits.
     *
     * @throws S3Exception if it is denied, usually with AccessDenied
     */
    public void require(Right right) {
        S3Exception denial = authorization.request(this, right);
        if (denial != null) {
            throw denial;
        }
    }

    /** Asks for a right like {@link #require}, but returns false if it is denied. */
    public boolean obtains(Right right) {
        return authorization.request(this, right) == null;
    }

    /** Returns whether the caller has a right that only selects what a response shows. The ops log omits this. */
    public boolean isAllowed(Right right) {
        return access().judge(this, right) == null;
    }

    /** Asks for {@link Right.NotDeniedByTags} if the version that an action deletes or overwrites has tags. */
    public void requireToReplace(Action action, @Nullable ObjectVersion present) {
        if (present != null && present.attribute(ObjectAttributeNames.TAGS) != null) {
            require(new Right.NotDeniedByTags(action, present));
        }
    }

    /** Returns the versioned form of an action, such as s3:GetObjectVersion, if the request has a version ID. */
    public Action versioned(Action action) {
        return versionId() == null ? action : action.ofVersion();
    }

    /** Returns this context with the caller's present policies. Fails if its credentials have been revoked. */
    public CompletableFuture<RequestContext> withCurrentCaller() {
        return authorization.withCurrentCaller(
                this, now -> CompletableFuture.completedFuture(with(now, found, version)));
    }

    /** Judges the granted rights again for the present caller, and fails if one of them is gone. */
    public CompletableFuture<Void> confirmRights() {
        return withCurrentCaller().thenAccept(now -> authorization.confirm(this, now.caller, found, null));
    }

    /**
     * Returns the bucket's objects. Their changes fail if the caller has lost its credentials or a right since the
     * request began, and with SlowDown, which clients retry, if the settings for new versions have changed.
     */
    public BucketObjects objects() {
        return objects(() -> null);
    }

    private BucketObjects objects(Supplier<@Nullable ObjectVersion> edited) {
        return storage.objects(bucket(), NotificationEventResolver.of(this), user(), pace)
                .requiring(() -> authorization.withCurrentCaller(this, now -> confirmChange(now, edited.get())));
    }

    private CompletableFuture<Void> confirmChange(Caller current, @Nullable ObjectVersion edited) {
        return authorization.confirmSource(
                this,
                current,
                () -> metadata.buckets().readAgain(bucket()).thenAccept(now -> {
                    authorization.confirm(this, current, now, edited);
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
                                ReplicationConfiguration.DOCUMENT,
                                Authorizer.OWNERSHIP_CONTROLS,
                                DefaultOwnership.DOCUMENT,
                                Authorizer.PUBLIC_ACCESS_BLOCK),
                "The bucket's settings have changed during the request. Please send it again.");
    }

    public BucketRegistry buckets() {
        return metadata.buckets(pace);
    }

    /** Returns the users. Each change of one passes {@link #confirmRights}. */
    public UserRegistry users() {
        return new UserRegistry(guarded(metadata.users().table()));
    }

    /** Returns the store of IAM entities and topics. Each change of one passes {@link #confirmRights}. */
    public NamedDocumentStore settings() {
        return new NamedDocumentStore(guarded(metadata.settings().table()));
    }

    /** Returns the sealer of the tokens of the sessions that this request starts. */
    public SessionTokens sessionTokens() {
        return new SessionTokens(metadata.keyRing(), ids);
    }

    /** Binds the names in a new ACL or policy to the users and roles that have them now. */
    public CompletableFuture<PrincipalBindings> bind(List<PrincipalName> names) {
        return new PrincipalBinder(
                        users(), IamEntityRegistry.roles(metadata.settings()).paced(pace))
                .bind(names, caller().accountOrTenant());
    }

    private Table guarded(Table table) {
        Table paced = new ThrottledTable(table, pace);
        return new WriteForwardingTable(paced, change -> confirmRights().thenCompose(unused -> paced.commit(change)));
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
        return updateBucket(edit).thenApply(x -> Response.of(status));
    }

    /** Changes the bucket if the granted rights still hold, and returns its new state. */
    public CompletableFuture<Bucket> updateBucket(UnaryOperator<Bucket> edit) {
        return authorization.withCurrentCaller(
                this,
                current -> buckets().update(bucket(), now -> {
                    authorization.confirm(this, current, now, null);
                    return edit.apply(now);
                }));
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
        S3Error.ENTITY_TOO_LARGE.throwIf(bytes > storage.maxPutBytes());
    }

    /**
     * Wraps an upload's data so that it fails like {@link #checkSize}. Fails immediately if the declared length is too
     * large.
     */
    public ByteSource limited(ByteSource data) {
        checkSize(sender.length());
        return storage.maxPutBytes() == ObjectStorage.MAX_PUT_BYTES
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
        return with(caller, found, other);
    }

    RequestContext with(Caller current, @Nullable Bucket bucket, @Nullable ObjectVersion other) {
        return new RequestContext(
                metadata,
                storage,
                ids,
                authorization,
                sender,
                current,
                memory,
                keepAlive,
                budget,
                pace,
                target,
                bucket,
                other,
                granted);
    }

    /** Returns a copy of this context that addresses another object of the same bucket, and has no rights yet. */
    public RequestContext at(Bytes key, @Nullable String versionId) {
        return at(new RequestTarget(target.tenant(), target.bucket(), key, versionId), found, new ArrayList<>());
    }

    /** Returns a copy of this context for another target. This request's commit depends on the rights there, too. */
    public RequestContext at(RequestTarget other, Bucket bucket) {
        return at(other, bucket, granted);
    }

    private RequestContext at(
            RequestTarget other, @Nullable Bucket bucket, List<RequestAuthorization.GrantedRight> rights) {
        return new RequestContext(
                metadata,
                storage,
                ids,
                authorization,
                sender,
                caller,
                memory,
                keepAlive,
                budget,
                pace,
                other,
                bucket,
                null,
                rights);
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
        UnaryOperator<ObjectVersion> checked = present -> {
            S3Error.OPERATION_ABORTED.throwUnless(present.order().equals(allowed.order()));
            attempt.edited = present;
            return edit.apply(present);
        };
        BucketObjects objects = objects(() -> attempt.edited);
        return versionId() == null
                ? objects.updateCurrent(key(), allowed, checked)
                : objects.update(key(), versionId(), checked);
    }

    /**
     * Updates an ACL or a lock like {@link #update}. Waits for the journal even if it only repeats a failed request.
     */
    public CompletableFuture<ObjectVersion> protect(UnaryOperator<ObjectVersion> edit) {
        var change = new UnaryOperator<ObjectVersion>() {
            boolean repeats;

            @Override
            public ObjectVersion apply(ObjectVersion present) {
                ObjectVersion edited = edit.apply(present);
                repeats = edited.equals(present);
                return edited;
            }
        };
        return update(change)
                // The commit of a real change has waited already.
                .thenCompose(version -> change.repeats
                        ? objects().journalNow(key(), version).thenApply(x -> version)
                        : CompletableFuture.completedFuture(version));
    }
}
