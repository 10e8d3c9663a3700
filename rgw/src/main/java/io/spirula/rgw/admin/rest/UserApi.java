package io.spirula.rgw.admin.rest;

import io.spirula.common.format.Formatter;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.admin.MetadataAdmin;
import io.spirula.rgw.admin.UserDocument;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.storage.StorageUsage;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Handles {@code /admin/user}: users and their keys, subusers, capabilities and quotas. */
final class UserApi {
    private UserApi() {}

    static CompletableFuture<Response> create(AdminApiRequest call) {
        checkFlags(call);
        return call.users().create(call.generatingKey(true)).thenApply(user -> document(call, user, null));
    }

    static CompletableFuture<Response> modify(AdminApiRequest call) {
        checkFlags(call);
        return call.users().modify(call.generatingKey(false)).thenApply(user -> document(call, user, null));
    }

    static CompletableFuture<Response> remove(AdminApiRequest call) {
        return call.users().remove(call.parameters()).thenApply(AdminApiRequest::done);
    }

    static CompletableFuture<Response> revokeSessions(AdminApiRequest call) {
        return call.users().revokeSessions(call.parameters()).thenApply(AdminApiRequest::done);
    }

    static CompletableFuture<Response> addKey(AdminApiRequest call) {
        return part(call, call.users().addKey(call.generatingKey(true)), UserDocument::keys);
    }

    static CompletableFuture<Response> removeKey(AdminApiRequest call) {
        return call.users().removeKey(call.parameters()).thenApply(AdminApiRequest::done);
    }

    static CompletableFuture<Response> createSubuser(AdminApiRequest call) {
        return part(call, call.users().subusers().create(call.parameters()), UserDocument::subusers);
    }

    static CompletableFuture<Response> modifySubuser(AdminApiRequest call) {
        return part(call, call.users().subusers().modify(call.generatingKey(false)), UserDocument::subusers);
    }

    static CompletableFuture<Response> removeSubuser(AdminApiRequest call) {
        return call.users().subusers().remove(call.parameters()).thenApply(AdminApiRequest::done);
    }

    static CompletableFuture<Response> changeCapabilities(AdminApiRequest call, boolean add) {
        return part(call, call.users().changeCapabilities(call.parameters(), add), UserDocument::capabilities);
    }

    /**
     * Rejects a request that sets a user's system or admin flag, unless the caller is itself a system or admin user.
     */
    private static void checkFlags(AdminApiRequest call) {
        for (String flag : List.of(UserSettingNames.SYSTEM, UserSettingNames.ADMIN)) {
            if (call.parameters().isOn(flag)) {
                call.context().require(new Right.AdminFlag(flag));
            }
        }
    }

    private static Response document(AdminApiRequest call, User user, @Nullable StorageUsage usage) {
        Formatter out = call.formatter().openObject("user_info");
        new UserDocument(out).members(user, true);
        if (usage != null) {
            new UserDocument(out).statistics(usage);
        }
        return call.respond(out.close());
    }

    private static CompletableFuture<Response> part(
            AdminApiRequest call, CompletableFuture<User> changed, BiConsumer<UserDocument, User> writer) {
        return changed.thenApply(user -> {
            Formatter out = call.formatter();
            writer.accept(new UserDocument(out), user);
            return call.respond(out);
        });
    }

    static CompletableFuture<Response> info(AdminApiRequest call) {
        return call.namedUser()
                .thenCompose(user -> call.parameters().isOn("stats")
                        ? call.metadata().buckets().recentUsage(user).thenApply(usage -> document(call, user, usage))
                        : CompletableFuture.completedFuture(document(call, user, null)));
    }

    static CompletableFuture<Response> list(AdminApiRequest call) {
        MetadataAdmin metadata = new MetadataAdmin(call.metadata(), call.storage(), call.ids());
        Formatter out = call.formatter();
        if (call.parameters().has("max-entries")) {
            return metadata.list("user", call.parameters(), out).thenApply(x -> call.respond(out));
        }
        List<String> ids = new ArrayList<>();
        return metadata.list("user", ids::add).thenApply(x -> {
            out.openObject("result").openArray("keys");
            ids.forEach(id -> out.put("key", id));
            return call.respond(
                    out.close().put("truncated", false).put("count", ids.size()).close());
        });
    }
}
