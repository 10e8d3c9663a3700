package io.spirula.rgw.iam.action;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.iam.AccountRegistry;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.xml.XmlWriter;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The operations on the access keys of an IAM account's users. */
final class AccessKeyActions {
    private static final String CREATED = "key-created/";

    private AccessKeyActions() {}

    static void addTo(QueryOperations actions) {
        actions.add("CreateAccessKey", Action.CREATE_ACCESS_KEY, AccessKeyActions::create);
        actions.add("UpdateAccessKey", Action.UPDATE_ACCESS_KEY, AccessKeyActions::update);
        actions.add("DeleteAccessKey", Action.DELETE_ACCESS_KEY, AccessKeyActions::delete);
        actions.add("ListAccessKeys", Action.LIST_ACCESS_KEYS, AccessKeyActions::list);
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
        User.AccessKey key = request.ids().newAccessKey();
        String now = request.ids().clock().now().toString();
        return UserActions.find(request)
                .thenCompose(user -> request.users().update(user.id(), before -> {
                    request.call().require(new Right.NewKeyOf(before));
                    AccountRegistry.EntityLimit.ACCESS_KEYS_PER_USER.requireMore(
                            account, before.keys().size());
                    return before.withKey(key).withSetting(CREATED + key.accessKey(), now);
                }))
                .thenApply(user -> request.answer(xml -> {
                    request.logIssuedKey(key.accessKey());
                    write(xml.start("AccessKey"), user, key);
                    xml.text("SecretAccessKey", key.secretKey()).end("AccessKey");
                }));
    }

    private static User.AccessKey named(IamRequest request, User user, String accessKey) {
        User.AccessKey key =
                S3Error.NO_SUCH_ENTITY.throwIfNull(user.key(accessKey), "The user has no access key %s.", accessKey);
        request.call().authorization().logDetail("AccessKeyId", accessKey);
        return key;
    }

    private static CompletableFuture<Response> update(IamRequest request) {
        String id = request.required("AccessKeyId");
        boolean active = switch (request.required("Status")) {
            case "Active" -> true;
            case "Inactive" -> false;
            default -> throw IamRequest.invalid("Status must be Active or Inactive");
        };
        return UserActions.find(request)
                .thenCompose(user -> request.users().update(user.id(), before -> {
                    User.AccessKey key = named(request, before, id);
                    return before.withKey(new User.AccessKey(id, key.secretKey(), key.subuser(), active));
                }))
                .thenApply(x -> request.done());
    }

    private static CompletableFuture<Response> delete(IamRequest request) {
        String id = request.required("AccessKeyId");
        return UserActions.find(request)
                .thenCompose(user -> request.users().update(user.id(), before -> {
                    User.AccessKey key = named(request, before, id);
                    List<User.AccessKey> left =
                            before.keys().stream().filter(k -> !k.equals(key)).toList();
                    return before.withKeys(left).withSetting(CREATED + id, null);
                }))
                .thenApply(x -> request.done());
    }

    private static CompletableFuture<Response> list(IamRequest request) {
        return UserActions.find(request).thenApply(user -> {
            List<User.AccessKey> keys = user.keys().stream()
                    .sorted(Comparator.comparing(User.AccessKey::accessKey))
                    .toList();
            return request.answerPage(
                    "AccessKeyMetadata", keys, User.AccessKey::accessKey, (xml, key) -> write(xml, user, key));
        });
    }
}
