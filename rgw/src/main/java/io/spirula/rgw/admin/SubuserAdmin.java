package io.spirula.rgw.admin;

import io.spirula.rgw.iam.ServiceAccount;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Creates, changes and removes subusers: names with keys of their own, which may be allowed to do less. */
public record SubuserAdmin(IdGenerator ids, UserAdmin users) {
    private static String setting(AdminParameters parameters) {
        AdminError.INVALID.throwIf(parameters.subuser().isEmpty(), "unable to parse request, empty subuser name");
        return UserSettingNames.SUBUSER + parameters.subuser();
    }

    /** Returns the subuser permission in the access option, in its stored form, or null if the option is missing. */
    private static @Nullable String access(AdminParameters parameters) {
        return switch (parameters.get("access")) {
            case null -> null;
            case "read" -> "read";
            case "write" -> "write";
            case "readwrite", "read-write" -> "read-write";
            case "full", "full-control" -> "full-control";
            default -> throw AdminError.INVALID.exception("unable to parse request, invalid subuser access");
        };
    }

    /** Creates a subuser with a key, which is one for Swift unless the parameter key-type says s3. */
    public CompletableFuture<User> create(AdminParameters parameters) {
        String setting = setting(parameters);
        String access = access(parameters);
        String type = parameters.text("key-type").isEmpty() ? "swift" : parameters.text("key-type");
        AdminError.INVALID.throwIf(
                type.equals("swift") && parameters.has("access-key"), "an access key needs the key type s3");
        AccessKeyEditor key =
                new AccessKeyEditor(ids, parameters.with("key-type", type).with("gen-secret", ""));
        return users.edit(parameters.user(), UserAdmin.notLoaded(), user -> {
            String before = user.settings().get(setting);
            AdminError.INVALID.throwIf(
                    before != null && access != null && !before.equals(access),
                    "the subuser exists with other permissions; 'subuser modify' changes them");
            return key.add(before != null ? user : user.withSetting(setting, access == null ? "<none>" : access));
        });
    }

    public CompletableFuture<User> modify(AdminParameters parameters) {
        String setting = setting(parameters);
        String access = access(parameters);
        AccessKeyEditor key = new AccessKeyEditor(ids, parameters);
        return users.edit(parameters.user(), UserAdmin.notLoaded(), user -> {
            if (!user.settings().containsKey(setting)) {
                throw AdminError.NO_SUCH_SUBUSER.exception("unable to modify subuser, subuser does not exist");
            }
            AdminError.INVALID.throwIf(
                    access != null && ServiceAccount.exists(user, parameters.subuser()),
                    "unable to modify subuser, an access level would lift the limits of a service account");
            User changed = access == null ? user : user.withSetting(setting, access);
            return key.isWanted() ? key.add(changed) : changed;
        });
    }

    /** Removes a subuser with its keys. */
    public CompletableFuture<User> remove(AdminParameters parameters) {
        String setting = setting(parameters);
        return users.edit(parameters.user(), UserAdmin.notLoaded(), user -> {
            if (!user.settings().containsKey(setting)) {
                throw AdminError.NO_SUCH_SUBUSER.exception(
                        "unable to remove subuser, subuser not found: " + parameters.subuser());
            }
            return ServiceAccount.removedFrom(user, parameters.subuser());
        });
    }
}
