package io.spirula.rgw.s3;

import io.spirula.rgw.auth.Authenticated;
import io.spirula.rgw.gateway.OperationMask;
import io.spirula.rgw.gateway.User;
import io.spirula.rgw.gateway.UserSettings;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.Target;

/** The limits of a user's operation mask and a subuser's access, which apply whatever policies and ACLs say. */
final class KeyPermissions {
    private KeyPermissions() {}

    static boolean isRead(Request request) {
        return request.method().equals("GET") || request.method().equals("HEAD");
    }

    /** Fails with AccessDenied if the user's operation mask excludes the request. */
    static void checkMask(Request request, User user) {
        OperationMask mask = OperationMask.of(user.settings().get(UserSettings.OPERATIONS));
        boolean delete = request.method().equals("DELETE") || request.query().has("delete");
        S3Error.ACCESS_DENIED.throwUnless(isRead(request) ? mask.read() : delete ? mask.delete() : mask.write());
    }

    /** Returns whether a request is for an ACL, a policy, IAM or STS, by which a sender could gain rights. */
    static boolean concernsRights(Request request, Target target) {
        return request.query().has("acl") || request.query().has("policy") || target.isService();
    }

    /**
     * Fails with AccessDenied if the request is signed by a subuser's key and exceeds the subuser's access.
     *
     * @param ofRights whether a change needs full control
     */
    static void checkSubuser(Authenticated sender, User user, boolean ofRights) {
        User.AccessKey key = sender.accessKey() == null ? null : user.key(sender.accessKey());
        if (key == null || key.subuser().isEmpty()) {
            return;
        }
        boolean read = isRead(sender.request());
        String access = user.settings().getOrDefault(UserSettings.SUBUSER + key.subuser(), "");
        S3Error.ACCESS_DENIED.throwUnless(
                switch (access) {
                    case "full-control" -> true;
                    case "read-write" -> read || !ofRights;
                    case "read" -> read;
                    case "write" -> !read && !ofRights;
                    default -> false;
                });
    }
}
