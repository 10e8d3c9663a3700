package io.spirula.rgw.message;

import io.spirula.common.env.Clock;
import io.spirula.common.env.LogRateLimiter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a line to the log "audit" for denied requests, at a limited rate. Thread-safe. */
public final class AccessDeniedLog {
    private static final Logger LOG = LoggerFactory.getLogger("audit");

    private final LogRateLimiter limit;

    public AccessDeniedLog(Clock clock) {
        limit = new LogRateLimiter(clock);
    }

    /**
     * Logs a request without its query, which can contain secrets.
     *
     * @param user the user who signed it; null if it is anonymous or its signature is wrong
     */
    public synchronized void add(@Nullable String user, Request request, String detail) {
        limit.log(
                user == null ? request.peer() : user,
                LOG::warn,
                () -> "denied: user=" + (user == null ? "-" : user) + " from=" + request.peer() + " " + request.method()
                        + " " + request.headers().get("host", "") + request.path() + " " + detail);
    }
}
