package io.spirula.simulator.buckets;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.store.AttributeChange;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table.Page;
import io.spirula.rgw.store.TableRevision;
import io.spirula.rgw.store.rados.BlobPool;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardOmapStore.PageRequest;
import io.spirula.rgw.store.rados.omap.ShardOmapStore.ReadResult;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The objects of the gateways' pools: the shards of tables, and the pieces of blobs. */
final class MemoryPools {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryPools.class);
    private static final int LISTED_BLOBS = 16;

    /** Carries one atomic operation to the pools, and its result back. */
    interface Link {
        <T> CompletableFuture<T> call(Supplier<T> operation);
    }

    /** @param version a number that each write raises */
    record Shard(NavigableMap<Bytes, Bytes> omap, long version) {
        Bytes get(Bytes key) {
            return omap.getOrDefault(key, Bytes.EMPTY);
        }

        ShardState state() {
            return ShardState.decode(get(OmapKeys.STATE));
        }
    }

    record Piece(Bytes data, Map<String, Bytes> attributes) {}

    final NavigableMap<Bytes, Shard> shards = new TreeMap<>();

    /** The pieces by their {@linkplain #pieceName names}. */
    final NavigableMap<String, Piece> pieces = new TreeMap<>();

    private long writes;

    static String pieceName(String id, long index) {
        return id + "." + index;
    }

    void put(Bytes object, NavigableMap<Bytes, Bytes> omap) {
        shards.put(object, new Shard(omap, ++writes));
    }

    /** Returns the names of the shards of a table, without its overflow segments. */
    List<Bytes> shardsOf(String table) {
        return shards.keySet().stream()
                .filter(name -> (name.utf8() + "/").startsWith("table." + table + "/"))
                .toList();
    }

    private static List<String> names(Collection<Bytes> keys) {
        return keys.stream()
                .map(key -> key.utf8().replaceAll("\\P{Graph}+", "|"))
                .toList();
    }

    private Shard shard(Bytes object) {
        Shard shard = shards.get(object);
        if (shard == null) {
            throw new StoreException.TableOrBlobNotFound("there is no object " + object.utf8());
        }
        return shard;
    }

    private static boolean holds(Map<String, Bytes> expected, Piece piece) {
        return expected.entrySet().stream()
                .allMatch(e -> e.getValue().equals(piece.attributes.getOrDefault(e.getKey(), Bytes.EMPTY)));
    }

    /** One gateway's access to the shards. */
    record Shards(MemoryPools pools, Link link) implements ShardOmapStore {
        @Override
        public CompletableFuture<ReadResult> read(Bytes object, Collection<Bytes> keys) {
            return link.call(() -> {
                Shard shard = pools.shard(object);
                Map<Bytes, Bytes> found = new HashMap<>();
                keys.forEach(key -> found.computeIfAbsent(key, shard.omap::get));
                return new ReadResult(shard.state(), found);
            });
        }

        @Override
        public CompletableFuture<List<Page>> list(Bytes object, List<PageRequest> requests) {
            return link.call(
                    () -> requests.stream().map(wanted -> page(object, wanted)).toList());
        }

        private Page page(Bytes object, PageRequest wanted) {
            Shard shard = pools.shard(object);
            boolean isBefore = wanted.after().compareTo(wanted.prefix()) < 0;
            List<Map.Entry<Bytes, Bytes>> pairs = new ArrayList<>();
            boolean more = false;
            for (var pair : shard.omap
                    .tailMap(isBefore ? wanted.prefix() : wanted.after(), isBefore)
                    .entrySet()) {
                boolean isWanted = pair.getKey().startsWith(wanted.prefix());
                if (!isWanted || pairs.size() == wanted.max()) {
                    more = isWanted;
                    break;
                }
                pairs.add(Map.entry(pair.getKey(), pair.getValue()));
            }
            TableRevision revision = () -> link.call(() -> shard.equals(pools.shards.get(object)));
            return new Page(shard.state(), pairs, more, revision, shard.version);
        }

        @Override
        public CompletableFuture<Boolean> create(Bytes object, Map<Bytes, Bytes> omap) {
            return link.call(
                    () -> pools.shards.putIfAbsent(object, new Shard(new TreeMap<>(omap), ++pools.writes)) == null);
        }

        @Override
        public CompletableFuture<Boolean> write(Bytes object, ShardWrite write) {
            return link.call(() -> {
                Shard shard = pools.shard(object);
                if (write.expectedVersion() != 0 && write.expectedVersion() != shard.version
                        || !write.expected().entrySet().stream()
                                .allMatch(e -> e.getValue().equals(shard.get(e.getKey())))) {
                    return false;
                }
                if (LOG.isDebugEnabled()) {
                    LOG.debug(
                            "{} changes {}: removes {}, sets {}",
                            link,
                            object.utf8(),
                            MemoryPools.names(write.removed()),
                            write.batches().stream()
                                    .map(batch -> MemoryPools.names(batch.keySet()))
                                    .toList());
                }
                write.removed().forEach(shard.omap::remove);
                write.removedRanges()
                        .forEach(range ->
                                shard.omap.subMap(range.from(), range.to()).clear());
                write.batches().forEach(shard.omap::putAll);
                pools.put(object, shard.omap);
                return true;
            });
        }

        @Override
        public CompletableFuture<Boolean> remove(Bytes object, ShardState state) {
            return link.call(() -> pools.shard(object).state().equals(state) && pools.shards.remove(object) != null);
        }

        @Override
        public CompletableFuture<Void> discard(Bytes object) {
            return link.call(() -> pools.shards.remove(object) != null).thenAccept(_ -> {});
        }

        @Override
        public CompletableFuture<List<Bytes>> names(Predicate<String> wanted) {
            return link.call(() -> pools.shards.keySet().stream()
                    .filter(name -> wanted.test(name.utf8()))
                    .toList());
        }

        @Override
        public CompletableFuture<Boolean> isEmpty(Bytes object) {
            return link.call(() -> pools.shard(object).omap.isEmpty());
        }
    }

    /** One gateway's access to the blobs. */
    record Blobs(NavigableMap<String, Piece> pieces, Link link) implements BlobPool {
        /** Writes or removes a piece, and returns true. */
        private boolean set(String id, long index, @Nullable Piece piece) {
            LOG.debug("{} sets {} to {}", link, pieceName(id, index), piece == null ? null : piece.attributes.keySet());
            pieces.compute(pieceName(id, index), (_, _) -> piece);

            return true;
        }

        @Override
        public CompletableFuture<Void> write(String id, long index, Bytes data) {
            return write(id, index, data, Map.of());
        }

        @Override
        public CompletableFuture<Void> write(String id, long index, Bytes data, Map<String, Bytes> attributes) {
            Piece piece = new Piece(data, new TreeMap<>(attributes));
            return link.call(() -> set(id, index, piece)).thenAccept(_ -> {});
        }

        @Override
        public CompletableFuture<Bytes> read(String id, long index, int offset, int length) {
            return link.call(() -> {
                Piece piece = pieces.get(pieceName(id, index));
                if (piece == null) {
                    throw new StoreException.TableOrBlobNotFound("there is no piece " + pieceName(id, index));
                }
                int from = Math.min(offset, piece.data.size());
                return piece.data.slice(from, Math.min(length, piece.data.size() - from));
            });
        }

        @Override
        public CompletableFuture<Void> remove(String id, long first, long end) {
            return AsyncLoop.each(
                    LongStream.range(first, end).boxed().toList(), 16, index -> link.call(() -> set(id, index, null)));
        }

        @Override
        public CompletableFuture<Map<String, Bytes>> attributes(String id, long index) {
            // Reading the unused ids of reservations would take most of a run's events and faults.
            if (id.startsWith("000000", id.length() - 8)
                    && !id.startsWith("0", id.length() - 2)
                    && !pieces.containsKey(pieceName(id, index))) {
                return CompletableFuture.completedFuture(Map.of());
            }
            return link.call(() -> Optional.ofNullable(pieces.get(pieceName(id, index)))
                    .map(Piece::attributes)
                    .orElse(Map.of()));
        }

        @Override
        public CompletableFuture<Boolean> change(String id, @Nullable Bytes data, AttributeChange change) {
            return link.call(() -> {
                Piece old = pieces.get(pieceName(id, 0));
                if (old == null || !holds(change.expected(), old)) {
                    return false;
                }
                Map<String, Bytes> attributes = new TreeMap<>(old.attributes);
                change.removed().forEach(attributes::remove);
                attributes.putAll(change.values());
                return set(id, 0, new Piece(data == null ? old.data : data, attributes));
            });
        }

        @Override
        public CompletableFuture<Boolean> create(String id, Bytes data, Map<String, Bytes> attributes) {
            return link.call(() ->
                    !pieces.containsKey(pieceName(id, 0)) && set(id, 0, new Piece(data, new TreeMap<>(attributes))));
        }

        @Override
        public CompletableFuture<Boolean> removeFirst(String id, Map<String, Bytes> expected) {
            return link.call(() -> {
                Piece old = pieces.get(pieceName(id, 0));
                return old == null || holds(expected, old) && set(id, 0, null);
            });
        }

        @Override
        public CompletableFuture<StoreRepair.BlobPage> list(String prefix, Bytes cursor) {
            return link.call(() -> {
                List<String> names = pieces.tailMap(cursor.utf8(), false).keySet().stream()
                        .filter(name -> name.startsWith(prefix) && name.endsWith(".0"))
                        .limit(LISTED_BLOBS)
                        .toList();
                return new StoreRepair.BlobPage(
                        names.stream()
                                .map(name -> name.substring(0, name.length() - 2))
                                .toList(),
                        names.size(),
                        names.size() < LISTED_BLOBS ? null : Bytes.of(names.getLast()));
            });
        }
    }
}
