package io.spirula.rgw.s3;

import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.operation.NotificationEventResolver;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.s3.cors.Cors;
import io.spirula.rgw.s3.logging.AccessLog;
import io.spirula.rgw.s3.website.Website;
import io.spirula.rgw.stream.BackgroundTasks;
import java.util.concurrent.CompletableFuture;

/** The stages that act on the outcome of the stages after them. */
record ResponseStages(Cors cors, AccessLog log, ErrorResponses errors, BackgroundTasks background) {
    CompletableFuture<Response> addCorsHeaders(Exchange exchange, Pipeline next) {
        return cors.added(exchange.call(), next.run(exchange));
    }

    /** Applies a website's redirects, and runs the later stages for the page and then for any error document. */
    CompletableFuture<Response> serveWebsite(Exchange exchange, Pipeline next) {
        return Website.visit(exchange.call(), background, page -> next.run(exchange.with(page)));
    }

    /** Sends whitespace while a long operation runs, and releases the request's document when it ends. */
    CompletableFuture<Response> keepAlive(Exchange exchange, Pipeline next) {
        RequestContext call = exchange.call();
        CompletableFuture<Response> result = next.run(exchange).whenComplete((response, error) -> {
            call.memory().release();
            if (error != null) {
                exchange.meter.failed(error); // A website or a keep-alive response turns it into a document.
            }
        });
        return call.keepAlive()
                .answer(
                        result,
                        error -> errors.of(
                                call.request(),
                                call.headers().get(NotificationEventResolver.REQUEST_ID, ""),
                                Futures.cause(error)));
    }

    /** Writes the bucket's server access log, if it has one. */
    CompletableFuture<Response> logAccess(Exchange exchange, Pipeline next) {
        RequestContext call = exchange.call();
        return log.record(call, exchange.route().action(), Routes.subresource(call.query()), () -> next.run(exchange));
    }

    /** Holds a long download back until it is its turn among the user's downloads. */
    CompletableFuture<Response> queueDownload(Exchange exchange, Pipeline next) {
        return next.run(exchange).thenCompose(exchange.ticket()::queue);
    }
}
