package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CacheMissException;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.kv.ColumnFamily;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Reads the keys and values of objects' omaps. */
final class OmapReader {
    private final StoreComponents parts;
    private final StoreLookups lookups;
    private final AsyncDiskReader diskReads;

    OmapReader(StoreComponents parts, StoreLookups lookups, AsyncDiskReader diskReads) {
        this.parts = parts;
        this.lookups = lookups;
        this.diskReads = diskReads;
    }

    void visit(CollectionId collection, ObjectId object, Bytes first, BiPredicate<Bytes, Bytes> visitor) {
        Onode onode = lookups.find(collection, object);
        if (onode == null || !onode.hasOmap) {
            return;
        }
        prepareOmap(object, onode);
        diskReads.visitOmap(OmapWriter.family(object), onode, first, visitor);
    }

    SortedMap<Bytes, Bytes> values(CollectionId collection, ObjectId object, Iterable<Bytes> keys, long maxBytes) {
        Onode onode = lookups.find(collection, object);
        if (onode == null || !onode.hasOmap) {
            return Collections.emptySortedMap();
        }
        prepareOmap(object, onode);
        TreeMap<Bytes, Bytes> values = new TreeMap<>();
        long[] bytes = {0};
        CacheMissException.readAll(keys, key -> {
            Bytes value = bytes[0] > maxBytes ? null : omapValue(OmapWriter.family(object), onode, key);
            if (value != null && values.put(key, value) == null) {
                bytes[0] += value.size();
            }
        });
        return values;
    }

    private @Nullable Bytes omapValue(ColumnFamily family, Onode onode, Bytes key) {
        Bytes inPage = parts.reads().lookups.find(onode.pages, key);
        if (inPage != null) {
            return inPage;
        }
        byte[] single = parts.reads().find(family, OmapWriter.key(onode, key));
        return single == null ? null : Bytes.wrap(single);
    }

    /**
     * Waits until all submitted changes of an object's omap have been applied to the database, so that the omap can be
     * read.
     *
     * @throws StoreException if the omap is marked as damaged
     */
    private void prepareOmap(ObjectId object, Onode onode) {
        if (onode.isOmapDamaged) {
            throw StoreException.damaged("the omap of " + object + " has lost pairs to damage");
        }
        parts.settleOmap(onode.number);
    }
}
