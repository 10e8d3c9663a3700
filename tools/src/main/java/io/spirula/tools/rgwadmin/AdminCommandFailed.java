package io.spirula.tools.rgwadmin;

import io.spirula.common.types.Errno;
import org.jspecify.annotations.Nullable;

/** Ends the command with an exit code, and a message on standard error unless it is empty. */
final class AdminCommandFailed extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int code;

    AdminCommandFailed(int code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    /** Returns the failure with the exit code EINVAL. */
    static AdminCommandFailed invalid(String message) {
        return new AdminCommandFailed(Errno.EINVAL, message);
    }

    /** Returns the failure with the exit code ENOENT. */
    static AdminCommandFailed notFound(String message) {
        return new AdminCommandFailed(Errno.ENOENT, message);
    }

    /**
     * Returns {@code result} if it is not null. Otherwise ends the command with {@code message} and the exit code
     * ENOENT.
     */
    static <T> T found(@Nullable T result, String message) {
        if (result == null) {
            throw notFound(message);
        }
        return result;
    }

    int code() {
        return code;
    }
}
