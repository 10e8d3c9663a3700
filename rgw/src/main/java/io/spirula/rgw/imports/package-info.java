/** Imports from other servers: buckets from any S3 server, and users and policies from MinIO. */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.imports;
