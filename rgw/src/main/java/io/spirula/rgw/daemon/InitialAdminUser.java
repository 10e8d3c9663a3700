package io.spirula.rgw.daemon;

import io.spirula.common.config.ConfigException;
import io.spirula.rgw.admin.UserCaps;
import io.spirula.rgw.iam.SessionEpochs;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.stream.BackgroundTasks;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Creates the user {@code admin} when a gateway first starts, if the gateway has a root or was given keys on its
 * command line.
 *
 * @param isRoot whether the user may use all buckets and has all admin capabilities, as in a standalone gateway and in
 *     {@code spirula server}
 */
record InitialAdminUser(GatewayMetadata metadata, IdGenerator ids, BackgroundTasks background, boolean isRoot) {
    private static final String ID = User.FIRST;

    /**
     * Creates or updates the admin user, and returns its key: the given one, else the stored one, else a new one. A new
     * access key of a root replaces all others, so that a leaked key stops working. Otherwise the others stay, because
     * other gateways may have been given them.
     */
    CompletableFuture<User.AccessKey> find(User.@Nullable AccessKey given) {
        return metadata.users().find(ID).thenCompose(before -> {
            if (before != null && !before.keys().isEmpty() && given == null) {
                return CompletableFuture.completedFuture(before.keys().getLast());
            }
            User.AccessKey key = given != null ? given : ids.newAccessKey();
            User withKey = (before == null ? newUser() : before).withKey(key);
            User after = isRoot && before != null && before.key(key.accessKey()) == null
                    ? withKey.withKeys(List.of(key))
                    : withKey;
            if (after.equals(before)) { // The gateway also starts while its store refuses writes.
                return CompletableFuture.completedFuture(key);
            }
            // A new epoch also ends the tokens that name no key: those of 0.1.0, and those from a copy of the store.
            User complete = isRoot && before != null && !after.keys().containsAll(before.keys())
                    ? new SessionEpochs(ids).renewed(after)
                    : after;
            return metadata.users()
                    .replace(before, complete)
                    .thenCompose(done -> done ? CompletableFuture.completedFuture(key) : findAgain(before, given, key));
        });
    }

    /** Repeats a refused change if another gateway has changed the user meanwhile. Each does so only once. */
    private CompletableFuture<User.AccessKey> findAgain(
            @Nullable User before, User.@Nullable AccessKey given, User.AccessKey tried) {
        return metadata.users().find(ID).thenCompose(now -> {
            if (Objects.equals(now, before)) {
                throw new ConfigException("the access key " + tried.accessKey() + " belongs to another user");
            }
            return find(given);
        });
    }

    private User newUser() {
        User user = new User(ID, "Administrator").withSetting(UserSettingNames.INCARNATION, ids.unique());
        return isRoot
                ? UserCaps.withAll(user)
                        .withSetting(UserSettingNames.ADMIN, "true")
                        .withSetting(UserSettingNames.LISTS_ALL_BUCKETS, "true")
                : user;
    }
}
