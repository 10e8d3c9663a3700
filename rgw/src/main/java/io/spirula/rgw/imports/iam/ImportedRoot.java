package io.spirula.rgw.imports.iam;

import io.spirula.rgw.operation.AccessRules;
import io.spirula.rgw.provision.Declared;
import io.spirula.rgw.provision.Origin;
import io.spirula.rgw.provision.PlanContext;
import io.spirula.rgw.provision.PlanReport;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserRegistry;
import io.spirula.rgw.storage.UserSettingNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Gives the gateway's root MinIO's access rules, so that the buckets that it creates later ignore ACLs too. */
record ImportedRoot(Origin origin) implements Declared {
    @Override
    public String subject() {
        return "user " + User.FIRST;
    }

    @Override
    public List<String> uniqueNames() {
        return List.of();
    }

    @Override
    public CompletableFuture<Commit> plan(PlanContext context, PlanReport report) {
        UserRegistry users = context.metadata().users();
        return users.find(User.FIRST).thenApply(root -> {
            if (root == null) {
                throw origin.mistake("the gateway's root has been deleted");
            }
            report.change(AccessRules.of(root), AccessRules.MINIO, "follow MinIO's access rules in new buckets");
            return () -> users.replace(root, root.withSetting(UserSettingNames.MINIO_NAME, User.FIRST));
        });
    }
}
