package io.spirula.osd.scrub;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.scrub.InconsistentObject;
import io.spirula.common.pg.scrub.InconsistentSnapSet;
import io.spirula.common.pg.scrub.ScrubResultPage;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The inconsistent objects that a scrub found, stored in the omap of the pgmeta object, for clients that list them page
 * by page. They are valid for the interval in which they were found. Ceph: Scrub::Store.
 */
public final class ScrubResultStore {
    private static final Bytes OBJECTS = Bytes.of("scrub_obj_");
    private static final Bytes SNAP_SETS = Bytes.of("scrub_ss_");
    private static final Bytes LAST = Bytes.of("scrub_ss`"); // the character after the underscore

    private static final int MAX_PAGE_SIZE = 1000;

    private final ObjectStore store;
    private final CollectionId collection;
    private final ObjectId object;
    private boolean known;

    /**
     * Creates the store for a PG's scrub results.
     *
     * @param object the pgmeta object, whose omap holds them
     */
    public ScrubResultStore(ObjectStore store, CollectionId collection, ObjectId object) {
        this.store = store;
        this.collection = collection;
        this.object = object;
    }

    /** Deletes the results of an earlier scrub, because a new one begins. */
    public void begin(Transaction transaction) {
        known = true;
        clear(transaction);
    }

    /** Deletes the stored scrub results, because the PG's interval has ended. */
    public void forget(Transaction transaction) {
        if (known) {
            known = false;
            clear(transaction);
        }
    }

    private void clear(Transaction transaction) {
        transaction.add(collection, new ObjectChange.OmapRemoveRange(object, OBJECTS, LAST));
    }

    public void add(ScrubFindings found, Transaction transaction) {
        SortedMap<Bytes, Bytes> pairs = new TreeMap<>();
        for (InconsistentObject one : found.inconsistent) {
            pairs.put(key(OBJECTS, one.object()), InconsistentObject.CODEC.toBytes(one));
        }
        for (InconsistentSnapSet one : found.snapSets) {
            pairs.put(key(SNAP_SETS, one.object()), InconsistentSnapSet.CODEC.toBytes(one));
        }
        if (!pairs.isEmpty()) {
            transaction.add(collection, new ObjectChange.OmapSet(object, pairs));
        }
    }

    private static Bytes key(Bytes first, ObjectId id) {
        Encoder key = new Encoder(64).raw(position(first, id.namespace(), id.name(), id.snap()));
        return escaped(key, id.key()).toBytes();
    }

    /**
     * Returns the start of the omap key under which an object's scrub result is stored; the caller appends the locator
     * key. As in Ceph, these keys sort by the text of the snap id, then by name. Source: hobject_t::to_str.
     */
    private static Bytes position(Bytes first, Bytes namespace, Bytes name, long snap) {
        String id = snap == ObjectId.HEAD ? "head" : Long.toHexString(snap);
        Encoder key = new Encoder(64).raw(first).raw(Bytes.of(id + "."));
        return escaped(escaped(key, name), namespace).toBytes();
    }

    private static Encoder escaped(Encoder key, Bytes text) {
        for (int i = 0; i < text.size(); i++) {
            switch (text.get(i)) {
                case '%' -> key.raw(Bytes.of("%p"));
                case '.' -> key.raw(Bytes.of("%e"));
                case '_' -> key.raw(Bytes.of("%u"));
                default -> key.u8(text.get(i));
            }
        }
        return key.u8('.');
    }

    /** Returns whether there has been a scrub in this interval. */
    public boolean isKnown() {
        return known;
    }

    /** Returns one page of the inconsistent objects or snap sets that the last scrub found. */
    public ScrubResultPage list(ScrubResultPage.Request request, int interval) {
        Bytes first = request.snapSets() ? SNAP_SETS : OBJECTS;
        Bytes after = first;
        if (!request.afterName().isEmpty()) {
            Bytes position = position(first, request.afterNamespace(), request.afterName(), request.afterSnap());
            after = new Encoder(64).raw(position).u8(0xff).toBytes();
        }
        int most = (int) Math.max(0, Math.min(request.most(), MAX_PAGE_SIZE));
        List<Bytes> found = new ArrayList<>();
        store.omap(collection, object, after, most).forEach((key, value) -> {
            if (key.startsWith(first)) {
                found.add(value);
            }
        });
        return new ScrubResultPage(interval, found);
    }
}
