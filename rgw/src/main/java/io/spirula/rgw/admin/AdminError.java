package io.spirula.rgw.admin;

import io.spirula.rgw.message.ApiErrorCode;
import io.spirula.rgw.message.S3Error;

/**
 * The kinds of errors of administrative functions, with the exit code of radosgw-admin and the error of the REST API.
 */
public enum AdminError implements ApiErrorCode {
    INVALID(22, S3Error.INVALID_ARGUMENT),
    NO_SUCH_USER(2, S3Error.NO_SUCH_USER),
    /** NoSuchUser for the commands that exit with EINVAL instead of ENOENT in Ceph's radosgw-admin. */
    USER_NOT_LOADED(22, S3Error.NO_SUCH_USER),
    USER_EXISTS(17, S3Error.USER_ALREADY_EXISTS),
    EMAIL_EXISTS(240, S3Error.EMAIL_EXISTS),
    KEY_EXISTS(241, S3Error.KEY_EXISTS),
    INVALID_ACCESS_KEY(236, S3Error.INVALID_ACCESS_KEY_ID),
    INVALID_SECRET_KEY(242, S3Error.INVALID_SECRET_KEY),
    INVALID_CAPABILITY(244, S3Error.INVALID_CAPABILITY),
    NO_SUCH_SUBUSER(251, S3Error.NO_SUCH_SUBUSER),
    USER_HAS_BUCKETS(17, S3Error.BUCKET_ALREADY_EXISTS),
    NO_SUCH_BUCKET(2, S3Error.NO_SUCH_BUCKET),
    /** A missing bucket or other entry, for the Admin Ops calls that report it as NoSuchKey in Ceph. */
    NO_SUCH_ENTRY(2, S3Error.NO_SUCH_KEY),
    BUCKET_EXISTS(17, S3Error.BUCKET_ALREADY_EXISTS),
    BUCKET_NOT_EMPTY(39, S3Error.BUCKET_NOT_EMPTY),
    CONFLICT(125, S3Error.OPERATION_ABORTED);

    private final int exitCode;
    private final S3Error s3;

    AdminError(int exitCode, S3Error s3) {
        this.exitCode = exitCode;
        this.s3 = s3;
    }

    public int exitCode() {
        return exitCode;
    }

    public S3Error s3() {
        return s3;
    }

    /** Returns this error with Ceph's text. */
    @Override
    public AdminException exception(String message) {
        return new AdminException(this, message);
    }
}
