package io.spirula.rgw.admin;

/** The failure of a radosgw-admin command or an Admin Ops call, with the message that Ceph prints. */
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
