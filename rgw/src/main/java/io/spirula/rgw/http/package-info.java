/**
 * The HTTP/1.1 front end, on Netty. Turns what arrives into {@code Request} values, and sends {@code Response} values.
 * Bodies stream in both directions: a connection reads only when its request's handler asks for more. The package also
 * has the gateway's HTTP clients, for other zones and for the endpoints of topics.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.http;
