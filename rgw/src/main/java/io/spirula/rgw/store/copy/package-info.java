/**
 * Keeps an encrypted copy of the root table, with its users, buckets and settings, in a data pool. The storage driver
 * on RADOS uses this package, which must not import it.
 *
 * <p>The changes of each row are numbered, and take three steps. The commit stores the change in its row, too
 * ({@code JournaledTable}). Before it is acknowledged, and before the row changes again, it enters a journal in the
 * control pool ({@code CopyJournal}). From there it moves to the log in the data pool ({@code JournalDrain}), which
 * follows a snapshot of the table ({@code SnapshotBuilder}). Any gateway can repeat the second and the third step.
 *
 * <p>So the snapshot, the log and the journal together have every acknowledged change, even while the data pool is
 * full, and the numbers prove it ({@code CopyRecovery}).
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.store.copy;
