package io.spirula.rgw.keyring;

import java.util.Locale;

/** The uses of the ring's keys. The names are part of the stored format. */
public enum KeyPurpose {
    /** Encrypts the tokens of temporary credentials. */
    TOKENS,
    /** Wraps the data keys of objects with SSE-S3. */
    SSE,
    /** Encrypts the records that contain secrets, such as those of users and topics. */
    SECRETS;

    /** Returns the name that operators use. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
