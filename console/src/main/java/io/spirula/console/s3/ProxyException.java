package io.spirula.console.s3;

import io.spirula.common.admin.http.HttpServerResponse;

/** Thrown if the proxy refuses a request or cannot pass it on. */
final class ProxyException extends RuntimeException {
    private final int status;
    private final String code;

    ProxyException(int status, String code, String detail) {
        super(detail);
        this.status = status;
        this.code = code;
    }

    static ProxyException badRequest(String detail) {
        return new ProxyException(400, "bad_request", detail);
    }

    /** Refuses the request with status 400 unless a condition holds. */
    static void require(boolean holds, String detail) {
        if (!holds) {
            throw badRequest(detail);
        }
    }

    HttpServerResponse response() {
        return HttpServerResponse.error(status, code, String.valueOf(getMessage()));
    }
}
