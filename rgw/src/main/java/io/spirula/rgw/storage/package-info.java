/**
 * The gateway's buckets, objects, versions, multipart uploads and users, as records in the tables of a storage driver.
 * Knows nothing of HTTP and of authorization.
 *
 * <p>All changes of one object key are atomic: the key is the row of the bucket's table. Data is written to blobs first
 * and becomes part of an object with the change of its row. Until then, and after an object was replaced or deleted,
 * the row lists these blobs as garbage, so that none is ever lost.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.storage;
