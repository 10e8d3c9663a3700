package io.spirula.rgw.provision;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.iam.IamJson;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.store.StoreException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Remembers for each user and bucket which file has declared it, and with which grants. A grant is entered before it is
 * made, and struck out after it is withdrawn, so an application that breaks off forgets none. Releases up to 0.2 ignore
 * these documents.
 *
 * @param file the file that is being applied
 */
record GrantLedger(GatewayMetadata metadata, FileIdentity file) {
    private static final String KIND = "provisioned-grants";
    private static final int PAGE = 100;

    /**
     * What is stored for a user or a bucket.
     *
     * @param incarnation tells it from a later one of the same name; empty while it is being created
     */
    record Entry(String file, String incarnation, Set<Grant> grants) {
        /** Returns the withdrawal of the grants that a declaration lacks. */
        Withdrawal withdrawalFor(Grantee declared) {
            Set<Grant> gone = new HashSet<>(grants);
            gone.removeAll(declared.grants());
            return new Withdrawal(gone);
        }
    }

    /** Returns the entry of the present user or bucket, which is empty if no file has declared it. */
    CompletableFuture<Entry> find(String subject) {
        return metadata.settings().find(KIND, subject).thenCompose(stored -> current(subject, stored));
    }

    private CompletableFuture<Entry> current(String subject, @Nullable String stored) {
        return incarnation(subject).thenCompose(incarnation -> {
            Entry entry = stored == null ? null : parse(stored);
            if (entry != null && (entry.incarnation.isEmpty() || entry.incarnation.equals(incarnation))) {
                return completedFuture(new Entry(entry.file, incarnation, entry.grants));
            }
            // Release 0.2 has kept no ledger, but the statement for anonymous access can be told by its ID.
            return (entry == null
                            ? new AppliedBuckets(metadata.settings()).containsAny(subject)
                            : completedFuture(false))
                    .thenApply(isOlder ->
                            new Entry(file.path(), incarnation, isOlder ? Set.of(Grant.ANONYMOUS_ACCESS) : Set.of()));
        });
    }

    private CompletableFuture<String> incarnation(String subject) {
        return subject.startsWith(DeclaredUser.SUBJECT)
                ? metadata.users()
                        .find(subject.substring(DeclaredUser.SUBJECT.length()))
                        .thenApply(user -> user == null ? "" : user.incarnation())
                : metadata.buckets()
                        .find("", subject.substring(DeclaredBucket.SUBJECT.length()))
                        .thenApply(bucket -> bucket == null ? "" : bucket.id());
    }

    /** Returns what earlier versions of the file have declared, except for these subjects. */
    CompletableFuture<List<Departed>> departed(Set<String> declared) {
        List<Map.Entry<String, String>> files = new ArrayList<>();
        return metadata.settings()
                .eachPage(KIND, "", PAGE, page -> {
                    page.forEach((subject, stored) -> files.add(Map.entry(subject, parse(stored).file)));
                    return completedFuture(true);
                })
                .thenApply(unused -> {
                    Set<String> versions = files.stream()
                            .filter(each -> declared.contains(each.getKey()) && file.hasNameOf(each.getValue()))
                            .map(Map.Entry::getValue)
                            .collect(Collectors.toCollection(HashSet::new));
                    if (!file.isStream()) {
                        versions.add(file.path());
                    }
                    return files.stream()
                            .filter(each -> !declared.contains(each.getKey()) && versions.contains(each.getValue()))
                            .map(each -> new Departed(new Origin(file.path(), 0), each.getKey()))
                            .toList();
                });
    }

    /** Enters the grants of a declaration, before its commit. Returns the withdrawal for that commit. */
    CompletableFuture<Withdrawal> open(Grantee declared) {
        if (declared instanceof Departed) {
            return find(declared.subject()).thenApply(entry -> entry.withdrawalFor(declared));
        }
        return update(declared.subject(), entry -> {
                    Set<Grant> all = new HashSet<>(entry.grants);
                    all.addAll(declared.grants());
                    return new Entry(entry.file, entry.incarnation, all);
                })
                .thenApply(before -> before.withdrawalFor(declared));
    }

    /** Strikes out the grants that the commit of a declaration has withdrawn. */
    CompletableFuture<?> close(Grantee declared, Withdrawal done) {
        return update(declared.subject(), entry -> {
            Set<Grant> left = new HashSet<>(entry.grants);
            left.removeAll(done.grants());
            left.addAll(declared.grants());
            // A stream has no later version that could miss the subject.
            String owner = file.isStream() ? entry.file : file.path();
            return declared instanceof Departed && left.isEmpty() ? null : new Entry(owner, entry.incarnation, left);
        });
    }

    /** Replaces an entry, or removes it if the edit returns null. Returns the entry as it was. */
    private CompletableFuture<Entry> update(String subject, Function<Entry, @Nullable Entry> edit) {
        return AsyncLoop.retry(attempt -> {
            if (attempt == Provisioner.ATTEMPTS_MAX) {
                throw new StoreException("others keep provisioning the " + subject);
            }
            return metadata.settings()
                    .find(KIND, subject)
                    .thenCompose(stored -> current(subject, stored).thenCompose(before -> {
                        Entry after = edit.apply(before);
                        CompletableFuture<Boolean> held = Objects.equals(after, stored == null ? null : parse(stored))
                                ? completedFuture(true)
                                : metadata.settings()
                                        .replace(KIND, subject, stored, after == null ? null : IamJson.text(after));
                        return held.thenApply(isDone -> AttemptOutcome.doneIf(isDone, before));
                    }));
        });
    }

    private static Entry parse(String stored) {
        return IamJson.parse(stored, Entry.class, "the record of what a provisioning file has granted");
    }
}
