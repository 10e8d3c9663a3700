package io.spirula.common.auth;

/**
 * The purposes for which cephx encrypts data. From a key of type {@code aes256k}, separate keys are derived for each
 * purpose, so that a message for one purpose is never valid for another. Ceph: CEPHX_KEY_USAGE_*
 * (auth/cephx/CephxProtocol.h).
 */
enum KeyUsage {
    CONNECTION_SECRET(0x03),
    SESSION_KEY(0x04),
    /** A renewed ticket, which is encrypted with the session key of the old one. */
    TICKET_BLOB(0x05),
    AUTHORIZE(0x10),
    AUTHORIZE_CHALLENGE(0x11),
    AUTHORIZE_REPLY(0x12),
    ROTATING_SECRETS(0x20),
    TICKET_INFO(0x30);

    private final int number;

    KeyUsage(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }
}
