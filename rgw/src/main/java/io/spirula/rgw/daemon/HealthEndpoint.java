package io.spirula.rgw.daemon;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.s3.RequestTargetParser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@code /swift/healthcheck}, with which load balancers probe a gateway. Ceph: RGWGetHealthCheck.
 *
 * @param disablingFile the file whose existence makes the check fail, so that a balancer drains this gateway
 */
record HealthEndpoint(
        RequestTargetParser addressing, @Nullable Path disablingFile, WorkerThreads workers) {
    /** Returns whether a request is a probe. Signed requests are for an object in the bucket {@code swift}. */
    boolean serves(Request request) {
        return request.path().equals("/swift/healthcheck")
                && request.isRead()
                && request.rawQuery().isEmpty()
                && !request.headers().has("authorization")
                && !addressing.hasBucketInHost(request);
    }

    CompletableFuture<Response> answer() {
        Path file = disablingFile;
        if (file == null) {
            return CompletableFuture.completedFuture(Response.of(200));
        }
        return workers.supply(() -> Files.exists(file))
                .thenApply(disabled ->
                        disabled ? Response.of(503, "text/plain", Bytes.of("DISABLED BY FILE")) : Response.of(200));
    }
}
