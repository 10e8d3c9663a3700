package io.spirula.common.auth;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The types of cephx keys, from the weakest to the strongest. Ceph: CEPH_CRYPTO_* (include/ceph_fs.h). */
public enum KeyType {
    /** AES-128 in CBC mode with a fixed initialization vector and without a checksum. All clients support it. */
    AES(1, 16),
    /** AES-256 with HMAC-SHA384, by RFC 8009. Ceph 20.2.4 and Linux 7.2 support it; Ceph 18.2 and Linux 6.1 do not. */
    AES256K(2, 32);

    private final int code;
    private final int secretBytes;

    KeyType(int code, int secretBytes) {
        this.code = code;
        this.secretBytes = secretBytes;
    }

    /** Returns the CEPH_CRYPTO_* code of this key type, as encoded in keys and monitor maps. */
    public int code() {
        return code;
    }

    int secretBytes() {
        return secretBytes;
    }

    /** Returns the key type with a CEPH_CRYPTO_* code, or null if the code is unknown. */
    public static @Nullable KeyType of(int code) {
        for (KeyType type : values()) {
            if (type.code == code) {
                return type;
            }
        }
        return null;
    }

    /** Returns the key type with a name, ignoring case, or null if the name is unknown. */
    public static @Nullable KeyType named(String name) {
        for (KeyType type : values()) {
            if (type.name().equalsIgnoreCase(name)) {
                return type;
            }
        }
        return null;
    }

    /** Returns the weaker of two key types. Every program that supports a key type also supports the weaker ones. */
    KeyType weaker(KeyType other) {
        return code <= other.code ? this : other;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
