package io.spirula.rgw.provision;

import io.spirula.common.config.ConfigException;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.iam.CustomerPolicy;
import io.spirula.rgw.iam.IamEntityRegistry;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.StoragePools;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.StoreException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans and applies declarations in their order. Each record is read again before its commit, which is a
 * compare-and-set. So several gateways may apply at once, and a repetition completes an application that broke off.
 */
public final class Provisioner {
    static final int ATTEMPTS_MAX = 20;

    private final List<Declared> declarations;
    private final PlanContext context;
    private final @Nullable GrantLedger ledger;
    /** The users and buckets of the file, including those that are skipped. */
    private final Set<String> subjects;

    /**
     * Fails with a {@link ConfigException} if two declarations use the same name.
     *
     * @param file the source of the declarations; null if they come from no file, and so withdraw nothing
     * @param root the first user, if the caller stores it between {@link #plan} and {@link #commit}; else null
     */
    public Provisioner(
            GatewayMetadata metadata,
            StoragePools pools,
            EncryptionKeys keys,
            IdGenerator ids,
            UserAdmin.UserDefaults defaults,
            List<? extends Declared> declarations,
            @Nullable FileIdentity file,
            @Nullable User root) {
        requireUniqueNames(declarations);
        this.declarations = List.copyOf(declarations);
        this.context = new PlanContext(
                metadata,
                pools,
                keys,
                ids,
                defaults,
                all(DeclaredUser.class).map(DeclaredUser::id).collect(Collectors.toSet()),
                all(DeclaredPolicy.class).map(DeclaredPolicy::name).collect(Collectors.toSet()),
                root);
        this.ledger = file == null ? null : new GrantLedger(metadata, file);
        this.subjects = declarations.stream()
                .filter(each -> grantee(each) != null)
                .map(Declared::subject)
                .collect(Collectors.toSet());
    }

    private Provisioner(Provisioner whole, List<Declared> part) {
        this.declarations = List.copyOf(part);
        this.context = whole.context;
        this.ledger = whole.ledger;
        this.subjects = whole.subjects;
    }

    /** Returns the declarations, preceded by what has left the file. */
    private CompletableFuture<List<Declared>> steps() {
        return ledger == null
                ? CompletableFuture.completedFuture(declarations)
                : ledger.departed(subjects)
                        .thenApply(departed -> Stream.<Declared>concat(departed.stream(), declarations.stream())
                                .toList());
    }

    /** Returns a step as the ledger knows it, or null for a policy or a bucket that is only created. */
    private static @Nullable Grantee grantee(Declared step) {
        return step instanceof Grantee grantee && !(step instanceof DeclaredBucket bucket && bucket.onlyIfMissing())
                ? grantee
                : null;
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
        return requireRoomForPolicies()
                .thenCompose(unused -> steps())
                .thenCompose(steps -> AsyncLoop.map(steps, this::plan));
    }

    private CompletableFuture<PlanReport> plan(Declared declared) {
        PlanReport report = new PlanReport(declared.subject());
        Grantee grantee = grantee(declared);
        GrantLedger known = ledger;
        return declared.origin()
                .checkAsync(() -> known == null || grantee == null
                        ? declared.plan(context, report).thenAccept(unused -> {})
                        : known.find(grantee.subject())
                                .thenCompose(entry -> grantee.plan(context, report, entry.withdrawalFor(grantee))
                                        .thenCompose(unused -> requireOwnGrants(grantee, entry, known.file()))))
                .thenApply(unused -> report);
    }

    /** Refuses to withdraw what a file of another name has granted, because this one may be meant as an addition. */
    private CompletableFuture<Void> requireOwnGrants(Grantee declared, GrantLedger.Entry entry, FileIdentity file) {
        if (file.overrules() || file.hasNameOf(entry.file())) {
            return CompletableFuture.allOf();
        }
        PlanReport loss = new PlanReport(declared.subject());
        return new Departed(declared.origin(), declared.subject())
                .plan(context, loss, entry.withdrawalFor(declared))
                .thenAccept(unused -> {
                    if (loss.changes() > 0) {
                        throw declared.origin()
                                .mistake("this file lacks what " + entry.file() + " has granted ("
                                        + loss.lines().getFirst()
                                        + "); declare that here too, or withdraw it with --yes-i-really-mean-it");
                    }
                });
    }

    private CompletableFuture<Void> requireRoomForPolicies() {
        return context.policies().isEmpty()
                ? CompletableFuture.allOf()
                : IamEntityRegistry.policies(context.metadata().settings())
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
        return steps().thenCompose(steps -> AsyncLoop.each(
                steps,
                declared -> commit(declared, applied)
                        .thenCompose(unused -> declared instanceof DeclaredBucket bucket
                                ? new AppliedBuckets(context.metadata().settings()).add(bucket)
                                : CompletableFuture.allOf())));
    }

    private CompletableFuture<?> commit(Declared declared, Consumer<PlanReport> applied) {
        Grantee grantee = grantee(declared);
        GrantLedger known = ledger;
        if (known == null || grantee == null) {
            return planAndCommit(declared, report -> declared.plan(context, report))
                    .thenAccept(applied);
        }
        return known.open(grantee)
                .thenCompose(withdrawal -> planAndCommit(grantee, report -> grantee.plan(context, report, withdrawal))
                        .thenAccept(applied)
                        .thenCompose(unused -> known.close(grantee, withdrawal)));
    }

    private CompletableFuture<PlanReport> planAndCommit(
            Declared declared, Function<PlanReport, CompletableFuture<Declared.Commit>> plan) {
        return AsyncLoop.retry(attempt -> {
            if (attempt == ATTEMPTS_MAX) {
                throw new StoreException("others keep changing the " + declared.subject());
            }
            PlanReport report = new PlanReport(declared.subject());
            return declared.origin()
                    .checkAsync(() -> plan.apply(report))
                    .thenCompose(
                            commit -> report.changes() == 0 ? CompletableFuture.completedFuture(true) : commit.run())
                    .thenApply(held -> AttemptOutcome.doneIf(held, report));
        });
    }

    /**
     * Returns a provisioner that skips the buckets that have been applied before, and that conflict with a later
     * change. The clients of S3 can make such changes, and must not be able to prevent a gateway's next start.
     *
     * @param skipped gets the message of each such conflict
     */
    public CompletableFuture<Provisioner> withoutLaterConflicts(Consumer<String> skipped) {
        List<Declared> kept = new ArrayList<>(declarations);
        return AsyncLoop.each(
                        all(DeclaredBucket.class).toList(),
                        bucket -> new AppliedBuckets(context.metadata().settings())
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
                .thenApply(unused -> new Provisioner(this, kept));
    }
}
