/**
 * The HTTP/1.1 server of all ports: S3, the consoles, the management API and the metrics.
 * {@link io.spirula.common.http.HttpServer} listens, {@code HttpConnection} serves one connection, and an
 * {@link io.spirula.common.http.HttpService} answers the requests.
 */
@NullMarked
package io.spirula.common.http;

import org.jspecify.annotations.NullMarked;
