/** The replication configurations of buckets. */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.s3.replication;
