package io.spirula.rgw.storage;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A user of the gateway.
 *
 * @param id the user's id, with {@code tenant$} before it if there is a tenant
 * @param settings further settings, such as quotas and policies, by name
 */
public record User(
        String id,
        String displayName,
        String email,
        boolean suspended,
        int maxBuckets,
        List<AccessKey> keys,
        Map<String, String> settings) {
    /** The id of the user that a gateway creates at its first start. */
    public static final String FIRST = "admin";

    public static final Codec<User> CODEC = Codec.struct(1, 1, User::encode, User::decode);

    /** The setting that names the IAM account that a user belongs to. */
    public static final String ACCOUNT = "account";

    /**
     * The setting that makes this record an IAM account, with its tenant as the value. An account owns buckets and
     * objects like a user, and has no keys.
     */
    public static final String ACCOUNT_TENANT = "account-tenant";

    /** The default of rgw_user_max_buckets. */
    public static final int MAX_BUCKETS = 1000;

    /**
     * A pair of keys that signs requests.
     *
     * @param subuser the subuser that the key belongs to, or an empty text
     */
    public record AccessKey(String accessKey, String secretKey, String subuser, boolean active) {
        /** Omits the secret key, so that none gets into a log. */
        @Override
        public String toString() {
            return "key " + accessKey;
        }
    }

    public User(String id, String displayName) {
        this(id, displayName, "", false, MAX_BUCKETS, List.of(), Map.of());
    }

    /** Returns the tenant, which is empty for most users. */
    public String tenant() {
        int end = id.indexOf('$');
        return end < 0 ? settings.getOrDefault(ACCOUNT_TENANT, "") : id.substring(0, end);
    }

    /** Returns the ID of the IAM account that this user belongs to, or null. */
    public @Nullable String account() {
        return settings.get(ACCOUNT);
    }

    /**
     * Returns a value that distinguishes this user from a deleted one of the same name. IAM's users have random IDs.
     */
    public String incarnation() {
        return settings.getOrDefault(UserSettingNames.INCARNATION, id);
    }

    /** Returns whether this is an IAM account and not a user. */
    public boolean isAccount() {
        return settings.containsKey(ACCOUNT_TENANT);
    }

    /** Returns whether the user may do everything with all buckets and users. */
    public boolean isAdministrator() {
        return settings.containsKey(UserSettingNames.ADMIN) || settings.containsKey(UserSettingNames.SYSTEM);
    }

    /** Returns the settings whose names have a prefix, by the rest of their names. */
    public SortedMap<String, String> settingsUnder(String prefix) {
        SortedMap<String, String> found = new TreeMap<>();
        settings.forEach((name, value) -> {
            if (name.startsWith(prefix)) {
                found.put(name.substring(prefix.length()), value);
            }
        });
        return found;
    }

    public @Nullable AccessKey key(String accessKey) {
        for (AccessKey key : keys) {
            if (key.accessKey.equals(accessKey)) {
                return key;
            }
        }
        return null;
    }

    /** Returns this user with one more key, which replaces one with the same access key. */
    public User withKey(AccessKey key) {
        List<AccessKey> changed = new ArrayList<>(keys);
        changed.removeIf(k -> k.accessKey.equals(key.accessKey));
        changed.add(key);
        return withKeys(changed);
    }

    public User withKeys(List<AccessKey> other) {
        return new User(id, displayName, email, suspended, maxBuckets, List.copyOf(other), settings);
    }

    public User withEmail(String other) {
        return new User(id, displayName, other, suspended, maxBuckets, keys, settings);
    }

    public User withDisplayName(String other) {
        return new User(id, other, email, suspended, maxBuckets, keys, settings);
    }

    public User withSuspended(boolean other) {
        return new User(id, displayName, email, other, maxBuckets, keys, settings);
    }

    public User withMaxBuckets(int other) {
        return new User(id, displayName, email, suspended, other, keys, settings);
    }

    /** Returns this user with a setting changed, or removed if {@code value} is null. */
    public User withSetting(String name, @Nullable String value) {
        Map<String, String> changed = new TreeMap<>(settings);
        changed.compute(name, (key, old) -> value);
        return new User(id, displayName, email, suspended, maxBuckets, keys, changed);
    }

    private void encode(Encoder out) {
        out.string(id).string(displayName).string(email).bool(suspended).u32(maxBuckets);
        out.list(
                keys,
                (k, x) -> x.string(k.accessKey)
                        .string(k.secretKey)
                        .string(k.subuser)
                        .bool(k.active));
        out.map(settings, (k, x) -> x.string(k), (v, x) -> x.string(v));
    }

    private static User decode(Decoder in) {
        return new User(
                in.string(),
                in.string(),
                in.string(),
                in.bool(),
                in.i32(),
                in.list(k -> new AccessKey(k.string(), k.string(), k.string(), k.bool())),
                in.map(Decoder::string, Decoder::string));
    }
}
