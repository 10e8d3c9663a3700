/**
 * The HTTP server for a daemon's metrics, the dashboard and the management API, with TLS certificates and blocking
 * calls from request threads to the daemon's reactor.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.common.admin.http;
