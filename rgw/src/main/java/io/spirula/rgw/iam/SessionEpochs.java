package io.spirula.rgw.iam;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import java.util.concurrent.CompletableFuture;

/**
 * Gives users and roles new epochs for {@link SessionRevocation}, unless a gateway of release 0.1 may run in any zone.
 * Such a gateway issues tokens without an epoch, which the others would refuse, and cannot delete a role with one.
 */
public final class SessionEpochs {
    private final GatewayStorageLayer gateway;
    private final boolean areSupported;

    private SessionEpochs(GatewayStorageLayer gateway, boolean areSupported) {
        this.gateway = gateway;
        this.areSupported = areSupported;
    }

    /** Returns an instance that changes nothing during an upgrade. This writes nothing, and asks no other zone. */
    public static CompletableFuture<SessionEpochs> of(GatewayStorageLayer gateway) {
        return gateway.keyRing().excludesOldRelease().thenApply(excludes -> new SessionEpochs(gateway, excludes));
    }

    /** Like {@link #of}, but fails with {@link S3Error#INVALID_ARGUMENT} during an upgrade. */
    public static CompletableFuture<SessionEpochs> required(GatewayStorageLayer gateway) {
        return of(gateway).thenApply(epochs -> {
            S3Error.INVALID_ARGUMENT.throwIf(
                    !epochs.areSupported,
                    "this needs 'radosgw-admin upgrade finalize' in all zones;"
                            + " until then, keep the user suspended, or delete the role");
            return epochs;
        });
    }

    /**
     * Returns an edited user, with a new epoch if its suspension begins or ends. The end counts too, because the
     * suspension may have begun during an upgrade.
     */
    public static CompletableFuture<User> afterEdit(GatewayStorageLayer gateway, User before, User edited) {
        return edited.suspended() == before.suspended()
                ? CompletableFuture.completedFuture(edited)
                : of(gateway).thenApply(epochs -> epochs.renewed(edited));
    }

    /** Returns a user with a new epoch. Storing it ends all sessions that the user has started, in any role. */
    public User renewed(User user) {
        return areSupported ? user.withSetting(UserSettingNames.SESSION_EPOCH, gateway.uniqueName()) : user;
    }

    /** Returns a role with a new epoch. Storing it ends the role's sessions, and those that they have started. */
    Role renewed(Role role) {
        return areSupported ? role.withSessionEpoch(gateway.uniqueName()) : role;
    }
}
