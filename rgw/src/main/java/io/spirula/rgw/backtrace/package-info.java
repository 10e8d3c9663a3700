/**
 * Backtraces: attributes of blobs that say to which bucket and key the data belongs. The term is that of CephFS, whose
 * data objects name their file. They are written with the data, and only repairs and garbage collection read them. This
 * package must not import {@code io.spirula.rgw.storage}.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.backtrace;
