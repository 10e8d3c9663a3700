package io.spirula.rgw.provision;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.iam.ManagedPolicy;
import io.spirula.rgw.operation.AccessRules;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.s3.access.BucketPolicy;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import java.util.List;
import java.util.Set;

/** Removes from a user or a bucket the grants that have left its declaration. It is idempotent, and writes nothing. */
record Withdrawal(Set<Grant> grants) {
    static final Withdrawal NONE = new Withdrawal(Set.of());

    private List<String> names(Grant.Kind kind) {
        return grants.stream()
                .filter(grant -> grant.kind() == kind)
                .map(Grant::name)
                .sorted()
                .toList();
    }

    User from(User user, PlanReport report) {
        User changed = user;
        for (String name : names(Grant.Kind.KEY)) {
            // An inactive key stays, so that an older file cannot make it valid again.
            List<User.AccessKey> kept = changed.keys().stream()
                    .filter(key -> !key.active() || !key.accessKey().equals(name))
                    .toList();
            changed = report.change(changed, changed.withKeys(kept), "remove the key " + name);
        }
        for (String type : names(Grant.Kind.CAPABILITY)) {
            User without = changed.withSetting(UserSettingNames.CAPABILITY + type, null);
            changed = report.change(changed, without, "remove the capability " + type);
        }
        for (String arn : IdentityPolicies.of(user).attached()) {
            if (grants.contains(new Grant(Grant.Kind.ATTACHED_POLICY, ManagedPolicy.name(arn)))) {
                report.change("detach the policy " + ManagedPolicy.name(arn));
                changed = IdentityPolicies.of(changed).withManaged(arn, false).storedIn(changed);
            }
        }
        return changed;
    }

    /** Returns a bucket without the withdrawn lifecycle and CORS rules. */
    Bucket fromRules(Bucket bucket, PlanReport report) {
        Bucket changed = NamedElements.Kind.LIFECYCLE.without(bucket, names(Grant.Kind.LIFECYCLE_RULE), report);
        return NamedElements.Kind.CORS.without(changed, names(Grant.Kind.CORS_RULE), report);
    }

    /**
     * Returns a bucket without the withdrawn statements. The others keep their meaning. No public access block can
     * refuse that.
     */
    Bucket fromPolicy(Bucket bucket, PlanReport report) {
        String stored = bucket.document(Authorizer.POLICY);
        if (stored == null || grants.isEmpty()) {
            return bucket;
        }
        ObjectNode document = PolicyJson.parse(stored);
        List<JsonNode> statements = PolicyJson.statements(document);
        int count = statements.size();
        if (grants.contains(Grant.ANONYMOUS_ACCESS) && statements.removeIf(AnonymousAccess::isStatement)) {
            report.change("remove the anonymous access");
        }
        if (statements.removeAll(names(Grant.Kind.ALLOW_STATEMENT).stream()
                .map(PolicyJson::parse)
                .toList())) {
            report.change("remove what the declared policy allowed");
        }
        if (statements.size() == count) {
            return bucket;
        }
        document.putArray(PolicyJson.STATEMENT).addAll(statements);
        return statements.isEmpty()
                ? BucketPolicy.without(bucket)
                : AccessRules.ofPolicy(bucket)
                        .storedForPolicyOf(bucket.withDocument(Authorizer.POLICY, document.toString()));
    }
}
