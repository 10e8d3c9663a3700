/**
 * Finds damaged bucket indexes, and rebuilds them from their journals ({@link io.spirula.rgw.journal}) and from the
 * backtraces of the blobs ({@link io.spirula.rgw.backtrace}). Knows nothing of HTTP and of the command line.
 *
 * <p>A rebuild restores what the journal has, and the uploads and copies of the last moments before the loss. All other
 * data becomes a {@link io.spirula.rgw.storage.DoubtfulObject}, which clients cannot see and garbage collection keeps,
 * until an administrator restores or deletes it.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.repair;
