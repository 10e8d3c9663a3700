package io.spirula.rgw.store.rados.overflow;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.OmapValues;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A view of shards in which reads and listings of noncurrent versions include the overflow segments. All else passes
 * through. A page of versions may consist of a {@link OmapValues#TOMBSTONE}, which tells where the listing continues.
 */
public record OverflowOmapStore(ShardOmapStore stored) implements ShardOmapStore {
    private static final int MAX_ATTEMPTS = 100;

    /** The maximum number of versions whose references one operation reads. */
    private static final int LOOKUPS_PER_READ = 64;

    /** Some entries of a shard, and the values that its segments had for the same keys at that moment. */
    public record Layers(ReadResult inShard, Map<Bytes, Bytes> inSegments) {
        public ReadResult merged() {
            Map<Bytes, Bytes> values = new HashMap<>(inSegments);
            values.putAll(inShard.byKey());
            values.values().removeIf(OmapValues.TOMBSTONE::equals);
            return new ReadResult(inShard.state(), values);
        }
    }

    /** Restarts a read because a compaction has replaced its segments. */
    private static final class Compacted extends StoreException {
        Compacted() {
            super("the overflow segments of a key keep changing");
        }
    }

    private static <T> CompletableFuture<T> untilStable(Supplier<CompletableFuture<T>> read) {
        return AsyncLoop.repeatAfter(
                Compacted.class::isInstance, MAX_ATTEMPTS, number -> CompletableFuture.allOf(), read);
    }

    @Override
    public CompletableFuture<ReadResult> read(Bytes object, Collection<Bytes> keys) {
        for (Bytes key : keys) {
            if (OverflowKeys.isVersion(key)) {
                return readLayers(object, keys, Set.of()).thenApply(Layers::merged);
            }
        }
        return stored.read(object, keys);
    }

    /**
     * Reads keys atomically, with the generations of their rows.
     *
     * @param always the keys to look up in the segments even if the shard overrides them
     */
    public CompletableFuture<Layers> readLayers(Bytes object, Collection<Bytes> keys, Set<Bytes> always) {
        List<Bytes> versions =
                keys.stream().filter(OverflowKeys::isVersion).sorted().toList();
        Set<Bytes> wanted = new TreeSet<>(keys);
        versions.forEach(key -> wanted.add(OverflowKeys.generation(OmapKeys.row(key))));
        return untilStable(() -> stored.read(object, wanted).thenCompose(found -> {
            List<Bytes> open = versions.stream()
                    .filter(key -> always.contains(key) || found.get(key).isEmpty())
                    .filter(key -> found.state().covers(OmapKeys.row(key)))
                    .filter(key -> !found.get(OverflowKeys.generation(OmapKeys.row(key)))
                            .isEmpty())
                    .toList();
            Layers layers = new Layers(found, new HashMap<>());
            return AsyncLoop.iterate(0, from -> {
                int to = Math.min(open.size(), from + LOOKUPS_PER_READ);
                return from == to
                        ? CompletableFuture.completedFuture(LoopStep.last(layers))
                        : lookUp(object, open.subList(from, to), layers).thenApply(x -> LoopStep.next(to));
            });
        }));
    }

    private CompletableFuture<Void> lookUp(Bytes object, List<Bytes> keys, Layers layers) {
        List<Bytes> rows = keys.stream().map(OmapKeys::row).distinct().toList();
        List<PageRequest> requests = Stream.concat(
                        keys.stream().map(OverflowKeys::segmentRequest),
                        rows.stream().map(OverflowKeys::stateRequest))
                .toList();
        return stored.list(object, requests).thenCompose(pages -> {
            for (int i = 0; i < rows.size(); i++) {
                Page page = pages.get(keys.size() + i);
                Bytes generation = OverflowKeys.generation(rows.get(i));
                if (!page.state().covers(rows.get(i))
                        || !OverflowKeys.valueIn(page, generation).equals(layers.inShard.get(generation))) {
                    throw new Compacted();
                }
            }
            Map<Segment, List<Bytes>> bySegment = new LinkedHashMap<>();
            for (int i = 0; i < keys.size(); i++) {
                for (Segment segment : Segment.allIn(pages.get(i))) {
                    if (!segment.startsAfter(keys.get(i))) {
                        bySegment
                                .computeIfAbsent(segment, x -> new ArrayList<>())
                                .add(keys.get(i));
                    }
                }
            }
            return AsyncLoop.each(
                    bySegment.entrySet(),
                    e -> requireSegment(
                                    object, e.getKey(), stored.read(e.getKey().object(), e.getValue()))
                            .thenAccept(found -> layers.inSegments.putAll(found.byKey())));
        });
    }

    /** Fails the read of a missing segment as damaged if the shard still refers to it, and restarts it otherwise. */
    private <T> CompletableFuture<T> requireSegment(Bytes shard, Segment segment, CompletableFuture<T> read) {
        return read.exceptionallyCompose(FutureFailures.on(
                StoreException.TableOrBlobNotFound.class,
                () -> new SegmentInventory(stored).isReferenced(shard, segment).thenApply(isLost -> {
                    throw isLost
                            ? new StoreException.Damaged(
                                    "the overflow segment " + segment.object().utf8() + " is lost", segment.row())
                            : new Compacted();
                })));
    }

    /** Reads several pages in one operation of the shard. Only the last request may be for noncurrent versions. */
    @Override
    public CompletableFuture<List<Page>> list(Bytes object, List<PageRequest> requests) {
        if (requests.stream()
                .limit(requests.size() - 1L)
                .anyMatch(request -> OverflowKeys.isVersion(request.prefix()))) {
            throw new IllegalArgumentException("only the last request may be for noncurrent versions");
        }
        return OverflowKeys.isVersion(requests.getLast().prefix())
                ? untilStable(
                        () -> listVersions(object, requests, requests.getLast().max()))
                : stored.list(object, requests);
    }

    private CompletableFuture<List<Page>> listVersions(Bytes object, List<PageRequest> requests, int size) {
        int index = requests.size() - 1;
        PageRequest wanted = requests.get(index);
        PageRequest sized = new PageRequest(wanted.after(), wanted.prefix(), size);
        List<PageRequest> all = new ArrayList<>(requests);
        all.set(index, sized);
        all.add(new PageRequest(
                OverflowKeys.in(TableSection.SEGMENT, wanted.after()),
                OverflowKeys.in(TableSection.SEGMENT, wanted.prefix()),
                1));
        return stored.list(object, all).thenCompose(pages -> {
            Page own = pages.get(index);
            long live = own.pairs().stream()
                    .filter(pair -> !pair.getValue().equals(OmapValues.TOMBSTONE))
                    .count();
            if (own.more() && live == 0 && size < MAX_ENTRIES) { // Small pages would take long to pass the tombstones.
                return listVersions(object, requests, Math.min(MAX_ENTRIES, 32 * size));
            }
            PageRequest enough = new PageRequest(
                    wanted.after(),
                    wanted.prefix(),
                    Math.min(wanted.max(), MAX_ENTRIES) + own.pairs().size() - (int) live);
            return withSegment(object, enough, own, pages.getLast()).thenApply(merged -> {
                List<Page> result = new ArrayList<>(pages.subList(0, index));
                result.add(withoutTombstones(merged, wanted.max()));
                return result;
            });
        });
    }

    /** Merges a page of the shard with the first segment, as far as both are complete. */
    private CompletableFuture<Page> withSegment(Bytes object, PageRequest request, Page own, Page references) {
        Segment segment = Segment.allIn(references).stream().findFirst().orElse(null);
        if (segment == null || own.state().phase() == ShardState.Phase.DROPPED) {
            return CompletableFuture.completedFuture(own);
        }
        List<Map.Entry<Bytes, Bytes>> newer = own.pairs().stream()
                .takeWhile(pair -> segment.startsAfter(pair.getKey()))
                .toList();
        if (!newer.isEmpty()) { // Most readers need no more than these.
            return CompletableFuture.completedFuture(with(own, newer, true));
        }
        return requireSegment(object, segment, stored.list(segment.object(), List.of(request)))
                .thenApply(pages -> {
                    Page older = pages.getFirst();
                    NavigableMap<Bytes, Bytes> merged = new TreeMap<>();
                    merged.put(
                            segment.last(),
                            OmapValues.TOMBSTONE); // The listing must pass a segment that has lost entries.
                    Stream.concat(older.pairs().stream(), own.pairs().stream())
                            .forEach(pair -> merged.put(pair.getKey(), pair.getValue()));
                    Stream.of(own, older)
                            .filter(Page::more)
                            .forEach(page -> merged.tailMap(
                                            page.pairs().getLast().getKey(), false)
                                    .clear());
                    if (references.more()) {
                        merged.tailMap(segment.last(), false).clear();
                    }
                    return with(own, List.copyOf(merged.entrySet()), own.more() || older.more() || references.more());
                });
    }

    private static Page withoutTombstones(Page page, int max) {
        List<Map.Entry<Bytes, Bytes>> live = new ArrayList<>(page.pairs());
        live.removeIf(pair -> pair.getValue().equals(OmapValues.TOMBSTONE));
        if (live.isEmpty() && page.more()) {
            live.add(page.pairs().getLast());
        }
        return with(page, live.subList(0, Math.min(max, live.size())), page.more() || live.size() > max);
    }

    private static Page with(Page page, List<Map.Entry<Bytes, Bytes>> pairs, boolean more) {
        return new Page(page.state(), pairs, more, page.revision(), page.version());
    }

    @Override
    public CompletableFuture<Boolean> create(Bytes object, Map<Bytes, Bytes> omap) {
        return stored.create(object, omap);
    }

    @Override
    public CompletableFuture<Boolean> write(Bytes object, ShardWrite write) {
        return stored.write(object, write);
    }

    @Override
    public CompletableFuture<Boolean> remove(Bytes object, ShardState state) {
        return stored.remove(object, state);
    }

    @Override
    public CompletableFuture<Void> discard(Bytes object) {
        return stored.discard(object);
    }

    @Override
    public CompletableFuture<List<Bytes>> names(Predicate<String> wanted) {
        return stored.names(wanted);
    }

    @Override
    public CompletableFuture<Boolean> isEmpty(Bytes object) {
        return stored.isEmpty(object);
    }
}
