package io.spirula.rgw.admin;

import io.spirula.common.http.GuessableSecrets;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.User.AccessKey;
import io.spirula.rgw.storage.UserSettingNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Adds keys to users and removes them. */
record AccessKeyEditor(IdGenerator ids, AdminParameters parameters) {
    private static final int ACCESS_KEY_CHARACTERS = 20;
    private static final int SECRET_KEY_CHARACTERS = 40;

    private String accessKey() {
        return parameters.text("access-key");
    }

    boolean isSwift() {
        String type = parameters.text("key-type");
        AdminError.INVALID.throwUnless(List.of("", "s3", "swift").contains(type), "the key type is s3 or swift");
        return type.equals("swift");
    }

    /** Returns whether the radosgw-admin options specify a key or ask to generate one. */
    boolean isWanted() {
        return parameters.has("access-key")
                || parameters.has("secret-key")
                || parameters.has("active")
                || parameters.isOn("gen-access-key")
                || parameters.isOn("gen-secret");
    }

    /**
     * Returns the user with the key that the parameters describe. A key with the same access key is replaced, and stays
     * with its subuser unless the parameters name another, so that a new secret lifts no limits.
     */
    User add(User user) {
        String subuser = parameters.subuser();
        String secret = parameters.text("secret-key");
        if (secret.isEmpty() && (parameters.isOn("gen-secret") || parameters.isOn("gen-access-key"))) {
            secret = random(SECRET_KEY_CHARACTERS);
        }
        if (isSwift() && subuser.isEmpty() && !secret.isEmpty()) {
            throw AdminError.INVALID_ACCESS_KEY.exception("unable to add access key, empty swift access key");
        }
        AdminError.INVALID_SECRET_KEY.throwIf(secret.isEmpty(), "unable to add access key, empty secret key");
        if (isSwift()) {
            requireSafe(secret, user.settings().get(UserSettingNames.SWIFT_KEY + subuser));
            return user.withSetting(UserSettingNames.SWIFT_KEY + subuser, secret);
        }
        String access = accessKey().isEmpty() ? random(ACCESS_KEY_CHARACTERS).toUpperCase(Locale.ROOT) : accessKey();
        AccessKey old = user.key(access);
        requireSafe(secret, old == null ? null : old.secretKey());
        String holder = subuser.isEmpty() && old != null ? old.subuser() : subuser;
        return user.withKey(new AccessKey(access, secret, holder, parameters.isOn("active", true)));
    }

    /** Refuses a new secret that can be guessed. The stored one may be repeated, as to deactivate its key. */
    private static void requireSafe(String secret, @Nullable String stored) {
        if (!secret.equals(stored)) {
            GuessableSecrets.refusal(secret, false).ifPresent(reason -> {
                throw AdminError.INVALID_SECRET_KEY.exception("the secret key " + reason);
            });
        }
    }

    /** Returns the user without the key that the parameters name. */
    User remove(User user) {
        if (isSwift()) {
            String setting = UserSettingNames.SWIFT_KEY + parameters.subuser();
            requireFound(user.settings().containsKey(setting));
            return user.withSetting(setting, null);
        }
        List<AccessKey> keys = new ArrayList<>(user.keys());
        requireFound(keys.removeIf(key -> key.accessKey().equals(accessKey())));
        return user.withKeys(keys);
    }

    private static void requireFound(boolean found) {
        AdminError.INVALID_ACCESS_KEY.throwUnless(found, "unable to remove access key, unable to find access key");
    }

    private String random(int characters) {
        return (ids.unique() + ids.unique()).substring(0, characters);
    }
}
