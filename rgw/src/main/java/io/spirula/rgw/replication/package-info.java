/**
 * The replication of buckets to other S3 servers, as it is stored: the targets that an administrator has named, the
 * rules of buckets, the marks in the sync log, and the records of the copies. Knows nothing of the network. The package
 * {@code send} does the work, and docs/internals/replication.md explains it.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.replication;
