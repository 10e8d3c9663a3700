/**
 * Backtraces: attributes of blobs that say to which bucket, key and version the data belongs, so that a lost bucket
 * index can be rebuilt. The term is that of CephFS, whose data objects name their file. This package treats versions as
 * opaque bytes, and must not import {@code io.spirula.rgw.storage}.
 *
 * <p>The bucket index is the authority, and no request reads a backtrace. Three rules keep a rebuild from reviving a
 * deleted version or an old ACL, wherever a gateway dies:
 *
 * <ol>
 *   <li>A backtrace records a version only after the index has committed it, or while its upload claims the key.
 *   <li>A backtrace gets a pending mark before the index changes, hides or removes its version.
 *   <li>The mark is removed only together with a record that the index has had at or after that change.
 * </ol>
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.backtrace;
