package io.spirula.rgw.admin;

import static io.spirula.common.config.RgwConf.RGW_BUCKET_DEFAULT_QUOTA_MAX_OBJECTS;
import static io.spirula.common.config.RgwConf.RGW_BUCKET_DEFAULT_QUOTA_MAX_SIZE;
import static io.spirula.common.config.RgwConf.RGW_USER_DEFAULT_QUOTA_MAX_OBJECTS;
import static io.spirula.common.config.RgwConf.RGW_USER_DEFAULT_QUOTA_MAX_SIZE;
import static io.spirula.common.config.RgwConf.RGW_USER_MAX_BUCKETS;

import io.spirula.common.config.Config;
import io.spirula.common.config.Setting;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.iam.SessionEpochs;
import io.spirula.rgw.iam.SessionRevocation;
import io.spirula.rgw.notification.TopicRegistry;
import io.spirula.rgw.policy.OperationMask;
import io.spirula.rgw.ratelimit.RateLimit;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Creates, changes and removes users. Errors have the texts of Ceph's radosgw-admin. */
public record UserAdmin(GatewayMetadata metadata, ObjectStorage storage, IdGenerator ids, UserDefaults defaults) {
    private static final int MAX_ATTEMPTS = 20;
    private static final String NOT_LOADED = "user info was not populated";

    /**
     * The settings of new users.
     *
     * @param maxBuckets the option rgw_user_max_buckets
     * @param userQuota the options rgw_user_default_quota_max_size and _max_objects
     * @param bucketQuota the options rgw_bucket_default_quota_max_size and _max_objects
     */
    public record UserDefaults(int maxBuckets, Quota userQuota, Quota bucketQuota) {
        public static final UserDefaults NONE = new UserDefaults(User.MAX_BUCKETS, Quota.NONE, Quota.NONE);

        public static UserDefaults of(Config config) {
            return new UserDefaults(
                    config.get(RGW_USER_MAX_BUCKETS).intValue(),
                    quota(config, RGW_USER_DEFAULT_QUOTA_MAX_SIZE, RGW_USER_DEFAULT_QUOTA_MAX_OBJECTS),
                    quota(config, RGW_BUCKET_DEFAULT_QUOTA_MAX_SIZE, RGW_BUCKET_DEFAULT_QUOTA_MAX_OBJECTS));
        }

        public User newUser(String id, String displayName) {
            return new User(id, displayName)
                    .withMaxBuckets(maxBuckets)
                    .withSetting(Quota.OF_USER, userQuota.enabled() ? userQuota.text() : null)
                    .withSetting(Quota.OF_BUCKET, bucketQuota.enabled() ? bucketQuota.text() : null);
        }

        private static Quota quota(Config config, Setting<Long> maxSize, Setting<Long> maxObjects) {
            long size = config.get(maxSize);
            long objects = config.get(maxObjects);
            return new Quota(size >= 0 || objects >= 0, size, objects);
        }
    }

    public SubuserAdmin subusers() {
        return new SubuserAdmin(ids, this);
    }

    /** Returns the user that the parameters name by id or access key. */
    public CompletableFuture<User> find(AdminParameters parameters) {
        String key = parameters.text("access-key");
        CompletableFuture<@Nullable User> found = parameters.user().isEmpty() && !key.isEmpty()
                ? metadata.users().findByKey(key)
                : metadata.users().find(parameters.user());
        return found.thenApply(user -> AdminError.USER_NOT_LOADED.throwIfNull(user, "no user info saved"));
    }

    public CompletableFuture<User> create(AdminParameters parameters) {
        AccessKeyEditor key = new AccessKeyEditor(ids, parameters);
        String id = parameters.user();
        if (parameters.text("display-name").isEmpty()) {
            throw invalidParameters("no display name specified");
        }
        if (id.isEmpty() || id.equals("anonymous")) {
            throw invalidParameters("unable to perform operations on the anonymous user");
        }
        return metadata.users().find(id).thenCompose(existing -> {
            if (existing != null) {
                throw AdminError.USER_EXISTS.exception("unable to parse parameters, user: " + id + " exists");
            }
            User user =
                    apply(defaults.newUser(id, parameters.text("display-name")), parameters, "unable to create user");
            AccessKeyEditor wanted =
                    key.isWanted() ? key : new AccessKeyEditor(ids, new AdminParameters(Map.of("gen-access-key", "")));
            User complete = key.isWanted() || parameters.isOn("generate-key", true)
                    ? during("unable to create user, unable to create access key", wanted::add, user)
                    : user;
            return new AccountAdmin(metadata, ids).join(complete, parameters).thenCompose(this::add);
        });
    }

    private CompletableFuture<User> add(User draft) {
        User user = draft.withSetting(UserSettingNames.INCARNATION, ids.unique());
        return checkAliases(null, user).thenCompose(x -> replace(null, user)).thenApply(x -> user);
    }

    private CompletableFuture<Void> replace(@Nullable User before, @Nullable User after) {
        return metadata.users()
                .replace(before, after)
                .thenAccept(held -> AdminError.CONFLICT.throwUnless(held, "the user was modified concurrently"));
    }

    private static AdminException invalidParameters(String message) {
        return AdminError.INVALID.exception("unable to parse parameters, " + message);
    }

    /** Applies a change to a user, and prefixes the message of any {@link AdminException} with {@code activity}. */
    private static User during(String activity, UnaryOperator<User> change, User user) {
        try {
            return change.apply(user);
        } catch (AdminException e) {
            throw new AdminException(e.error(), activity + ", " + e.getMessage());
        }
    }

    /**
     * Returns a user with the options of {@code user create} or {@code user modify} applied, such as the display name,
     * e-mail address, max-buckets and caps.
     */
    private static User apply(User user, AdminParameters parameters, String activity) {
        User changed = user;
        if (!parameters.text("display-name").isEmpty()) {
            changed = changed.withDisplayName(parameters.text("display-name"));
        }
        if (parameters.has("email")) {
            changed = changed.withEmail(parameters.text("email").toLowerCase(Locale.ROOT));
        }
        long maxBuckets = parameters.number("max-buckets", user.maxBuckets());
        AdminError.INVALID.throwIf(maxBuckets != (int) maxBuckets, "max buckets can be at most " + Integer.MAX_VALUE);
        changed = changed.withMaxBuckets((int) maxBuckets);
        changed = changed.withSuspended(parameters.isOn("suspended", user.suspended()));
        if (parameters.has("op-mask")) {
            AdminError.INVALID.throwUnless(
                    List.of("read", "write", "delete", "*", "<none>", "")
                            .containsAll(List.of(parameters.text("op-mask").split("[, ]+"))),
                    "the op-mask is a list of read, write, delete");
            changed = changed.withSetting(
                    UserSettingNames.OPERATIONS,
                    OperationMask.of(parameters.text("op-mask")).toString());
        }
        for (String flag : new String[] {UserSettingNames.ADMIN, UserSettingNames.SYSTEM}) {
            if (parameters.has(flag)) {
                changed = changed.withSetting(flag, parameters.isOn(flag) ? "true" : null);
            }
        }
        return parameters.has("caps")
                ? during(
                        activity + ", unable to add user capabilities",
                        u -> UserCaps.change(u, parameters.text("caps"), true),
                        changed)
                : changed;
    }

    /** Applies a change to a stored user, and retries if the user is modified concurrently. */
    public CompletableFuture<User> edit(String id, AdminException missing, UnaryOperator<User> change) {
        return AsyncLoop.retry(attempt -> metadata.users().find(id).thenCompose(before -> {
            if (before == null) {
                throw missing;
            }
            AdminError.CONFLICT.throwIf(attempt == MAX_ATTEMPTS, "the user is being modified concurrently");
            User after = new SessionEpochs(ids).afterEdit(before, change.apply(before));
            return checkAliases(before, after)
                    .thenCompose(x -> metadata.users().replace(before, after))
                    .thenApply(held -> AttemptOutcome.doneIf(held, after));
        }));
    }

    /** Fails if a new e-mail address or access key belongs to another user. */
    private CompletableFuture<Void> checkAliases(@Nullable User before, User after) {
        CompletableFuture<Void> checked = CompletableFuture.allOf();
        if (!after.email().isEmpty()) {
            String message = before == null
                    ? "unable to parse parameters, email: " + after.email()
                            + " is the email address of an existing user"
                    : "unable to modify user, cannot add duplicate email";
            checked = metadata.users()
                    .findByEmail(after.email())
                    .thenAccept(other -> refuseOther(other, after, AdminError.EMAIL_EXISTS, message));
        }
        for (User.AccessKey key : after.keys()) {
            if (before == null || before.key(key.accessKey()) == null) {
                String message = before == null
                        ? "unable to parse parameters, duplicate key provided"
                        : "unable to add access key, existing S3 key in RGW system:" + key.accessKey();
                checked = checked.thenCompose(x -> metadata.users().findByKey(key.accessKey()))
                        .thenAccept(other -> refuseOther(other, after, AdminError.KEY_EXISTS, message));
            }
        }
        return checked;
    }

    private static void refuseOther(@Nullable User found, User own, AdminError error, String message) {
        error.throwIf(found != null && !found.id().equals(own.id()), message);
    }

    public CompletableFuture<User> modify(AdminParameters parameters) {
        if (parameters.has("account-id") || parameters.has("account-root")) {
            throw invalidParameters("only new users can join an account");
        }
        AccessKeyEditor key = new AccessKeyEditor(ids, parameters);
        return edit(parameters.user(), notFound(), user -> {
            User changed = apply(user, parameters, "unable to modify user");
            return key.isWanted()
                    ? during("unable to modify user, unable to create or modify keys", key::add, changed)
                    : changed;
        });
    }

    private static AdminException notFound() {
        return AdminError.NO_SUCH_USER.exception("unable to modify user, user not found");
    }

    public CompletableFuture<User> suspend(AdminParameters parameters, boolean suspended) {
        return edit(parameters.user(), notFound(), user -> user.withSuspended(suspended));
    }

    /**
     * Ends the user's temporary credentials and console logins, and for an account those of all its members and roles.
     * Permanent keys stay valid.
     */
    public CompletableFuture<User> revokeSessions(AdminParameters parameters) {
        String id = parameters.user();
        return edit(id, notFound(), new SessionEpochs(ids)::renewed)
                .thenCompose(user -> user.isAccount()
                        ? new SessionRevocation(metadata.users(), metadata.settings(), ids)
                                .revokeAccount(user.id())
                                .thenApply(unused -> user)
                        : CompletableFuture.completedFuture(user));
    }

    /** Removes a user with its topics. With the parameter purge-data, removes the user's buckets and objects first. */
    public CompletableFuture<Void> remove(AdminParameters parameters) {
        if (parameters.user().isEmpty()) {
            throw invalidParameters("unable to perform operations on the anonymous user");
        }
        return metadata.users().find(parameters.user()).thenCompose(user -> {
            if (user == null) {
                throw AdminError.NO_SUCH_USER.exception("unable to remove user, user does not exist");
            }
            return requireNoUnlinkedBucket(user)
                    .thenCompose(x -> AsyncLoop.whileTrue(() -> removeBucket(user, parameters.isOn("purge-data"))))
                    .thenCompose(x -> new TopicRegistry(metadata.settings()).removeAllOf(user, metadata.buckets()))
                    .thenCompose(x -> replace(user, null));
        });
    }

    /** An unlinked bucket keeps its owner's ID, so the next user with that ID would own it. */
    private CompletableFuture<Void> requireNoUnlinkedBucket(User user) {
        Set<String> linked = new HashSet<>();
        return metadata.buckets()
                .each(user, bucket -> CompletableFuture.completedFuture(linked.add(bucket.id())))
                .thenCompose(x -> metadata.buckets().each(bucket -> {
                    AdminError.USER_HAS_BUCKETS.throwIf(
                            bucket.owner().equals(user.id()) && !linked.contains(bucket.id()),
                            "unable to remove user, a new user with its ID would own its unlinked bucket "
                                    + BucketAdmin.name(bucket) + ": link that to another user, or remove it");
                    return CompletableFuture.allOf();
                }));
    }

    /** Removes one of a user's buckets with its objects. Returns false if the user has none. */
    private CompletableFuture<Boolean> removeBucket(User user, boolean allowed) {
        return metadata.buckets().ownedBuckets(user, "", 1).thenCompose(buckets -> {
            if (buckets.isEmpty()) {
                return CompletableFuture.completedFuture(false);
            }
            if (!allowed) {
                throw AdminError.USER_HAS_BUCKETS.exception(
                        "unable to remove user, must specify purge data to remove user with buckets");
            }
            Bucket bucket = buckets.getFirst();
            return new BucketAdmin(metadata, storage, ids)
                    .purge(bucket, line -> {})
                    .thenCompose(x -> metadata.buckets().remove(bucket))
                    .thenApply(x -> true);
        });
    }

    public CompletableFuture<User> addKey(AdminParameters parameters) {
        AccessKeyEditor key = new AccessKeyEditor(ids, parameters);
        return changeKey(parameters, key.isWanted() || key.isSwift(), key::add);
    }

    public CompletableFuture<User> removeKey(AdminParameters parameters) {
        AccessKeyEditor key = new AccessKeyEditor(ids, parameters);
        return changeKey(parameters, parameters.has("access-key") || key.isSwift(), key::remove);
    }

    private CompletableFuture<User> changeKey(
            AdminParameters parameters, boolean namesKey, UnaryOperator<User> change) {
        AdminError.INVALID_ACCESS_KEY.throwUnless(namesKey, "unable to parse request, empty access key");
        return edit(parameters.user(), notLoaded(), change);
    }

    static AdminException notLoaded() {
        return AdminError.USER_NOT_LOADED.exception("unable to parse request, " + NOT_LOADED);
    }

    public CompletableFuture<User> changeCapabilities(AdminParameters parameters, boolean add) {
        AdminError.INVALID_CAPABILITY.throwIf(parameters.text("caps").isEmpty(), "empty user caps");
        AdminException missing = AdminError.USER_NOT_LOADED.exception(NOT_LOADED);
        return edit(parameters.user(), missing, user -> UserCaps.change(user, parameters.text("caps"), add));
    }

    /** Changes a user's quota. The setting is {@link Quota#OF_USER} or {@link Quota#OF_BUCKET}. */
    public CompletableFuture<User> changeQuota(String id, String setting, UnaryOperator<Quota> change) {
        return changeSetting(id, setting, text -> change.apply(Quota.of(text)).text());
    }

    public CompletableFuture<User> changeRateLimit(String id, UnaryOperator<RateLimit> change) {
        return changeSetting(
                id, RateLimit.SETTING, text -> change.apply(RateLimit.of(text)).text());
    }

    private CompletableFuture<User> changeSetting(String id, String name, Function<@Nullable String, String> change) {
        return edit(
                id,
                notFound(),
                user -> user.withSetting(name, change.apply(user.settings().get(name))));
    }
}
