package io.spirula.tools.s3import;

import java.io.IOException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;

/** A failure to get something from the source. The message is one line for the operator. */
final class SourceException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The HTTP status; 0 if the failure is not an error response. */
    private final int status;

    private final boolean isTemporary;

    private SourceException(String message, int status, boolean isTemporary) {
        super(message);
        this.status = status;
        this.isTemporary = isTemporary;
    }

    static SourceException ofStatus(int status, String explanation) {
        boolean isTemporary = status == 408 || status == 429 || status >= 500 && status != 501;
        return new SourceException(("the source answers " + status + " " + explanation).strip(), status, isTemporary);
    }

    static SourceException of(IOException failure) {
        if (failure instanceof SSLException
                && String.valueOf(failure.getMessage()).contains("unrecognized SSL message")) {
            return permanent("the source does not speak TLS: try http://");
        }
        boolean isUntrusted = failure.getCause() instanceof CertificateException;
        return new SourceException("cannot read from the source: " + failure, 0, !isUntrusted);
    }

    /** Returns a failure that another attempt would not cure. */
    static SourceException permanent(String message) {
        return new SourceException(message, 0, false);
    }

    int status() {
        return status;
    }

    /** Returns whether the source says that a key or a version does not exist. */
    boolean isMissingVersion() {
        return status == 404 && String.valueOf(getMessage()).matches("(?s).*NoSuch(Key|Version).*");
    }

    boolean isTemporary() {
        return isTemporary;
    }

    /** Returns whether the source does not have the operation. Servers say that in several ways. */
    boolean isUnsupported() {
        return status == 405
                || status == 501
                || status == 400 && String.valueOf(getMessage()).matches("(?is).*(not ?|un)(implemented|supported).*");
    }
}
