package io.spirula.osd.store.extent;

import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CollectionHashRange;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.kv.ColumnFamily;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Lists a collection's objects, with the changes that the database does not have yet. */
final class CollectionLister {
    private final StoreComponents parts;
    private final StoreLookups lookups;
    private final ObjectKeyLister listings;
    private final Consumer<StoreException> failed;

    CollectionLister(
            StoreComponents parts, StoreLookups lookups, ObjectKeyLister listings, Consumer<StoreException> failed) {
        this.parts = parts;
        this.lookups = lookups;
        this.listings = listings;
        this.failed = failed;
    }

    List<ObjectId> list(CollectionId collection, ObjectId from, ObjectId to, int max) {
        CollectionHashRange range = lookups.rangeToList(collection);
        if (range == null) {
            return List.of();
        }
        List<ObjectId> all = new ArrayList<>();
        for (CollectionHashRange.ObjectIdSpan part : range.spans(from, to)) {
            if (all.size() < max) {
                all.addAll(list(range, part, max - all.size()));
            }
        }
        return all;
    }

    private List<ObjectId> list(CollectionHashRange range, CollectionHashRange.ObjectIdSpan part, int max) {
        int shard = range.shard();
        TreeSet<ObjectId> some = new TreeSet<>();
        long enough = (long) max + parts.pending().gone(shard, part.first(), part.end());
        byte[] first = ObjectKeyCodec.key(shard, part.first());
        byte[] end = ObjectKeyCodec.key(shard, part.end());
        try {
            listings.keys(range, ColumnFamily.OBJECTS, first, end, enough)
                    .forEach(key -> some.add(ObjectKeyCodec.object(key.toArray())));
        } catch (StoreException e) {
            failed.accept(e); // the store no longer knows which objects exist
            throw e;
        }
        parts.pending().amend(shard, part.first(), part.end(), parts.catalog().removed(), some);
        return some.stream().limit(max).toList();
    }

    List<ObjectId> withSnapshot(CollectionId collection, long snapshot, ObjectId from, int max) {
        CollectionHashRange range = lookups.rangeToList(collection);
        if (range == null) {
            return List.of();
        }
        parts.settleAll();
        return SnapToObjectIndex.find(listings, range, snapshot, from, max);
    }
}
