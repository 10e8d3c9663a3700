package io.spirula.rgw.admin.rest;

import io.spirula.common.format.Formatter;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.admin.AdminError;
import io.spirula.rgw.admin.BucketAdmin;
import io.spirula.rgw.admin.BucketCheck;
import io.spirula.rgw.storage.Bucket;
import java.util.concurrent.CompletableFuture;

/** Handles {@code /admin/bucket}: bucket statistics, checks, linking and removal. */
final class BucketApi {
    private BucketApi() {}

    static CompletableFuture<Response> read(AdminApiRequest call) {
        if (call.parameters().text("bucket").isEmpty()) {
            return list(call);
        }
        Formatter out = call.formatter();
        return find(call)
                .thenCompose(bucket -> call.buckets().recentStatistics(bucket, out))
                .thenApply(x -> call.respond(out));
    }

    static CompletableFuture<Response> check(AdminApiRequest call) {
        Formatter out = call.formatter();
        return find(call)
                .thenCompose(bucket -> new BucketCheck(
                                call.metadata(), call.storage(), call.ids(), bucket, call.parameters(), line -> {})
                        .run(out))
                .thenApply(intact -> call.respond(out));
    }

    static CompletableFuture<Response> link(AdminApiRequest call) {
        return call.buckets().link(call.parameters()).thenApply(AdminApiRequest::done);
    }

    static CompletableFuture<Response> unlink(AdminApiRequest call) {
        return call.buckets().unlink(call.parameters()).thenApply(AdminApiRequest::done);
    }

    static CompletableFuture<Response> removeObject(AdminApiRequest call) {
        return call.buckets().removeObject(call.parameters()).thenApply(AdminApiRequest::done);
    }

    static CompletableFuture<Response> remove(AdminApiRequest call) {
        return call.buckets().remove(call.parameters(), line -> {}).thenApply(AdminApiRequest::done);
    }

    private static CompletableFuture<Bucket> find(AdminApiRequest call) {
        return call.buckets().find(call.parameters(), AdminError.NO_SUCH_BUCKET.exception("There is no such bucket."));
    }

    private static CompletableFuture<Response> list(AdminApiRequest call) {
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
