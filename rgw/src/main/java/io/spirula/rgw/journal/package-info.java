/**
 * The journal of a bucket index: a second copy of its entries in the data pool, from which a lost shard is rebuilt. It
 * is a log-structured merge tree. This package treats values as opaque bytes, and must not import
 * {@code io.spirula.rgw.storage}.
 *
 * <p>The head, a blob with a fixed name, lists the segments from the oldest to the newest. A segment is a sorted batch
 * of entries in the head itself, or a sorted run in a blob of its own. An append is one compare-and-set of the head.
 * Compactions merge neighbouring segments, and a merge of all of them is the checkpoint.
 *
 * <p>Any number of gateways may work on a journal, and may pause or die at any step:
 *
 * <ol>
 *   <li>A writer reads the head before it reads the index, and leaves out the keys that others have appended since. So
 *       a newer segment never has an older state.
 *   <li>The head lists a run before its first piece is written, and until its last one is removed.
 *   <li>A run becomes a segment only while the head still lists it as being written, and still has all that it
 *       replaces.
 * </ol>
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.journal;
