package io.spirula.mgr.dashboard;

import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.command.Json;
import io.spirula.common.types.Errno;
import java.util.Locale;
import java.util.Map;

/** Thrown to refuse a request of the API, with an HTTP status, and a code and a text for the JSON reply. */
final class ApiError extends RuntimeException {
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

    ApiError(int status, String code, String detail) {
        super(detail);
        this.status = status;
        this.code = code;
    }

    /** Converts the errno and message of a failed Ceph command to an HTTP error. */
    static ApiError ofCommand(int errno, String text) {
        return new ApiError(STATUS.getOrDefault(errno, 400), Errno.nameOf(errno).toLowerCase(Locale.ROOT), text);
    }

    static ApiError badRequest(String detail) {
        return new ApiError(400, "bad_request", detail);
    }

    static ApiError notFound(String detail) {
        return new ApiError(404, "not_found", detail);
    }

    boolean isTimeout() {
        return status == 504;
    }

    HttpServerResponse response() {
        String detail = getMessage();
        Json json = Json.object().put("status", status).put("code", code).put("detail", detail == null ? "" : detail);
        return ManagementApi.json(status, json);
    }
}
