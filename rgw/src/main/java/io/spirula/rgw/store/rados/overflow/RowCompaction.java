package io.spirula.rgw.store.rados.overflow;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.OmapValues;
import io.spirula.rgw.store.rados.omap.ShardCounters;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardOmapStore.PageRequest;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One pass that moves a row's versions and tombstones from its shard into segments. It repeats these steps:
 *
 * <ol>
 *   <li>List the names of the new segments as unreferenced. That fails the commit of any earlier compaction.
 *   <li>Remove the segments that were listed before, and create the new ones.
 *   <li>In one commit, refer to them, remove the moved entries, and list the replaced segment as unreferenced.
 * </ol>
 */
public final class RowCompaction {
    private static final int MAX_ENTRIES = 512;
    private static final int MIN_ENTRIES = 8;
    private static final long MAX_BYTES = 1 << 20;
    private static final int MAX_CONFLICTS = 5;

    /** A segment is worth rewriting when the shard overrides one of so many of its entries. */
    private static final int REWRITE_RATIO = 8;

    /** The stored entries of one row, in whichever shard has it. An empty value stands for a missing entry. */
    public interface StoredRow {
        Bytes row();

        CompletableFuture<List<ShardOmapStore.Page>> list(List<PageRequest> requests);

        CompletableFuture<Boolean> compareAndSet(Map<Bytes, Bytes> expected, Map<Bytes, Bytes> values);
    }

    private final String table;
    private final StoredRow shard;
    private final ShardOmapStore objects;
    private final RandomGenerator random;
    private final int segmentEntries;
    private final Bytes versions;
    private final Bytes generationKey;
    private final Bytes unreferencedKey;
    private Bytes after;
    private int conflicts;

    /**
     * Prepares a pass.
     *
     * @param objects the objects as they are stored
     * @param shardBytes the size at which a shard is split. A segment has at most about a quarter of its entries.
     */
    public RowCompaction(
            String table, StoredRow shard, ShardOmapStore objects, RandomGenerator random, long shardBytes) {
        this.table = table;
        this.shard = shard;
        this.objects = objects;
        this.random = random;
        segmentEntries =
                Math.clamp(shardBytes / 4 / ShardCounters.weight(Bytes.EMPTY, Bytes.EMPTY), MIN_ENTRIES, MAX_ENTRIES);
        versions = OverflowKeys.prefix(TableSection.VERSION, shard.row());
        generationKey = OverflowKeys.generation(shard.row());
        unreferencedKey = OverflowKeys.unreferenced(shard.row());
        after = OverflowKeys.before(versions);
    }

    /** Moves all versions but the newest few, which most requests read. Returns false if it gave up after conflicts. */
    public CompletableFuture<Boolean> spill() {
        return shard.list(List.of(new PageRequest(after, versions, segmentEntries / MIN_ENTRIES)))
                .thenCompose(pages -> {
                    pages.getFirst().pairs().forEach(kept -> after = kept.getKey());
                    return run(true);
                });
    }

    /** Rewrites only the segments with many removed or changed versions. Returns false like {@link #spill}. */
    public CompletableFuture<Boolean> purge() {
        return run(false);
    }

    private CompletableFuture<Boolean> run(boolean movesAll) {
        return AsyncLoop.whileTrue(() -> shard.list(List.of(
                                OverflowKeys.stateRequest(shard.row()),
                                new PageRequest(after, versions, segmentEntries)))
                        .thenCompose(pages -> {
                            ShardOmapStore.Page state = pages.getFirst();
                            List<Map.Entry<Bytes, Bytes>> entries =
                                    pages.getLast().pairs();
                            if (entries.isEmpty()) {
                                return removeUnreferenced(state).thenApply(x -> false);
                            }
                            return shard.list(List.of(OverflowKeys.segmentRequest(
                                            entries.getFirst().getKey())))
                                    .thenCompose(found -> step(
                                            state,
                                            entries,
                                            Segment.allIn(found.getFirst()).stream()
                                                    .findFirst()
                                                    .orElse(null),
                                            movesAll))
                                    .thenApply(held -> held || ++conflicts < MAX_CONFLICTS);
                        }))
                .thenApply(x -> conflicts < MAX_CONFLICTS);
    }

    /** Moves or skips the first of some entries, up to the end of the next segment. Returns false after a conflict. */
    private CompletableFuture<Boolean> step(
            ShardOmapStore.Page state,
            List<Map.Entry<Bytes, Bytes>> entries,
            @Nullable Segment next,
            boolean movesAll) {
        List<Map.Entry<Bytes, Bytes>> before = entries.stream()
                .takeWhile(pair -> next == null || next.startsAfter(pair.getKey()))
                .toList();
        Segment old = before.size() >= (movesAll ? segmentEntries / 2 : 1) ? null : next;
        List<Map.Entry<Bytes, Bytes>> chosen = old == null
                ? before
                : entries.stream()
                        .takeWhile(pair -> pair.getKey().compareTo(old.last()) <= 0)
                        .toList();
        if (!movesAll && old == null) {
            after = next == null ? OmapKeys.endOf(TableSection.VERSION) : OverflowKeys.before(next.first());
            return CompletableFuture.completedFuture(true);
        }
        if (!movesAll && old != null && chosen.size() * REWRITE_RATIO < old.entries()) {
            after = chosen.getLast().getKey();
            return CompletableFuture.completedFuture(true);
        }
        List<Map.Entry<Bytes, Bytes>> moved = divide(chosen).getFirst();
        NavigableMap<Bytes, Bytes> merged = new TreeMap<>();
        return read(old, merged)
                .thenCompose(exists -> {
                    if (!exists) {
                        return CompletableFuture.completedFuture(false);
                    }
                    moved.forEach(pair -> merged.put(pair.getKey(), pair.getValue()));
                    merged.values().removeIf(OmapValues.TOMBSTONE::equals);
                    return replace(state, moved, old, divide(List.copyOf(merged.entrySet())));
                })
                .thenApply(held -> {
                    after = held ? moved.getLast().getKey() : after;
                    return held;
                });
    }

    private CompletableFuture<Boolean> read(@Nullable Segment segment, Map<Bytes, Bytes> entries) {
        return segment == null
                ? CompletableFuture.completedFuture(true)
                : objects.listAll(
                                segment.object(),
                                OverflowKeys.prefix(TableSection.VERSION),
                                page -> page.pairs().forEach(pair -> entries.put(pair.getKey(), pair.getValue())))
                        .thenApply(x -> true)
                        .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, false));
    }

    /** Divides entries evenly into the fewest parts that fit into a segment on average. */
    private List<List<Map.Entry<Bytes, Bytes>>> divide(List<Map.Entry<Bytes, Bytes>> entries) {
        long bytes = entries.stream()
                .mapToLong(pair -> (long) pair.getKey().size() + pair.getValue().size())
                .sum();
        int size = entries.size();
        int parts = Math.clamp(Math.ceilDiv(bytes, MAX_BYTES), Math.ceilDiv(size, segmentEntries), size);
        return IntStream.range(0, parts)
                .mapToObj(i -> entries.subList(i * size / parts, (i + 1) * size / parts))
                .toList();
    }

    private CompletableFuture<Boolean> replace(
            ShardOmapStore.Page state,
            List<Map.Entry<Bytes, Bytes>> moved,
            @Nullable Segment old,
            List<List<Map.Entry<Bytes, Bytes>>> parts) {
        Map<Segment, Map<Bytes, Bytes>> created = new LinkedHashMap<>();
        parts.forEach(part -> created.put(
                new Segment(
                        newObject(), part.getFirst().getKey(), part.getLast().getKey(), part.size()),
                Segment.omap(shard.row(), part)));
        Bytes generation = OverflowKeys.valueIn(state, generationKey);
        long count = (generation.isEmpty() ? 0 : new Decoder(generation).u64()) + parts.size() - (old == null ? 0 : 1);
        Map<Bytes, Bytes> expected = new TreeMap<>(Map.of(generationKey, generation));
        Map<Bytes, Bytes> values = new TreeMap<>();
        values.put(
                generationKey,
                count == 0
                        ? Bytes.EMPTY
                        : new Encoder().u64(count).u64(random.nextLong()).toBytes());
        values.put(unreferencedKey, OverflowKeys.encodeNames(old == null ? List.of() : List.of(old.object())));
        moved.forEach(pair -> {
            expected.put(pair.getKey(), pair.getValue());
            values.put(pair.getKey(), Bytes.EMPTY);
        });
        if (old != null) {
            expected.put(old.key(), old.encode());
            values.put(old.key(), Bytes.EMPTY);
        }
        created.keySet().forEach(segment -> values.put(segment.key(), segment.encode()));
        return takeOver(state, created.keySet().stream().map(Segment::object).toList(), listed -> {
            expected.put(unreferencedKey, listed);
            return AsyncLoop.all(
                            created.entrySet(), e -> objects.create(e.getKey().object(), e.getValue()))
                    .thenCompose(areNew ->
                            areNew ? shard.compareAndSet(expected, values) : CompletableFuture.completedFuture(false))
                    .thenCompose(held -> held
                            ? CompletableFuture.completedFuture(true)
                            : AsyncLoop.each(created.keySet(), this::withdraw).thenApply(x -> false));
        });
    }

    /**
     * Removes a new segment after a failed commit, because another compaction may have dropped it from the list before
     * it was created. A commit that was sent twice fails although it was applied, so the reference decides.
     */
    private CompletableFuture<Void> withdraw(Segment segment) {
        return shard.list(List.of(OverflowKeys.segmentRequest(segment.last())))
                .thenCompose(pages -> Segment.allIn(pages.getFirst()).contains(segment)
                        ? CompletableFuture.allOf()
                        : objects.discard(segment.object()));
    }

    /** Adds names to the list of unreferenced segments, removes the earlier segments, and passes on the new list. */
    private CompletableFuture<Boolean> takeOver(
            ShardOmapStore.Page state, List<Bytes> added, Function<Bytes, CompletableFuture<Boolean>> next) {
        Bytes before = OverflowKeys.valueIn(state, unreferencedKey);
        List<Bytes> earlier = OverflowKeys.decodeNames(before);
        // Each list has a new name, so that it differs from all lists that other compactions expect.
        List<Bytes> own = added.isEmpty() ? List.of(newObject()) : added;
        Bytes both = OverflowKeys.encodeNames(
                Stream.concat(earlier.stream(), own.stream()).toList());
        Bytes listed = OverflowKeys.encodeNames(own);
        // The generation keeps a delayed copy of this write from listing segments that are in use by then.
        return shard.compareAndSet(
                        Map.of(unreferencedKey, before, generationKey, OverflowKeys.valueIn(state, generationKey)),
                        Map.of(unreferencedKey, both))
                .thenCompose(held -> held && !earlier.isEmpty()
                        ? AsyncLoop.each(earlier, objects::discard).thenCompose(x -> replaceList(both, listed))
                        : CompletableFuture.completedFuture(held))
                .thenCompose(held -> held ? next.apply(listed) : CompletableFuture.completedFuture(false));
    }

    private CompletableFuture<Boolean> replaceList(Bytes expected, Bytes next) {
        return shard.compareAndSet(Map.of(unreferencedKey, expected), Map.of(unreferencedKey, next));
    }

    private CompletableFuture<Boolean> removeUnreferenced(ShardOmapStore.Page state) {
        return OverflowKeys.valueIn(state, unreferencedKey).isEmpty()
                ? CompletableFuture.completedFuture(true)
                : takeOver(state, List.of(), listed -> replaceList(listed, Bytes.EMPTY));
    }

    private Bytes newObject() {
        return Bytes.of(Segment.objectPrefix(table) + HexFormat.of().toHexDigits(random.nextLong()));
    }
}
