package io.spirula.rgw.iam;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.storage.User;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * A group of users in an IAM account or a tenant. Its policies apply to all its users.
 *
 * @param createdMs the time of creation in milliseconds since 1970
 */
public record IamGroup(String id, String account, String path, String name, long createdMs, IdentityPolicies policies)
        implements IamEntityRegistry.IamEntity {
    private static final String MEMBERSHIP = "group/";

    /** The maximum number of IAM groups per user. Each request of a user loads the policies of all its groups. */
    public static final int MAX_OF_USER = 10;

    private static final int MAX_POLICY_CHARS = 10 << 10;

    /** Returns the IDs of a user's groups. */
    public static List<String> of(User user) {
        return List.copyOf(user.settingsUnder(MEMBERSHIP).keySet());
    }

    /** Returns a copy of a user that is added to this group, or removed from it if {@code member} is false. */
    public User withMember(User user, boolean member) {
        S3Error.LIMIT_EXCEEDED.throwIf(
                member && !hasMember(user) && of(user).size() >= MAX_OF_USER,
                "A user can be in up to " + MAX_OF_USER + " groups.");
        return user.withSetting(MEMBERSHIP + id, member ? "" : null);
    }

    /** Returns a copy of a user that has left the groups with some IDs. */
    public static User withoutMemberships(User user, Predicate<String> ids) {
        User changed = user;
        for (String id : of(user)) {
            changed = ids.test(id) ? changed.withSetting(MEMBERSHIP + id, null) : changed;
        }
        return changed;
    }

    public boolean hasMember(User user) {
        return user.settings().containsKey(MEMBERSHIP + id);
    }

    /** Returns the unique lookup key of an IAM group, which consists of its account and its name. */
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

    public IamGroup withName(String newPath, String newName) {
        return new IamGroup(id, account, newPath, newName, createdMs, policies);
    }

    public IamGroup withPolicies(IdentityPolicies other) {
        S3Error.LIMIT_EXCEEDED.throwIf(
                other.inline().values().stream().mapToInt(String::length).sum() > MAX_POLICY_CHARS,
                "The policies of a group have at most " + MAX_POLICY_CHARS + " characters together.");
        return new IamGroup(id, account, path, name, createdMs, other);
    }
}
