package io.spirula.rgw.message;

/**
 * Signals that an object version was overwritten or deleted while a request depended on it. The request must look up
 * the key again.
 */
public final class VersionReplacedException extends S3Exception {
    public VersionReplacedException() {
        super(S3Error.NO_SUCH_KEY);
    }
}
