/**
 * Blocking HTTP handlers for a daemon's metrics, the consoles and the management API, with TLS certificates and calls
 * from request threads to the daemon's reactor.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.common.admin.http;
