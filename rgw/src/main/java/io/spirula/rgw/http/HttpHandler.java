package io.spirula.rgw.http;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.Request;
import java.util.concurrent.CompletableFuture;

/** Answers the requests of a front end, on its reactor. */
@FunctionalInterface
public interface HttpHandler {
    /** Returns the response. If the future fails, the client gets status 500 and the connection ends. */
    CompletableFuture<Response> handle(Request request);
}
