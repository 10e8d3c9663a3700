package io.spirula.rgw.iam;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.PrincipalBindings;
import java.util.Locale;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A role: permissions that its trust policy lets others assume for a while.
 *
 * @param tenant the tenant of the buckets that sessions of the role name without one
 * @param account the IAM account, or null for a role that belongs to a tenant only
 * @param createdMs the time of creation in milliseconds since 1970
 * @param trustPolicy the policy that says who may assume the role
 * @param maxSessionSeconds how long a session may last
 * @param sessionEpoch the random value that all valid sessions carry; null until the first revocation
 * @param trustBindings the stored {@link PrincipalBindings} of the trust policy; null if there are none
 */
public record Role(
        String id,
        String tenant,
        @Nullable String account,
        String path,
        String name,
        long createdMs,
        String trustPolicy,
        String description,
        int maxSessionSeconds,
        IdentityPolicies policies,
        SortedMap<String, String> tags,
        // A role without these fields keeps the JSON in which release 0.1 has stored it.
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String sessionEpoch,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String trustBindings)
        implements IamEntityRegistry.IamEntity {
    /** Returns the unique lookup key of a role, which consists of its account or tenant and its name. */
    public static String key(String owner, String name) {
        return owner + "/" + name.toLowerCase(Locale.ROOT);
    }

    /** Returns the account, or the tenant if there is none. */
    public String owner() {
        return account == null ? tenant : account;
    }

    @Override
    public String key() {
        return key(owner(), name);
    }

    public Arn arn() {
        return Arn.ofIam(owner(), "role" + path + name);
    }

    public Role withTrustPolicy(String other, PrincipalBindings bindings) {
        return new Role(
                id,
                tenant,
                account,
                path,
                name,
                createdMs,
                other,
                description,
                maxSessionSeconds,
                policies,
                tags,
                sessionEpoch,
                bindings.toStored());
    }

    Role withSessionEpoch(String other) {
        return new Role(
                id,
                tenant,
                account,
                path,
                name,
                createdMs,
                trustPolicy,
                description,
                maxSessionSeconds,
                policies,
                tags,
                other,
                trustBindings);
    }

    public Role withDescription(String other, int newMaxSessionSeconds) {
        return new Role(
                id,
                tenant,
                account,
                path,
                name,
                createdMs,
                trustPolicy,
                other,
                newMaxSessionSeconds,
                policies,
                tags,
                sessionEpoch,
                trustBindings);
    }

    public Role withPolicies(IdentityPolicies other) {
        return new Role(
                id,
                tenant,
                account,
                path,
                name,
                createdMs,
                trustPolicy,
                description,
                maxSessionSeconds,
                other,
                tags,
                sessionEpoch,
                trustBindings);
    }

    public Role withTags(SortedMap<String, String> all) {
        return new Role(
                id,
                tenant,
                account,
                path,
                name,
                createdMs,
                trustPolicy,
                description,
                maxSessionSeconds,
                policies,
                all,
                sessionEpoch,
                trustBindings);
    }
}
