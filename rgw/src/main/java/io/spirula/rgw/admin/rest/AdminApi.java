package io.spirula.rgw.admin.rest;

import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.admin.AdminException;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.DeclaredRights;
import io.spirula.rgw.operation.RequestAuthorization;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.replication.ReplicationStatus;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.usage.UsageLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Answers the requests below {@code /admin}. Each needs the capability that its entry in {@link AdminRoutes} implies.
 *
 * @param entry the first part of the path (Ceph's rgw_admin_entry); empty to serve no administration
 * @param replicated returns the statuses of the buckets that are replicated to targets
 */
public record AdminApi(
        UserAdmin users,
        String entry,
        Supplier<List<ReplicationStatus>> replicated,
        EncryptionKeys keys,
        UsageLog usageLog) {
    /** The parameters that the ops log shows, by their names in radosgw-admin. Others may be secrets. */
    private static final List<String> LOGGED = List.of(
            "access",
            "account-id",
            "account-root",
            "admin",
            "bucket",
            "caps",
            "doubtful",
            "fix",
            "object",
            "op-mask",
            "subuser",
            "suspended",
            "system",
            "tenant",
            "uid");

    /** Returns whether a request is one of this API. */
    public boolean serves(Request request) {
        return !entry.isEmpty()
                && (request.path().equals("/" + entry) || request.path().startsWith("/" + entry + "/"));
    }

    /** Answers a request. Fails with an S3Exception, whose code is Ceph's. */
    public CompletableFuture<Response> handle(RequestContext call) {
        // Even reading is too much for a limited key, because the answers contain other keys.
        call.require(Right.Only.PERMANENT_FULL_KEY);
        String path = call.request().path().substring(1 + entry.length());
        List<String> parts = new ArrayList<>(Arrays.asList(path.split("/")));
        parts.removeIf(String::isEmpty);
        CompletableFuture<Response> answer = FutureFailures.attempt(() -> run(AdminApiRequest.of(call, this, parts)));
        return answer.exceptionally(error -> {
            Throwable cause = Futures.cause(error);
            throw cause instanceof AdminException refused
                    ? new S3Exception(refused.error().s3(), String.valueOf(refused.getMessage()))
                    : new CompletionException(cause);
        });
    }

    private CompletableFuture<Response> run(AdminApiRequest call) {
        AdminRoute route = AdminRoutes.ALL.stream()
                .filter(each -> each.matches(call))
                .findFirst()
                .orElseThrow(S3Error.METHOD_NOT_ALLOWED::exception);
        RequestAuthorization authorization = call.context().authorization();
        authorization.declare(DeclaredRights.of(route.right()));
        LOGGED.forEach(name -> authorization.logDetail(name, call.parameters().text(name)));
        call.context().require(route.right());
        call.refuseUnused(route);
        return route.handler().apply(call);
    }
}
