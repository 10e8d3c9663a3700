package io.spirula.rgw.admin;

import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import java.util.Set;
import java.util.stream.Stream;

/** A user's admin capabilities, such as {@code users=read}. Each type has a bit mask: 1 for read, 2 for write. */
public final class UserCaps {
    public static final int READ = 1;
    public static final int WRITE = 2;

    private static final Set<String> TYPES = Set.of(
            "accounts",
            "users",
            "buckets",
            "metadata",
            "info",
            "usage",
            "zone",
            "bilog",
            "datalog",
            "mdlog",
            "opstate",
            "roles",
            "user-policy",
            "amz-cache",
            "oidc-provider",
            "ratelimit");

    private UserCaps() {}

    /** Returns the mask of a user's capability. */
    static int of(User user, String type) {
        return mask(user.settings().getOrDefault(UserSettingNames.CAPABILITY + type, ""));
    }

    public static boolean allow(User user, String type, int needed) {
        return (of(user, type) & needed) == needed;
    }

    /** Returns a capability mask as radosgw-admin prints it, such as {@code read} or {@code *}. */
    public static String name(int mask) {
        return switch (mask) {
            case READ -> "read";
            case WRITE -> "write";
            case READ | WRITE -> "*";
            default -> "<none>";
        };
    }

    private static int mask(String text) {
        int mask = 0;
        for (String word : text.split("[, ]+")) {
            mask |= switch (word) {
                case "*" -> READ | WRITE;
                case "read" -> READ;
                case "write" -> WRITE;
                default -> 0;
            };
        }
        return mask;
    }

    private static boolean isPermissions(String text) {
        return Stream.of(text.strip().split("[, ]+")).allMatch(word -> mask(word) != 0);
    }

    /** Adds capabilities in the form {@code users=read,write;usage=*}, or removes them. */
    public static User change(User user, String text, boolean add) {
        User changed = user;
        for (String part : text.split(";")) {
            String cap = part.strip();
            int equals = cap.indexOf('=');
            String type = equals < 0 ? cap : cap.substring(0, equals).strip();
            if (cap.isEmpty()) {
                continue;
            }
            if (equals < 0 || !TYPES.contains(type) || !isPermissions(cap.substring(equals + 1))) {
                throw AdminError.INVALID_CAPABILITY.exception(
                        "unable to " + (add ? "add" : "remove") + " caps: " + text);
            }
            int old = of(changed, type);
            int mask = mask(cap.substring(equals + 1));
            int now = add ? old | mask : old & ~mask;
            boolean keep = now != 0 || add;
            changed = changed.withSetting(UserSettingNames.CAPABILITY + type, keep ? name(now) : null);
        }
        return changed;
    }

    /** Returns a user with all capabilities. */
    public static User withAll(User user) {
        return change(user, String.join("=*;", TYPES) + "=*", true);
    }
}
