package io.spirula.rgw.iam;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.storage.User;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The policies of a user, a group or a role.
 *
 * @param inline documents by their name
 * @param attached the ARNs of managed policies
 */
public record IdentityPolicies(SortedMap<String, String> inline, SortedSet<String> attached) {
    public static final IdentityPolicies NONE =
            new IdentityPolicies(Collections.emptySortedMap(), Collections.emptySortedSet());

    /** The maximum number of managed policies of a user, a group, a role or a session. */
    public static final int MAX_ATTACHED = 20;

    /** The maximum length of all inline policies of one holder. */
    public static final int MAX_CHARS = 64 << 10;

    private static final String SETTING = "policies";

    /** Returns the policies of a user. */
    public static IdentityPolicies of(User user) {
        String stored = user.settings().get(SETTING);
        return stored == null ? NONE : IamJson.parse(stored, IdentityPolicies.class);
    }

    /** Returns a copy of a user whose policies are replaced with these. */
    public User storedIn(User user) {
        return user.withSetting(SETTING, none() ? null : IamJson.text(this));
    }

    /** Returns these policies with an inline one changed, or removed if {@code document} is null. */
    public IdentityPolicies with(String name, @Nullable String document) {
        SortedMap<String, String> changed = new TreeMap<>(inline);
        if (document == null) {
            changed.remove(name);
        } else {
            changed.put(name, document);
            if (changed.values().stream().mapToInt(String::length).sum() > MAX_CHARS) {
                throw S3Error.LIMIT_EXCEEDED.exception(
                        "The inline policies have at most " + MAX_CHARS + " characters together.");
            }
        }
        return new IdentityPolicies(changed, attached);
    }

    /** Returns these policies with a managed one attached or detached. */
    public IdentityPolicies withManaged(String arn, boolean isAttached) {
        SortedSet<String> changed = new TreeSet<>(attached);
        if (isAttached) {
            changed.add(arn);
            S3Error.LIMIT_EXCEEDED.throwIf(
                    changed.size() > MAX_ATTACHED, "Up to " + MAX_ATTACHED + " policies can be attached.");
        } else {
            changed.remove(arn);
        }
        return new IdentityPolicies(inline, changed);
    }

    /**
     * Returns whether there are no inline or attached policies. The method is not named isEmpty, because Jackson would
     * serialize that as a property.
     */
    public boolean none() {
        return inline.isEmpty() && attached.isEmpty();
    }
}
