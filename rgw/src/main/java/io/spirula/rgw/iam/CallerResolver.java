package io.spirula.rgw.iam;

import io.spirula.common.oidc.OidcClientSettings;
import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.auth.UserSecretKey;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Identity;
import io.spirula.rgw.policy.IdentityWithPolicies;
import io.spirula.rgw.policy.PolicyCache;
import io.spirula.rgw.policy.PolicyDocument;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.stream.UserThrottle;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Resolves the credentials of a request to a {@link Caller}, and loads its user, group or role policies. */
public final class CallerResolver {
    /** The role's name in the ARNs of sessions whose token has named their policies. No real role can have it. */
    public static final String CLAIMED_ROLE = "oidc:claim";

    private final GatewayMetadata metadata;
    private final IdGenerator ids;
    private final SessionTokens sessions;
    private final PolicyCache cache;
    private final @Nullable OidcClientSettings operator;

    /** The caller that is being loaded again. Its parsed policies are reused, even if the cache has evicted them. */
    private final Caller previous;

    /** Creates a resolver for a gateway whose operator has this OpenID Connect provider, or none if it is null. */
    public CallerResolver(GatewayMetadata metadata, IdGenerator ids, @Nullable OidcClientSettings operator) {
        this(metadata, ids, operator, new PolicyCache(), Caller.ANONYMOUS);
    }

    /** Returns the resolver for a further reactor of this gateway, with the same cache of policies. */
    public CallerResolver onReactor(GatewayMetadata metadata, IdGenerator ids) {
        return new CallerResolver(metadata, ids, operator, cache, Caller.ANONYMOUS);
    }

    private CallerResolver(
            GatewayMetadata metadata,
            IdGenerator ids,
            @Nullable OidcClientSettings operator,
            PolicyCache cache,
            Caller previous) {
        this.operator = operator;
        this.previous = previous;
        this.cache = cache;
        this.metadata = metadata;
        this.ids = ids;
        this.sessions = new SessionTokens(metadata.keyRing(), ids);
    }

    /** Returns the sender of a request that a user has signed. Fails if its key or its role does not exist any more. */
    public CompletableFuture<Caller> find(AuthenticatedRequest sender, User user, UserThrottle pace) {
        String token = sender.sessionToken();
        return token == null
                ? ofKey(user, sender.accessKey(), pace)
                : sessions.open(token).thenCompose(session -> ofSession(user, session, pace));
    }

    /**
     * Loads the sender of a running request again. Fails if its key has been removed, deactivated or replaced. A
     * session may expire meanwhile, so that a long upload can finish.
     */
    public CompletableFuture<Caller> findAgain(AuthenticatedRequest sender, Caller known, UserThrottle pace) {
        User before = known.user();
        if (before == null) {
            return CompletableFuture.completedFuture(known);
        }
        CallerResolver again = new CallerResolver(metadata, ids, operator, cache, known);
        return user(before.id()).thenCompose(user -> {
            StsSession session = known.session();
            if (session != null) {
                return again.ofSession(user, session, pace);
            }
            String key = Objects.requireNonNull(sender.accessKey());
            S3Error.INVALID_ACCESS_KEY_ID.throwUnless(Objects.equals(before.key(key), user.key(key)));
            return again.ofKey(user, key, pace);
        });
    }

    private CompletableFuture<Caller> ofKey(User user, @Nullable String accessKey, UserThrottle pace) {
        // The key may have been removed or deactivated since its signature was checked.
        User.AccessKey key = S3Error.INVALID_ACCESS_KEY_ID.throwIfNull(accessKey == null ? null : user.key(accessKey));
        S3Error.INVALID_ACCESS_KEY_ID.throwUnless(key.active());
        return ofUser(user, KeyPermissions.of(user, key.subuser()), null, pace);
    }

    private CompletableFuture<Caller> ofSession(User user, StsSession session, UserThrottle pace) {
        KeyPermissions key = KeyPermissions.of(user, Objects.requireNonNullElse(session.subuser(), ""));
        return new SessionRevocation(metadata.users(), metadata.settings(), ids)
                .verify(session, user, operator, pace)
                .thenCompose(role -> role.isPresent()
                        ? ofRole(user, key, session, role.get(), pace)
                        : withoutRole(user, key, session, pace));
    }

    private CompletableFuture<Caller> withoutRole(
            User user, KeyPermissions key, StsSession session, UserThrottle pace) {
        if (session.web() == null) {
            return ofUser(user, key, session, pace);
        }
        Identity identity = new Identity.RoleSession("", null, "/", CLAIMED_ROLE, user.id());
        IdentityPolicies claimed = new IdentityPolicies(
                new TreeMap<>(), new TreeSet<>(session.web().policyArns()));
        return requester(identity, "", List.of(claimed), limits(session), pace)
                .thenApply(
                        requester -> new Caller(requester, key, "", user, user, user.id(), session, new TreeMap<>()));
    }

    /** Returns the user of a key like {@link #user(String)}, and also fails if the key's session has been revoked. */
    public CompletableFuture<User> user(UserSecretKey key) {
        String token = key.sessionToken();
        return user(key.user())
                .thenCompose(user -> token == null
                        ? owner(user.account(), user).thenApply(unused -> user)
                        : sessions.open(token)
                                .thenCompose(session -> ofSession(user, session, UserThrottle.NONE))
                                .thenApply(unused -> user));
    }

    /** Returns the user who has signed a request. Fails if the user does not exist any more or is suspended. */
    public CompletableFuture<User> user(String id) {
        return metadata.users().find(id).thenApply(found -> {
            User user = S3Error.INVALID_ACCESS_KEY_ID.throwIfNull(found);
            S3Error.USER_SUSPENDED.throwIf(user.suspended());
            return user;
        });
    }

    private CompletableFuture<Caller> ofUser(
            User user, KeyPermissions key, @Nullable StsSession session, UserThrottle pace) {
        String account = user.account();
        Identity.AccountMembership member = account == null
                ? null
                : new Identity.AccountMembership(
                        account, AccountRegistry.path(user), user.displayName(), AccountRegistry.isRoot(user));
        String id = user.id().substring(user.id().indexOf('$') + 1);
        Identity identity = new Identity.User(user.tenant(), id, member, user.incarnation());
        // A service account cannot start sessions, so only one of the two has a policy.
        String ofKey = ServiceAccount.of(user, key.subuser()).policy();
        List<String> limits = ofKey == null ? limits(session) : List.of(ofKey);
        IamEntityRegistry<IamGroup> all =
                IamEntityRegistry.groups(metadata.settings()).paced(pace);

        return all.findAll(IamGroup.of(user))
                .thenCompose(groups -> {
                    List<IdentityPolicies> own = new ArrayList<>(List.of(IdentityPolicies.of(user)));
                    groups.forEach(group -> own.add(group.policies()));
                    if (!limits.isEmpty() && user.isAdministrator()) { // Such a session does not bypass policies.
                        own.add(IdentityPolicies.NONE.withManaged(ManagedPolicy.AMAZON_S3_FULL_ACCESS.arn(), true));
                    }
                    return requester(identity, user.tenant(), own, limits, pace);
                })
                .thenCombine(
                        owner(account, user),
                        (requester, owner) -> new Caller(
                                requester, key, user.tenant(), user, owner, user.id(), session, new TreeMap<>()));
    }

    private CompletableFuture<Caller> ofRole(
            User user, KeyPermissions key, StsSession session, Role role, UserThrottle pace) {
        StsSession.AssumedRole assumed = Objects.requireNonNull(session.role());
        Identity identity = new Identity.RoleSession(
                role.tenant(), role.account(), role.path(), role.name(), assumed.session(), role.id());
        SortedMap<String, String> tags = new TreeMap<>(role.tags());
        tags.putAll(assumed.tags());
        String id = role.id() + ":" + assumed.session();
        // The suspension of the user's own account also applies in the role of another owner.
        CompletableFuture<User> ofRole = owner(user.account(), user)
                .thenCompose(own -> own.id().equals(role.account())
                        ? CompletableFuture.completedFuture(own)
                        : owner(role.account(), user));
        return requester(identity, role.tenant(), List.of(role.policies()), limits(session), pace)
                .thenCombine(
                        ofRole,
                        (requester, owner) ->
                                new Caller(requester, key, role.tenant(), user, owner, id, session, tags));
    }

    private static List<String> limits(@Nullable StsSession session) {
        return session == null || session.role() == null
                ? List.of()
                : session.role().policies();
    }

    /** Loads and parses the policies of an identity and of its session. */
    private CompletableFuture<IdentityWithPolicies> requester(
            Identity identity, String tenant, List<IdentityPolicies> own, List<String> limits, UserThrottle pace) {
        Set<String> policies = new LinkedHashSet<>();
        for (IdentityPolicies some : own) {
            policies.addAll(some.inline().values());
            policies.addAll(some.attached());
        }
        String confinement = identity.account() == null ? tenant : null;
        return parse(policies, confinement, pace)
                .thenCombine(
                        parse(limits, confinement, pace),
                        (granted, limiting) -> new IdentityWithPolicies(identity, granted, limiting));
    }

    /** Parses policies, each of which is a document or the ARN of a managed policy. */
    private CompletableFuture<List<PolicyDocument>> parse(
            Collection<String> policies, @Nullable String tenant, UserThrottle pace) {
        if (policies.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        Map<String, PolicyDocument> parsed = new HashMap<>();
        if (Objects.equals(tenant, previous.policyTenant())) {
            previous.requester().policies().forEach(policy -> parsed.put(policy.text(), policy));
            previous.requester().sessionPolicies().forEach(policy -> parsed.put(policy.text(), policy));
        }
        Predicate<String> isArn = text -> text.startsWith("arn:");
        return new ManagedPolicyLookup(
                        IamEntityRegistry.policies(metadata.settings()).paced(pace))
                .documents(policies.stream().filter(isArn).toList())
                .thenApply(managed -> Stream.concat(policies.stream().filter(isArn.negate()), managed.stream())
                        .map(text ->
                                Objects.requireNonNullElseGet(parsed.get(text), () -> cache.ofPrincipal(text, tenant)))
                        .toList());
    }

    private CompletableFuture<User> owner(@Nullable String account, User user) {
        return account == null
                ? CompletableFuture.completedFuture(user)
                : new AccountRegistry(metadata, ids).find(account).thenApply(found -> {
                    User owner = S3Error.ACCOUNT_PROBLEM.throwIfNull(found, "The account does not exist.");
                    S3Error.USER_SUSPENDED.throwIf(owner.suspended());
                    return owner;
                });
    }
}
