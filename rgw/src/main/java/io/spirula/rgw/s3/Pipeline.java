package io.spirula.rgw.s3;

import io.spirula.common.http.message.Response;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A list of stages that turns a request into a response. It is linked once, so that running it allocates nothing. */
@FunctionalInterface
interface Pipeline {
    /** One step of a request. It refuses the request, or passes it to {@code next} and may then change the response. */
    @FunctionalInterface
    interface Stage {
        CompletableFuture<Response> run(Exchange exchange, Pipeline next);
    }

    CompletableFuture<Response> run(Exchange exchange);

    /** Links stages before a last step. Whatever one of them throws fails the future that its predecessor gets. */
    static Pipeline of(List<Stage> stages, Pipeline last) {
        Pipeline pipeline = link((exchange, next) -> next.run(exchange), last);
        for (Stage stage : stages.reversed()) {
            pipeline = link(stage, pipeline);
        }
        return pipeline;
    }

    private static Pipeline link(Stage stage, Pipeline next) {
        return exchange -> {
            try {
                return stage.run(exchange, next);
            } catch (RuntimeException | Error e) {
                return CompletableFuture.failedFuture(e);
            }
        };
    }
}
