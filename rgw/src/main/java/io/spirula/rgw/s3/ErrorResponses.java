package io.spirula.rgw.s3;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.format.Formatter;
import io.spirula.common.http.message.Response;
import io.spirula.common.json.JsonFormatter;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.admin.rest.AdminApi;
import io.spirula.rgw.iam.action.AwsQueryProtocol;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.xml.ErrorDocument;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the failure of a request into an error document in the format of the request's API. */
record ErrorResponses(RequestTargetParser targetParser, AdminApi admin) {
    private static final Logger LOG = LoggerFactory.getLogger(S3Service.class);

    Response of(Request request, String id, Throwable error) {
        S3Exception known = switch (error) {
            case S3Exception s3 -> s3;
            case StoreException.Full full -> S3Error.QUOTA_EXCEEDED.exception(String.valueOf(full.getMessage()));
            case StoreException failed -> {
                LOG.warn("{} {} failed: {}", request.method(), request.path(), failed.getMessage());
                yield S3Error.SERVICE_UNAVAILABLE.exception();
            }
            default -> {
                LOG.error("{} {} failed", request.method(), request.path(), error);
                yield S3Error.INTERNAL_ERROR.exception();
            }
        };
        int status = known.error().status();
        if (request.method().equals("HEAD") || status == 304) {
            return new Response(status, known.headers(), ByteSource.EMPTY, 0);
        }
        if (AwsQueryProtocol.includes(request)
                && targetParser.bucketOfHost(request).isEmpty()) {
            return AwsQueryProtocol.refuse(known, id);
        }
        if (admin.serves(request)
                && targetParser.bucketOfHost(request).isEmpty()
                && !request.query().get("format", "").equals("xml")) {
            Formatter json = JsonFormatter.compact()
                    .openObject("Error")
                    .put("Code", known.error().code())
                    .put("Message", String.valueOf(known.getMessage()))
                    .put("RequestId", id)
                    .put("HostId", "spirula")
                    .close();
            return Response.of(status, "application/json", Bytes.of(json.toString()));
        }
        return ErrorDocument.of(known, id);
    }
}
