package io.spirula.rgw.daemon;

import io.spirula.common.http.message.Response;
import io.spirula.common.stream.ReactorLink;
import io.spirula.rgw.http.HttpHandler;
import io.spirula.rgw.message.AccessDeniedLog;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.s3.S3Service;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.sync.MultisiteAgent;
import io.spirula.rgw.usage.UsageLog;
import io.spirula.rgw.xml.ErrorDocument;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/**
 * Passes the requests that arrive on one reactor to the health check, to S3 or to the replication.
 *
 * @param main the link to the main reactor, on which {@code site} runs
 * @param requests counts the requests of all reactors, without the probes
 */
record RequestRouter(
        GatewayStore store,
        AccessDeniedLog denials,
        UsageLog usageLog,
        HealthEndpoint health,
        S3Service service,
        MultisiteAgent site,
        ReactorLink main,
        LongAdder requests)
        implements HttpHandler {
    @Override
    public CompletableFuture<Response> handle(Request request) {
        if (health.serves(request)) {
            return health.answer(request);
        }
        if (health.guards(request)) {
            return health.ifWritable(() -> service.handle(request));
        }
        if (!request.isRead() && store.isReadOnly() && !request.method().equals("OPTIONS")) {
            return CompletableFuture.completedFuture(ErrorDocument.of(
                    S3Error.SERVICE_UNAVAILABLE.exception("The server lacks half of its disks, and serves only reads."),
                    ""));
        }
        requests.increment();
        return MultisiteAgent.serves(request) ? serveZone(request) : service.handle(request);
    }

    private CompletableFuture<Response> serveZone(Request request) {
        if (new SyncPause(store).isOn()) {
            return CompletableFuture.completedFuture(SyncPause.refusal());
        }
        Request passed = request.withBody(main.reversed().view(request.body()));
        return main.call(() -> site.handle(passed)).thenApply(response -> {
            if (response.status() == S3Error.ACCESS_DENIED.status()) {
                denials.add(null, request, "sync");
            }
            return new Response(response.status(), response.headers(), main.view(response.body()), response.length());
        });
    }
}
