package io.spirula.rgw.iam.action;

import io.spirula.rgw.gateway.User;
import io.spirula.rgw.gateway.UserSettingNames;
import io.spirula.rgw.iam.AccountRegistry;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.xml.XmlWriter;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The operations on the access keys of an IAM account's users. */
final class AccessKeyActions {
    private static final String CREATED = "key-created/";

    private AccessKeyActions() {}

    static void addTo(Map<String, AwsQueryProtocol.ActionHandler> actions) {
        actions.put("CreateAccessKey", AccessKeyActions::create);
        actions.put("UpdateAccessKey", AccessKeyActions::update);
        actions.put("DeleteAccessKey", AccessKeyActions::delete);
        actions.put("ListAccessKeys", AccessKeyActions::list);
    }

    private static void write(XmlWriter xml, User user, User.AccessKey key) {
        String created = user.settings().get(CREATED + key.accessKey());
        xml.text("UserName", user.displayName())
                .text("AccessKeyId", key.accessKey())
                .text("Status", key.active() ? "Active" : "Inactive")
                .text("CreateDate", created == null ? AccountRegistry.created(user) : Instant.parse(created));
    }

    private static CompletableFuture<Response> create(IamRequest request) {
        User account = request.account();
        User.AccessKey key = request.gateway().newAccessKey();
        String now = request.gateway().clock().now().toString();
        return UserActions.find(request, Action.CREATE_ACCESS_KEY)
                .thenCompose(user -> request.users().update(user.id(), before -> {
                    requireNoGain(request, before);
                    AccountRegistry.EntityLimit.ACCESS_KEYS_PER_USER.requireMore(
                            account, before.keys().size());
                    return before.withKey(key).withSetting(CREATED + key.accessKey(), now);
                }))
                .thenApply(user -> request.answer(xml -> {
                    write(xml.start("AccessKey"), user, key);
                    xml.text("SecretAccessKey", key.secretKey()).end("AccessKey");
                }));
    }

    private static User.AccessKey named(User user, String accessKey) {
        return S3Error.NO_SUCH_ENTITY.throwIfNull(user.key(accessKey), "The user has no access key %s.", accessKey);
    }

    private static CompletableFuture<Response> update(IamRequest request) {
        String id = request.required("AccessKeyId");
        boolean active = switch (request.required("Status")) {
            case "Active" -> true;
            case "Inactive" -> false;
            default -> throw IamRequest.invalid("Status must be Active or Inactive");
        };
        return UserActions.find(request, Action.UPDATE_ACCESS_KEY)
                .thenCompose(user -> request.users().update(user.id(), before -> {
                    User.AccessKey key = named(before, id);
                    return before.withKey(new User.AccessKey(id, key.secretKey(), key.subuser(), active));
                }))
                .thenApply(x -> request.done());
    }

    private static CompletableFuture<Response> delete(IamRequest request) {
        String id = request.required("AccessKeyId");
        return UserActions.find(request, Action.DELETE_ACCESS_KEY)
                .thenCompose(user -> request.users().update(user.id(), before -> {
                    User.AccessKey key = named(before, id);
                    List<User.AccessKey> left =
                            before.keys().stream().filter(k -> !k.equals(key)).toList();
                    return before.withKeys(left).withSetting(CREATED + id, null);
                }))
                .thenApply(x -> request.done());
    }

    private static CompletableFuture<Response> list(IamRequest request) {
        return UserActions.find(request, Action.LIST_ACCESS_KEYS).thenApply(user -> {
            List<User.AccessKey> keys = user.keys().stream()
                    .sorted(Comparator.comparing(User.AccessKey::accessKey))
                    .toList();
            return request.answerPage(
                    "AccessKeyMetadata", keys, User.AccessKey::accessKey, (xml, key) -> write(xml, user, key));
        });
    }

    /**
     * Fails with AccessDenied if {@code user} has admin rights or admin capabilities and the caller is a different
     * user. A new access key for {@code user} would give the caller these rights.
     */
    private static void requireNoGain(IamRequest request, User user) {
        boolean privileged = user.isAdministrator()
                || !user.settingsUnder(UserSettingNames.CAPABILITY).isEmpty();
        S3Error.ACCESS_DENIED.throwIf(
                privileged && !user.id().equals(request.caller().id()),
                "Users with administrative rights create their own keys.");
    }
}
