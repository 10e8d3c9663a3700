package io.spirula.rgw.replication.send;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.replication.CopyRecord;
import io.spirula.rgw.replication.ReplicationMark;
import io.spirula.rgw.replication.VersionOutline;
import io.spirula.rgw.storage.ObjectVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Verifies a bucket's copy against what the target returns. It changes nothing on either side. */
public final class ReplicaVerifier {
    private static final int PARALLEL = 16;

    /** The parts of each version that are compared. */
    public enum Depth {
        /** The existence, the order, the size and the ETag, from listings. */
        LISTING,
        /** Also the headers, the tags and the locks, which takes two requests for each version. */
        METADATA,
        /** Also the data, which is read on both sides. */
        DATA
    }

    /** The kinds of findings. */
    public enum Kind {
        /** The target lacks the version, and no change of the key waits to be sent. */
        MISSING,
        /** The copy is not what the version is, or not in its place. */
        DIFFERENT,
        /** A change of the key waits to be sent, so the key was not compared. */
        PENDING,
        /** The target has a version that this bucket has not, such as one whose deletion was not replicated. */
        EXTRA,
        /** The target returns the copy, but leaves it out of its listings, so that an import would not find it. */
        UNLISTED
    }

    /**
     * A difference between the two sides.
     *
     * @param versionId the id of the version here, or at the target for {@link Kind#EXTRA}; empty for the whole key
     */
    public record Finding(Kind kind, String key, String versionId, String detail) {}

    private final BucketLink link;
    private final TargetBucket remote;
    private final Depth depth;
    private final Consumer<Finding> findings;
    private long versions;

    private ReplicaVerifier(BucketLink link, Depth depth, Consumer<Finding> findings) {
        this.link = link;
        this.remote = link.remote();
        this.depth = depth;
        this.findings = findings;
    }

    /**
     * Compares the keys with a prefix, and returns the number of versions that the rules select among them. Fails with
     * {@link S3ClientException} if the target cannot be listed.
     */
    public static CompletableFuture<Long> run(BucketLink link, String prefix, Depth depth, Consumer<Finding> findings) {
        ReplicaVerifier verifier = new ReplicaVerifier(link, depth, findings);
        return link.remote()
                .probe(link.bucket().versioning())
                .thenCompose(x -> {
                    PairedListing listing = new PairedListing(link, Bytes.of(prefix), Bytes.EMPTY);
                    return AsyncLoop.whileTrue(() -> verifier.compareSome(listing));
                })
                .thenApply(x -> verifier.versions);
    }

    private CompletableFuture<Boolean> compareSome(PairedListing listing) {
        List<PairedListing.Pair> pairs = new ArrayList<>();
        return AsyncLoop.whileTrue(() -> listing.next(true).thenApply(next -> {
                    next.ifPresent(pairs::add);
                    return next.isPresent()
                            && pairs.size() < PARALLEL
                            && next.get().versions().size() < 1000;
                }))
                .thenCompose(x -> AsyncLoop.each(pairs, PARALLEL, this::verify))
                .thenApply(x -> !pairs.isEmpty());
    }

    /** Reports the differences of a key, unless a change of it explains them. */
    private CompletableFuture<Void> verify(PairedListing.Pair pair) {
        Bytes key = pair.key();
        if (!link.configuration().covers(key)) {
            return CompletableFuture.allOf();
        }
        versions += pair.versions().stream()
                .filter(version -> version.rule() != null)
                .count();
        return compare(pair)
                .thenCompose(first -> first.isEmpty() ? completedFuture(first) : confirm(key))
                .thenAccept(confirmed -> confirmed.forEach(findings));
    }

    /** Compares a key again, because the pages of the listings were read at different times. */
    private CompletableFuture<List<Finding>> confirm(Bytes key) {
        return link.log()
                .marksOf(key, 1)
                .thenCompose(before -> !before.isEmpty()
                        ? completedFuture(pending(key, before))
                        : new PairedListing(link, key, Bytes.EMPTY)
                                .next(true)
                                .thenCompose(again ->
                                        again.isPresent() && again.get().key().equals(key)
                                                ? compare(again.get())
                                                : completedFuture(List.<Finding>of()))
                                .thenCompose(found -> link.log()
                                        .marksOf(key, 1)
                                        .thenApply(after -> after.isEmpty() ? found : pending(key, after))));
    }

    private static List<Finding> pending(Bytes key, List<ReplicationMark> marks) {
        String reason = marks.stream()
                .map(ReplicationMark::failure)
                .filter(Objects::nonNull)
                .map(ReplicationMark.Failure::reason)
                .findFirst()
                .orElse("");
        return List.of(new Finding(Kind.PENDING, key.utf8(), "", reason));
    }

    private CompletableFuture<List<Finding>> compare(PairedListing.Pair pair) {
        List<Finding> found = new ArrayList<>();
        Map<String, Integer> places = new HashMap<>();
        pair.listed().forEach(version -> places.put(version.id(), places.size()));
        List<Integer> matched = new ArrayList<>();
        List<SourceVersion> selected = pair.selected();
        String name = pair.key().utf8();
        return AsyncLoop.each(selected, version -> {
                    CopyRecord copy = pair.copies().get(version.order());
                    Integer place =
                            copy == null ? null : places.get(remote.isVersioned() ? copy.id() : VersionOutline.NULL_ID);
                    boolean isOutOfOrder = place != null && !matched.isEmpty() && place < matched.getLast();
                    Optional.ofNullable(place).ifPresent(matched::add);
                    CompletableFuture<Optional<Finding>> finding = isOutOfOrder
                            ? completedFuture(different(pair.key(), version, "its place among the versions"))
                            : compare(
                                    pair.key(),
                                    version,
                                    copy,
                                    place == null ? null : pair.listed().get(place));
                    boolean isUnlisted = place == null
                            && copy != null
                            && !copy.isMerged()
                            && !version.outline().deleteMarker();
                    return finding.thenAccept(result -> result.or(() -> isUnlisted
                                    ? Optional.of(new Finding(
                                            Kind.UNLISTED,
                                            name,
                                            version.outline().id(),
                                            "a restore has to copy it by name"))
                                    : Optional.empty())
                            .ifPresent(found::add));
                })
                .thenApply(x -> {
                    Set<Integer> owned = new HashSet<>(matched);
                    int newest = matched.isEmpty() ? Integer.MAX_VALUE : matched.getLast();
                    boolean isCurrent = !selected.isEmpty()
                            && selected.getLast().equals(pair.versions().getLast());
                    for (int i = 0; i < pair.listed().size(); i++) {
                        if (!owned.contains(i)) {
                            found.add(new Finding(
                                    Kind.EXTRA, name, pair.listed().get(i).id(), ""));
                        }
                    }
                    if (isCurrent && newest < pair.listed().size() - 1) {
                        found.add(new Finding(Kind.DIFFERENT, name, "", "the target's current version is another one"));
                    }
                    return found;
                });
    }

    private CompletableFuture<Optional<Finding>> compare(
            Bytes key, SourceVersion version, @Nullable CopyRecord copy, @Nullable VersionOutline listed) {
        var missing = Optional.of(new Finding(
                Kind.MISSING,
                key.utf8(),
                version.outline().id(),
                version.hasCustomerKey() ? SourceVersion.CUSTOMER_KEY : ""));
        if (copy == null) {
            return completedFuture(missing);
        }
        if (listed != null && !version.outline().hasShapeOf(listed)) {
            return completedFuture(different(key, version, "its size"));
        }
        if (version.outline().deleteMarker()) {
            return (listed != null ? completedFuture(true) : remote.has(key, copy.id()))
                    .thenApply(exists -> exists ? Optional.empty() : missing);
        }
        if (depth == Depth.LISTING
                && listed != null
                && listed.etag().equals(copy.etag())
                && copy.settings().equals(version.settings())) {
            return completedFuture(Optional.empty());
        }
        return remote.head(key, copy.id())
                .thenCompose(head -> head.isEmpty()
                        ? completedFuture(missing)
                        : link.find(key, version)
                                .thenCompose(whole -> difference(key, whole, copy, head.get()))
                                .thenApply(what ->
                                        what.isEmpty() ? Optional.<Finding>empty() : different(key, version, what)))
                .exceptionallyCompose(
                        FutureFailures.on(VersionReplacedException.class, () -> completedFuture(missing)));
    }

    /** Returns the part in which a copy differs from its version, or an empty text. */
    private CompletableFuture<String> difference(
            Bytes key, ObjectVersion version, CopyRecord copy, TargetBucket.Head head) {
        Headers headers = head.headers();
        CopyRecord.Settings settings = CopyRecord.Settings.of(version);
        if (head.version().size() != version.size() || !head.version().etag().equals(copy.etag())) {
            return completedFuture("its size or its ETag");
        }
        if (!CopySearch.hasSameMetadata(version, headers)) {
            return completedFuture("its metadata");
        }
        if (settings.legalHold() && !"ON".equals(headers.get("x-amz-object-lock-legal-hold"))
                || settings.isRetained(link.now()) && !head.hasRetention(settings)) {
            return completedFuture("its lock");
        }
        return remote.tags(key, copy.id())
                .thenCompose(tags -> !tags.equals(version.tags())
                        ? completedFuture("its tags")
                        : (depth == Depth.DATA ? link.hasSameData(key, version, copy.id()) : completedFuture(true))
                                .thenApply(same -> same ? "" : "its data"));
    }

    private static Optional<Finding> different(Bytes key, SourceVersion version, String part) {
        return Optional.of(
                new Finding(Kind.DIFFERENT, key.utf8(), version.outline().id(), "the copy differs in " + part));
    }
}
