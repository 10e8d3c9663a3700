package io.spirula.rgw.iam.action;

import io.spirula.common.http.message.Response;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.iam.Caller;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.iam.Role;
import io.spirula.rgw.iam.SessionLineage;
import io.spirula.rgw.iam.StsSession;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.ConditionContextBuilder;
import io.spirula.rgw.operation.DeclaredRights;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.ConditionContext;
import io.spirula.rgw.policy.Identity;
import io.spirula.rgw.policy.PolicyDocument;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.xml.XmlWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The operations of STS, which give out temporary credentials. */
final class StsActions {
    private static final Pattern ROLE_ARN = Pattern.compile("[!-~]{1,800}");
    private static final int MIN_SECONDS = 900;
    private static final int USUAL_SECONDS = 3600;
    private static final int MAX_TOKEN_SECONDS = (int) SessionLineage.MAX_LIFETIME.toSeconds();
    static final int MAX_SESSION_NAME = 64;
    private static final int MAX_POLICY = 2048;
    static final int MAX_TAGS = 50;
    private static final Right CALLER_IDENTITY = new Right.OfEveryUser("sts:GetCallerIdentity");

    private StsActions() {}

    static void addTo(QueryOperations actions) {
        actions.add(
                "AssumeRole",
                DeclaredRights.afterLookup(Action.ASSUME_ROLE, Action.TAG_SESSION, Action.GET_SESSION_TOKEN),
                StsActions::assumeRole);
        actions.add("GetSessionToken", Action.GET_SESSION_TOKEN, StsActions::sessionToken);
        actions.add("GetCallerIdentity", DeclaredRights.of(CALLER_IDENTITY), StsActions::callerIdentity);
    }

    private static User user(IamRequest request) {
        request.call().require(Right.Only.SIGNED_BY_USER);
        return Objects.requireNonNull(request.caller().user());
    }

    /**
     * Returns the parameter RoleArn, or null if the request asks for no role. The AWS SDKs insist on a value, so
     * MinIO's clients send a placeholder outside of AWS, such as {@code arn:xxx:xxx:xxx:xxxx}. A misspelled role is an
     * error.
     */
    static @Nullable Arn roleArn(IamRequest request) {
        String text = request.find("RoleArn");
        if (text == null || text.startsWith("arn:") && !text.startsWith("arn:aws")) {
            return null;
        }
        Arn arn = ROLE_ARN.matcher(text).matches() ? Arn.parse(text) : null;
        if (arn == null || !arn.resource().startsWith("role/")) {
            throw IamRequest.invalid("RoleArn is not the ARN of a role");
        }
        return arn;
    }

    /** Returns a role. Fails like a role that does not trust the sender if there is none. */
    static CompletableFuture<Role> role(IamRequest request, Arn arn) {
        String name = arn.resource().substring(arn.resource().lastIndexOf('/') + 1);
        return request.roles().findByKey(Role.key(arn.account(), name)).thenApply(role -> {
            if (role == null || !role.arn().equals(arn)) {
                throw Authorizer.notTrusted(request.call(), arn).because(() -> "There is no role " + arn + ".");
            }
            return role;
        });
    }

    private static CompletableFuture<Response> assumeRole(IamRequest request) {
        User user = user(request);
        request.call().require(Right.Only.ABLE_TO_CHAIN_SESSIONS);
        SessionTags tags = SessionTags.of(request.tags(MAX_TAGS), request.list("TransitiveTagKeys", ""))
                .inheriting(request.caller().session());
        Arn arn = roleArn(request);
        if (arn == null) {
            return assumeOwnRights(request, user, tags);
        }
        String session = request.name("RoleSessionName", MAX_SESSION_NAME);
        return role(request, arn).thenCompose(role -> {
            ConditionContext context =
                    ConditionContextBuilder.of(request.call()).add("sts:ExternalId", request.find("ExternalId"));
            requireTrust(request, null, role, tags, context);
            int seconds = seconds(request, role.maxSessionSeconds());
            SessionLineage lineage = lineage(request, user).through(role, request.nowMs());
            return assumed(request, role, session, tags)
                    .thenCompose(assumed -> answer(
                            request,
                            session(request, user, seconds, assumed, lineage, null),
                            xml -> write(xml, role, assumed)));
        });
    }

    /**
     * Starts a session with the sender's own rights, as MinIO's AssumeRole does. The tags only go to the ops log: no
     * trust policy limits them, so a user could gain the rights that policies give to {@code aws:PrincipalTag}.
     */
    private static CompletableFuture<Response> assumeOwnRights(IamRequest request, User user, SessionTags tags) {
        request.call().require(new Right.OwnSession(Action.ASSUME_ROLE, UserActions.arn(user)));
        request.call().require(new Right.OwnSession(Action.GET_SESSION_TOKEN, UserActions.arn(user)));
        if (!tags.values().isEmpty()) {
            request.call().require(new Right.OwnSession(Action.TAG_SESSION, UserActions.arn(user)));
            tags.log(request);
        }
        int seconds = seconds(request, MAX_TOKEN_SECONDS);
        return withoutRole(request, request.owner(), request.caller().policyTenant())
                .thenCompose(assumed -> answer(
                        request,
                        session(request, user, seconds, assumed, lineage(request, user), null),
                        xml -> write(xml, UserActions.arn(user).toString(), assumed, user.id())));
    }

    /** Fails unless a role's trust policy admits a web identity, or else the caller, with these session tags. */
    static void requireTrust(
            IamRequest request, @Nullable Identity webIdentity, Role role, SessionTags tags, ConditionContext context) {
        context.add("sts:RoleSessionName", request.get("RoleSessionName", ""));
        tags.values()
                .forEach((key, value) ->
                        context.add("aws:RequestTag/" + key, value).add("aws:TagKeys", key));
        tags.transitive().forEach(key -> context.add("sts:TransitiveTagKeys", key));
        role.tags()
                .forEach((key, value) ->
                        context.add("aws:ResourceTag/" + key, value).add("iam:ResourceTag/" + key, value));
        request.call().require(new Right.TrustedBy(request.action(), role, webIdentity, context));
        if (!tags.values().isEmpty()) {
            request.call().require(new Right.TrustedBy(Action.TAG_SESSION, role, webIdentity, context));
            tags.log(request);
        }
    }

    static CompletableFuture<StsSession.AssumedRole> assumed(
            IamRequest request, Role role, String session, SessionTags tags) {

        return policies(request, role.owner(), role.account() == null ? role.tenant() : null)
                .thenApply(policies ->
                        new StsSession.AssumedRole(role.id(), session, policies, tags.values(), tags.transitive()));
    }

    static CompletableFuture<StsSession.AssumedRole> withoutRole(
            IamRequest request, String owner, @Nullable String tenant) {
        return policies(request, owner, tenant)
                .thenApply(policies -> new StsSession.AssumedRole(
                        StsSession.AssumedRole.NO_ROLE, "", policies, new TreeMap<>(), List.of()));
    }

    /** Returns the policies that limit the session: the parameter Policy, and the ARNs in PolicyArns. */
    private static CompletableFuture<List<String>> policies(IamRequest request, String owner, @Nullable String tenant) {
        List<String> arns = request.list("PolicyArns", ".arn");
        S3Error.PACKED_POLICY_TOO_LARGE.throwIf(arns.size() > IdentityPolicies.MAX_ATTACHED);
        arns.forEach(IamRequest::policyArn);
        List<String> policies = new ArrayList<>(arns);
        String document = request.find("Policy");
        if (document != null) {
            S3Error.PACKED_POLICY_TOO_LARGE.throwIf(document.length() > MAX_POLICY);
            PolicyDocument.ofIdentity(document, tenant).requireKnownKeys(S3Error.MALFORMED_POLICY_DOCUMENT);
            policies.add(document);
        }
        return AsyncLoop.each(
                        arns,
                        arn -> request.managedPolicies()
                                .find(owner, arn)
                                .thenAccept(found ->
                                        S3Error.VALIDATION_ERROR.throwIfNull(found, "There is no policy %s", arn)))
                .thenApply(unused -> policies);
    }

    private static CompletableFuture<Response> sessionToken(IamRequest request) {
        User user = user(request);
        request.call().require(new Right.OwnSession(Action.GET_SESSION_TOKEN, UserActions.arn(user)));
        return answer(
                request,
                session(request, user, seconds(request, MAX_TOKEN_SECONDS), null, lineage(request, user), null),
                xml -> {});
    }

    static int seconds(IamRequest request, int max) {
        return request.number("DurationSeconds", USUAL_SECONDS, MIN_SECONDS, max);
    }

    /** Returns a session with a new key. */
    static StsSession session(
            IamRequest request,
            User user,
            int seconds,
            StsSession.@Nullable AssumedRole role,
            SessionLineage lineage,
            StsSession.@Nullable WebUser web) {
        User.AccessKey key = request.ids().newAccessKey();
        return new StsSession(
                key.accessKey(),
                key.secretKey(),
                user.id(),
                user.settings().get(UserSettingNames.INCARNATION),
                web == null ? request.caller().key().subuser() : "",
                Math.min(lineage.issuedMs() + seconds * 1000L, lineage.chainEndMs()),
                role,
                web == null ? parentKey(request, user) : null,
                web,
                lineage);
    }

    /** Returns the lineage that the credentials of a signed request pass on. */
    private static SessionLineage lineage(IamRequest request, User user) {
        StsSession parent = request.caller().session();
        return parent == null ? SessionLineage.startedBy(user, null, request.nowMs()) : SessionLineage.of(parent);
    }

    private static @Nullable String parentKey(IamRequest request, User user) {
        StsSession parent = request.caller().session();
        return parent != null
                ? parent.parentKey()
                : StsSession.fingerprint(S3Error.INVALID_ACCESS_KEY_ID.throwIfNull(
                        user.key(String.valueOf(request.call().sender().accessKey()))));
    }

    static CompletableFuture<Response> answer(IamRequest request, StsSession session, Consumer<XmlWriter> more) {
        return request.call()
                .confirmRights()
                .thenCompose(unused -> request.call().sessionTokens().seal(session))
                .thenApply(token -> request.answer(xml -> {
                    request.logIssuedKey(session.accessKey());
                    xml.start("Credentials")
                            .text("AccessKeyId", session.accessKey())
                            .text("SecretAccessKey", session.secretKey())
                            .text("SessionToken", token)
                            .text("Expiration", Instant.ofEpochMilli(session.expiresMs()))
                            .end("Credentials");
                    more.accept(xml);
                }));
    }

    static void write(XmlWriter xml, Role role, StsSession.AssumedRole assumed) {
        write(xml, arn(role.owner(), role.name(), assumed.session()), assumed, role.id() + ":" + assumed.session());
    }

    static void write(XmlWriter xml, String arn, StsSession.AssumedRole assumed, String id) {
        xml.start("AssumedRoleUser").text("Arn", arn).text("AssumedRoleId", id).end("AssumedRoleUser");
        int size = assumed.policies().stream().mapToInt(String::length).sum();
        xml.text("PackedPolicySize", size * 100 / MAX_POLICY);
    }

    static String arn(String owner, String role, String session) {
        return new Arn("aws", "sts", "", owner, "assumed-role/" + role + "/" + session).toString();
    }

    private static CompletableFuture<Response> callerIdentity(IamRequest request) {
        request.call().require(CALLER_IDENTITY);
        User user = user(request);
        Caller caller = request.caller();
        String arn = caller.identity() instanceof Identity.RoleSession role
                ? arn(request.owner(), role.role(), role.session())
                : UserActions.arn(user).toString();
        String id = caller.identity().isRoot() ? request.owner() : caller.id();
        return CompletableFuture.completedFuture(request.answer(
                xml -> xml.text("UserId", id).text("Account", request.owner()).text("Arn", arn)));
    }
}
