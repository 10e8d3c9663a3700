package io.spirula.rgw.provision;

import io.spirula.common.config.ConfigException;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.gateway.GatewayStorageLayer;
import io.spirula.rgw.gateway.User;
import io.spirula.rgw.iam.CustomerPolicy;
import io.spirula.rgw.iam.IamEntityRegistry;
import io.spirula.rgw.store.StoreException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans and applies declarations in their order. Each record is read again before its commit, which is a
 * compare-and-set. So several gateways may apply at once, and a repetition completes an application that broke off.
 */
public final class Provisioner {
    private static final int ATTEMPTS_MAX = 20;

    private final List<Declared> declarations;
    private final PlanContext context;

    /**
     * Fails with a {@link ConfigException} if two declarations use the same name.
     *
     * @param root the first user, if the caller stores it between {@link #plan} and {@link #commit}; else null
     */
    public Provisioner(
            GatewayStorageLayer gateway,
            UserAdmin.UserDefaults defaults,
            List<? extends Declared> declarations,
            @Nullable User root) {
        requireUniqueNames(declarations);
        this.declarations = List.copyOf(declarations);
        this.context = new PlanContext(
                gateway,
                defaults,
                all(DeclaredUser.class).map(DeclaredUser::id).collect(Collectors.toSet()),
                all(DeclaredPolicy.class).map(DeclaredPolicy::name).collect(Collectors.toSet()),
                root);
    }

    private <T> Stream<T> all(Class<T> kind) {
        return declarations.stream().filter(kind::isInstance).map(kind::cast);
    }

    static void requireUniqueNames(List<? extends Declared> declarations) {
        Map<String, Origin> seen = new HashMap<>();
        for (Declared declared : declarations) {
            for (String name : declared.uniqueNames()) {
                Origin earlier = seen.put(name, declared.origin());
                if (earlier != null) {
                    throw declared.origin().mistake(name + " is also declared at " + earlier);
                }
            }
        }
    }

    /** Returns a report for each declaration, and writes nothing. Fails with a {@link ConfigException} at a mistake. */
    public CompletableFuture<List<PlanReport>> plan() {
        return requireRoomForPolicies().thenCompose(unused -> AsyncLoop.map(declarations, this::plan));
    }

    private CompletableFuture<PlanReport> plan(Declared declared) {
        PlanReport report = new PlanReport(declared.subject());
        return declared.origin()
                .checkAsync(() -> declared.plan(context, report))
                .thenApply(unused -> report);
    }

    private CompletableFuture<Void> requireRoomForPolicies() {
        return context.policies().isEmpty()
                ? CompletableFuture.allOf()
                : IamEntityRegistry.policies(context.gateway())
                        .list("", CustomerPolicy::name)
                        .thenAccept(stored -> {
                            Set<String> names = new HashSet<>(stored);
                            all(DeclaredPolicy.class).forEach(policy -> {
                                if (names.add(policy.name()) && names.size() > CustomerPolicy.MAX_OWNED) {
                                    throw policy.origin()
                                            .mistake("a tenant has up to " + CustomerPolicy.MAX_OWNED + " policies");
                                }
                            });
                        });
    }

    /** Plans all declarations, and commits them if none has a mistake. */
    public CompletableFuture<Void> apply(Consumer<PlanReport> applied) {
        return plan().thenCompose(unused -> commit(applied));
    }

    /**
     * Commits the declarations, for which {@link #plan} must have succeeded.
     *
     * @param applied gets the report of each declaration when its changes are stored
     */
    public CompletableFuture<Void> commit(Consumer<PlanReport> applied) {
        return AsyncLoop.each(
                declarations,
                declared -> commit(declared)
                        .thenAccept(applied)
                        .thenCompose(unused -> declared instanceof DeclaredBucket bucket
                                ? new AppliedBuckets(context.gateway()).add(bucket)
                                : CompletableFuture.allOf()));
    }

    private CompletableFuture<PlanReport> commit(Declared declared) {
        return AsyncLoop.retry(attempt -> {
            if (attempt == ATTEMPTS_MAX) {
                throw new StoreException("others keep changing the " + declared.subject());
            }
            PlanReport report = new PlanReport(declared.subject());
            return declared.origin()
                    .checkAsync(() -> declared.plan(context, report))
                    .thenCompose(
                            commit -> report.changes() == 0 ? CompletableFuture.completedFuture(true) : commit.run())
                    .thenApply(held -> AttemptOutcome.doneIf(held, report));
        });
    }

    /**
     * Returns the declarations without those of buckets that have been applied before, and that conflict with a later
     * change. The clients of S3 can make such changes, and must not be able to prevent a gateway's next start.
     *
     * @param skipped gets the message of each such conflict
     */
    public CompletableFuture<List<Declared>> withoutLaterConflicts(Consumer<String> skipped) {
        List<Declared> kept = new ArrayList<>(declarations);
        return AsyncLoop.each(
                        all(DeclaredBucket.class).toList(),
                        bucket -> new AppliedBuckets(context.gateway())
                                .contains(bucket)
                                .thenCompose(known ->
                                        known ? plan(bucket).thenAccept(unused -> {}) : CompletableFuture.allOf())
                                .exceptionallyCompose(error -> {
                                    if (!(Futures.cause(error) instanceof ConfigException conflict)) {
                                        return CompletableFuture.failedFuture(error);
                                    }
                                    kept.remove(bucket);
                                    skipped.accept(
                                            conflict.getMessage() + "; the " + bucket.subject() + " stays as it is");
                                    return CompletableFuture.allOf();
                                }))
                .thenApply(unused -> kept);
    }
}
