package io.spirula.rgw.auth;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.Request;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Converts the query parameters of a presigned URL that stand for headers, such as x-amz-acl, into request headers. */
final class PresignedUrlHeaders {
    /** The x-amz-* query parameters that belong to the signature itself and do not become headers. */
    private static final Set<String> SIGNATURE = Set.of(
            "x-amz-algorithm",
            "x-amz-content-sha256",
            "x-amz-credential",
            "x-amz-date",
            "x-amz-expires",
            "x-amz-security-token",
            "x-amz-signature",
            "x-amz-signedheaders");

    private PresignedUrlHeaders() {}

    /**
     * Returns a presigned request with its header-like query parameters, such as x-amz-acl, added as headers. A
     * checksum parameter is skipped if it is the checksum of an empty body, because SDKs sign that value when they do
     * not know the body.
     */
    static Request added(Request request) {
        if (!hasAny(request.query())) {
            return request;
        }
        Headers headers = signed(request);
        for (QueryParameters.Parameter p : request.query().all()) {
            String name = lower(p);
            if (!request.headers().has(name) && (SIGNATURE.contains(name) || isPlaceholder(name, p.value()))) {
                headers.remove(name);
            }
        }
        return request.withHeaders(headers);
    }

    /**
     * Adds a SigV4 presigned URL's header-like query parameters as headers, like {@link #added}. A query parameter
     * replaces an unsigned header of the same name, because SigV4 signs the whole query.
     */
    static Request preferred(Request request, List<String> signedHeaders) {
        if (!hasAny(request.query())) {
            return request;
        }
        for (QueryParameters.Parameter p : request.query().all()) {
            String name = lower(p);
            if (isHeader(name) && !SIGNATURE.contains(name) && !signedHeaders.contains(name)) {
                request.headers().remove(name);
            }
        }
        return added(request);
    }

    private static boolean hasAny(QueryParameters query) {
        for (QueryParameters.Parameter p : query.all()) {
            String name = lower(p);
            if (isHeader(name) && !SIGNATURE.contains(name)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isHeader(String name) {
        return name.startsWith("x-amz-") || name.equals("content-type") || name.equals("content-md5");
    }

    private static boolean isPlaceholder(String name, String value) {
        return name.equals("x-amz-sdk-checksum-algorithm")
                || Arrays.stream(ChecksumAlgorithm.values())
                        .anyMatch(algorithm -> algorithm.header().equals(name)
                                && algorithm.base64(Bytes.EMPTY).equals(value));
    }

    /**
     * Returns the headers that the SigV2 signature of a presigned URL covers: the request's headers, plus header-like
     * query parameters such as x-amz-acl.
     */
    static Headers signed(Request request) {
        Headers headers = new Headers();
        request.headers().forEach(headers::add);
        for (QueryParameters.Parameter p : request.query().all()) {
            String name = lower(p);
            if (isHeader(name) && !request.headers().has(name)) {
                headers.add(name, Headers.encode(p.value()));
            }
        }
        return headers;
    }

    private static String lower(QueryParameters.Parameter parameter) {
        return parameter.name().toLowerCase(Locale.ROOT);
    }
}
