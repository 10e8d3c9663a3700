package io.spirula.osd.layout;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.PgShard;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The redundancy scheme of a PG: replication or an erasure code. Peering, recovery and scrub use this interface instead
 * of assuming that each OSD has the whole object. Ceph: IsPGRecoverablePredicate, be_get_ondisk_size.
 */
public interface RedundancyScheme {
    /** The scheme of replicated pools: every OSD of the PG stores the whole object. */
    RedundancyScheme REPLICATED = new RedundancyScheme() {
        @Override
        public boolean isRecoverable(Collection<PgShard> having) {
            return !having.isEmpty();
        }

        @Override
        public long storedBytes(PgShard member, long objectBytes) {
            return objectBytes;
        }

        @Override
        public boolean isReplicated() {
            return true;
        }
    };

    /** Returns whether an object can be read and recovered from the given replicas or shards. */
    boolean isRecoverable(Collection<PgShard> having);

    /** Returns how many bytes a replica or shard stores of an object of {@code objectBytes} bytes. */
    long storedBytes(PgShard member, long objectBytes);

    /** Returns whether all OSDs of the PG store identical replicas, so that their digests can be compared. */
    boolean isReplicated();

    /**
     * Returns a calculator for the extra digests of a shard that {@link #shardsAreConsistent} needs in a deep scrub, or
     * null if it needs none.
     */
    default @Nullable ParityContributionDigests codingShares(PgShard member) {
        return null;
    }

    /**
     * Returns whether the coding shards of an object match its data shards. Always true for replicas, whose digests are
     * compared directly.
     *
     * @param digests the CRC32C from seed -1 of each shard's data
     * @param shares the results of {@link #codingShares}
     */
    default boolean shardsAreConsistent(Map<PgShard, Integer> digests, Map<PgShard, Bytes> shares, long objectBytes) {
        return true;
    }

    /**
     * Returns the size in bytes of a scrub's reads: {@code bytes}, rounded to whole stripe units in an erasure-coded
     * pool.
     */
    default long stride(long bytes) {
        return bytes;
    }
}
