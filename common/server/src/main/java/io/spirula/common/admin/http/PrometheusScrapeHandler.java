package io.spirula.common.admin.http;

import io.spirula.common.metrics.text.PrometheusTextWriter;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Answers Prometheus's HTTP requests, both at a daemon's own endpoint and at the manager's. */
public final class PrometheusScrapeHandler {
    /** The time that a scrape waits for the daemon's reactor. Prometheus's own timeout is 10 s. */
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Collects a daemon's metrics for one scrape. Called on the thread of the HTTP request. */
    public interface MetricsCollector {
        PrometheusTextWriter read() throws TimeoutException;
    }

    private PrometheusScrapeHandler() {}

    /**
     * Answers an HTTP request for metrics. Returns status 503 if {@code source} is null, which means that the daemon is
     * still starting.
     */
    public static HttpServerResponse answer(HttpServerRequest request, @Nullable MetricsCollector source) {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return HttpServerResponse.of(405, "text/plain", "metrics can only be read\n")
                    .with("Allow", "GET, HEAD");
        }
        if (source == null) {
            return HttpServerResponse.of(503, "text/plain", "the daemon is starting\n");
        }
        try {
            return HttpServerResponse.of(
                    200, PrometheusTextWriter.CONTENT_TYPE, source.read().toString());
        } catch (TimeoutException e) {
            return HttpServerResponse.of(503, "text/plain", "the daemon is too busy\n");
        }
    }
}
