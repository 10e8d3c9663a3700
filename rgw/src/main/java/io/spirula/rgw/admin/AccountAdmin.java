package io.spirula.rgw.admin;

import io.spirula.common.env.Clock;
import io.spirula.common.format.Formatter;
import io.spirula.rgw.iam.AccountRegistry;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserRegistry;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code radosgw-admin account create}, {@code get} and {@code rm}, with the options and output of Ceph 19.
 */
public record AccountAdmin(UserRegistry users, Clock clock, AccountRegistry accounts) {
    public AccountAdmin(GatewayMetadata metadata, IdGenerator ids) {
        this(metadata.users(), ids.clock(), new AccountRegistry(metadata, ids));
    }

    /** Creates an IAM account. The ID defaults to a random one, and the name to the ID. */
    public CompletableFuture<User> create(AdminParameters parameters) {
        return accounts.create(
                parameters.get("account-id"),
                parameters.text("tenant"),
                parameters.text("account-name"),
                parameters.text("email"));
    }

    /** Returns the account with an ID or a name. */
    public CompletableFuture<User> find(AdminParameters parameters) {
        CompletableFuture<@Nullable User> found = parameters.has("account-id")
                ? accounts.find(parameters.text("account-id"))
                : users.findAccount(parameters.text("tenant"), parameters.text("account-name"));
        return found.thenApply(account -> AdminError.NO_SUCH_ENTRY.throwIfNull(account, "the account does not exist"));
    }

    /** Removes an account that has no users, groups, roles and buckets. */
    public CompletableFuture<Void> remove(AdminParameters parameters) {
        return find(parameters).thenCompose(account -> accounts.remove(account.id()));
    }

    /**
     * Returns a copy of a new user that is a member of the IAM account named by the radosgw-admin options. Returns the
     * user unchanged if neither account-id nor account-root is given.
     */
    CompletableFuture<User> join(User user, AdminParameters parameters) {
        boolean root = parameters.isOn("account-root");
        if (!root && !parameters.has("account-id")) {
            return CompletableFuture.completedFuture(user);
        }
        return find(parameters)
                .thenCompose(account -> join(user, account))
                .thenApply(member -> AccountRegistry.withRoot(member, root));
    }

    private CompletableFuture<User> join(User user, User account) {
        return users.findMember(account.id(), user.displayName()).thenApply(other -> {
            if (!account.tenant().equals(user.tenant())) {
                throw AdminError.INVALID.exception("the user's tenant is not that of the account");
            }
            AdminError.USER_EXISTS.throwIf(other != null, "the account has a user with this display name");
            return AccountRegistry.member(user, account.id(), "/", clock.now());
        });
    }

    /** Writes an account in the output format of {@code radosgw-admin account get}. */
    public static Formatter write(User account, Formatter out) {
        out.openObject("AccountInfo")
                .put("id", account.id())
                .put("tenant", account.tenant())
                .put("name", account.displayName())
                .put("email", account.email());
        UserDocument document = new UserDocument(out);
        document.quota("quota", Quota.of(account.settings().get(Quota.OF_USER)));
        document.quota("bucket_quota", Quota.of(account.settings().get(Quota.OF_BUCKET)));
        return out.put("max_users", AccountRegistry.EntityLimit.USERS.of(account))
                .put("max_roles", AccountRegistry.EntityLimit.ROLES.of(account))
                .put("max_groups", AccountRegistry.EntityLimit.GROUPS.of(account))
                .put("max_buckets", account.maxBuckets())
                .put("max_access_keys", AccountRegistry.EntityLimit.ACCESS_KEYS_PER_USER.of(account))
                .close();
    }
}
