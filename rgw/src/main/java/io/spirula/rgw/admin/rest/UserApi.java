package io.spirula.rgw.admin.rest;

import io.spirula.common.format.Formatter;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.MetadataAdmin;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.admin.UserDocument;
import io.spirula.rgw.gateway.StorageUsage;
import io.spirula.rgw.gateway.User;
import io.spirula.rgw.gateway.UserSettingNames;
import io.spirula.rgw.operation.Right;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Handles {@code /admin/user}: users and their keys, subusers, capabilities and quotas. */
record UserApi(AdminApiRequest call) {
    CompletableFuture<Response> run() {
        UserAdmin users = call.users();
        AdminParameters parameters = call.parameters();
        String part = Stream.of("quota", "key", "subuser", "caps", "revoke-sessions")
                .filter(call::has)
                .findFirst()
                .orElse("");
        if (part.isEmpty() && List.of("PUT", "POST").contains(call.request().method())) {
            checkFlags();
        }
        return switch (call.request().method() + " " + part) {
            case "GET quota" -> new QuotaAndRateLimitApi(call).userQuota();
            case "PUT quota" -> new QuotaAndRateLimitApi(call).changeUserQuota();
            case "GET " -> call.has("list") ? list() : info();
            case "PUT " -> users.create(call.withGeneratedKey().parameters()).thenApply(user -> document(user, null));
            case "POST " -> users.modify(parameters).thenApply(user -> document(user, null));
            case "DELETE " -> users.remove(parameters).thenApply(AdminApiRequest::done);
            case "POST revoke-sessions" -> users.revokeSessions(parameters).thenApply(AdminApiRequest::done);
            case "PUT key" -> users.addKey(call.withGeneratedKey().parameters()).thenApply(user -> part(user, part));
            case "DELETE key" -> users.removeKey(parameters).thenApply(AdminApiRequest::done);
            case "PUT subuser" -> users.subusers().create(parameters).thenApply(user -> part(user, part));
            case "POST subuser" -> users.subusers().modify(parameters).thenApply(user -> part(user, part));
            case "DELETE subuser" -> users.subusers().remove(parameters).thenApply(AdminApiRequest::done);
            case "PUT caps" -> users.changeCapabilities(parameters, true).thenApply(user -> part(user, part));
            case "DELETE caps" -> users.changeCapabilities(parameters, false).thenApply(user -> part(user, part));
            default -> throw AdminApi.notAllowed();
        };
    }

    /**
     * Rejects a request that sets a user's system or admin flag, unless the caller is itself a system or admin user.
     */
    private void checkFlags() {
        for (String flag : List.of(UserSettingNames.SYSTEM, UserSettingNames.ADMIN)) {
            if (call.parameters().isOn(flag)) {
                call.context().require(new Right.AdminFlag(flag));
            }
        }
    }

    private Response document(User user, @Nullable StorageUsage usage) {
        Formatter out = call.formatter().openObject("user_info");
        new UserDocument(out).members(user, true);
        if (usage != null) {
            new UserDocument(out).statistics(usage);
        }
        return call.respond(out.close());
    }

    private Response part(User user, String part) {
        Formatter out = call.formatter();
        UserDocument document = new UserDocument(out);
        switch (part) {
            case "key" -> document.keys(user);
            case "subuser" -> document.subusers(user);
            default -> document.capabilities(user);
        }
        return call.respond(out);
    }

    private CompletableFuture<Response> info() {
        return call.namedUser()
                .thenCompose(user -> call.parameters().isOn("stats")
                        ? call.gateway().buckets().recentUsage(user).thenApply(usage -> document(user, usage))
                        : CompletableFuture.completedFuture(document(user, null)));
    }

    private CompletableFuture<Response> list() {
        MetadataAdmin metadata = new MetadataAdmin(call.gateway());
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
