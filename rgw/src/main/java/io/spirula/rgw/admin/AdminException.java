package io.spirula.rgw.admin;

/** The refusal of an administrative function, with Ceph's text. */
public final class AdminException extends RuntimeException {
    private final AdminError error;

    public AdminException(AdminError error, String message) {
        super(message);
        this.error = error;
    }

    public AdminError error() {
        return error;
    }
}
