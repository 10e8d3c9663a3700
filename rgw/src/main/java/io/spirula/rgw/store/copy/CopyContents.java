package io.spirula.rgw.store.copy;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.TableSection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The rows of the root table in memory, as the snapshot, the log and the journal give them. */
final class CopyContents {
    private final SortedMap<Bytes, Map<CellAddress, Bytes>> rows = new TreeMap<>();
    private final Map<Bytes, Long> sequences = new TreeMap<>();
    private final Set<String> doubts = new TreeSet<>();

    private CopyContents() {}

    /** Reads the journal and then the copy, so that no change is missed that moves meanwhile. */
    static CompletableFuture<CopyContents> load(CopyJournal journal, CopyObjects objects) {
        List<RowChange> changes = new ArrayList<>();
        CopyContents contents = new CopyContents();
        return journal.read()
                .thenCompose(view -> {
                    boolean isOwn = view.key().equals(objects.key());
                    Optional<CopyHead> snapshot = view.state().current().filter(x -> isOwn);
                    if (snapshot.isEmpty()) {
                        contents.doubts.add("its journal in the control pool is lost");
                    }
                    return AsyncLoop.<RowChange>pages(
                                    last -> isOwn
                                            ? journal.readChanges(last).thenApply(CopyJournal.View::changes)
                                            : completedFuture(List.of()),
                                    page -> completedFuture(changes.addAll(page)))
                            .thenCompose(x -> head(objects, snapshot))
                            .thenCompose(head -> contents.read(
                                    objects, head.plus(changes), changes, isOwn ? view.sequences() : Map.of()));
                })
                .thenApply(x -> contents);
    }

    private static CompletableFuture<CopyHead> head(CopyObjects objects, Optional<CopyHead> snapshot) {
        if (snapshot.isEmpty()) {
            return objects.newestHead().thenApply(found -> found.orElseThrow(CopyRecovery::noCopy));
        }
        Generation generation = snapshot.get().generation();
        return objects.head(generation.pool())
                .thenApply(stored -> stored.map(CopyObjects.StoredHead::head)
                        .filter(head -> head.generation().equals(generation))
                        .orElse(snapshot.get()));
    }

    private CompletableFuture<Void> read(
            CopyObjects objects, CopyHead head, List<RowChange> journaled, Map<Bytes, Long> acknowledged) {
        if (!CopyHead.reaches(head.sequences(), acknowledged)) {
            doubts.add("it lacks changes that were acknowledged");
        }
        sequences.putAll(head.sequences());
        acknowledged.forEach((row, sequence) -> sequences.merge(row, sequence, Math::max));
        return AsyncLoop.each(
                        IntStream.range(0, head.chunks()).boxed().toList(),
                        index -> objects.chunk(head.generation(), index)
                                .thenAccept(chunk -> chunk.ifPresentOrElse(
                                        changes -> changes.forEach(this::apply),
                                        () -> doubts.add("some of its objects are lost"))))
                .thenRun(() -> {
                    head.tail().forEach(this::apply);
                    journaled.stream().filter(change -> !head.includes(change)).forEach(this::apply);
                    cells(RootTable.KEY_ROW).put(RootTable.KEY, objects.key());
                    sequences.forEach((row, sequence) -> cells(row)
                            .put(
                                    RootTable.LAST_CHANGE,
                                    RowChange.CODEC.toBytes(new RowChange(row, sequence, Map.of()))));
                    if (!doubts.isEmpty()) {
                        // With outdated lists of unfinished buckets, garbage collection would remove indexes in use.
                        cells(BucketRegistry.row()).keySet().removeIf(cell -> cell.section() == TableSection.SETTING);
                    }
                });
    }

    private Map<CellAddress, Bytes> cells(Bytes row) {
        return rows.computeIfAbsent(row, x -> new LinkedHashMap<>());
    }

    private void apply(RowChange change) {
        Map<CellAddress, Bytes> cells = cells(change.row());
        change.values()
                .forEach((cell, value) ->
                        value.ifPresentOrElse(bytes -> cells.put(cell, bytes), () -> cells.remove(cell)));
    }

    Map<Bytes, Long> sequences() {
        return sequences;
    }

    /** Returns the reasons why an acknowledged change may be missing. */
    Set<String> doubts() {
        return doubts;
    }

    /** Fills a lost range of the table, and opens it to clients. */
    CompletableFuture<Void> writeTo(StoreRepair.RangeRebuild rebuild) {
        return AsyncLoop.each(
                        rows.keySet().stream().filter(rebuild.range()::contains).toList(),
                        row -> AsyncLoop.each(
                                cells(row).entrySet(),
                                cell -> rebuild.write(new RowCompareAndSet(row).put(cell.getKey(), cell.getValue()))))
                .thenCompose(x -> rebuild.finish());
    }
}
