package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Summarized;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.Table.Entry;
import io.spirula.rgw.store.Table.Page;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.VersionPage;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.OmapValues;
import io.spirula.rgw.store.rados.omap.ShardCounters;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.summary.ShardDirectory;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Table}, such as a bucket index, that is stored in the omaps of RADOS objects (shards).
 *
 * <p>A commit is part of one write operation on the shard that holds the row. If a reply is lost, librados resends the
 * operation and the OSD detects the duplicate, so the commit is applied once.
 *
 * <p>A commit that times out may still be applied later, together with its counter updates. The caller must read the
 * row to learn the outcome. A caller that retries must use a precondition that only one of the two attempts can
 * satisfy.
 */
record RadosTable(RadosStoreContext context, Supplier<ShardMap> map) implements Table {
    private static final int PARALLEL_READS = 16;
    private static final int ROWS_PER_READ = 32;

    private <T> CompletableFuture<T> onShard(
            ShardMap shards, Bytes row, Function<TableShard, CompletableFuture<AttemptOutcome<T>>> attempt) {
        return new ShardRoutedCall<>(shards, row, context, attempt).start();
    }

    @Override
    public CompletableFuture<Map<CellAddress, Bytes>> read(Bytes row, Collection<CellAddress> cells) {
        Map<CellAddress, Bytes> keys = keys(row, cells);
        return context.call(() -> {
            ShardMap shards = map.get();
            return onShard(
                    shards,
                    row,
                    shard -> shard.reader(context, shards).read(keys.values()).thenApply(found -> {
                        context.resharder().recordState(shards, shard, found.state());
                        return found.state().serves(row, shards.table)
                                ? AttemptOutcome.done(cells(keys, found))
                                : AttemptOutcome.again();
                    }));
        });
    }

    @Override
    public CompletableFuture<Map<Bytes, Map<CellAddress, Bytes>>> readRows(Map<Bytes, Set<CellAddress>> rows) {
        return context.call(() -> {
            ShardMap shards = map.get();
            Map<Bytes, NavigableMap<Bytes, Set<CellAddress>>> byShard = new TreeMap<>();
            rows.forEach((row, cells) -> byShard.computeIfAbsent(shards.find(row).row, unused -> new TreeMap<>())
                    .put(row, cells));
            Map<Bytes, Map<CellAddress, Bytes>> found = new HashMap<>();
            return AsyncLoop.each(
                            byShard.values(),
                            PARALLEL_READS,
                            left -> AsyncLoop.whileTrue(() -> readFirstRows(shards, left, found)))
                    .thenApply(unused -> found);
        });
    }

    /** Moves the rows that one operation can read from {@code left} to {@code found}. Returns whether any remain. */
    private CompletableFuture<Boolean> readFirstRows(
            ShardMap shards, NavigableMap<Bytes, Set<CellAddress>> left, Map<Bytes, Map<CellAddress, Bytes>> found) {
        Map<Bytes, Map<CellAddress, Bytes>> keys = new TreeMap<>();
        left.entrySet().stream()
                .limit(ROWS_PER_READ)
                .forEach(row -> keys.put(row.getKey(), keys(row.getKey(), row.getValue())));
        List<Bytes> all =
                keys.values().stream().flatMap(ofRow -> ofRow.values().stream()).toList();
        return onShard(
                shards,
                left.firstKey(),
                shard -> shards.objects().read(shard.object, all).thenApply(result -> {
                    context.resharder().recordState(shards, shard, result.state());
                    if (!result.state().serves(left.firstKey(), shards.table)) {
                        return AttemptOutcome.again();
                    }
                    keys.forEach((row, ofRow) -> {
                        if (result.state().covers(row)) {
                            found.put(row, cells(ofRow, result));
                            left.remove(row);
                        }
                    });
                    return AttemptOutcome.done(!left.isEmpty());
                }));
    }

    private static Map<CellAddress, Bytes> keys(Bytes row, Collection<CellAddress> cells) {
        Map<CellAddress, Bytes> keys = new LinkedHashMap<>();
        cells.forEach(cell -> keys.put(cell, OmapKeys.of(row, cell)));
        return keys;
    }

    private static Map<CellAddress, Bytes> cells(Map<CellAddress, Bytes> keys, ShardOmapStore.ReadResult found) {
        Map<CellAddress, Bytes> values = new HashMap<>();
        keys.forEach((cell, key) -> {
            Bytes stored = found.get(key);
            if (!stored.isEmpty()) {
                values.put(cell, OmapValues.decode(stored));
            }
        });
        return values;
    }

    @Override
    public CompletableFuture<Page> scan(TableSection section, Bytes fromRow, Bytes fromColumn, int max) {
        return collect(section, fromRow, fromColumn, null, max, section == ShardDirectory.ANNOUNCED)
                .thenApply(Summarized::value);
    }

    @Override
    public CompletableFuture<Page> scanUpTo(
            TableSection section, Bytes fromRow, Bytes fromColumn, Bytes lastRow, int max) {
        return collect(section, fromRow, fromColumn, lastRow, max, section == ShardDirectory.ANNOUNCED)
                .thenApply(Summarized::value);
    }

    /**
     * Reads a page of up to {@code max} entries of a section, from the given row and column on, across as many shards
     * as needed.
     *
     * @param lastRow the last row that is wanted; null for the end of the section
     */
    private CompletableFuture<Summarized<Page>> collect(
            TableSection section,
            Bytes fromRow,
            Bytes fromColumn,
            @Nullable Bytes lastRow,
            int max,
            boolean usesSummary) {
        return context.call(() -> {
            ShardMap shards = map.get();
            TableScan scan = new TableScan(section, fromRow, fromColumn, max, shards.entryBytes.get(section));
            scan.usesSummary = usesSummary;
            Bytes prefix = scan.prefix(lastRow != null && fromRow.equals(lastRow));
            BooleanSupplier hasPassed = () -> lastRow != null && scan.row().compareTo(lastRow) > 0;
            Function<TableShard, CompletableFuture<AttemptOutcome<Boolean>>> read = shard -> shards.objects()
                    .list(shard.object, scan.after(), prefix, scan.wanted())
                    .thenApply(page -> {
                        context.resharder().recordState(shards, shard, page.state());
                        return page.state().serves(scan.row(), shards.table)
                                ? AttemptOutcome.done(scan.add(page) && !hasPassed.getAsBoolean())
                                : AttemptOutcome.again();
                    });
            // The page ends before a damaged shard, because the caller may need no more. The next page then fails.
            Function<Throwable, CompletableFuture<Void>> endEarly =
                    error -> Futures.cause(error) instanceof StoreException.Damaged
                                    && !scan.result().entries().isEmpty()
                            ? CompletableFuture.allOf()
                            : CompletableFuture.failedFuture(error);
            return AsyncLoop.whileTrue(() -> onShard(shards, scan.row(), read)
                            .thenCompose(goesOn -> goesOn && scan.maySkipShards()
                                    ? new TableSummaryReader(context, shards)
                                            .skipEmptyShards(section, scan)
                                            .thenApply(found -> found && !hasPassed.getAsBoolean())
                                    : ShortCircuitSteps.done(goesOn)))
                    .exceptionallyCompose(endEarly)
                    .thenApply(v -> {
                        shards.entryBytes.put(section, scan.entryBytes());
                        Page page = scan.result();
                        return new Summarized<>(
                                lastRow != null && hasPassed.getAsBoolean()
                                        ? new Page(page.entries(), false).upTo(lastRow)
                                        : page,
                                scan.completeUntil());
                    });
        });
    }

    @Override
    public CompletableFuture<VersionPage> scanVersions(Bytes fromRow, Bytes fromColumn, int max) {
        return scanVersions(fromRow, fromColumn, max, false);
    }

    /** Takes one read, because each one waits for the shard's write in flight. */
    @Override
    public CompletableFuture<RowHead> readHead(Bytes row) {
        return scanVersions(row, Bytes.EMPTY, 1, true).thenCompose(page -> {
            List<Entry> entries = page.entries();
            ScanPosition next = page.next();
            if (entries.isEmpty() || !entries.getFirst().column().isEmpty()) {
                return CompletableFuture.completedFuture(new RowHead(null, List.of()));
            }
            return entries.size() == 1 && next != null && next.row().equals(row)
                    ? Table.super.readHead(row)
                    : CompletableFuture.completedFuture(
                            new RowHead(entries.getFirst().value(), entries.subList(1, entries.size())));
        });
    }

    private CompletableFuture<VersionPage> scanVersions(Bytes fromRow, Bytes fromColumn, int max, boolean ofOneRow) {
        return context.call(() -> {
            ShardMap shards = map.get();
            var current = new TableScan(
                    TableSection.CURRENT, fromRow, Bytes.EMPTY, max, shards.entryBytes.get(TableSection.CURRENT));
            var noncurrent = new TableScan(
                    TableSection.VERSION, fromRow, fromColumn, max, shards.entryBytes.get(TableSection.VERSION));
            List<ShardOmapStore.PageRequest> requests =
                    List.of(current.request(ofOneRow), noncurrent.request(ofOneRow));
            return onShard(
                    shards,
                    fromRow,
                    shard -> shards.objects().list(shard.object, requests).thenApply(pages -> {
                        ShardState state = pages.getFirst().state();
                        context.resharder().recordState(shards, shard, state);
                        if (!state.serves(fromRow, shards.table)) {
                            return AttemptOutcome.again();
                        }
                        ShardState.ShardRef next = state.next();
                        VersionPage page = VersionPage.of(
                                current.resultInShard(pages.getFirst()),
                                noncurrent.resultInShard(pages.getLast()),
                                next == null ? null : next.row());
                        shards.entryBytes.put(TableSection.CURRENT, current.entryBytes());
                        shards.entryBytes.put(TableSection.VERSION, noncurrent.entryBytes());
                        return AttemptOutcome.done(noncurrent.withoutTombstone(page));
                    }));
        });
    }

    @Override
    public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        return context.call(() -> {
            ShardMap shards = map.get();
            return new OverflowCommit(context, shards, change, stored -> commit(shards, stored)).run();
        });
    }

    CompletableFuture<Boolean> commit(ShardMap shards, OmapChange commit) {
        // An empty result means that the table has several shards, so that the change must be announced first.
        return this.<Optional<Boolean>>onShard(shards, commit.row, shard -> {
                    ShardState state = shard.state;
                    if (state == null || !commit.isAcceptedIn(state)) {
                        return context.resharder().refresh(shards, shard).thenApply(now -> {
                            if (now.serves(commit.row, shards.table)
                                    && now.phase() == ShardState.Phase.SEALED
                                    && !commit.isAcceptedIn(now)) {
                                throw new StoreException.TableSealed("table '" + shards.table + "' is sealed");
                            }
                            return AttemptOutcome.again();
                        });
                    }
                    return commit.awaitsAnnouncement(shard, state)
                            ? CompletableFuture.completedFuture(AttemptOutcome.done(Optional.empty()))
                            : shard.writer(context, shards)
                                    .write(commit)
                                    .thenApply(outcome -> outcome instanceof AttemptOutcome.Done<Boolean>(Boolean held)
                                            ? AttemptOutcome.done(Optional.of(held))
                                            : AttemptOutcome.again());
                })
                .thenCompose(held -> held.map(CompletableFuture::completedFuture)
                        .orElseGet(() -> {
                            commit.isUnannounced = false;
                            return shards.publisher(context).announced(commit.row, () -> commit(shards, commit));
                        }));
    }

    @Override
    public CompletableFuture<Boolean> seal(TableSection section) {
        return context.call(() -> new TableSealer(context.resharder(), map.get()).seal(section));
    }

    @Override
    public CompletableFuture<Map<String, Long>> counters() {
        return context.call(() -> {
            ShardMap shards = map.get();
            return onShard(shards, Bytes.EMPTY, first -> new TableCountersReader(context, shards).read())
                    .thenApply(ShardCounters::counters);
        });
    }

    @Override
    public CompletableFuture<Summarized<Map<String, Long>>> recentCounters() {
        return context.call(() -> new TableSummaryReader(context, map.get()).counters(this::counters));
    }

    @Override
    public CompletableFuture<Summarized<Page>> scanSparse(ScanPosition from, int max) {
        return collect(
                from.section(),
                from.row(),
                from.column(),
                null,
                max,
                from.section().isSparse());
    }

    @Override
    public CompletableFuture<Void> flushSummary() {
        return context.call(() -> map.get().flushSummary());
    }
}
