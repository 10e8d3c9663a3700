/**
 * Connects the gateway to the HTTP server and clients of {@code common.http}: S3's requests and errors, certificates,
 * calls to other zones, and the endpoints of topics.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.http;
