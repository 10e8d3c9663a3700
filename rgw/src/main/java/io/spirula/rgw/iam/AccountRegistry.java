package io.spirula.rgw.iam;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.notification.TopicRegistry;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.User;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The IAM accounts. An account is stored as a {@link User} without keys, because it owns buckets and objects, has a
 * quota and receives grants as users do. Its {@code maxBuckets} is the limit for all its users together.
 */
public record AccountRegistry(GatewayMetadata metadata, IdGenerator ids) {
    private static final Pattern ID = Pattern.compile("RGW[0-9]{17}");
    private static final String PATH = "path";
    private static final String ROOT = "account-root";
    private static final String CREATED = "created";

    /** The limits for the number of an account's entities of one kind. Ceph: RGWAccountInfo. */
    public enum EntityLimit {
        USERS("max-users", 1000),
        ROLES("max-roles", 1000),
        GROUPS("max-groups", 1000),
        ACCESS_KEYS_PER_USER("max-access-keys", 4);

        private final String setting;
        private final int defaultLimit;

        EntityLimit(String setting, int defaultLimit) {
            this.setting = setting;
            this.defaultLimit = defaultLimit;
        }

        /** Returns an account's limit. It is negative if there is none. */
        public int of(User account) {
            String set = account.settings().get(setting);
            return set == null ? defaultLimit : Integer.parseInt(set);
        }

        /**
         * Checks that an account with {@code count} entities of this kind may create one more.
         *
         * @throws io.spirula.rgw.message.S3Exception with LimitExceeded if it may not
         */
        public void requireMore(User account, int count) {
            S3Error.LIMIT_EXCEEDED.throwIf(of(account) >= 0 && count >= of(account));
        }
    }

    /**
     * Creates an account. Fails with EntityAlreadyExists if its ID, its name or its e-mail address is taken.
     *
     * @param id RGW and 17 digits; null to generate one
     * @param email may be empty
     */
    public CompletableFuture<User> create(@Nullable String id, String tenant, String name, String email) {
        String chosen = id == null ? randomId() : id;
        S3Error.INVALID_ARGUMENT.throwUnless(ID.matcher(chosen).matches(), "An account's ID is RGW and 17 digits.");
        User account = new User(chosen, name.isEmpty() ? chosen : name)
                .withEmail(email)
                .withSetting(User.ACCOUNT_TENANT, tenant)
                .withSetting(CREATED, ids.clock().now().toString());
        return metadata.users().replace(null, account).thenApply(created -> {
            S3Error.ENTITY_ALREADY_EXISTS.throwUnless(created);
            return account;
        });
    }

    private String randomId() {
        BigInteger number = new BigInteger(ids.unique(), 16).mod(BigInteger.TEN.pow(17));
        return "RGW" + String.format("%017d", number);
    }

    /** Returns an account, or null if there is none. */
    public CompletableFuture<@Nullable User> find(String id) {
        return metadata.users().find(id).thenApply(found -> found == null || !found.isAccount() ? null : found);
    }

    /**
     * Removes an account with its topics. Fails with NoSuchEntity if it does not exist, and with DeleteConflict while
     * it has users, groups, roles, policies or buckets.
     */
    public CompletableFuture<Void> remove(String id) {
        return find(id).thenCompose(found -> {
            User account = S3Error.NO_SUCH_ENTITY.throwIfNull(found);
            return metadata.users()
                    .members(id)
                    .thenAccept(AccountRegistry::requireNone)
                    .thenCompose(
                            x -> IamEntityRegistry.groups(metadata.settings()).list(id))
                    .thenAccept(AccountRegistry::requireNone)
                    .thenCompose(
                            x -> IamEntityRegistry.roles(metadata.settings()).list(id))
                    .thenAccept(AccountRegistry::requireNone)
                    .thenCompose(
                            x -> IamEntityRegistry.policies(metadata.settings()).list(id, CustomerPolicy::id))
                    .thenAccept(AccountRegistry::requireNone)
                    .thenCompose(x -> metadata.buckets().owned(id, "", 1))
                    .thenAccept(AccountRegistry::requireNone)
                    .thenCompose(x -> new TopicRegistry(metadata.settings()).removeAllOf(account, metadata.buckets()))
                    .thenCompose(x -> metadata.users().replace(account, null))
                    .thenAccept(S3Error.OPERATION_ABORTED::throwUnless);
        });
    }

    private static void requireNone(List<?> entities) {
        S3Error.DELETE_CONFLICT.throwUnless(entities.isEmpty());
    }

    /**
     * Returns a user as a member of an account. Its display name is its name in IAM.
     *
     * @param path starts and ends with a slash
     */
    public static User member(User user, String account, String path, Instant created) {
        return user.withSetting(User.ACCOUNT, account).withSetting(PATH, path).withSetting(CREATED, created.toString());
    }

    /** Returns a member as a root user of its account, who may do everything in it, or as an ordinary user. */
    public static User withRoot(User member, boolean root) {
        return member.withSetting(ROOT, root ? "true" : null);
    }

    public static boolean isRoot(User user) {
        return user.settings().containsKey(ROOT);
    }

    /** Returns the path of a user, which is a slash for most. */
    public static String path(User user) {
        return user.settings().getOrDefault(PATH, "/");
    }

    /** Returns when an account or a user of one was created. */
    public static Instant created(User user) {
        String created = user.settings().get(CREATED);
        return created == null ? Instant.EPOCH : Instant.parse(created);
    }
}
