package io.spirula.common.pg;

import io.spirula.common.encoding.Decoder;

/** Determines how many lockers a lock may have. Ceph: ClsLockType. */
public enum LockType {
    /** The type of a lock that was never taken. */
    NONE(0),
    EXCLUSIVE(1),
    SHARED(2),
    /** An exclusive lock whose object is removed when the lock is released. */
    EXCLUSIVE_EPHEMERAL(3);

    private final int code;

    LockType(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    public static LockType of(int code) {
        return Decoder.constant(values(), type -> type.code, code, "lock type");
    }

    public boolean isExclusive() {
        return this == EXCLUSIVE || this == EXCLUSIVE_EPHEMERAL;
    }
}
