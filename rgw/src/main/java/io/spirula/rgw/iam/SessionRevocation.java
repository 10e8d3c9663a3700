package io.spirula.rgw.iam;

import io.spirula.common.oidc.OidcClientSettings;
import io.spirula.common.oidc.OidcIssuer;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserRegistry;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.stream.UserThrottle;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Ends sessions, and decides whether one has been ended. Sessions are not stored. Instead, each user and role has an
 * epoch, which its sessions carry and a revocation replaces. A new epoch is random, so it depends on no clock, and an
 * older copy of the store does not reveal it.
 */
public record SessionRevocation(UserRegistry users, NamedDocumentStore settings, IdGenerator ids) {
    /** Returns the epoch of a user's sessions. It is empty until the first revocation. */
    public static String epoch(User user) {
        return user.settings().getOrDefault(UserSettingNames.SESSION_EPOCH, "");
    }

    static String epoch(Role role) {
        return Objects.requireNonNullElse(role.sessionEpoch(), "");
    }

    /**
     * Ends all sessions of a role, and those that they have started. Fails with NoSuchEntity if there is no such role.
     *
     * @param owner the role's IAM account, or its tenant
     */
    public CompletableFuture<Role> revokeRole(String owner, String name) {
        IamEntityRegistry<Role> roles = IamEntityRegistry.roles(settings);
        return roles.findByKey(Role.key(owner, name))
                .thenApply(found -> S3Error.NO_SUCH_ENTITY.throwIfNull(found, "There is no role %s.", name))
                .thenCompose(role -> roles.update(role.id(), new SessionEpochs(ids)::renewed));
    }

    /** Ends the sessions of all members and roles of an IAM account. */
    public CompletableFuture<?> revokeAccount(String account) {
        IamEntityRegistry<Role> roles = IamEntityRegistry.roles(settings);
        SessionEpochs epochs = new SessionEpochs(ids);
        return users.members(account)
                .thenCompose(members -> AsyncLoop.map(members, member -> users.update(member.id(), epochs::renewed)))
                .thenCompose(unused -> roles.list(account, Role::id))
                .thenCompose(ids -> AsyncLoop.map(ids, id -> roles.update(id, epochs::renewed)));
    }

    /**
     * Compares a session with the present state of its user, its key, its roles and its provider. Fails with
     * InvalidAccessKeyId if one of them has been revoked.
     *
     * @param operator the provider in rgw_oidc_issuer; null if there is none
     * @return the role in which the session acts, if it has one
     */
    CompletableFuture<Optional<Role>> verify(
            StsSession session, User user, @Nullable OidcClientSettings operator, UserThrottle pace) {
        SessionLineage lineage = SessionLineage.of(session);
        require(
                Objects.equals(session.incarnation(), user.settings().get(UserSettingNames.INCARNATION)),
                "Its user has been deleted.");
        require(lineage.userEpoch().equals(epoch(user)), "The sessions of its user have been revoked.");
        require(
                session.parentKey() == null
                        || user.keys().stream()
                                .filter(User.AccessKey::active)
                                .map(StsSession::fingerprint)
                                .anyMatch(session.parentKey()::equals),
                "The key that started it has been revoked.");
        verifyIssuer(session, user, operator);
        Map<String, String> epochs = lineage.roleEpochs();
        String acting = session.role() == null
                ? StsSession.AssumedRole.NO_ROLE
                : session.role().id();
        return verifyProvider(lineage.provider(), pace)
                .thenCompose(
                        unused -> IamEntityRegistry.roles(settings).paced(pace).findAll(List.copyOf(epochs.keySet())))
                .thenApply(roles -> {
                    Optional<Role> own = roles.stream()
                            .filter(role -> role.id().equals(acting))
                            .findAny();
                    require(
                            roles.size() == epochs.size()
                                    && (own.isPresent() || acting.equals(StsSession.AssumedRole.NO_ROLE)),
                            "One of its roles has been deleted.");
                    require(
                            roles.stream().allMatch(role -> epoch(role).equals(epochs.get(role.id()))),
                            "The sessions of one of its roles have been revoked.");
                    return own;
                });
    }

    /** A web identity's session that neither a key nor a registered provider has started comes from the operator's. */
    private static void verifyIssuer(StsSession session, User user, @Nullable OidcClientSettings operator) {
        String identity = user.settings().get(UserSettingNames.WEB_IDENTITY);
        SessionLineage lineage = session.lineage();
        if (identity != null && session.parentKey() == null && lineage != null && lineage.provider() == null) {
            String issuer = OidcIssuer.normal(identity.split(" ", 2)[0]);
            require(
                    operator != null && OidcIssuer.normal(operator.issuer()).equals(issuer),
                    "Its provider is not this gateway's rgw_oidc_issuer.");
        }
    }

    private CompletableFuture<Void> verifyProvider(SessionLineage.@Nullable ProviderClient client, UserThrottle pace) {
        if (client == null) {
            return CompletableFuture.allOf();
        }
        return IamEntityRegistry.providers(settings)
                .paced(pace)
                .find(client.id())
                .thenAccept(provider -> require(
                        provider != null && provider.clientIds().contains(client.clientId()),
                        "Its provider or its client ID has been removed."));
    }

    private static void require(boolean holds, String reason) {
        if (!holds) {
            throw S3Error.INVALID_ACCESS_KEY_ID.exception().because(() -> "The session has ended. " + reason);
        }
    }
}
