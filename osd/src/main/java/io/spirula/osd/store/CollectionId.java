package io.spirula.osd.store;

import io.spirula.common.types.ShardPgId;
import org.jspecify.annotations.Nullable;

/** Identifies a collection of objects: that of one PG shard, or the meta collection, {@link #META}. Ceph: coll_t. */
public record CollectionId(@Nullable ShardPgId pg) implements Comparable<CollectionId> {
    /** The collection of the OSD's superblock and OSD maps. */
    public static final CollectionId META = new CollectionId(null);

    public static CollectionId of(ShardPgId pg) {
        return new CollectionId(pg);
    }

    @Override
    public int compareTo(CollectionId other) {
        return pg == null || other.pg == null ? Boolean.compare(pg != null, other.pg != null) : pg.compareTo(other.pg);
    }

    @Override
    public String toString() {
        return pg == null ? "meta" : pg + "_head";
    }
}
