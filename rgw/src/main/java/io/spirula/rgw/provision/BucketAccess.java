package io.spirula.rgw.provision;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.iam.IamEntityRegistry;
import io.spirula.rgw.iam.PrincipalBinder;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.AccessRules;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.policy.PolicyDocument;
import io.spirula.rgw.policy.PrincipalBindings;
import io.spirula.rgw.policy.PrincipalName;
import io.spirula.rgw.s3.access.BucketPolicy;
import io.spirula.rgw.storage.Bucket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The declared policy and anonymous access of a bucket, which together make its policy.
 *
 * @param policy replaces the stored policy; null to keep that
 * @param anonymous null to leave anonymous access to the policy
 */
record BucketAccess(@Nullable String policy, @Nullable AnonymousAccess anonymous) implements BucketSetting.Edit {
    static PolicyDocument parse(String policy, String bucket) {
        return BucketPolicy.parse(Bytes.of(policy), "", bucket).requireKnownKeys(S3Error.MALFORMED_POLICY);
    }

    @Override
    public CompletableFuture<Bucket> apply(Bucket bucket, PlanContext context, PlanReport report) {
        String stored = bucket.document(Authorizer.POLICY);
        String base = policy == null ? stored : policy;
        String text = anonymous == null ? base : anonymous.storedIn(base, bucket.name());
        String description = policy == null ? "set the anonymous access to " + anonymous : "set the policy";
        if (text == null) {
            return CompletableFuture.completedFuture(report.change(bucket, BucketPolicy.without(bucket), description));
        }
        // A declared policy is written for Amazon S3. An imported one keeps its meaning if only a statement is added.
        AccessRules rules = policy == null ? AccessRules.ofPolicy(bucket) : AccessRules.S3;
        boolean isSame = stored != null && PolicyJson.isSame(stored, text) && rules == AccessRules.ofPolicy(bucket);
        PolicyDocument wanted = isSame || rules == AccessRules.MINIO
                ? BucketPolicy.meaning(text, rules, bucket)
                : parse(text, bucket.name());
        if (policy != null && !isSame) { // A stored policy must not keep a gateway from starting.
            wanted.requireEffectiveDenials(bucket.name());
        }
        if (anonymous == AnonymousAccess.NONE && wanted.isPublic()) {
            throw S3Error.MALFORMED_POLICY.exception("another statement of the bucket's policy allows public access");
        }
        if (policy == null && anonymous == null && wanted.isPublic()) {
            report.note("the policy is not declared, and stays public");
        }
        // A user who was deleted and created again gets the grants back only by the word of the file.
        List<PrincipalName> rebound = wanted.principalNames().stream()
                .filter(name -> policy != null && (!isSame || isDeclared(name, context)))
                .toList();
        PrincipalBindings old = PrincipalBindings.ofStored(bucket.document(Authorizer.POLICY_BINDINGS));
        return new PrincipalBinder(
                        context.metadata().users(),
                        IamEntityRegistry.roles(context.metadata().settings()))
                .bind(rebound, bucket.tenant())
                .thenApply(bindings -> {
                    if (isSame && rebound.stream().noneMatch(name -> isStale(old.only(name), bindings.only(name)))) {
                        return bucket;
                    }
                    report.change(description + (policy != null && wanted.isPublic() ? ", which is public" : ""));
                    boolean bindsOwner = bucket.document(Authorizer.POLICY_BINDS_OWNER) != null;
                    context.requireSupported(wanted, report);
                    return BucketPolicy.with(bucket, text, rules, bindings, bindsOwner);
                });
    }

    /** A Deny is no grant: it stays, so that a removal from the file opens nothing. */
    @Override
    public Stream<Grant> grants() {
        return Stream.concat(
                Stream.of(Grant.ANONYMOUS_ACCESS).filter(unused -> anonymous != null),
                Stream.ofNullable(policy)
                        .flatMap(text -> PolicyJson.statements(PolicyJson.parse(text)).stream())
                        .filter(statement -> statement.path("Effect").asText().equalsIgnoreCase("Allow"))
                        .map(statement -> new Grant(Grant.Kind.ALLOW_STATEMENT, statement.toString())));
    }

    private static boolean isDeclared(PrincipalName name, PlanContext context) {
        return name.kind() == PrincipalName.Kind.USER_ID && context.users().contains(name.name());
    }

    private static boolean isStale(PrincipalBindings stored, PrincipalBindings current) {
        return !stored.equals(PrincipalBindings.NONE) && !stored.equals(current);
    }
}
