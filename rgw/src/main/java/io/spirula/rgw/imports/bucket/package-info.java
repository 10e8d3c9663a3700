/**
 * Imports buckets from another S3 server. Threads read the source with blocking requests, and write through the
 * gateway's storage layer on its reactor. The bucket index is the only record of the progress, so an import can be
 * killed at any time. See docs/operate/from-minio.md.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.imports.bucket;
