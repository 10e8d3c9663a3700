/** The gateway's key ring: versioned keys for session tokens, for SSE-S3 and for stored secrets. */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.keyring;
