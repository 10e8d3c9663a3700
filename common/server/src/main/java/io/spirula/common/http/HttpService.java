package io.spirula.common.http;

import io.spirula.common.http.message.Response;
import java.util.concurrent.CompletableFuture;

/** The protocol that a port speaks over HTTP. Its methods run on the connection's reactor, and must not block. */
public interface HttpService {
    /** Returns the response. If the future fails, the client gets status 500 and the connection ends. */
    CompletableFuture<Response> serve(IncomingRequest request);

    /** Returns the response to a request that the server does not pass on. */
    Response refusal(HttpFault fault);

    /** Returns the error that a client gets instead of a response whose body has failed before its first byte. */
    default Response insteadOfUnreadable(Response failed) {
        return Response.of(500);
    }

    /** Returns the exception with which the reads of a request's body fail. */
    RuntimeException bodyFailure(HttpFault fault);

    /**
     * Returns whether a client that has closed its output still gets responses. Otherwise it counts as gone, and no
     * data is read for it in vain.
     */
    default boolean servesHalfClosed() {
        return false;
    }
}
