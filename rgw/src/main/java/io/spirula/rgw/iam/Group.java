package io.spirula.rgw.iam;

import io.spirula.rgw.gateway.User;
import io.spirula.rgw.policy.Arn;
import java.util.List;
import java.util.Locale;

/**
 * A group of users in an IAM account. Its policies apply to all its users.
 *
 * @param createdMs the time of creation in milliseconds since 1970
 */
public record Group(String id, String account, String path, String name, long createdMs, Policies policies)
        implements Records.Entity {
    private static final String MEMBERSHIP = "group/";

    /** Returns the IDs of a user's groups. */
    public static List<String> of(User user) {
        return List.copyOf(user.settingsUnder(MEMBERSHIP).keySet());
    }

    /** Returns a user that belongs to this group, or does not. */
    public User withMember(User user, boolean member) {
        return user.withSetting(MEMBERSHIP + id, member ? "" : null);
    }

    public boolean hasMember(User user) {
        return user.settings().containsKey(MEMBERSHIP + id);
    }

    /** Returns the key of the group with a name in an account. */
    public static String key(String account, String name) {
        return account + "/" + name.toLowerCase(Locale.ROOT);
    }

    @Override
    public String key() {
        return key(account, name);
    }

    public Arn arn() {
        return Arn.ofIam(account, "group" + path + name);
    }

    public Group withName(String newPath, String newName) {
        return new Group(id, account, newPath, newName, createdMs, policies);
    }

    public Group withPolicies(Policies other) {
        return new Group(id, account, path, name, createdMs, other);
    }
}
