package io.spirula.mds.state;

import io.spirula.common.types.Errno;
import org.jspecify.annotations.Nullable;

/** Ends a request that has changed nothing with an errno for the client. */
public final class ErrnoException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int errno;

    public ErrnoException(int errno) {
        super(Errno.textOf(errno), null, false, false);
        this.errno = errno;
    }

    public int errno() {
        return errno;
    }

    public static void unless(boolean condition, int errno) {
        if (!condition) {
            throw new ErrnoException(errno);
        }
    }

    /**
     * Returns a value.
     *
     * @throws ErrnoException if the value is null
     */
    public static <T> T ifNull(@Nullable T value, int errno) {
        if (value == null) {
            throw new ErrnoException(errno);
        }
        return value;
    }
}
