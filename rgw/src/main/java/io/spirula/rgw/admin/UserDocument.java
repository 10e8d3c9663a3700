package io.spirula.rgw.admin;

import io.spirula.common.format.Formatter;
import io.spirula.rgw.iam.AccountRegistry;
import io.spirula.rgw.iam.ServiceAccount;
import io.spirula.rgw.policy.OperationMask;
import io.spirula.rgw.ratelimit.RateLimit;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.storage.StorageUsage;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/**
 * Writes the JSON or XML output about a user, such as its keys, caps and quotas, in the format of Ceph's radosgw-admin
 * and Admin Ops API.
 */
public record UserDocument(Formatter out) {
    /**
     * Writes the fields of a user as {@code radosgw-admin user info} shows them.
     *
     * @param api whether to write the additional fields of the Admin Ops API
     */
    public void members(User user, boolean api) {
        if (api) {
            out.put("tenant", user.tenant());
        }
        out.put("user_id", api ? user.id().substring(user.id().indexOf('$') + 1) : user.id());
        out.put("display_name", user.displayName());
        out.put("email", user.email());
        out.put("suspended", user.suspended() ? 1 : 0);
        out.put("max_buckets", user.maxBuckets());
        subusers(user);
        keys(user);
        Map<String, String> swiftKeys = user.settingsUnder(UserSettingNames.SWIFT_KEY);
        out.objects("swift_keys", "key", swiftKeys.entrySet(), key -> {
            out.put("user", user.id() + ":" + key.getKey());
            out.put("secret_key", key.getValue());
        });
        capabilities(user);
        out.put(
                "op_mask",
                OperationMask.of(user.settings().get(UserSettingNames.OPERATIONS))
                        .toString());
        for (String flag : new String[] {UserSettingNames.SYSTEM, UserSettingNames.ADMIN}) {
            boolean set = user.settings().containsKey(flag);
            if (set || api) {
                out.put(flag, Boolean.toString(set));
            }
        }
        out.put("default_placement", "");
        out.put("default_storage_class", "");
        out.openArray("placement_tags").close();
        quota("bucket_quota", Quota.of(user.settings().get(Quota.OF_BUCKET)));
        quota("user_quota", Quota.of(user.settings().get(Quota.OF_USER)));
        out.openArray("temp_url_keys").close();
        out.put("type", AccountRegistry.isRoot(user) ? "root" : "rgw");
        out.openArray("mfa_ids").close();
        String account = user.account();
        if (account != null) {
            out.put("account_id", account).put("path", AccountRegistry.path(user));
        }
    }

    public void subusers(User user) {
        out.objects(
                "subusers",
                "subuser",
                user.settingsUnder(UserSettingNames.SUBUSER).entrySet(),
                subuser -> {
                    out.put("id", user.id() + ":" + subuser.getKey());
                    out.put("permissions", subuser.getValue());
                    ServiceAccount limits = ServiceAccount.of(user, subuser.getKey());
                    Optional.ofNullable(limits.policy()).ifPresent(policy -> out.put("policy", policy));
                    Optional.ofNullable(limits.expiry()).ifPresent(end -> out.put("expiry", end.toString()));
                });
    }

    public void keys(User user) {
        out.openArray("keys");
        user.keys().stream()
                .sorted(Comparator.comparing(User.AccessKey::accessKey))
                .forEach(key -> out.openObject("key")
                        .put("user", key.subuser().isEmpty() ? user.id() : user.id() + ":" + key.subuser())
                        .put("access_key", key.accessKey())
                        .put("secret_key", key.secretKey())
                        .close());
        out.close();
    }

    public void capabilities(User user) {
        out.objects(
                "caps", "cap", user.settingsUnder(UserSettingNames.CAPABILITY).keySet(), type -> {
                    out.put("type", type);
                    out.put("perm", UserCaps.name(UserCaps.of(user, type)));
                });
    }

    public void rateLimit(String name, RateLimit limit) {
        out.openObject(name)
                .put("max_read_ops", limit.readRequests())
                .put("max_write_ops", limit.writeRequests())
                .put("max_read_bytes", limit.readBytes())
                .put("max_write_bytes", limit.writeBytes())
                .put("enabled", limit.enabled())
                .close();
    }

    /** Writes the total storage usage of a user's buckets. */
    public void statistics(StorageUsage usage) {
        new BucketInfoDocument(out).category("stats", usage.bytes(), usage.rounded(), usage.objects());
    }

    public void quota(String name, Quota quota) {
        out.openObject(name)
                .put("enabled", quota.enabled())
                .put("check_on_raw", false)
                .put("max_size", quota.maxSize())
                .put("max_size_kb", quota.maxSize() < 0 ? 0 : BucketInfoDocument.kib(quota.maxSize()))
                .put("max_objects", quota.maxObjects())
                .close();
    }
}
