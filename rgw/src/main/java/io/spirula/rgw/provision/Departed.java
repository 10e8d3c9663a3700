package io.spirula.rgw.provision;

import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.UserRegistry;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A user or a bucket that has left the provisioning file. It loses its grants, and keeps all else. */
record Departed(Origin origin, String subject) implements Grantee {
    private static final Commit NOTHING = () -> CompletableFuture.completedFuture(true);

    @Override
    public List<String> uniqueNames() {
        return List.of();
    }

    @Override
    public Set<Grant> grants() {
        return Set.of();
    }

    @Override
    public CompletableFuture<Commit> plan(PlanContext context, PlanReport report, Withdrawal withdrawal) {
        if (subject.startsWith(DeclaredUser.SUBJECT)) {
            UserRegistry users = context.metadata().users();
            return users.find(subject.substring(DeclaredUser.SUBJECT.length())).thenApply(stored -> {
                if (stored == null) {
                    return NOTHING;
                }
                var after = withdrawal.from(stored, report);
                DeclaredUser.noteOtherKeys(after, Set.of(), report);
                return () -> users.replace(stored, after);
            });
        }
        BucketRegistry buckets = context.metadata().buckets();
        return buckets.find("", subject.substring(DeclaredBucket.SUBJECT.length()))
                .thenCompose(stored -> stored == null
                        ? CompletableFuture.completedFuture(NOTHING)
                        : new BucketAccess(null, null)
                                .apply(
                                        withdrawal.fromPolicy(withdrawal.fromRules(stored, report), report),
                                        context,
                                        report)
                                .thenApply(after -> DeclaredBucket.update(buckets, stored, after)));
    }
}
