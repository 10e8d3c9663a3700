package io.spirula.osd.store.extent;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.extent.Catalog.Ref;
import io.spirula.osd.store.kv.CheckedValues;
import io.spirula.osd.store.kv.Family;
import io.spirula.osd.store.kv.KeyValueDatabase;
import io.spirula.osd.store.kv.ReactorReads;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;

/** Walks over all objects in the database of a store that is not open, with their extents. */
public record StoredObjects(KeyValueDatabase db) {
    /**
     * An object whose onode could be decoded, with its extents.
     *
     * @param extents the extents of all shards that are not damaged
     * @param damage a line for each damaged shard
     */
    record Stored(Ref ref, Onode onode, List<BlockExtent> extents, List<String> damage) {}

    /**
     * Passes each object with a readable onode to {@code visitor}.
     *
     * @param unreadable gets a line for each onode that cannot be read
     */
    void forEach(Consumer<Stored> visitor, Consumer<String> unreadable) {
        new ReactorReads(db).eachRecord(ObjectKeys.FIRST, ObjectKeys.END, (key, value) -> {
            Ref ref;
            Onode onode;
            try {
                ref = Ref.of(key);
                onode = Catalog.decode(CheckedValues.checked(value, ref.object()), ref.object());
            } catch (MalformedInput | StoreException e) {
                unreadable.accept("an object's record cannot be read: " + e.getMessage());
                return true;
            }
            visitor.accept(withExtents(ref, onode));
            return true;
        });
    }

    /**
     * Collects the key prefixes that {@code which} selects from all readable onodes, and passes them to {@code action}
     * in {@linkplain SortedNumbers#inParts sorted, memory-bounded ranges}.
     */
    public void numbers(Function<Onode, LongStream> which, long memoryBytes, Consumer<SortedNumbers> action) {
        SortedNumbers.inParts(
                sink -> new ReactorReads(db).eachRecord(ObjectKeys.FIRST, ObjectKeys.END, (_, value) -> {
                    Onode onode = Onode.unlessDamaged(value);
                    if (onode != null) {
                        which.apply(onode).forEach(sink);
                    }
                    return true;
                }),
                memoryBytes,
                action);
    }

    private Stored withExtents(Ref ref, Onode onode) {
        Stored stored = new Stored(ref, onode, new ArrayList<>(onode.inline.extents()), new ArrayList<>(0));
        for (int index : onode.hasShardKeys() ? onode.shardsWithin(0, Integer.MAX_VALUE) : List.<Integer>of()) {
            ExtentShard.Key key = new ExtentShard.Key(onode.number, index);
            try {
                stored.extents.addAll(ExtentShard.decode(db.find(Family.EXTENTS, key.toArray()), key)
                        .extents());
            } catch (StoreException e) {
                e.requireDamage();
                stored.damage.add(String.valueOf(e.getMessage()));
            }
        }
        return stored;
    }
}
