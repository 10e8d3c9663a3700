package io.spirula.rgw.provision;

import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.iam.CustomerPolicy;
import io.spirula.rgw.iam.IamEntityRegistry;
import io.spirula.rgw.iam.ManagedPolicy;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.PolicyDocument;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.StoragePools;
import io.spirula.rgw.storage.User;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored state against which declarations are planned, with the users and policies that will exist by the time of
 * their commits.
 *
 * @param users the IDs of the declared users
 * @param policies the names of the declared policies
 * @param root the first user, if the gateway creates or changes it between the plan and the commits
 */
public record PlanContext(
        GatewayMetadata metadata,
        StoragePools pools,
        EncryptionKeys keys,
        IdGenerator ids,
        UserAdmin.UserDefaults defaults,
        Set<String> users,
        Set<String> policies,
        @Nullable User root) {
    /**
     * Returns the ARN of a declared, stored or built-in policy, in this order of precedence. Fails with NoSuchEntity if
     * no policy has the name.
     */
    public CompletableFuture<String> policyArn(String name) {
        return IamEntityRegistry.policies(metadata.settings())
                .findByKey(CustomerPolicy.key("", name))
                .thenApply(stored -> {
                    if (stored != null && stored.name().equals(name)) {
                        return stored.arn().toString();
                    }
                    return policies.contains(name)
                            ? Arn.ofIam("", "policy/" + name).toString()
                            : Stream.of(ManagedPolicy.values())
                                    .map(ManagedPolicy::arn)
                                    .filter(arn -> ManagedPolicy.name(arn).equals(name))
                                    .findAny()
                                    .orElseThrow(() -> S3Error.NO_SUCH_ENTITY.exception("there is no policy " + name));
                });
    }

    /** Checks the names in a policy, as the operations that store one do. */
    public void requireSupported(PolicyDocument policy, PlanReport report) {
        if (!policy.unsupportedNames().isEmpty()) {
            report.note("the gateway lacks these names, which grant nothing: " + policy.unsupportedNames());
        }
        policy.requireKnownKeys(S3Error.MALFORMED_POLICY);
    }
}
