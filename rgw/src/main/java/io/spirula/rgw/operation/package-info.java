/** The request context that every S3 operation receives, the authorization of requests, and shared helpers. */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.operation;
