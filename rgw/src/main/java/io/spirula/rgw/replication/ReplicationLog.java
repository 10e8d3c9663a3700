package io.spirula.rgw.replication;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectChangeObserver;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The marks and the records of copies in one bucket's index. */
public record ReplicationLog(GatewayMetadata metadata, GatewayStore store, IdGenerator ids, Bucket bucket) {
    private static final int PAGE = 1000;
    private static final int PARALLEL = 32;

    /** The values of the header x-amz-replication-status. */
    public enum Status {
        PENDING,
        COMPLETED,
        FAILED
    }

    /** A page of marks, and the position of the next one, which is null at the end. */
    public record Page(
            List<ReplicationMark> marks, @Nullable ScanPosition next) {}

    public Table table() {
        return store.table(bucket.table());
    }

    /** Adds a mark to a change of a version, if the bucket's rules may select it. Any reactor may call this. */
    public static void mark(
            IdGenerator ids,
            Bucket bucket,
            ObjectChangeObserver.ObjectChangeKind change,
            ObjectVersion version,
            RowCompareAndSet commit) {
        ReplicationConfiguration configuration = ReplicationConfiguration.of(bucket);
        ReplicationMark.Kind kind = switch (change) {
            case CREATED, MARKED -> ReplicationMark.Kind.WRITTEN;
            case UPDATED -> ReplicationMark.Kind.EDITED;
            case REMOVED -> ReplicationMark.Kind.REMOVED;
        };
        // A removed version may have a record from the time of other rules.
        if (configuration != null && (kind == ReplicationMark.Kind.REMOVED || configuration.covers(commit.row()))) {
            newMark(ids, commit.row(), version.order(), kind, VersionOutline.of(version))
                    .addTo(commit);
        }
    }

    /** Returns a mark that is not stored yet. */
    public ReplicationMark newMark(Bytes key, String order, ReplicationMark.Kind kind, VersionOutline version) {
        return newMark(ids, key, order, kind, version);
    }

    private static ReplicationMark newMark(
            IdGenerator ids, Bytes key, String order, ReplicationMark.Kind kind, VersionOutline version) {
        return new ReplicationMark(
                key, order, ids.unique().substring(16), kind, ids.clock().now(), version, null);
    }

    /** Returns a page of marks, which may be empty. Those of the last second may be missing. */
    public CompletableFuture<Page> marks(ScanPosition from) {
        return table().scanSparse(from, PAGE)
                .thenApply(found -> new Page(marksIn(found.value()), from.after(found.value())));
    }

    /** Returns the marks of a key, newest version first. Stops reading when it has more than {@code max}. */
    public CompletableFuture<List<ReplicationMark>> marksOf(Bytes key, int max) {
        List<ReplicationMark> marks = new ArrayList<>();
        return eachPageOf(key, page -> completedFuture(marks.addAll(page) && marks.size() <= max))
                .thenApply(x -> marks);
    }

    /** Passes the marks of a key to a visitor page by page, newest version first, as long as that returns true. */
    public CompletableFuture<Void> eachPageOf(
            Bytes key, Function<List<ReplicationMark>, CompletableFuture<Boolean>> visitor) {
        return AsyncLoop.follow(
                new ScanPosition(TableSection.PENDING, key, ReplicationMark.PREFIX),
                from -> table().scanUpTo(from.section(), key, from.column(), key, PAGE)
                        .thenCompose(read -> {
                            Table.Page page = read.takeWhile(ReplicationMark::isMark);
                            return visitor.apply(marksIn(page))
                                    .thenApply(goesOn -> Optional.ofNullable(goesOn ? from.after(page) : null));
                        }));
    }

    private static List<ReplicationMark> marksIn(Table.Page page) {
        return page.entries().stream()
                .filter(ReplicationMark::isMark)
                .map(ReplicationMark::of)
                .toList();
    }

    /** Counts the marks. Those of the last second may be missing. */
    public CompletableFuture<ReplicationState.Backlog> backlog() {
        return count(this::marks);
    }

    /** Counts the marks in all shards of the index. */
    CompletableFuture<ReplicationState.Backlog> exactBacklog() {
        return count(from -> from.scan(table(), PAGE).thenApply(page -> new Page(marksIn(page), from.after(page))));
    }

    private static CompletableFuture<ReplicationState.Backlog> count(
            Function<ScanPosition, CompletableFuture<Page>> pages) {
        record Step(ScanPosition from, ReplicationState.Backlog sum) {}
        return AsyncLoop.iterate(
                new Step(ScanPosition.start(TableSection.PENDING), ReplicationState.Backlog.NONE),
                step -> pages.apply(step.from).thenApply(page -> {
                    ReplicationState.Backlog sum = step.sum;
                    for (ReplicationMark mark : page.marks) {
                        sum = sum.plus(mark);
                    }
                    return page.next == null ? LoopStep.last(sum) : LoopStep.next(new Step(page.next, sum));
                }));
    }

    /** Returns the status of a version, or nothing if it is not replicated. */
    public CompletableFuture<Optional<Status>> status(Bytes key, ObjectVersion version) {
        ReplicationConfiguration configuration = ReplicationConfiguration.of(bucket);
        if (configuration == null
                || configuration.ruleFor(key, version) == null
                || !metadata.multisite().callbacks().sendsToTarget(bucket)) {
            return completedFuture(Optional.empty());
        }
        return ReplicationTarget.find(metadata.settings(), configuration.target())
                .thenCompose(target -> table().find(key, CopyRecord.cell(version.order()), CopyRecord.CODEC::fromBytes)
                        .thenCompose(copy -> target != null
                                        && copy != null
                                        && copy.isComplete()
                                        && copy.destination().equals(configuration.destination(target))
                                        && copy.settings().equals(CopyRecord.Settings.of(version))
                                ? completedFuture(Status.COMPLETED)
                                : statusOfMarks(key, version)))
                .thenApply(Optional::of);
    }

    private CompletableFuture<Status> statusOfMarks(Bytes key, ObjectVersion version) {
        Bytes from = Bytes.concat(List.of(ReplicationMark.PREFIX, Bytes.of(version.order())));
        return table().scanUpTo(TableSection.PENDING, key, from, key, PARALLEL)
                .thenApply(page -> marksIn(page).stream()
                                .anyMatch(mark -> mark.order().equals(version.order()) && mark.failure() != null)
                        ? Status.FAILED
                        : Status.PENDING);
    }

    /** Removes all marks and records, as long as {@code isWanted} returns true. */
    public CompletableFuture<Void> clear(BooleanSupplier isWanted) {
        return AsyncLoop.each(
                List.of(TableSection.PENDING, TableSection.COPY),
                section -> ScanPosition.start(section)
                        .eachPageWhile(
                                table(),
                                PAGE,
                                entry -> isWanted.getAsBoolean(),
                                page -> AsyncLoop.each(
                                        page,
                                        PARALLEL,
                                        entry -> isWanted.getAsBoolean()
                                                        && (section == TableSection.COPY
                                                                || ReplicationMark.isMark(entry))
                                                ? table().commit(new RowCompareAndSet(entry.row())
                                                        .remove(
                                                                new CellAddress(section, entry.column()),
                                                                entry.value()))
                                                : completedFuture(true))));
    }
}
