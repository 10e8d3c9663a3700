package io.spirula.osd.store;

import io.spirula.common.encoding.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An ordered list of changes that become durable together. A transaction must not be modified after it was submitted.
 * Ceph: ObjectStore::Transaction.
 */
public final class Transaction {
    /** One step of a transaction. */
    public sealed interface Op {}

    /** A change of an object, which must be in the collection's range. */
    public record Change(CollectionId collection, ObjectChange change) implements Op {}

    /** A change of the set of collections or of their ranges. */
    public sealed interface CollectionOp extends Op {
        CollectionId collection();
    }

    /**
     * Creates an empty collection. Its range must not overlap that of another collection.
     *
     * @param bits the number of low bits of an object's hash that must equal the placement group's seed for the object
     *     to belong to the collection
     */
    public record CreateCollection(CollectionId collection, int bits) implements CollectionOp {
        /** Creates a collection of all objects of its pool. */
        public CreateCollection(CollectionId collection) {
            this(collection, 0);
        }
    }

    /** Removes a collection with all its objects. */
    public record RemoveCollection(CollectionId collection) implements CollectionOp {}

    /**
     * Creates {@code child}, which gets the collection's objects whose hash has the next bit set. Rewrites no object.
     */
    public record SplitCollection(CollectionId collection, CollectionId child) implements CollectionOp {}

    /**
     * Sets a collection's number of bits, and merges the {@code merged} collections into it, which then no longer
     * exist. Rewrites no object. If the number of bits grows, objects that no longer belong to the collection are
     * removed.
     */
    public record ResizeCollection(CollectionId collection, int bits, List<CollectionId> merged)
            implements CollectionOp {}

    private final List<Op> ops = new ArrayList<>();
    private ObjectStore.StagedWrites staged = ObjectStore.StagedWrites.NONE;
    private @Nullable CollectionId follows;
    private Bytes writeRecord = Bytes.EMPTY;

    public Transaction add(Op op) {
        ops.add(op);
        return this;
    }

    public Transaction add(CollectionId collection, ObjectChange change) {
        ops.add(new Change(collection, change));
        return this;
    }

    public Transaction addAll(Collection<? extends Op> more) {
        ops.addAll(more);
        return this;
    }

    public Transaction addAll(CollectionId collection, List<? extends ObjectChange> changes) {
        for (ObjectChange change : changes) {
            ops.add(new Change(collection, change));
        }
        return this;
    }

    /** Uses staged data, which {@link ObjectStore#stage} has written to the disk, for the transaction's writes. */
    public Transaction use(ObjectStore.StagedWrites data) {
        staged = data;
        return this;
    }

    /**
     * Tells the store to journal the primary's record of a write as it is. Attributes, omap pairs and log pages that
     * are slices of the record are not journaled again; the store adds only where they belong.
     */
    public Transaction journal(Bytes record) {
        writeRecord = record;
        return this;
    }

    /** Returns the record that {@link #journal} has set; empty for a transaction that is no write of a PG. */
    public Bytes writeRecord() {
        return writeRecord;
    }

    /** Orders this transaction after all earlier ones of the collection, even if it changes nothing there. */
    public Transaction follow(CollectionId collection) {
        follows = collection;
        return this;
    }

    /** Returns whether the transaction changes the set of collections or their ranges. */
    public boolean changesCollections() {
        for (Op op : ops) {
            if (op instanceof CollectionOp) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of data bytes that the transaction writes. */
    public long dataBytes() {
        long bytes = 0;
        for (Op op : ops) {
            if (op instanceof Change(CollectionId collection, ObjectChange.Write write)) {
                bytes += write.data().size();
            }
        }
        return bytes;
    }

    /** Returns the collections whose earlier transactions become durable before this one. */
    public Set<CollectionId> collections() {
        Set<CollectionId> all = new HashSet<>(2);
        if (follows != null) {
            all.add(follows);
        }
        for (Op op : ops) {
            switch (op) {
                case Change o -> all.add(o.collection());
                case SplitCollection o -> all.addAll(List.of(o.collection(), o.child()));
                case ResizeCollection o -> {
                    all.add(o.collection());
                    all.addAll(o.merged());
                }
                case CollectionOp o -> all.add(o.collection());
            }
        }
        return all;
    }

    public ObjectStore.StagedWrites staged() {
        return staged;
    }

    public List<Op> ops() {
        return Collections.unmodifiableList(ops);
    }

    public boolean isEmpty() {
        return ops.isEmpty();
    }
}
