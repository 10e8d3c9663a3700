/**
 * A storage driver for one directory on one machine. RocksDB holds the tables, and each piece of a blob is a file. The
 * disk is used on threads of this package only. Only repairs and backups know what the entries mean.
 *
 * <pre>
 * db/                       RocksDB, with second checksums (*.sums) and copies of the SST indexes (*.tail)
 * db.damaged/               the database that the last rebuild has replaced
 * db.backup/                a checkpoint of the database, while a backup runs
 * backup-targets            the directories that have had a backup
 * damage.log                the corrections and losses
 * lock                      locked by the process that uses the store
 * synced                    the number of changes in RocksDB's log at its last sync
 * new/                      files that are being written, or kept for a backup; emptied when the store is opened
 * blobs/CLASS/xx/ID.PIECE   the pieces of blobs, by storage class and a hash of the id
 * blobs.lost/ID.PIECE       the pieces of objects that a rebuild has lost
 * </pre>
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.store.file;
