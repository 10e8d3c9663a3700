/** Helpers for Spirula's own users of the client. They are not part of the public API. */
@org.jspecify.annotations.NullMarked
package io.spirula.librados.internal;
