/**
 * The gateway's buckets, objects, versions, multipart uploads and users, as records in the tables of a storage driver.
 * Knows nothing of HTTP and of authorization.
 *
 * <p>All changes of one object key are atomic: the key is the row of the bucket's table. Data is written to blobs first
 * and becomes part of an object with the change of its row, which passes through the commit steps. No blob is ever
 * lost: until then a reservation covers it, and after its object was replaced or deleted, the row lists it as garbage.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.storage;
