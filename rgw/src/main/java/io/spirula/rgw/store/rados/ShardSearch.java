package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardState.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The result of searching a pool for the shards of a table. Only such a search finds the shards behind a lost one if
 * the shard directory is lost or stale.
 *
 * @param intact the objects of the shards that serve clients, by first row, without the table's first shard
 * @param unfinished the first rows of the shards that a split or a rebuild is filling, by object. No shard may link to
 *     them.
 * @param unreadable the objects that cannot be read
 */
record ShardSearch(NavigableMap<Bytes, Bytes> intact, Map<Bytes, Bytes> unfinished, List<Bytes> unreadable) {
    private static final int PARALLEL_READS = 16;

    ShardSearch() {
        this(new TreeMap<>(), new TreeMap<>(), new ArrayList<>());
    }

    /** Lists the whole pool, and reads the state of each shard of the table. */
    static CompletableFuture<ShardSearch> run(ShardOmapStore objects, String table) {
        ShardSearch result = new ShardSearch();
        return objects.names(name -> name.startsWith(ShardMap.objectPrefix(table)))
                .thenCompose(names -> AsyncLoop.each(names, PARALLEL_READS, name -> result.read(objects, name)))
                .thenApply(x -> result);
    }

    private CompletableFuture<Void> read(ShardOmapStore objects, Bytes object) {
        return objects.read(object, Set.of(OmapKeys.FIRST_ROW))
                .thenAccept(found -> {
                    Phase phase = found.state().phase();
                    Bytes row = found.get(OmapKeys.FIRST_ROW);
                    if (phase == Phase.FILLING || phase == Phase.REBUILDING || phase == Phase.DROPPED) {
                        unfinished.put(object, row.compact());
                    } else if (row.isEmpty()) {
                        unreadable.add(object);
                    } else {
                        intact.put(row.compact(), object);
                    }
                })
                .exceptionallyCompose(RadosErrors.ifMissing(CompletableFuture::allOf))
                .exceptionallyCompose(FutureFailures.on(StoreException.Damaged.class, () -> {
                    unreadable.add(object);
                    return CompletableFuture.allOf();
                }));
    }

    /** Returns the first intact shard that begins after a row, or null if there is none. */
    ShardState.@Nullable ShardRef after(Bytes row) {
        Map.Entry<Bytes, Bytes> next = intact.higherEntry(row);
        return next == null ? null : new ShardState.ShardRef(next.getKey(), next.getValue());
    }

    /** Returns the objects of the unfinished shards that begin in a damaged range, and so have lost their source. */
    List<Bytes> unfinishedIn(StoreRepair.DamagedRange range) {
        return unfinished.entrySet().stream()
                .filter(e -> range.contains(e.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
