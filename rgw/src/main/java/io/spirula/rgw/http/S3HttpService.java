package io.spirula.rgw.http;

import io.spirula.common.http.HttpFault;
import io.spirula.common.http.HttpService;
import io.spirula.common.http.IncomingRequest;
import io.spirula.common.http.message.Response;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.xml.ErrorDocument;
import java.util.concurrent.CompletableFuture;

/** Connects a handler of the gateway to the HTTP server, and gives the server's faults their S3 errors. */
public record S3HttpService(HttpHandler handler) implements HttpService {
    private static final String REQUEST_ID = "x-amz-request-id";

    @Override
    public CompletableFuture<Response> serve(IncomingRequest incoming) {
        try {
            String query = UriEncoding.toAscii(incoming.query());
            CompletableFuture<Response> response = handler.handle(new Request(
                    incoming.method(),
                    UriEncoding.toAscii(incoming.path()),
                    query,
                    new QueryParameters(query),
                    incoming.headers(),
                    incoming.body(),
                    incoming.peer(),
                    incoming.tlsVersion()));
            String tenant = incoming.headers().get(Request.SENDER);
            if (tenant != null) {
                incoming.sender().assignTo(tenant);
            }
            return response;
        } catch (S3Exception refusal) {
            return CompletableFuture.completedFuture(ErrorDocument.of(refusal, ""));
        }
    }

    @Override
    public Response refusal(HttpFault fault) {
        return ErrorDocument.of(bodyFailure(fault), "");
    }

    @Override
    public Response insteadOfUnreadable(Response failed) {
        Response error = ErrorDocument.of(
                S3Error.SERVICE_UNAVAILABLE.exception(), failed.headers().get(REQUEST_ID, ""));
        failed.headers().forEach((name, value) -> {
            if (name.equals(REQUEST_ID) || name.equals("vary") || name.startsWith("access-control-")) {
                error.headers().add(name, value);
            }
        });
        return error;
    }

    @Override
    public S3Exception bodyFailure(HttpFault fault) {
        return switch (fault) {
            case MALFORMED_HEAD -> S3Error.BAD_REQUEST.exception();
            case HEAD_TOO_LARGE -> S3Error.REQUEST_HEADER_SECTION_TOO_LARGE.exception();
            case TOO_MANY_CONNECTIONS -> S3Error.SLOW_DOWN.exception("The gateway has too many connections.");
            case MALFORMED_CHUNKS -> S3Error.INVALID_REQUEST.exception("The body's chunks are malformed.");
            case SLOW_BODY -> S3Error.REQUEST_TIMEOUT.exception();
            case INCOMPLETE_BODY -> S3Error.INCOMPLETE_BODY.exception();
        };
    }
}
