package io.spirula.rgw.provision;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.AccessRules;
import io.spirula.rgw.operation.DefaultOwnership;
import io.spirula.rgw.s3.bucket.CreateBucket;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.Versioning;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * A bucket of the default tenant. A new bucket is created with all its settings in one commit.
 *
 * @param onlyIfMissing whether an existing bucket stays as it is, whoever owns it
 * @param fingerprint a text that changes with the declaration
 */
record DeclaredBucket(
        Origin origin,
        String name,
        String owner,
        List<BucketSetting> settings,
        boolean onlyIfMissing,
        String fingerprint)
        implements Grantee {
    static final String SUBJECT = "bucket ";

    DeclaredBucket {
        try {
            CreateBucket.checkName(name);
        } catch (S3Exception e) {
            throw origin.mistake("'" + name + "' is invalid. " + e.getMessage());
        }
    }

    @Override
    public String subject() {
        return SUBJECT + name;
    }

    @Override
    public List<String> uniqueNames() {
        return List.of("the bucket " + name);
    }

    @Override
    public Set<Grant> grants() {
        return settings.stream().flatMap(setting -> setting.edit().grants()).collect(Collectors.toSet());
    }

    @Override
    public CompletableFuture<Commit> plan(PlanContext context, PlanReport report, Withdrawal withdrawal) {
        BucketRegistry buckets = context.metadata().buckets();
        return buckets.find("", name).thenCompose(stored -> {
            if (stored == null) {
                report.change("create for the user " + owner);
                if (name.equals("admin")) {
                    report.note("the path /admin belongs to the Admin API, unless rgw_admin_entry names another");
                }
                return draft(context)
                        .thenCompose(draft -> withSettings(draft, context, report))
                        .thenApply(after -> () -> buckets.create(after).thenApply(Objects::nonNull));
            }
            if (!onlyIfMissing && !stored.owner().equals(owner)) {
                throw origin.mistake("the bucket " + name + " belongs to " + stored.owner() + ", not to " + owner);
            }
            Bucket left = withdrawal.fromRules(stored, report);
            if (!declaresPolicy()) { // A declared policy replaces all statements.
                left = withdrawal.fromPolicy(left, report);
            }
            return (onlyIfMissing ? CompletableFuture.completedFuture(stored) : withSettings(left, context, report))
                    .thenApply(after -> update(buckets, stored, after));
        });
    }

    static Commit update(BucketRegistry buckets, Bucket stored, Bucket after) {
        return () ->
                buckets.update(stored, now -> now.equals(stored) ? after : now).thenApply(after::equals);
    }

    private CompletableFuture<Bucket> draft(PlanContext context) {
        Bucket empty = new Bucket("", name, "", owner, Instant.EPOCH, Versioning.OFF, false, Bytes.EMPTY, Map.of());
        boolean isExpected = context.users().contains(owner) || context.root() != null && owner.equals(User.FIRST);
        return context.metadata()
                .users()
                .find(owner)
                .thenCombine(DefaultOwnership.ofNewBuckets(context.metadata().settings()), (user, ownership) -> {
                    if (user == null ? !isExpected : !user.tenant().isEmpty()) {
                        throw origin.mistake(
                                "the bucket " + name + " needs an owner, and the default tenant has no user " + owner);
                    }
                    // A declared policy is written for Amazon S3, and may rely on ACLs.
                    AccessRules rules = declaresPolicy() ? AccessRules.S3 : AccessRules.of(user);
                    return ownership.storedIn(
                            context.metadata().multisite().callbacks().locate(rules.storedIn(empty), ""));
                });
    }

    private boolean declaresPolicy() {
        return settings.stream()
                .anyMatch(setting -> setting.edit() instanceof BucketAccess access && access.policy() != null);
    }

    private CompletableFuture<Bucket> withSettings(Bucket bucket, PlanContext context, PlanReport report) {
        CompletableFuture<Bucket> changed = CompletableFuture.completedFuture(bucket);
        for (BucketSetting setting : settings) {
            changed = changed.thenCompose(
                    before -> setting.origin().checkAsync(() -> setting.edit().apply(before, context, report)));
        }
        return changed;
    }
}
