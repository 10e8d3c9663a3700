package io.spirula.rgw.replication.send;

import io.spirula.common.env.Futures;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** A failure to replicate something. The message is one line for the operator. */
public final class TargetException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The HTTP status; 0 if the failure is not an error response. */
    private final int status;

    /** Whether the failed request is a write that the target may still carry out. */
    private final boolean isInDoubt;

    public TargetException(String message) {
        this(0, message);
    }

    TargetException(int status, String message) {
        this(status, message, false);
    }

    private TargetException(int status, String message, boolean isInDoubt) {
        super(message, null, false, false);
        this.status = status;
        this.isInDoubt = isInDoubt;
    }

    /** Returns this error as that of a write. Without an answer, or with that of a proxy, its outcome is open. */
    TargetException ofWrite() {
        return new TargetException(status, String.valueOf(getMessage()), status == 0 || status == 502 || status == 504);
    }

    boolean isInDoubt() {
        return isInDoubt;
    }

    int status() {
        return status;
    }

    /** Returns whether the target asks for fewer requests, or is full. */
    boolean isOverload() {
        return status == 429 || status == 503 || status == 507;
    }

    /** Returns a handler for {@code exceptionally} that turns responses with these statuses into a value. */
    static <T> Function<Throwable, T> ifStatus(T value, Integer... statuses) {
        return error -> {
            if (Futures.cause(error) instanceof TargetException e
                    && List.of(statuses).contains(e.status)) {
                return value;
            }
            throw new CompletionException(Futures.cause(error));
        };
    }
}
