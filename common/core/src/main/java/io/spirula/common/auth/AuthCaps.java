package io.spirula.common.auth;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;

/** Converts between a capability string, such as {@code allow *}, and its encoding in a cephx ticket. */
public final class AuthCaps {
    /** The capabilities that the authentication method {@code none} grants to every client. */
    public static final Bytes ALLOW_ALL = encode("allow *");

    private AuthCaps() {}

    public static Bytes encode(String caps) {
        return new Encoder().string(caps).toBytes();
    }

    /** Decodes a capability string, such as {@code allow *}. Returns an empty string if nothing was granted. */
    public static String decode(Bytes encoded) {
        return encoded.isEmpty() ? "" : new Decoder(encoded).string();
    }
}
