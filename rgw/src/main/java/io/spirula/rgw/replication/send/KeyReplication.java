package io.spirula.rgw.replication.send;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.replication.CopyRecord;
import io.spirula.rgw.replication.MarkThinning;
import io.spirula.rgw.replication.ReplicationMark;
import io.spirula.rgw.replication.ReplicationRule;
import io.spirula.rgw.replication.VersionOutline;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.stream.BackgroundTasks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One attempt to send the marked changes of one key: new versions, then tags and locks, then deletions. */
final class KeyReplication {
    /** The number of versions up to which keys are handled side by side. */
    private static final int SHORT_HISTORY = 1000;

    /** The most versions of one key that are kept in memory. */
    static final int LONGEST_HISTORY = 200_000;

    /** The sort key under which a failure of the whole key is noted, which is that of a mark for a check. */
    private static final String WHOLE_KEY = "";

    /** Finds what some servers change in a key: a backslash, and an empty or dotted segment. */
    private static final Pattern UNUSUAL_NAME = Pattern.compile("\\\\|(^|/)(/|\\.\\.?(/|$))");

    /** Finds the errors of a target that cannot have a key, as MinIO has none with an empty segment. */
    private static final String INVALID_KEY = "Invalid(Object|Resource)Name|KeyTooLong|" + VersionUpload.RENAMES_KEY;

    private final BucketLink link;
    private final TargetBucket remote;
    private final TargetAbilities abilities;
    private final Function<Throwable, CompletableFuture<Void>> blame;
    private final Bytes key;
    private final KeyHistory history;
    private final boolean isWhole;
    private final int limit;
    private final @Nullable ReplicationRule deletions;

    /** The reasons why changes have not been sent, by the sort keys of their versions. */
    private final Map<String, String> failures = new HashMap<>();

    /** The target's current version, unless it has none or a delete marker. */
    private Optional<VersionOutline> current = Optional.empty();

    private KeyReplication(
            BucketLink link,
            TargetAbilities abilities,
            Function<Throwable, CompletableFuture<Void>> blame,
            Bytes key,
            KeyHistory history,
            boolean isWhole,
            int limit) {
        this.link = link;
        this.remote = link.remote();
        this.abilities = abilities;
        this.blame = blame;
        this.key = key;
        this.history = history;
        this.isWhole = isWhole || history.isChecked();
        this.limit = limit;
        deletions = link.configuration().ruleForDeletions(key);
    }

    /**
     * Sends the changes of a key, and removes their marks or notes a failure in them.
     *
     * @param blame succeeds if an error concerns only this key. Otherwise the attempt fails, and the marks stay.
     */
    static CompletableFuture<Void> run(
            BucketLink link, TargetAbilities abilities, Function<Throwable, CompletableFuture<Void>> blame, Bytes key) {
        BiFunction<Boolean, Integer, CompletableFuture<Void>> attempt = (whole, limit) -> KeyHistory.read(
                        link, key, whole, limit)
                .thenCompose(history -> new KeyReplication(link, abilities, blame, key, history, whole, limit).run());
        Function<Integer, CompletableFuture<Void>> within = limit -> attempt.apply(false, limit)
                .exceptionallyCompose(FutureFailures.on(CopySearch.CopyLost.class, () -> attempt.apply(true, limit)));
        return within.apply(SHORT_HISTORY)
                .exceptionallyCompose(FutureFailures.on(
                        KeyHistory.TooLong.class,
                        () -> link.storage()
                                .queues()
                                .ofTable("replicate a key with many versions")
                                .add(
                                        Bytes.EMPTY,
                                        () -> MarkThinning.run(link.log(), key)
                                                .thenCompose(x -> within.apply(LONGEST_HISTORY)))))
                .exceptionallyCompose(FutureFailures.on(
                        KeyHistory.TooLong.class, () -> failAll(link, key, new KeyHistory.TooLong(LONGEST_HISTORY))))
                .exceptionallyCompose(FutureFailures.on(VersionReplacedException.class, CompletableFuture::allOf));
    }

    /** Notes a failure in all marks of a key whose history cannot be read. */
    private static CompletableFuture<Void> failAll(BucketLink link, Bytes key, RuntimeException error) {
        return link.log().eachPageOf(key, marks -> {
            RowCompareAndSet change = new RowCompareAndSet(key);
            marks.forEach(mark ->
                    mark.failed(BackgroundTasks.reason(error), link.now()).addTo(change));
            return marks.isEmpty() ? completedFuture(false) : link.log().table().commit(change);
        });
    }

    private CompletableFuture<Void> run() {
        if (history.marks().isEmpty()) {
            return CompletableFuture.allOf();
        }
        history.versions().stream()
                .filter(version -> version.rule() != null && version.hasCustomerKey())
                .forEach(version -> failures.put(version.order(), SourceVersion.CUSTOMER_KEY));
        return succeeds(this::search, this::failUnfinished)
                .thenCompose(ok -> ok ? succeeds(this::sendVersions, this::failUnfinished) : completedFuture(false))
                .thenCompose(ok -> ok ? sendEdits().thenCompose(x -> sendDeletions()) : CompletableFuture.allOf())
                .thenCompose(x -> updateMarks());
    }

    /** Runs a step. Returns false, and passes the reason on, if it has failed because of this key. */
    private CompletableFuture<Boolean> succeeds(Supplier<CompletableFuture<Void>> step, Consumer<String> note) {
        return FutureFailures.attempt(step).thenApply(x -> true).exceptionallyCompose(error -> {
            Throwable cause = Futures.cause(error);
            boolean startsOver = cause instanceof VersionReplacedException
                    || cause instanceof KeyHistory.TooLong
                    || cause instanceof CopySearch.CopyLost;
            return startsOver
                    ? CompletableFuture.failedFuture(cause)
                    : blame.apply(cause).thenApply(x -> {
                        note.accept(BackgroundTasks.reason(cause));
                        return false;
                    });
        });
    }

    /** Notes a failure for all changes that have not been sent, because they must not overtake the failed one. */
    private void failUnfinished(String reason) {
        history.unsent().forEach(version -> failures.put(version.order(), reason));
        edited().forEach(version -> failures.put(version.order(), reason));
        history.goneVersions().keySet().forEach(order -> failures.put(order, reason));
        if (!history.obsoleteRecords().isEmpty()) { // Only the mark of a null version leads to the one it has replaced.
            history.marks().stream()
                    .filter(mark -> mark.version().isNull())
                    .forEach(mark -> failures.put(mark.order(), reason));
        }
        if (history.isChecked()) {
            failures.put(WHOLE_KEY, reason);
        }
    }

    private CompletableFuture<Void> search() {
        boolean mayDelete = deletions != null && (isPlain() ? deletions.deleteMarkers() : deletesVersions());
        boolean isNeeded = isWhole
                || !history.unsent().isEmpty()
                || mayDelete
                        && history.goneVersions().keySet().stream()
                                .anyMatch(order -> isPlain() || history.copy(order) == null);
        if (!isNeeded) {
            return CompletableFuture.allOf();
        }
        return (UNUSUAL_NAME.matcher(key.utf8()).find()
                        ? VersionUpload.requireSameName(remote, key)
                        : CompletableFuture.allOf())
                .thenCompose(x -> new CopySearch(link, key, history, isWhole, limit).run())
                .thenAccept(found -> current = found)
                // A key that the target cannot have needs no deletion there.
                .exceptionallyCompose(error -> Futures.cause(error) instanceof S3ClientException e
                                && e.is(400, INVALID_KEY)
                                && history.unsent().isEmpty()
                        ? CompletableFuture.allOf()
                        : CompletableFuture.failedFuture(error));
    }

    /** Returns whether the bucket here has never had versions. */
    private boolean isPlain() {
        return link.bucket().versioning() == Versioning.OFF;
    }

    private boolean deletesVersions() {
        return !isPlain() && deletions != null && deletions.deletesVersionsAt(link.target());
    }

    /** Returns whether the target's current version is the recorded copy of a version. */
    private boolean isCurrent(@Nullable CopyRecord copy) {
        return copy != null
                && current.isPresent()
                && CopySearch.identity(remote, copy.id(), copy.etag())
                        .equals(CopySearch.identity(
                                remote, current.get().id(), current.get().etag()));
    }

    private CompletableFuture<Void> sendVersions() {
        return AsyncLoop.each(history.unsent(), source -> {
            requireNothingNewer(source);
            history.markAsWritten(source);
            return removeMisplacedCopy(source)
                    .thenCompose(x -> history.save())
                    .thenCompose(x -> link.find(key, source))
                    .thenCompose(version -> version.deleteMarker() ? sendMarker(source) : upload(source, version));
        });
    }

    /** Fails if a write would destroy an object at the target that is newer than this one, as after a restore here. */
    private void requireNothingNewer(SourceVersion source) {
        if (!remote.isVersioned()
                && current.isPresent()
                && CopySearch.isClearlyNewer(remote, source.outline(), current.get())
                && history.copies().values().stream().noneMatch(this::isCurrent)) {
            throw new S3ClientException("the target has a newer object of this name, and no versioning");
        }
    }

    /** Deletes a copy that is about to be written again, because an older version had to be put below it. */
    private CompletableFuture<Void> removeMisplacedCopy(SourceVersion source) {
        CopyRecord misplaced = history.copy(source.order());
        if (misplaced == null
                || misplaced.isMerged()
                || !deletesVersions()
                || source.settings().isRetained(link.now())
                || source.settings().legalHold()) {
            return CompletableFuture.allOf();
        }
        history.recordMisplaced(source.order(), misplaced);
        return history.save()
                .thenCompose(x -> deleteVersion(misplaced))
                .thenRun(() -> history.record(source.order(), null));
    }

    private CompletableFuture<Void> sendMarker(SourceVersion source) {
        return remote.send("DELETE", key, "", Map.of()).thenAccept(reply -> {
            String id = TargetBucket.idIn(reply);
            boolean isMerged = isFolderWithoutVersions(id)
                    || current.isEmpty()
                            && (!reply.headers().has(TargetBucket.DELETE_MARKER) && id.equals(VersionOutline.NULL_ID)
                                    || history.copies().values().stream()
                                            .anyMatch(copy -> copy.id().equals(id)));
            current = Optional.empty();
            if (isFolderWithoutVersions(id)) {
                history.mergeNullCopies();
            }
            history.recordCopy(
                    source.order(),
                    source.outline().isNull(),
                    isMerged ? CopyRecord.MERGED : idOfWrite(id),
                    "",
                    source.settings());
        });
    }

    private CompletableFuture<Void> upload(SourceVersion source, ObjectVersion version) {
        return new VersionUpload(link, abilities, history, key, source, version, current)
                .run()
                .thenAccept(copy -> {
                    current = Optional.of(copy);
                    if (isFolderWithoutVersions(copy.id())) {
                        history.mergeNullCopies();
                    }
                    // A multipart upload has the tags and locks of its start.
                    CopyRecord.Settings sent = CopyRecord.Settings.of(version);
                    boolean hasTags = abilities.takesTagHeader || version.tags().isEmpty();
                    CopyRecord.Settings has = history.settingsOfUpload(source.order())
                            .map(VersionEdit::unconfirmed)
                            .orElse(hasTags ? sent : VersionEdit.unconfirmed(sent));
                    history.recordCopy(
                            source.order(), source.outline().isNull(), idOfWrite(copy.id()), copy.etag(), has);
                });
    }

    /** Returns whether a write with this id has replaced or removed an empty folder, as MinIO does in any bucket. */
    private boolean isFolderWithoutVersions(String id) {
        return remote.isVersioned()
                && id.equals(VersionOutline.NULL_ID)
                && key.utf8().endsWith("/")
                && history.versions().stream()
                        .allMatch(version -> version.outline().size() == 0);
    }

    /** Fails if the target has not made a version. The next attempt finds out what it has done. */
    private String idOfWrite(String id) {
        if (remote.isVersioned() && id.equals(VersionOutline.NULL_ID) && !isFolderWithoutVersions(id)) {
            throw new S3ClientException("the target has given the copy no version id");
        }
        return id;
    }

    private List<SourceVersion> edited() {
        return history.versions().stream()
                .filter(version -> {
                    CopyRecord copy = history.copy(version.order());
                    return version.isWanted()
                            && copy != null
                            && !copy.isMerged()
                            && !copy.settings().equals(version.settings());
                })
                .toList();
    }

    private CompletableFuture<Void> sendEdits() {
        return AsyncLoop.each(
                edited(),
                source -> succeeds(
                        () -> history.save()
                                .thenCompose(x -> link.find(key, source))
                                .thenCompose(version -> {
                                    CopyRecord copy = requireNonNull(history.copy(source.order()));
                                    // Until the answer is recorded, the copy may have either tags.
                                    history.record(
                                            source.order(),
                                            copy.with(VersionEdit.during(
                                                    copy.settings(), CopyRecord.Settings.of(version))));
                                    return history.save()
                                            .thenCompose(
                                                    x -> new VersionEdit(link, abilities, key, version, copy).run())
                                            .thenAccept(
                                                    settings -> history.record(source.order(), copy.with(settings)));
                                }),
                        reason -> failures.put(source.order(), reason)));
    }

    private CompletableFuture<Void> sendDeletions() {
        List<String> obsolete = new ArrayList<>(history.obsoleteRecords());
        history.versions().stream()
                .filter(version ->
                        !version.isWanted() && !history.upload(version.order()).isEmpty())
                .forEach(version -> obsolete.add(version.order()));
        CompletableFuture<Boolean> isDeleted = deletesCurrent()
                ? succeeds(() -> history.save().thenCompose(x -> delete("")), this::failUnfinished)
                : completedFuture(true);
        return isDeleted.thenCompose(ok -> AsyncLoop.each(
                ok ? obsolete : List.of(),
                order -> succeeds(
                        () -> discard(order).thenRun(() -> history.record(order, null)),
                        // The record stays obsolete only with the mark that has made it so.
                        reason -> history.marks().stream()
                                .filter(mark -> mark.order().equals(order)
                                        || mark.version().isNull()
                                        || mark.order().equals(WHOLE_KEY))
                                .forEach(mark -> failures.put(mark.order(), reason)))));
    }

    /**
     * Returns whether an object without versions has been deleted, and the target has its copy, or an object that its
     * copy would have replaced.
     */
    private boolean deletesCurrent() {
        if (!isPlain()
                || deletions == null
                || !deletions.deleteMarkers()
                || !history.versions().isEmpty()
                || current.isEmpty()) {
            return false;
        }
        VersionOutline there = current.get();
        boolean isCopy = history.copies().values().stream().anyMatch(this::isCurrent);
        return history.marks().stream()
                .filter(mark -> mark.kind() == ReplicationMark.Kind.REMOVED)
                .map(ReplicationMark::version)
                .anyMatch(removed -> isCopy
                        || (deletions.existing()
                                        || !removed.modified()
                                                .isBefore(link.configuration().since()))
                                && !CopySearch.isClearlyNewer(remote, removed, there));
    }

    /** Removes what a record stands for at the target, as far as the rules allow. */
    private CompletableFuture<Void> discard(String order) {
        CopyRecord copy = history.copy(order);
        if (copy == null) {
            return VersionUpload.abort(remote, key, history.upload(order));
        }
        boolean byId = !copy.isMerged() && !history.passOn(order) && deletesVersions();
        return byId ? history.save().thenCompose(x -> deleteVersion(copy)) : CompletableFuture.allOf();
    }

    /** Deletes a copy. Its version was deleted here, so the release of a legal hold may not have been sent yet. */
    private CompletableFuture<Void> deleteVersion(CopyRecord copy) {
        if (!copy.settings().legalHold()) {
            return delete(copy.id());
        }
        return remote.head(key, copy.id())
                .thenCompose(head -> head.isPresent() && head.get().hasLegalHold()
                        ? remote.send(
                                        "PUT",
                                        key,
                                        remote.ofVersion(copy.id(), "legal-hold"),
                                        Map.of(),
                                        VersionEdit.legalHold(false))
                                .thenCompose(x -> delete(copy.id()))
                        : delete(copy.id()));
    }

    /** Deletes a version, or the current object if {@code id} is empty. */
    private CompletableFuture<Void> delete(String id) {
        return remote.send("DELETE", key, remote.ofVersion(id), Map.of())
                .thenApply(x -> true)
                .exceptionallyCompose(error -> Futures.cause(error) instanceof S3ClientException e && e.status() == 404
                        ? remote.probe(link.bucket().versioning()).thenApply(x -> true) // The bucket may be missing.
                        : CompletableFuture.failedFuture(error))
                .thenAccept(x -> {});
    }

    private CompletableFuture<Void> updateMarks() {
        Set<String> marked = new HashSet<>();
        history.marks().forEach(mark -> marked.add(mark.order()));
        history.versions().stream()
                .filter(version -> failures.containsKey(version.order()) && !marked.contains(version.order()))
                .forEach(history::markAsWritten);
        history.finishMarks(failures);
        return history.save();
    }
}
