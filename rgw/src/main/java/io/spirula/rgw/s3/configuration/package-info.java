/** The requester-pays setting of buckets, and stubs for unsupported bucket configurations. */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.s3.configuration;
