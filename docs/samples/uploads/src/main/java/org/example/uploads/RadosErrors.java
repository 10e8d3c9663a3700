package org.example.uploads;

import io.spirula.librados.RadosException;
import jakarta.servlet.http.HttpServletResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/** Turns the cluster's errors into HTTP statuses. Their messages name pools and OSDs, so callers do not see them. */
@RestControllerAdvice
class RadosErrors {
    private static final Logger LOG = LoggerFactory.getLogger(RadosErrors.class);

    @ExceptionHandler
    ProblemDetail handle(RadosException error, HttpServletResponse response) {
        if (response.isCommitted()) {
            throw error; // A download has begun, so the server can only close the connection.
        }
        response.reset(); // This drops the headers of a download.
        HttpStatus status = switch (error) {
            case RadosException.NotFound _ -> HttpStatus.NOT_FOUND;
            case RadosException.AlreadyExists _, RadosException.Busy _ -> HttpStatus.CONFLICT;
            case RadosException.PermissionDenied _ -> HttpStatus.FORBIDDEN;
            case RadosException.QuotaExceeded _ -> HttpStatus.INSUFFICIENT_STORAGE;
            case RadosException.TimedOut _ -> HttpStatus.GATEWAY_TIMEOUT;
            default -> HttpStatus.BAD_GATEWAY;
        };
        if (status != HttpStatus.NOT_FOUND) {
            LOG.warn("A request to the cluster failed.", error);
        }
        return ProblemDetail.forStatus(status);
    }
}
