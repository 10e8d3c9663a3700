package io.spirula.rgw.sync;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Futures;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.store.StoreException;
import java.io.IOException;

/** A multisite call or admin operation has failed or was rejected. The message is one line for the operator. */
public final class SyncException extends StoreException {
    private static final int MAX_CHARS = 400;

    public SyncException(String message) {
        super(line(message));
    }

    /** Returns the reason of a failure in one line. */
    static String reason(Throwable error) {
        Throwable cause = Futures.cause(error);
        boolean expected = cause instanceof StoreException
                || cause instanceof S3Exception
                || cause instanceof IOException
                || cause instanceof MalformedInput;
        return line(expected && cause.getMessage() != null ? cause.getMessage() : cause.toString());
    }

    /** Shortens a text that may come from outside, and removes the characters that could forge lines of a log. */
    private static String line(String text) {
        return text.substring(0, Math.min(text.length(), MAX_CHARS))
                .replaceAll("\\p{Cntrl}", " ")
                .strip();
    }
}
