/**
 * Finds out who sent a request: signatures of version 4 and 2 in headers, presigned URLs and forms, and the bodies that
 * are signed or chunked with them. Nothing here does I/O; secret keys come from a
 * {@link io.spirula.rgw.auth.SecretKeyLookup}.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.auth;
