package io.spirula.rgw.iam;

import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.ConditionContext;
import io.spirula.rgw.policy.Identity;
import io.spirula.rgw.policy.IdentityWithPolicies;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The authenticated principal of a request, with its policies and key permissions.
 *
 * @param requester the identity with its policies
 * @param key the limits of the key that signed the request, or that asked for the session
 * @param tenant the tenant of the buckets that the request names without one
 * @param user the user who signed the request, or who assumed the role that did; null if the request is anonymous
 * @param owner the user or the IAM account that owns what the request creates; null if the request is anonymous
 * @param id the ID of the user, or of the role and its session
 * @param session the temporary credentials; null for a permanent key
 * @param tags the tags of the role and its session
 */
public record Caller(
        IdentityWithPolicies requester,
        KeyPermissions key,
        String tenant,
        @Nullable User user,
        @Nullable User owner,
        String id,
        @Nullable StsSession session,
        SortedMap<String, String> tags) {
    /** The sender of a request without credentials. */
    public static final Caller ANONYMOUS = new Caller(
            new IdentityWithPolicies(new Identity.Anonymous(), List.of(), List.of()),
            KeyPermissions.ALL,
            "",
            null,
            null,
            "",
            null,
            new TreeMap<>());

    public Identity identity() {
        return requester.identity();
    }

    public boolean temporary() {
        return session != null;
    }

    /** Returns whether the credentials come from AssumeRole or AssumeRoleWithWebIdentity without a role. */
    public boolean isSessionWithoutRole() {
        return session != null && session.role() != null && session.role().id().equals(StsSession.AssumedRole.NO_ROLE);
    }

    /** Returns the tenant to which the caller's policies are confined, or null in an IAM account. */
    public @Nullable String policyTenant() {
        return identity().account() == null ? tenant : null;
    }

    /** Returns the ID of the caller's IAM account, or else its tenant. */
    public String accountOrTenant() {
        return Objects.requireNonNullElse(identity().account(), tenant);
    }

    /** Returns the calling user, or null for role sessions and anonymous requests. */
    public @Nullable User ownUser() {
        return identity() instanceof Identity.User ? user : null;
    }

    /**
     * Returns whether the caller uses temporary credentials of a user, not a role. Such a caller must not be able to
     * obtain longer-lived credentials.
     */
    public boolean isUserSession() {
        return temporary() && ownUser() != null;
    }

    /** Returns whether the sender may do everything with all buckets. */
    public boolean isAdministrator() {
        User own = ownUser();
        return own != null
                && own.isAdministrator()
                && requester.sessionPolicies().isEmpty();
    }

    /**
     * Returns whether the caller has the admin capability of a type, such as {@code roles} or {@code user-policy}: for
     * writing if {@code changes} is set, otherwise for reading. Members of IAM accounts never qualify.
     */
    public boolean isAdministratorOf(String type, boolean changes) {
        if (user == null || !(identity() instanceof Identity.User) || identity().account() != null) {
            return false;
        }
        String allowed = user.settings().getOrDefault(UserSettingNames.CAPABILITY + type, "");
        return allowed.equals("*") || allowed.equals(changes ? "write" : "read");
    }

    /**
     * Adds the caller's condition keys, such as {@code aws:userid} and {@code aws:PrincipalArn}, for policy evaluation.
     */
    public void describe(ConditionContext context) {
        if (user != null) {
            String name = ownUser() == null ? id : user.settings().getOrDefault(UserSettingNames.MINIO_NAME, id);
            context.add("aws:userid", name).add("sts:authentication", Boolean.toString(temporary()));
            switch (identity()) {
                case Identity.User member
                when member.member() != null ->
                    context.add("aws:username", member.member().name());
                case Identity.User other -> context.add("aws:username", name);
                default -> {} // Sessions of roles have no user name.
            }
        }
        switch (identity()) {
            case Identity.RoleSession role -> describe(context, "AssumedRole", "role" + role.path() + role.role());
            case Identity.User root when root.isRoot() -> describe(context, "Account", "root");
            case Identity.User own -> {
                Identity.AccountMembership member = own.member();
                describe(context, "User", member == null ? "user/" + own.id() : "user" + member.path() + member.name());
            }
            default -> context.add("aws:PrincipalType", "Anonymous");
        }
        if (session != null) {
            context.add(
                    "aws:TokenIssueTime",
                    Instant.ofEpochMilli(SessionLineage.of(session).issuedMs()).toString());
        }
        if (session != null && session.web() != null) {
            session.web().conditionKeys().forEach(context::add);
        }
        tags.forEach((key, value) -> context.add("aws:PrincipalTag/" + key, value));
    }

    private void describe(ConditionContext context, String type, String resource) {
        String account = accountOrTenant();
        context.add("aws:PrincipalType", type)
                .add("aws:PrincipalArn", Arn.ofIam(account, resource).toString())
                .add("aws:PrincipalAccount", account.isEmpty() ? null : account)
                .add("aws:PrincipalIsAWSService", "false");
    }
}
