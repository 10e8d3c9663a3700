/**
 * Overflow segments, which hold the older versions of a key that has too many for its shard.
 *
 * <p>A segment is an immutable RADOS object with one range of a row's noncurrent versions. The ranges of a row do not
 * overlap. The row refers to its segments with ordinary entries, so splits and merges move these references like all
 * others. An entry in the shard overrides the segment's, and a tombstone hides it. So each commit is still one write of
 * the shard, and one read of the shard determines all of a row.
 *
 * <p>A row with segments has a generation, which changes with its references. A read or a commit that takes several
 * operations compares it. The row also lists each segment that is about to be created or removed, so that the next
 * compaction or the table's removal finds it after a crash.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.store.rados.overflow;
