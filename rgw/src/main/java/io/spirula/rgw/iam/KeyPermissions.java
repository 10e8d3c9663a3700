package io.spirula.rgw.iam;

import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.OperationMask;
import io.spirula.rgw.policy.Permission;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;

/**
 * The restrictions on an access key: its user's op_mask and, for a subuser's key, the subuser's access level. They
 * apply in addition to policies and ACLs.
 *
 * @param subuser the subuser whose key signs the request; empty for the user's own keys
 * @param access the subuser's access, such as read-write
 */
public record KeyPermissions(OperationMask mask, String subuser, String access) {
    private static final String FULL = "full-control";

    static final KeyPermissions ALL = new KeyPermissions(OperationMask.ALL, "", FULL);

    static KeyPermissions of(User user, String subuser) {
        String access = subuser.isEmpty() ? FULL : user.settings().getOrDefault(UserSettingNames.SUBUSER + subuser, "");
        return new KeyPermissions(OperationMask.of(user.settings().get(UserSettingNames.OPERATIONS)), subuser, access);
    }

    public boolean hasFullControl() {
        return access.equals(FULL);
    }

    /** Returns whether the access key may call IAM, STS and SNS, through which it could escalate its privileges. */
    public boolean allowsManagement() {
        return hasFullControl() && mask.write();
    }

    /**
     * Returns whether the op_mask and the subuser's access level permit an action. Changing a bucket's policy, ACL or
     * similar settings needs full control, because it can expose the data to others.
     */
    public boolean allows(Action action) {
        Permission needed = switch (action) {
            case DELETE_BUCKET, PUT_OBJECT_RETENTION, PUT_OBJECT_LEGAL_HOLD -> Permission.WRITE;
            default -> action.permission();
        };
        if (needed == null) {
            return allowsManagement() || action == Action.PUBLISH && controlsBuckets() && mask.write();
        }
        return switch (needed) {
            case READ, READ_ACP -> has("read") && mask.read();
            case WRITE -> has("write") && maskAllowsChange(action);
            case WRITE_ACP, FULL_CONTROL -> controlsBuckets() && maskAllowsChange(action);
        };
    }

    private boolean controlsBuckets() {
        return hasFullControl() || access.equals(ServiceAccount.ACCESS);
    }

    private boolean has(String kind) {
        return controlsBuckets() || access.equals("read-write") || access.equals(kind);
    }

    private boolean maskAllowsChange(Action action) {
        return switch (action) {
            case DELETE_BUCKET,
                    DELETE_OBJECT,
                    DELETE_OBJECT_VERSION,
                    DELETE_OBJECT_TAGGING,
                    DELETE_OBJECT_VERSION_TAGGING,
                    ABORT_MULTIPART_UPLOAD -> mask.delete();
            case BYPASS_GOVERNANCE_RETENTION -> mask.delete() || mask.write();
            default -> mask.write();
        };
    }
}
