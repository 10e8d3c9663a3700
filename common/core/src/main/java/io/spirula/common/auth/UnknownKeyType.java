package io.spirula.common.auth;

import io.spirula.common.encoding.MalformedInput;

/** Thrown for a well-formed cephx key whose type is not a known {@link KeyType}. */
public final class UnknownKeyType extends MalformedInput {
    UnknownKeyType(String message) {
        super(message);
    }

    UnknownKeyType(int type) {
        this("a key of the unknown type " + type + ": make one with 'ceph auth rotate NAME --key-type aes256k'");
    }
}
