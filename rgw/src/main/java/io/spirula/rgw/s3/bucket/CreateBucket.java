package io.spirula.rgw.s3.bucket;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.AccessRules;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.DefaultOwnership;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.policy.AccessControlList;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.Grant;
import io.spirula.rgw.policy.ObjectOwnership;
import io.spirula.rgw.s3.access.RequestedAcl;
import io.spirula.rgw.s3.tagging.BucketTagging;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.MultisiteLink;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.RowUpdateQueues;
import io.spirula.rgw.xml.RequestXmlSchema;
import io.spirula.rgw.xml.XmlElement;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Creates a bucket. The owner of an existing bucket with the same ACL gets status 200, as from Ceph's gateway. A user
 * who may own no buckets, but whose policy allows their creation, creates them for the root, if the gateway has one.
 */
public final class CreateBucket implements S3Operation {
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");

    /** Matches invalid bucket names: those with "..", ".-" or "-.", and those that look like an IP address. */
    private static final Pattern REFUSED = Pattern.compile("\\.\\.|\\.-|-\\.|^([0-9]{1,3}\\.){3}[0-9]{1,3}$");

    /** The number of buckets that a gateway creates at once for an owner with a bucket limit. */
    private static final int LANES = 32;

    private final BucketRegistry buckets;
    private final MultisiteLink multisite;
    private final RowUpdateQueues queues;
    private final Supplier<CompletableFuture<DefaultOwnership>> defaultOwnership;

    public CreateBucket(
            BucketRegistry buckets,
            MultisiteLink multisite,
            RowUpdateQueues queues,
            Supplier<CompletableFuture<DefaultOwnership>> defaultOwnership) {
        this.buckets = buckets;
        this.multisite = multisite;
        this.queues = queues;
        this.defaultOwnership = defaultOwnership;
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        call.require(Right.Only.BUCKET_TENANT);
        checkName(call.target().bucket());
        S3Error.NOT_IMPLEMENTED.throwUnless(
                call.headers().get("x-amz-bucket-namespace", "global").equals("global"), "Buckets have one namespace.");
        return owner(call).thenCompose(owner -> run(call, owner));
    }

    private static CompletableFuture<User> owner(RequestContext call) {
        User user = Objects.requireNonNull(call.user());
        if (user.maxBuckets() >= 0
                || call.caller().ownUser() == null
                || !call.caller().accountOrTenant().isEmpty()
                || !call.isAllowed(new Right.AllowedOnNew(
                        Action.CREATE_BUCKET, call.target().arn()))) {
            return CompletableFuture.completedFuture(user);
        }
        return call.users().find(User.FIRST).thenApply(root -> {
            if (root == null || !root.settings().containsKey(UserSettingNames.LISTS_ALL_BUCKETS)) {
                return user;
            }
            call.require(
                    new Right.AllowedOnNew(Action.CREATE_BUCKET, call.target().arn()));
            return root;
        });
    }

    private CompletableFuture<Response> run(RequestContext call, User user) {
        return call.document().thenCompose(body -> {
            XmlElement configuration =
                    body.isEmpty() ? null : RequestXmlSchema.parse(body, "CreateBucketConfiguration");
            String tags = configuration == null ? null : BucketTagging.ofNewBucket(configuration);
            String region = configuration == null
                    ? ""
                    : Objects.requireNonNullElse(configuration.value("LocationConstraint"), "");
            return RequestedAcl.ofNewBucket(call, user).thenCompose(acl -> {
                Bucket draft = AccessRules.of(call)
                        .storedIn(draft(call, acl))
                        .withDocument(BucketTagging.DOCUMENT.name(), tags);
                checkSettings(call, draft);
                Bucket located = multisite.callbacks().locate(draft, region.replaceFirst(":.*", ""));
                return defaultOwnership
                        .get()
                        .thenApply(ownership -> ownership.storedIn(located))
                        .thenCompose(
                                complete -> call.confirmRights().thenCompose(unused -> create(call, user, complete)));
            });
        });
    }

    /** Fails with InvalidBucketName if a new bucket must not have this name. */
    public static void checkName(String name) {
        boolean valid = NAME.matcher(name).matches() && !REFUSED.matcher(name).find();
        if (!valid) {
            throw S3Error.INVALID_BUCKET_NAME
                    .exception("A bucket's name has 3 to 63 lower-case letters, digits, hyphens and dots. It is no IP"
                            + " address, and each part between dots begins and ends with a letter or a digit.")
                    .with("BucketName", name);
        }
    }

    /** Fails with AccessDenied if the sender's policies deny a setting, or do not allow one for the root. */
    private static void checkSettings(RequestContext call, Bucket draft) {
        Arn arn = Arn.ofBucket(draft.tenant(), draft.name());
        Function<Action, Right> needed = draft.owner().equals(call.userId())
                ? action -> new Right.NotDeniedOnNew(action, arn)
                : action -> new Right.AllowedOnNew(action, arn);
        if (draft.objectLock()) {
            call.require(needed.apply(Action.PUT_BUCKET_OBJECT_LOCK_CONFIGURATION));
            call.require(needed.apply(Action.PUT_BUCKET_VERSIONING));
        }
        if (draft.document(Authorizer.OWNERSHIP_CONTROLS) != null) {
            call.require(needed.apply(Action.PUT_BUCKET_OWNERSHIP_CONTROLS));
        }
        if (draft.document(BucketTagging.DOCUMENT.name()) != null) {
            call.require(new Right.NotDeniedOnNew(Action.TAG_RESOURCE, arn));
        }
    }

    private static Bucket draft(RequestContext call, AccessControlList acl) {
        boolean lock = "true".equalsIgnoreCase(call.headers().get("x-amz-bucket-object-lock-enabled"));
        String ownership = call.headers().get("x-amz-object-ownership");
        if (ownership != null) {
            ObjectOwnership control = ObjectOwnership.named(ownership);
            if (control == null) {
                throw S3Exception.ofArgument("x-amz-object-ownership", "There is no ownership " + ownership + ".");
            }
            control.requireCompatible(acl);
        }
        return new Bucket(
                call.target().tenant(),
                call.target().bucket(),
                "",
                acl.owner(),
                Instant.EPOCH,
                lock ? Versioning.ENABLED : Versioning.OFF,
                lock,
                acl.toStored(),
                ownership == null ? Map.of() : Map.of(Authorizer.OWNERSHIP_CONTROLS, ownership));
    }

    private CompletableFuture<Response> create(RequestContext call, User user, Bucket draft) {
        if (call.found() != null) {
            return CompletableFuture.completedFuture(existing(call.found(), draft));
        }
        int limit = user.maxBuckets();
        S3Error.TOO_MANY_BUCKETS.throwIf(limit < 0);
        if (limit == 0) { // no limit
            return create(draft);
        }
        // A creation holds one lane, or all lanes near the limit, so that concurrent requests cannot exceed it.
        int lane = Math.floorMod(draft.name().hashCode(), LANES);
        return holding(user, lane, lane, () -> createIfAtMost(limit - LANES, user, draft))
                .thenCompose(created -> created.isPresent()
                        ? CompletableFuture.completedFuture(created)
                        : holding(user, 0, LANES - 1, () -> createIfAtMost(limit - 1, user, draft)))
                .thenApply(created -> S3Error.TOO_MANY_BUCKETS.throwIfNull(created.orElse(null)));
    }

    private <T> CompletableFuture<T> holding(User owner, int lane, int lastLane, Supplier<CompletableFuture<T>> work) {
        return queues.ofTable("new buckets " + lane)
                .add(Bytes.of(owner.id()), lane == lastLane ? work : () -> holding(owner, lane + 1, lastLane, work));
    }

    /** Creates a bucket, unless its owner has more than {@code max} buckets. */
    private CompletableFuture<Optional<Response>> createIfAtMost(int max, User owner, Bucket draft) {
        return buckets.owned(owner.id(), "", Math.max(1, max + 1))
                .thenCompose(names -> names.size() > max
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : create(draft).thenApply(Optional::of));
    }

    private CompletableFuture<Response> create(Bucket draft) {
        return buckets.create(draft)
                .thenCompose(created -> created != null
                        ? CompletableFuture.completedFuture(located(draft.name()))
                        // Another request has created it at the same time, and perhaps a third one has deleted it
                        // again.
                        : buckets.find(draft.tenant(), draft.name())
                                .thenCompose(other -> other == null
                                        ? create(draft)
                                        : CompletableFuture.completedFuture(existing(other, draft))));
    }

    /**
     * Returns status 200 if an existing bucket has the requested owner and settings. Fails with BucketAlreadyExists or
     * BucketAlreadyOwnedByYou otherwise.
     */
    private Response existing(Bucket bucket, Bucket draft) {
        if (AccessRules.of(draft) == AccessRules.MINIO && bucket.owner().equals(draft.owner())) {
            throw S3Error.BUCKET_ALREADY_OWNED_BY_YOU.ofBucket(bucket.name());
        }
        if (!bucket.owner().equals(draft.owner()) || !grants(bucket).equals(grants(draft))) {
            throw S3Error.BUCKET_ALREADY_EXISTS.ofBucket(bucket.name());
        }
        String ownership = draft.document(Authorizer.OWNERSHIP_CONTROLS);
        if (bucket.objectLock() != draft.objectLock()
                || ownership != null
                        && !ownership.equals(bucket.documents()
                                .getOrDefault(
                                        Authorizer.OWNERSHIP_CONTROLS,
                                        DefaultOwnership.of(bucket).ownership().toString()))
                || !multisite.location(bucket).equals(multisite.location(draft))) {
            throw S3Error.BUCKET_ALREADY_OWNED_BY_YOU.ofBucket(bucket.name());
        }
        return located(bucket.name());
    }

    private static List<Grant> grants(Bucket bucket) {
        return AccessControlList.ofStored(bucket.acl(), bucket.owner()).grants();
    }

    private static Response located(String name) {
        return Response.of(200).with("location", "/" + name);
    }
}
