package io.spirula.osd.pglog;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The object of a placement group whose omap holds the PG's log, missing set and info, together with the changes that
 * the next transaction will carry. Ceph: the pgmeta object.
 */
public final class PgMetaObject {
    private final CollectionId collection;
    private final ObjectId object;
    private final int shard;
    private final TreeMap<Bytes, Bytes> sets = new TreeMap<>();
    private final List<ObjectChange.LogAppend> pages = new ArrayList<>(1);
    private final List<Bytes> removals = new ArrayList<>();
    private final List<ObjectChange> removedRanges = new ArrayList<>(0);

    public PgMetaObject(ShardPgId pg) {
        collection = CollectionId.of(pg);
        object = objectOf(pg);
        shard = pg.shard();
    }

    public static ObjectId objectOf(ShardPgId pg) {
        return ObjectId.head(
                pg.pg().pool(), Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY, pg.pg().seed());
    }

    public CollectionId collection() {
        return collection;
    }

    public ObjectId object() {
        return object;
    }

    int shard() {
        return shard;
    }

    public void put(Bytes key, Bytes value) {
        sets.put(key, value);
    }

    /** Adds a page of the log; see {@link ObjectChange.LogAppend}. */
    void append(Bytes key, Bytes page) {
        pages.add(new ObjectChange.LogAppend(object, key, page));
    }

    public void remove(Bytes key) {
        sets.remove(key);
        removals.add(key);
    }

    /** Removes the keys from {@code first} (inclusive) to {@code last} (exclusive). */
    void removeRange(Bytes first, Bytes last) {
        sets.subMap(first, last).clear();
        pages.removeIf(page -> page.key().compareTo(first) >= 0 && page.key().compareTo(last) < 0);
        removedRanges.add(new ObjectChange.OmapRemoveRange(object, first, last));
    }

    /** Moves the pending omap changes of the pgmeta object into {@code transaction}. */
    public void writeTo(Transaction transaction) {
        if (!removedRanges.isEmpty()) {
            transaction.addAll(collection, removedRanges);
            removedRanges.clear();
        }
        if (!removals.isEmpty()) {
            transaction.add(collection, new ObjectChange.OmapRemove(object, List.copyOf(removals)));
            removals.clear();
        }
        if (!pages.isEmpty()) {
            transaction.addAll(collection, pages);
            pages.clear();
        }
        if (!sets.isEmpty()) {
            transaction.add(collection, new ObjectChange.OmapSet(object, sets));
            sets.clear();
        }
    }
}
