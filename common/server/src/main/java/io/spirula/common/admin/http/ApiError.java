package io.spirula.common.admin.http;

import io.spirula.common.types.Errno;
import java.util.Locale;
import java.util.Map;

/** Thrown to refuse a request of an HTTP API, with an HTTP status, and a code and a text for the JSON reply. */
public final class ApiError extends RuntimeException {
    private static final Map<Integer, Integer> STATUS = Map.of(
            Errno.ENOENT, 404,
            Errno.EACCES, 403,
            Errno.EPERM, 403,
            Errno.EEXIST, 409,
            Errno.EBUSY, 409,
            Errno.ENOTEMPTY, 409,
            Errno.EAGAIN, 503,
            Errno.ETIMEDOUT, 504,
            Errno.EOPNOTSUPP, 501);

    private final int status;
    private final String code;

    public ApiError(int status, String code, String detail) {
        super(detail);
        this.status = status;
        this.code = code;
    }

    /** Converts the errno and message of a failed Ceph command to an HTTP error. */
    public static ApiError ofCommand(int errno, String text) {
        return new ApiError(STATUS.getOrDefault(errno, 400), Errno.nameOf(errno).toLowerCase(Locale.ROOT), text);
    }

    public static ApiError badRequest(String detail) {
        return new ApiError(400, "bad_request", detail);
    }

    public static ApiError notFound(String detail) {
        return new ApiError(404, "not_found", detail);
    }

    public boolean isTimeout() {
        return status == 504;
    }

    /** Refuses the request with status 400 unless a condition holds. */
    public static void require(boolean holds, String detail) {
        if (!holds) {
            throw badRequest(detail);
        }
    }

    public HttpServerResponse response() {
        return HttpServerResponse.error(status, code, String.valueOf(getMessage()));
    }
}
