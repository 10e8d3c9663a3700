/**
 * The HTTP clients: {@code RestrictedHttpClient} for servers that a tenant names, and {@code PooledHttpClient} for
 * servers that the operator names. Neither uses a proxy or follows a redirect.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.common.http.client;
