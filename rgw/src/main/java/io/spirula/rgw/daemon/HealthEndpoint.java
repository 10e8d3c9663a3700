package io.spirula.rgw.daemon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.s3.RequestTargetParser;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.stream.BackgroundTasks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@code /swift/healthcheck}, and MinIO's paths below {@code /minio/health}, with which load balancers and
 * orchestrators probe a gateway. Except for liveness and reads, the check fails while a standalone gateway cannot
 * write. On a cluster, where a balancer has no better gateway to choose, only the paths about the cluster follow its
 * state. Ceph: RGWGetHealthCheck.
 *
 * @param cluster null for a standalone gateway
 * @param disablingFile the file whose existence makes the check fail, so that a balancer drains this gateway
 */
record HealthEndpoint(
        GatewayStore store,
        @Nullable ClusterProbe cluster,
        RequestTargetParser addressing,
        @Nullable Path disablingFile,
        WorkerThreads workers,
        BackgroundTasks background) {
    private static final String TASK = "pass the health check";
    private static final String LIVE = "/minio/health/live";
    private static final String READABLE = "/minio/health/cluster/read";
    private static final String WRITABLE = "/minio/health/cluster";
    private static final Set<String> PATHS =
            Set.of("/swift/healthcheck", LIVE, READABLE, "/minio/health/ready", WRITABLE);

    /** Returns whether a request is a probe. Signed requests are for an object in a bucket of that name. */
    boolean serves(Request request) {
        return PATHS.contains(request.path()) && isProbe(request);
    }

    /** Returns whether a request is an anonymous ListBuckets, which also serves as a probe. */
    boolean guards(Request request) {
        return request.path().equals("/") && isProbe(request);
    }

    private boolean isProbe(Request request) {
        return request.isRead()
                && (request.rawQuery().isEmpty()
                        || request.path().startsWith(WRITABLE)
                                && request.rawQuery().matches("maintenance=\\w*"))
                && !request.headers().has("authorization")
                && !addressing.hasBucketInHost(request);
    }

    /** Answers a probe of a gateway that cannot serve yet. Returns nothing for other requests. */
    static Optional<Response> whileWaiting(Request request, String reason) {
        if (!PATHS.contains(request.path())
                || !request.isRead()
                || request.headers().has("authorization")) {
            return Optional.empty();
        }
        return Optional.of(Response.of(request.path().equals(LIVE) ? 200 : 503, "text/plain", Bytes.of(reason + "\n")));
    }

    CompletableFuture<Response> answer(Request probe) {
        return switch (probe.path()) {
            case LIVE -> CompletableFuture.completedFuture(Response.of(200)); // A restart cures no full disk.
            case READABLE -> aboutCluster(probe, ClusterProbe::isReadable, this::answerByFile);
            case WRITABLE -> aboutCluster(probe, ClusterProbe::isWritable, () -> ifWritable(this::answerByFile));
            default -> ifWritable(this::answerByFile);
        };
    }

    /** Answers whether the cluster serves, or with {@code maintenance=true} whether it would without this machine. */
    private CompletableFuture<Response> aboutCluster(
            Request probe,
            Function<ClusterProbe, CompletableFuture<Boolean>> serves,
            Supplier<CompletableFuture<Response>> healthy) {
        if (probe.rawQuery().equals("maintenance=true")) {
            return (cluster == null ? CompletableFuture.completedFuture(false) : cluster.mayStop())
                    .thenApply(mayStop -> Response.of(mayStop ? 200 : 412));
        }
        return cluster == null
                ? healthy.get()
                : serves.apply(cluster)
                        .thenCompose(
                                does -> does ? healthy.get() : CompletableFuture.completedFuture(Response.of(503)));
    }

    /** Returns the answer of {@code healthy}, or status 503 if the store cannot write. Only the log has the reason. */
    CompletableFuture<Response> ifWritable(Supplier<CompletableFuture<Response>> healthy) {
        return store.checkWritable()
                .handle((x, error) -> {
                    if (error == null) {
                        background.succeeded(TASK);
                    } else {
                        background.failed(TASK, error);
                    }
                    return error == null;
                })
                .thenCompose(isWritable -> isWritable
                        ? healthy.get()
                        : CompletableFuture.completedFuture(Response.of(503, "text/plain", Bytes.of("CANNOT WRITE"))));
    }

    private CompletableFuture<Response> answerByFile() {
        Path file = disablingFile;
        if (file == null) {
            return CompletableFuture.completedFuture(Response.of(200));
        }
        return workers.supply(() -> Files.exists(file))
                .thenApply(disabled ->
                        disabled ? Response.of(503, "text/plain", Bytes.of("DISABLED BY FILE")) : Response.of(200));
    }
}
