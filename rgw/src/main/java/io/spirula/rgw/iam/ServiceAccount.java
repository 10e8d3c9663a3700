package io.spirula.rgw.iam;

import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a subuser that stands for a service account of MinIO. Its key has the present rights of its user in S3,
 * as far as its own policy allows them too, and cannot call IAM, STS, SNS or the Admin API.
 *
 * @param policy the document that limits the key; null if the key has all rights of its user
 * @param expiry the end of the key's validity; null if there is none
 */
public record ServiceAccount(
        @Nullable String policy, @Nullable Instant expiry) {
    /** The access level of such a subuser. */
    public static final String ACCESS = "service-account";

    private static final String POLICY = "subuser-policy/";
    private static final String EXPIRY = "subuser-expiry/";
    private static final ServiceAccount UNLIMITED = new ServiceAccount(null, null);

    public static boolean exists(User user, String subuser) {
        return !subuser.isEmpty() && ACCESS.equals(user.settings().get(UserSettingNames.SUBUSER + subuser));
    }

    /** Returns the limits of a subuser. One that is no service account has none. */
    public static ServiceAccount of(User user, String subuser) {
        if (!exists(user, subuser)) {
            return UNLIMITED;
        }
        String expiry = user.settings().get(EXPIRY + subuser);
        return new ServiceAccount(user.settings().get(POLICY + subuser), expiry == null ? null : Instant.parse(expiry));
    }

    /** Returns a user with a subuser that has these limits. */
    public User storedIn(User user, String subuser) {
        return user.withSetting(UserSettingNames.SUBUSER + subuser, ACCESS)
                .withSetting(POLICY + subuser, policy)
                .withSetting(EXPIRY + subuser, expiry == null ? null : expiry.toString());
    }

    /** Returns a user without a subuser of any kind, with its limits and its keys. */
    public static User removedFrom(User user, String subuser) {
        return UNLIMITED
                .storedIn(user, subuser)
                .withSetting(UserSettingNames.SUBUSER + subuser, null)
                .withSetting(UserSettingNames.SWIFT_KEY + subuser, null)
                .withKeys(user.keys().stream()
                        .filter(key -> !key.subuser().equals(subuser))
                        .toList());
    }

    boolean hasExpired(Instant now) {
        return expiry != null && !now.isBefore(expiry);
    }
}
