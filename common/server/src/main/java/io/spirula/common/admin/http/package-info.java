/**
 * The HTTP server for the pages of a daemon, such as its metrics, its calls to the daemon's reactor, and the
 * certificates of servers.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.common.admin.http;
