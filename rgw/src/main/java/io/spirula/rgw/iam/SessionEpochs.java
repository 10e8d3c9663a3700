package io.spirula.rgw.iam;

import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;

/** Gives users and roles new epochs for {@link SessionRevocation}. */
public record SessionEpochs(IdGenerator ids) {
    /**
     * Returns an edited user, with a new epoch if its suspension begins or ends. The end counts too, because an earlier
     * release may have begun the suspension without one.
     */
    public User afterEdit(User before, User edited) {
        return edited.suspended() == before.suspended() ? edited : renewed(edited);
    }

    /** Returns a user with a new epoch. Storing it ends all sessions that the user has started, in any role. */
    public User renewed(User user) {
        return user.withSetting(UserSettingNames.SESSION_EPOCH, ids.unique());
    }

    /** Returns a role with a new epoch. Storing it ends the role's sessions, and those that they have started. */
    Role renewed(Role role) {
        return role.withSessionEpoch(ids.unique());
    }
}
