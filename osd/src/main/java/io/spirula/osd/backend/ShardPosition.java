package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.osd.store.ObjectChange;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The attribute that tells which shard of an erasure-coded object a member has. Checksums do not tell that a store's
 * bytes are those of another shard, and decoding them would result in wrong data. The primary sends the attribute
 * together with the shard, and each member compares it with its own position. An object whose data was never written
 * may lack the attribute.
 */
public final class ShardPosition {
    static final Bytes ATTRIBUTE = Bytes.of("shard");

    private ShardPosition() {}

    /** Returns an object's attributes as the member at a position stores them. */
    public static SortedMap<Bytes, Bytes> with(SortedMap<Bytes, Bytes> attributes, int position) {
        SortedMap<Bytes, Bytes> all = new TreeMap<>(attributes);
        all.put(ATTRIBUTE, new Encoder(1).u8(position).toBytes());
        return all;
    }

    /** Returns an object's attributes without the one that differs between the members. */
    public static SortedMap<Bytes, Bytes> without(SortedMap<Bytes, Bytes> attributes) {
        SortedMap<Bytes, Bytes> all = new TreeMap<>(attributes);
        all.remove(ATTRIBUTE);
        return all;
    }

    /**
     * Adds the position to a change that stores an object's info, which every write does. Writes to the data only may
     * do that: before them, each member has made sure that the old data has the right position.
     */
    static ObjectChange stamp(ObjectChange change, int position) {
        return change instanceof ObjectChange.SetAttributes set
                        && set.attributes().containsKey(ObjectInfo.ATTRIBUTE)
                ? new ObjectChange.SetAttributes(set.object(), with(set.attributes(), position))
                : change;
    }

    /** Returns whether a shard with these attributes may be the one at a position. */
    public static boolean isRight(SortedMap<Bytes, Bytes> attributes, int position) {
        return isRight(attributes.get(ATTRIBUTE), position);
    }

    /** @param attribute the value of {@link #ATTRIBUTE}, or null if the object does not have it */
    static boolean isRight(@Nullable Bytes attribute, int position) {
        return attribute == null || attribute.size() == 1 && attribute.get(0) == position;
    }
}
