package io.spirula.rgw.message;

/**
 * A version was replaced or removed before its data could be found. The key may have a newer version, which the request
 * has to find again.
 */
public final class VersionReplacedException extends S3Exception {
    public VersionReplacedException() {
        super(S3Error.NO_SUCH_KEY);
    }
}
