package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.osd.store.ObjectChange;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The object attribute that records which shard of an erasure-coded object an OSD stores. Checksums cannot detect that
 * the bytes belong to another shard, and decoding them would yield wrong data. The primary sends the attribute with the
 * shard, and each OSD compares it with its own position. An object whose data was never written may lack the attribute.
 */
public final class ShardPositionAttribute {
    static final Bytes ATTRIBUTE = Bytes.of("shard");

    private ShardPositionAttribute() {}

    /** Returns a copy of an object's attributes with the shard position attribute added. */
    public static SortedMap<Bytes, Bytes> with(SortedMap<Bytes, Bytes> attributes, int position) {
        SortedMap<Bytes, Bytes> all = new TreeMap<>(attributes);
        all.put(ATTRIBUTE, new Encoder(1).u8(position).toBytes());
        return all;
    }

    /**
     * Returns a copy of an object's attributes without the shard position, the only one that differs between shards.
     */
    public static SortedMap<Bytes, Bytes> without(SortedMap<Bytes, Bytes> attributes) {
        SortedMap<Bytes, Bytes> all = new TreeMap<>(attributes);
        all.remove(ATTRIBUTE);
        return all;
    }

    /**
     * Adds the shard position attribute to a change that sets the object info, and returns other changes as they are.
     *
     * <p>Call this only for writes of object data. Before such a write, each OSD verifies the position of the shard
     * that it stores. Other writes lack that check, and could label a misplaced shard as correct.
     */
    static ObjectChange stamp(ObjectChange change, int position) {
        return change instanceof ObjectChange.SetAttributes set
                        && set.attributes().containsKey(ObjectInfo.ATTRIBUTE)
                ? new ObjectChange.SetAttributes(set.object(), with(set.attributes(), position))
                : change;
    }

    /**
     * Returns whether a shard's attributes record the given shard position. Also returns true if they record no
     * position.
     */
    public static boolean isRight(SortedMap<Bytes, Bytes> attributes, int position) {
        return isRight(attributes.get(ATTRIBUTE), position);
    }

    /**
     * Returns whether the shard position attribute is absent or equals {@code position}.
     *
     * @param attribute the value of {@link #ATTRIBUTE}, or null if the object does not have it
     */
    static boolean isRight(@Nullable Bytes attribute, int position) {
        return attribute == null || attribute.size() == 1 && attribute.get(0) == position;
    }
}
