package io.spirula.osd.cls;

import io.spirula.common.types.Errno;

/** Thrown by a method of an object class to fail the call with an errno. */
public final class ClassMethodException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int errno;

    public ClassMethodException(int errno) {
        super(Errno.nameOf(errno), null, false, false);
        this.errno = errno;
    }

    /** Returns the positive error number. */
    public int errno() {
        return errno;
    }
}
