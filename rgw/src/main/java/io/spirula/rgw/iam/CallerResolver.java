package io.spirula.rgw.iam;

import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.gateway.GatewayStorageLayer;
import io.spirula.rgw.gateway.User;
import io.spirula.rgw.gateway.UserSettingNames;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Identity;
import io.spirula.rgw.policy.IdentityWithPolicies;
import io.spirula.rgw.policy.PolicyCache;
import io.spirula.rgw.policy.PolicyDocument;
import io.spirula.rgw.stream.UserThrottle;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Resolves the credentials of a request to a {@link Caller}, and loads its user, group or role policies. */
public final class CallerResolver {
    private final GatewayStorageLayer gateway;
    private final SessionTokens sessions;
    private final PolicyCache cache;

    public CallerResolver(GatewayStorageLayer gateway) {
        this(gateway, new PolicyCache());
    }

    /** Returns the resolver for a further reactor of this gateway, with the same cache of policies. */
    public CallerResolver onReactor(GatewayStorageLayer layer) {
        return new CallerResolver(layer, cache);
    }

    private CallerResolver(GatewayStorageLayer gateway, PolicyCache cache) {
        this.cache = cache;
        this.gateway = gateway;
        this.sessions = new SessionTokens(gateway);
    }

    /** Returns the sender of a request that a user has signed. Fails if its key or its role does not exist any more. */
    public CompletableFuture<Caller> find(AuthenticatedRequest sender, User user, UserThrottle pace) {
        String token = sender.sessionToken();
        return token == null
                ? ofKey(user, sender.accessKey(), pace)
                : sessions.open(token).thenCompose(session -> ofSession(user, session, pace));
    }

    private CompletableFuture<Caller> ofKey(User user, @Nullable String accessKey, UserThrottle pace) {
        // The key may have been removed since its signature was checked.
        User.AccessKey key = S3Error.INVALID_ACCESS_KEY_ID.throwIfNull(accessKey == null ? null : user.key(accessKey));
        return ofUser(user, KeyPermissions.of(user, key.subuser()), false, pace);
    }

    private CompletableFuture<Caller> ofSession(User user, StsSession session, UserThrottle pace) {
        S3Error.INVALID_ACCESS_KEY_ID.throwUnless(
                Objects.equals(session.incarnation(), user.settings().get(UserSettingNames.INCARNATION)));
        KeyPermissions key = KeyPermissions.of(user, Objects.requireNonNullElse(session.subuser(), ""));
        return session.role() == null ? ofUser(user, key, true, pace) : ofRole(user, key, session.role(), pace);
    }

    /** Returns the user who has signed a request. Fails if the user does not exist any more or is suspended. */
    public CompletableFuture<User> user(String id) {
        return gateway.users().find(id).thenApply(found -> {
            User user = S3Error.INVALID_ACCESS_KEY_ID.throwIfNull(found);
            S3Error.USER_SUSPENDED.throwIf(user.suspended());
            return user;
        });
    }

    private CompletableFuture<Caller> ofUser(User user, KeyPermissions key, boolean temporary, UserThrottle pace) {
        String account = user.account();
        Identity.AccountMembership member = account == null
                ? null
                : new Identity.AccountMembership(
                        account, AccountRegistry.path(user), user.displayName(), AccountRegistry.isRoot(user));
        String id = user.id().substring(user.id().indexOf('$') + 1);
        Identity identity = new Identity.User(user.tenant(), id, member);
        IamEntityRegistry<IamGroup> all = IamEntityRegistry.groups(gateway).paced(pace);
        return owner(account, user)
                .thenCompose(owner -> all.findAll(IamGroup.of(user)).thenApply(groups -> {
                    String tenant = account == null ? user.tenant() : null;
                    List<PolicyDocument> policies =
                            new ArrayList<>(IdentityPolicies.of(user).documents(cache, tenant));
                    groups.forEach(group -> policies.addAll(group.policies().documents(cache, tenant)));
                    IdentityWithPolicies requester = new IdentityWithPolicies(identity, policies, List.of());
                    return new Caller(
                            requester, key, user.tenant(), user, owner, user.id(), temporary, new TreeMap<>());
                }));
    }

    private CompletableFuture<Caller> ofRole(
            User user, KeyPermissions key, StsSession.AssumedRole assumed, UserThrottle pace) {
        return IamEntityRegistry.roles(gateway).paced(pace).find(assumed.id()).thenCompose(found -> {
            Role role = S3Error.INVALID_ACCESS_KEY_ID.throwIfNull(found);
            String tenant = role.account() == null ? role.tenant() : null;
            Identity identity = new Identity.RoleSession(
                    role.tenant(), role.account(), role.path(), role.name(), assumed.session());
            List<PolicyDocument> policies = role.policies().documents(cache, tenant);
            List<PolicyDocument> limits = assumed.policies().stream()
                    .map(text -> cache.ofPrincipal(text, tenant))
                    .toList();
            SortedMap<String, String> tags = new TreeMap<>(role.tags());
            tags.putAll(assumed.tags());
            IdentityWithPolicies requester = new IdentityWithPolicies(identity, policies, limits);
            String id = role.id() + ":" + assumed.session();
            return owner(role.account(), user)
                    .thenApply(owner -> new Caller(requester, key, role.tenant(), user, owner, id, true, tags));
        });
    }

    private CompletableFuture<User> owner(@Nullable String account, User user) {
        return account == null
                ? CompletableFuture.completedFuture(user)
                : new AccountRegistry(gateway)
                        .find(account)
                        .thenApply(found -> S3Error.ACCOUNT_PROBLEM.throwIfNull(found, "The account does not exist."));
    }
}
