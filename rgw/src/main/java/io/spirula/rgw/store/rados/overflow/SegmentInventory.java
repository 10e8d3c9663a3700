package io.spirula.rgw.store.rados.overflow;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Finds the overflow segments of shards, for checks, for repairs and for the removal of a table. */
public record SegmentInventory(ShardOmapStore objects) {
    private static final int PARALLEL = 4;

    /** A segment that a shard refers to, and that is missing or cannot be read. */
    public record DamagedSegment(Segment segment, StoreRepair.DamageKind kind) {
        public StoreRepair.DamagedRange range() {
            return new StoreRepair.DamagedRange(
                    segment.row(), Bytes.concat(List.of(segment.row(), Bytes.zeros(1))), kind);
        }
    }

    private CompletableFuture<List<Segment>> referencedBy(Bytes shard) {
        List<Segment> segments = new ArrayList<>();
        return objects.listAll(
                        shard, OverflowKeys.prefix(TableSection.SEGMENT), page -> segments.addAll(Segment.allIn(page)))
                .thenApply(x -> segments);
    }

    CompletableFuture<Boolean> isReferenced(Bytes shard, Segment segment) {
        return objects.read(shard, List.of(segment.key())).thenApply(found -> {
            if (found.state().phase() == ShardState.Phase.DROPPED) {
                throw new StoreException.TableOrBlobNotFound("the table is being removed");
            }
            return found.state().covers(segment.row())
                    && found.get(segment.key()).equals(segment.encode());
        });
    }

    /** Returns the objects of all segments of a shard, including those of unfinished compactions. */
    public CompletableFuture<List<Bytes>> objectsOf(Bytes shard) {
        List<Bytes> names = new ArrayList<>();
        return objects.listAll(
                        shard,
                        OverflowKeys.prefix(TableSection.SEGMENT_STATE),
                        page -> page.pairs().stream()
                                .filter(pair ->
                                        pair.getKey().equals(OverflowKeys.unreferenced(OmapKeys.row(pair.getKey()))))
                                .forEach(pair -> names.addAll(OverflowKeys.decodeNames(pair.getValue()))))
                // A shard that is absorbing another one may have the only references of that shard's rows.
                .thenCompose(x -> objects.listAll(
                        shard,
                        OverflowKeys.prefix(TableSection.SEGMENT),
                        page -> page.pairs()
                                .forEach(pair -> names.add(Segment.decode(pair).object()))))
                .thenApply(x -> names);
    }

    /** Reads all segments of a shard, and returns the damaged ones. */
    public CompletableFuture<List<DamagedSegment>> findDamage(Bytes shard) {
        List<DamagedSegment> damaged = new ArrayList<>();
        Function<DamagedSegment, CompletableFuture<Boolean>> confirm =
                suspect -> isReferenced(shard, suspect.segment).thenApply(isNeeded -> isNeeded && damaged.add(suspect));
        return referencedBy(shard)
                .thenCompose(segments -> AsyncLoop.each(
                        segments,
                        PARALLEL,
                        segment -> objects.readAll(segment.object())
                                .thenApply(x -> false)
                                .exceptionallyCompose(FutureFailures.on(
                                        StoreException.Damaged.class,
                                        () -> confirm.apply(
                                                new DamagedSegment(segment, StoreRepair.DamageKind.UNREADABLE))))
                                .exceptionallyCompose(FutureFailures.on(
                                        StoreException.TableOrBlobNotFound.class,
                                        () -> confirm.apply(
                                                new DamagedSegment(segment, StoreRepair.DamageKind.LOST))))))
                .thenApply(x -> damaged);
    }

    /** Replaces a damaged segment with an empty one. A lost segment that has come back stays. */
    public CompletableFuture<Boolean> giveUp(DamagedSegment damaged) {
        Segment segment = damaged.segment;
        return (damaged.kind == StoreRepair.DamageKind.LOST
                        ? CompletableFuture.allOf()
                        : objects.discard(segment.object()))
                .thenCompose(x -> objects.create(segment.object(), Segment.omap(segment.row(), List.of())));
    }

    /** Lists the whole pool, and returns the objects of the readable segments whose rows lie in damaged ranges. */
    public CompletableFuture<List<Bytes>> orphansIn(String table, List<StoreRepair.DamagedRange> ranges) {
        List<Bytes> orphans = new ArrayList<>();
        Function<Bytes, CompletableFuture<Void>> check = object -> objects.read(object, List.of(OmapKeys.FIRST_ROW))
                .thenAccept(found -> {
                    Bytes row = found.get(OmapKeys.FIRST_ROW);
                    if (!row.isEmpty() && ranges.stream().anyMatch(range -> range.contains(row))) {
                        orphans.add(object);
                    }
                })
                .exceptionallyCompose(FutureFailures.ignoring(StoreException.Damaged.class))
                .exceptionallyCompose(FutureFailures.ignoring(StoreException.TableOrBlobNotFound.class));
        return ranges.isEmpty()
                ? CompletableFuture.completedFuture(orphans)
                : objects.names(name -> name.startsWith(Segment.objectPrefix(table)))
                        .thenCompose(names -> AsyncLoop.each(names, PARALLEL, check))
                        .thenApply(x -> orphans);
    }
}
