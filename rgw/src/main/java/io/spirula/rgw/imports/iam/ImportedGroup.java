package io.spirula.rgw.imports.iam;

import io.spirula.rgw.iam.IamEntityRegistry;
import io.spirula.rgw.iam.IamGroup;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.minio.MinioPolicy;
import io.spirula.rgw.provision.Declared;
import io.spirula.rgw.provision.DeclaredPolicy;
import io.spirula.rgw.provision.Origin;
import io.spirula.rgw.provision.PlanContext;
import io.spirula.rgw.provision.PlanReport;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * A group of the default tenant. On MinIO, the members of a disabled group lose all their rights, also their own. So
 * such a group gets an inline policy that denies everything.
 */
record ImportedGroup(
        Origin origin, String id, String name, boolean isEnabled, List<DeclaredPolicy> policies, ImportedPolicies known)
        implements Declared {
    static final String DISABLED = "disabled";

    @Override
    public String subject() {
        return "group " + name;
    }

    @Override
    public List<String> uniqueNames() {
        return List.of("the group " + IamGroup.key("", name));
    }

    /** Returns whether the policies fit into a group. Otherwise each member gets them directly. */
    boolean holdsItsPolicies() {
        return policies.size() <= IdentityPolicies.MAX_ATTACHED;
    }

    /** Returns the group as it is created. */
    IamGroup create(long nowMs) {
        return edit(new IamGroup(id, "", "/", name, nowMs, IdentityPolicies.NONE));
    }

    private IamGroup edit(IamGroup group) {
        TreeSet<String> kept = new TreeSet<>(group.policies().attached());
        kept.removeIf(known::isImported);
        IdentityPolicies wanted = new IdentityPolicies(group.policies().inline(), kept)
                .with(DISABLED, isEnabled ? null : MinioPolicy.DENY_ALL);
        for (DeclaredPolicy policy : holdsItsPolicies() ? policies : List.<DeclaredPolicy>of()) {
            wanted = wanted.withManaged(ImportedPolicies.arn(policy), true);
        }
        return group.withPolicies(wanted);
    }

    @Override
    public CompletableFuture<Commit> plan(PlanContext context, PlanReport report) {
        IamEntityRegistry<IamGroup> groups =
                IamEntityRegistry.groups(context.metadata().settings());
        return groups.find(id).thenApply(stored -> {
            if (stored == null) {
                report.change(isEnabled ? "create" : "create, with a policy that denies everything");
                return () -> groups.add(create(context.ids().clock().now().toEpochMilli()));
            }
            report.change(stored, edit(stored), "set the policies");
            return () -> groups.update(id, this::edit).thenApply(x -> true);
        });
    }
}
