package io.spirula.rgw.iam.action;

import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Response;
import io.spirula.common.oidc.IdentityToken;
import io.spirula.common.oidc.OidcClaims;
import io.spirula.common.oidc.OidcClientSettings;
import io.spirula.common.oidc.OidcException;
import io.spirula.common.oidc.OidcIssuer;
import io.spirula.common.oidc.Thumbprints;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.iam.CallerResolver;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.iam.IssuerCache;
import io.spirula.rgw.iam.OidcProvider;
import io.spirula.rgw.iam.Role;
import io.spirula.rgw.iam.SessionLineage;
import io.spirula.rgw.iam.StsSession;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.ConditionContextBuilder;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.ConditionContext;
import io.spirula.rgw.policy.Identity;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.xml.XmlWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * AssumeRoleWithWebIdentity, which exchanges a token of an OpenID Connect provider for temporary credentials. With a
 * role, the role's account must have registered the provider, as on AWS. Without one, the token must come from the
 * operator's provider and name policies, as on MinIO.
 *
 * @param reactor the reactor of the requests
 * @param newUser returns a user with the default quotas for an ID and a display name
 */
public record WebIdentityAction(IssuerCache issuers, Executor reactor, BiFunction<String, String, User> newUser) {
    private static final int MAX_SECONDS_WITHOUT_ROLE = 43_200;
    private static final String TAGS_CLAIM = "https://aws.amazon.com/tags";

    CompletableFuture<Response> run(IamRequest request) {
        S3Error.NOT_IMPLEMENTED.throwIf(
                request.find("ProviderId") != null, "Only OpenID Connect providers are supported.");
        Arn arn = StsActions.roleArn(request);
        return FutureFailures.attempt(() -> {
                    IdentityToken token = IdentityToken.parse(request.required("WebIdentityToken"));
                    return arn == null ? assumeClaimedPolicies(request, token) : assumeRole(request, token, arn);
                })
                .exceptionallyCompose(error -> CompletableFuture.failedFuture(
                        Futures.cause(error) instanceof OidcException refusal ? translated(refusal) : error));
    }

    private static S3Exception translated(OidcException refusal) {
        String message = String.valueOf(refusal.getMessage());
        return switch (refusal.kind()) {
            case INVALID -> S3Error.INVALID_IDENTITY_TOKEN.exception(message);
            case EXPIRED -> S3Error.EXPIRED_IDENTITY_TOKEN.exception(message);
            // The details would tell the sender about the gateway's network.
            case UNAVAILABLE -> S3Error.IDP_COMMUNICATION_ERROR.exception().because(() -> message);
        };
    }

    private CompletableFuture<OidcClaims> verify(OidcIssuer issuer, IdentityToken token, List<String> clientIds) {
        CompletableFuture<OidcClaims> claims = issuer.verify(token, clientIds);
        return claims.isDone() ? claims : claims.whenCompleteAsync((unused, ignored) -> {}, reactor);
    }

    private CompletableFuture<Response> assumeClaimedPolicies(IamRequest request, IdentityToken token) {
        OidcClientSettings operator = issuers.operator();
        return verify(issuers.find("", operator.issuer(), Thumbprints.NONE), token, List.of(operator.clientId()))
                .thenCompose(claims -> request.managedPolicies()
                        .named(claims.names(operator.claim()))
                        .thenCompose(arns -> {
                            request.call().authorization().logDetail("subject", claims.subject());
                            request.call().require(new Right.ClaimedPolicies(operator.claim(), arns));
                            S3Error.PACKED_POLICY_TOO_LARGE.throwIf(
                                    arns.size() > IdentityPolicies.MAX_ATTACHED,
                                    "The token names more than " + IdentityPolicies.MAX_ATTACHED + " policies.");
                            return startWithoutRole(request, claims, arns);
                        }));
    }

    private CompletableFuture<Response> startWithoutRole(IamRequest request, OidcClaims claims, List<String> arns) {
        int seconds = StsActions.seconds(request, MAX_SECONDS_WITHOUT_ROLE);
        SortedMap<String, String> keys = new TreeMap<>();
        Stream.of("sub", "email", "preferred_username")
                .filter(name -> !claims.text(name).isEmpty())
                .forEach(name -> keys.put("jwt:" + name, claims.text(name)));
        StsSession.WebUser web = new StsSession.WebUser(arns, keys);
        return StsActions.withoutRole(request, "", "")
                .thenCompose(assumed -> user(request, "", claims).thenCompose(user -> {
                    String arn = StsActions.arn("", CallerResolver.CLAIMED_ROLE, user.id());
                    SessionLineage lineage = SessionLineage.startedBy(user, null, request.nowMs());
                    return StsActions.answer(
                            request,
                            StsActions.session(request, user, seconds, assumed, lineage, web),
                            xml -> StsActions.write(
                                    write(xml, claims, issuers.operator().clientId()), arn, assumed, user.id()));
                }));
    }

    private CompletableFuture<Response> assumeRole(IamRequest request, IdentityToken token, Arn arn) {
        String key = OidcProvider.key(arn.account(), OidcIssuer.normal(token.issuer()));
        return request.providers()
                .findByKey(key)
                .thenCompose(found -> found == null
                        ? request.providers().findByKey(key + "/")
                        : CompletableFuture.<@Nullable OidcProvider>completedFuture(found))
                .thenCompose(found -> {
                    OidcProvider provider = S3Error.INVALID_IDENTITY_TOKEN.throwIfNull(
                            found, "The role's account has no OpenID Connect provider %s.", token.issuer());
                    OidcIssuer issuer =
                            issuers.find(provider.owner(), provider.issuer(), new Thumbprints(provider.thumbprints()));
                    return verify(issuer, token, provider.clientIds())
                            .thenCompose(claims -> StsActions.role(request, arn)
                                    .thenCompose(role -> start(request, provider, claims, role)));
                });
    }

    private CompletableFuture<Response> start(IamRequest request, OidcProvider provider, OidcClaims claims, Role role) {
        String session = request.name("RoleSessionName", StsActions.MAX_SESSION_NAME);
        List<String> audiences = OidcClaims.texts(claims.values().get("aud")).stream()
                .filter(provider.clientIds()::contains)
                .toList();
        // Only registered audiences count. Ceph's name for them is app_id.
        Map<String, Object> values = new HashMap<>(claims.values());
        values.keySet().removeIf(name -> name.matches("(?i)sub|aud|app_id"));
        values.putAll(Map.of("sub", claims.subject(), "aud", audiences, "app_id", audiences));
        ConditionContext context = ConditionContextBuilder.of(request.call());
        values.forEach((name, value) ->
                OidcClaims.texts(value).forEach(text -> context.add(provider.name() + ":" + name, text)));
        SessionTags tags = tags(claims);
        Identity identity = new Identity.WebIdentity(provider.name());
        request.call().authorization().logDetail("subject", claims.subject());
        StsActions.requireTrust(request, identity, role, tags, context);

        int seconds = StsActions.seconds(request, role.maxSessionSeconds());
        StsSession.WebUser web =
                new StsSession.WebUser(List.of(), new TreeMap<>(Map.of(provider.name() + ":sub", claims.subject())));
        var client = new SessionLineage.ProviderClient(provider.id(), audiences.getFirst());
        long nowMs = request.nowMs();
        return StsActions.assumed(request, role, session, tags)
                .thenCompose(assumed -> owner(request, role, claims).thenCompose(user -> {
                    SessionLineage lineage =
                            SessionLineage.startedBy(user, client, nowMs).through(role, nowMs);
                    return StsActions.answer(
                            request,
                            StsActions.session(request, user, seconds, assumed, lineage, web),
                            xml -> StsActions.write(write(xml, claims, audiences.getFirst()), role, assumed));
                }));
    }

    /** Returns the session tags in a token. AWS has an object in their claim, and Ceph an array of such objects. */
    private static SessionTags tags(OidcClaims claims) {
        Object claim = claims.values().getOrDefault(TAGS_CLAIM, List.of());
        SortedMap<String, String> tags = new TreeMap<>();
        List<String> transitive = new ArrayList<>();
        for (Object part : claim instanceof List<?> parts ? parts : List.of(claim)) {
            if (!(part instanceof Map<?, ?> object && object.get("principal_tags") instanceof Map<?, ?> given)) {
                throw OidcException.invalid("The token's claim " + TAGS_CLAIM + " has no principal_tags.");
            }
            transitive.addAll(OidcClaims.texts(object.get("transitive_tag_keys")));
            given.forEach((key, value) -> {
                List<String> texts = OidcClaims.texts(value);
                S3Error.INVALID_IDENTITY_TOKEN.throwUnless(texts.size() == 1, "A session tag must have one value.");
                tags.put(key.toString(), texts.getFirst());
            });
        }
        S3Error.PACKED_POLICY_TOO_LARGE.throwIf(tags.size() > StsActions.MAX_TAGS, "The token has too many tags.");
        return SessionTags.of(tags, transitive);
    }

    private static XmlWriter write(XmlWriter xml, OidcClaims claims, String audience) {
        return xml.text("SubjectFromWebIdentityToken", claims.subject())
                .text("Provider", claims.text("iss"))
                .text("Audience", audience);
    }

    private CompletableFuture<User> owner(IamRequest request, Role role, OidcClaims claims) {
        return role.account() == null
                ? user(request, role.tenant(), claims)
                : request.users()
                        .find(role.account())
                        .thenApply(account -> S3Error.ACCOUNT_PROBLEM.throwIfNull(account));
    }

    /** Returns the user without keys who owns the buckets of a web identity, and creates it at the first login. */
    private CompletableFuture<User> user(IamRequest request, String tenant, OidcClaims claims) {
        String id = (tenant.isEmpty() ? "" : tenant + "$") + "oidc-" + claims.userId();
        String identity = claims.text("iss") + " " + claims.subject();
        User draft = newUser.apply(id, claims.displayName())
                .withSetting(UserSettingNames.WEB_IDENTITY, identity)
                .withSetting(UserSettingNames.INCARNATION, request.ids().unique());
        return request.users()
                .find(id)
                .thenCompose(found ->
                        found == null ? request.users().replace(null, draft) : CompletableFuture.completedFuture(false))
                .thenCompose(unused -> request.users().find(id)) // A concurrent login may have created it.
                .thenApply(found -> {
                    User user = S3Error.OPERATION_ABORTED.throwIfNull(found);
                    S3Error.ACCESS_DENIED.throwUnless(
                            identity.equals(user.settings().get(UserSettingNames.WEB_IDENTITY)),
                            "A local user has the ID " + id + ".");
                    S3Error.USER_SUSPENDED.throwIf(user.suspended());
                    return user;
                });
    }
}
