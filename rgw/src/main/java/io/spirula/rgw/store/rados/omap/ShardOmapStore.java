package io.spirula.rgw.store.rados.omap;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.TableRevision;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Accesses the omaps of the shard objects in one pool. Every call is atomic. Reads return a shard's state together with
 * its entries. Reads and writes fail with {@link StoreException.TableOrBlobNotFound} if the object does not exist.
 * Reads fail with {@link StoreException.Damaged} if the OSD cannot read the object, or its state is missing or garbled.
 */
public interface ShardOmapStore {
    /** The most entries that an OSD returns by default: osd_max_omap_entries_per_request. */
    int MAX_ENTRIES = 1024;

    /** The result of reading omap keys of a shard: its state, and the values of the keys that exist. */
    record ReadResult(ShardState state, Map<Bytes, Bytes> byKey) {
        public Bytes get(Bytes key) {
            return byKey.getOrDefault(key, Bytes.EMPTY);
        }
    }

    /**
     * One page of a shard's omap: the shard's state, key-value pairs in order, whether more follow, and the object's
     * revision.
     *
     * @param version a positive number that each write of the object raises
     */
    record Page(
            ShardState state,
            List<Map.Entry<Bytes, Bytes>> pairs,
            boolean more,
            TableRevision revision,
            long version) {}

    CompletableFuture<ReadResult> read(Bytes object, Collection<Bytes> keys);

    default CompletableFuture<ShardState> state(Bytes object) {
        return read(object, Set.of()).thenApply(ReadResult::state);
    }

    /** Reads the pairs after the key {@code after} that start with {@code prefix}, up to {@link #MAX_ENTRIES}. */
    default CompletableFuture<Page> list(Bytes object, Bytes after, Bytes prefix, int max) {
        return list(object, List.of(new PageRequest(after, prefix, max))).thenApply(List::getFirst);
    }

    /** Reads several pages in one operation. */
    CompletableFuture<List<Page>> list(Bytes object, List<PageRequest> requests);

    /** A request for up to {@code max} pairs after the key {@code after} that start with {@code prefix}. */
    record PageRequest(Bytes after, Bytes prefix, int max) {}

    /**
     * Passes all pairs that start with {@code prefix} to a visitor, page by page. Returns the state on the last page.
     */
    default CompletableFuture<ShardState> listAll(Bytes object, Bytes prefix, Consumer<Page> visitor) {
        return AsyncLoop.iterate(
                prefix,
                after -> list(object, after, prefix, MAX_ENTRIES).thenApply(page -> {
                    visitor.accept(page);
                    Bytes last = page.pairs().isEmpty()
                            ? after
                            : page.pairs().getLast().getKey();
                    return page.more() ? LoopStep.next(last) : LoopStep.last(page.state());
                }));
    }

    /** Creates an object with an omap. Returns false if it exists. */
    CompletableFuture<Boolean> create(Bytes object, Map<Bytes, Bytes> omap);

    /**
     * Applies a conditional write to a shard's omap. Returns false, and changes nothing, if an expected value differs.
     */
    CompletableFuture<Boolean> write(Bytes object, ShardWrite write);

    /** Removes a shard object if it is in the given state. Returns false if it is in another state. */
    CompletableFuture<Boolean> remove(Bytes object, ShardState state);

    /** Removes a shard object in any state. Succeeds if the object does not exist. */
    CompletableFuture<Void> discard(Bytes object);

    /** Lists the whole pool, and returns the names of the wanted objects. */
    CompletableFuture<List<Bytes>> names(Predicate<String> wanted);

    /** Reads all pairs of an object, to learn whether that is possible. Returns the state on the last page. */
    default CompletableFuture<ShardState> readAll(Bytes object) {
        return listAll(object, Bytes.EMPTY, page -> {});
    }

    /** Returns whether an object is known to have no omap keys at all, not even a state. */
    CompletableFuture<Boolean> isEmpty(Bytes object);
}
