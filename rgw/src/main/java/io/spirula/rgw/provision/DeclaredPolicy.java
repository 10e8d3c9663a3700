package io.spirula.rgw.provision;

import io.spirula.rgw.iam.CustomerPolicy;
import io.spirula.rgw.iam.IamEntityRegistry;
import io.spirula.rgw.iam.action.ManagedPolicyActions;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.PolicyDocument;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/**
 * A managed policy of the default tenant. A changed document becomes a new default version, for which the oldest of
 * five versions makes room.
 *
 * @param document the policy as JSON
 * @param isImported whether the policy comes from MinIO, which marks it and lets it be as long as an inline one
 */
public record DeclaredPolicy(Origin origin, String name, String document, boolean isImported) implements Declared {
    private static final String IMPORTED = "Imported from MinIO";

    /** Fails with a {@link io.spirula.common.config.ConfigException} if CreatePolicy would refuse the policy. */
    public DeclaredPolicy {
        origin.check(() -> ManagedPolicyActions.checkName(name));
        origin.check(() -> isImported ? PolicyDocument.ofIdentity(document, "") : parse(document));
    }

    public DeclaredPolicy(Origin origin, String name, String document) {
        this(origin, name, document, false);
    }

    /** Returns whether an import has created a stored policy. */
    public static boolean wasImported(CustomerPolicy stored) {
        return stored.description().equals(IMPORTED);
    }

    static PolicyDocument parse(String document) {
        return CustomerPolicy.parse(document, "").requireKnownKeys(S3Error.MALFORMED_POLICY_DOCUMENT);
    }

    @Override
    public String subject() {
        return "policy " + name;
    }

    @Override
    public List<String> uniqueNames() {
        return List.of("the policy " + name.toLowerCase(Locale.ROOT));
    }

    @Override
    public CompletableFuture<Commit> plan(PlanContext context, PlanReport report) {
        IamEntityRegistry<CustomerPolicy> registry =
                IamEntityRegistry.policies(context.metadata().settings());
        long nowMs = context.ids().clock().now().toEpochMilli();
        context.requireSupported(PolicyDocument.ofIdentity(document, ""), report);
        return registry.findByKey(CustomerPolicy.key("", name)).thenApply(stored -> {
            if (stored == null) {
                report.change("create");
                return () -> registry.add(new CustomerPolicy(
                                context.ids().unique(),
                                "",
                                "/",
                                name,
                                isImported ? IMPORTED : "",
                                nowMs,
                                "",
                                0,
                                List.of())
                        .withVersion(document, nowMs, true));
            }
            if (!stored.name().equals(name)) {
                throw origin.mistake("the policy " + stored.name() + " exists, whose name differs only in case");
            }
            if (!PolicyJson.isSame(stored.document(), document)) {
                report.change("set the document");
            }
            return () -> registry.update(stored.id(), now -> withDocument(now, nowMs))
                    .thenApply(unused -> true);
        });
    }

    private CustomerPolicy withDocument(CustomerPolicy stored, long nowMs) {
        return PolicyJson.isSame(stored.document(), document)
                ? stored
                : stored.withRoomForVersion().withVersion(document, nowMs, true);
    }
}
