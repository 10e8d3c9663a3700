package io.spirula.rgw.admin.rest;

import io.spirula.common.format.Formatter;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.admin.AdminError;
import io.spirula.rgw.admin.BucketAdmin;
import io.spirula.rgw.admin.BucketCheck;
import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.message.S3Error;
import java.util.concurrent.CompletableFuture;

/** Handles {@code /admin/bucket}: bucket statistics, linking, quotas and removal. */
record BucketApi(AdminApiRequest call) {
    CompletableFuture<Response> run() {
        S3Error.NOT_IMPLEMENTED.throwIf(call.has("policy"));
        return switch (call.request().method()) {
            case "GET" -> call.parameters().text("bucket").isEmpty() ? list() : show();
            case "PUT" ->
                call.has("quota")
                        ? new QuotaAndRateLimitApi(call).changeBucketQuota()
                        : call.buckets().link(call.parameters()).thenApply(AdminApiRequest::done);
            case "POST" -> call.buckets().unlink(call.parameters()).thenApply(AdminApiRequest::done);
            case "DELETE" ->
                call.has("object")
                        ? call.buckets().removeObject(call.parameters()).thenApply(AdminApiRequest::done)
                        : call.buckets().remove(call.parameters(), line -> {}).thenApply(AdminApiRequest::done);
            default -> throw AdminApi.notAllowed();
        };
    }

    private CompletableFuture<Response> show() {
        Formatter out = call.formatter();
        CompletableFuture<Bucket> found =
                call.buckets().find(call.parameters(), AdminError.NO_SUCH_BUCKET.exception("There is no such bucket."));
        return found.thenCompose(bucket -> call.has("index")
                        ? new BucketCheck(call.gateway(), bucket, call.parameters(), line -> {})
                                .run(out)
                                .thenAccept(intact -> {})
                        : call.buckets().recentStatistics(bucket, out))
                .thenApply(x -> call.respond(out));
    }

    private CompletableFuture<Response> list() {
        Formatter out = call.formatter().openArray("buckets");
        boolean statistics = call.parameters().isOn("stats");
        return call.buckets()
                .each(call.parameters(), bucket -> {
                    if (statistics) {
                        return call.buckets().recentStatistics(bucket, out);
                    }
                    out.put("bucket", BucketAdmin.name(bucket));
                    return CompletableFuture.completedFuture(null);
                })
                .thenApply(x -> call.respond(out.close()));
    }
}
