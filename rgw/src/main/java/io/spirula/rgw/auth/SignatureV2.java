package io.spirula.rgw.auth;

import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.common.aws.Hmac;
import io.spirula.common.http.message.Headers;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.RequestText;
import io.spirula.rgw.message.S3Error;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * A request's signature of version 2, from its Authorization header or from its query.
 *
 * @param date the value that is signed in the place of the date: the header Date, or the time at which a URL expires
 */
record SignatureV2(String accessKey, String signature, String date, boolean presigned) {
    /**
     * The subresources in the string to sign. Many clients omit the newer ones, such as retention. Their signatures are
     * refused, because the holder of a signature could otherwise append one and run a different operation.
     */
    private static final Set<String> SUBRESOURCES = Set.of("""
            accelerate acl analytics attributes cors defaultObjectAcl delete encryption inventory legal-hold lifecycle
            location logging metrics notification object-lock ownershipControls partNumber policy policyStatus
            publicAccessBlock replication replicationStatus requestPayment response-cache-control
            response-content-disposition response-content-encoding response-content-language response-content-type
            response-expires restore retention select select-type storageClass tagging torrent uploadId uploads usage
            versionId versioning versions website
            """.split("\\s+"));

    /** The longest remaining life of a presigned URL, which does not say when it was signed. */
    private static final Duration VALIDITY_MAX = AwsRequestSigner.VALIDITY_MAX.plus(SignedRequestTimeCheck.SKEW);

    /** Reads the signature in the Authorization header, and checks the request's time. */
    static SignatureV2 ofHeader(String authorization, Headers headers, Instant now) {
        String credentials = authorization.substring("AWS ".length()).strip();
        int colon = credentials.lastIndexOf(':');
        if (colon <= 0 || colon == credentials.length() - 1) {
            throw S3Error.INVALID_ARGUMENT.exception(
                    "AWS authorization header is invalid.  Expected AwsAccessKeyId:signature");
        }
        SignedRequestTimeCheck.signed(headers.get("x-amz-date"), headers.get("date"), now);
        String date = headers.has("x-amz-date") ? "" : headers.get("date", "");
        return new SignatureV2(credentials.substring(0, colon), credentials.substring(colon + 1), date, false);
    }

    /** Reads the signature of a presigned URL, and checks that the URL is valid now. */
    static SignatureV2 ofQuery(QueryParameters query, Instant now) {
        String accessKey = query.get("AWSAccessKeyId", "");
        String signature = query.get("Signature", "");
        String expires = query.get("Expires", "");
        if (accessKey.isEmpty() || signature.isEmpty() || !expires.matches("-?[0-9]{1,15}")) {
            throw S3Error.ACCESS_DENIED.exception(
                    "Query-string authentication requires the Signature, Expires and AWSAccessKeyId parameters");
        }
        Instant end = Instant.ofEpochSecond(Long.parseLong(expires));
        if (!now.isBefore(end)) {
            throw S3Error.ACCESS_DENIED
                    .exception("Request has expired")
                    .with("Expires", end.toString())
                    .with("ServerTime", now.toString());
        }
        S3Error.ACCESS_DENIED.throwIf(
                end.isAfter(now.plus(VALIDITY_MAX)), "A presigned URL must expire within 7 days.");
        return new SignatureV2(accessKey, signature, expires, true);
    }

    /**
     * Checks the signature.
     *
     * @param bucket the bucket that the Host header names; null if it names none
     */
    void verify(Request request, @Nullable String bucket, String secret) {
        Headers headers = presigned ? PresignedUrlHeaders.signed(request) : request.headers();
        String resource = (bucket == null ? "" : "/" + bucket) + request.path();
        String contentType = headers.get("content-type", "");
        String subresources = subresources(request.rawQuery());
        // The presigner of a URL without Content-Type does not know the one that the HTTP client will add.
        List<String> contentTypes =
                presigned && !request.query().has("content-type") ? List.of(contentType, "") : List.of(contentType);
        // Some clients sign a bucket's path with a slash at its end, and send it without one.
        List<String> paths = resource.indexOf('/', 1) < 0 ? List.of(resource, resource + "/") : List.of(resource);
        for (String type : contentTypes) {
            for (String path : paths) {
                if (matches(signedText(request, headers, path + subresources, type), secret)) {
                    return;
                }
            }
        }
        throw SignatureMismatchErrors.of(
                accessKey, signature, signedText(request, headers, resource + subresources, contentType));
    }

    /** Returns the session token that came with the request, or null if there is none. */
    @Nullable
    String sessionToken(Request request) {
        String inQuery = presigned ? request.query().get("x-amz-security-token") : null;
        return inQuery != null ? inQuery : request.headers().get("x-amz-security-token");
    }

    private boolean matches(String text, String secret) {
        return Hmac.same(Base64.getEncoder().encodeToString(Hmac.sha1(secret, text)), signature);
    }

    private String signedText(Request request, Headers headers, String resource, String contentType) {
        StringBuilder out = new StringBuilder(256);
        out.append(request.method()).append('\n');
        out.append(headers.get("content-md5", "").strip()).append('\n');
        out.append(contentType.strip()).append('\n');
        out.append(date).append('\n');
        for (String name : headers.names()) {
            if (name.startsWith("x-amz-")) {
                List<String> values =
                        headers.all(name).stream().map(String::strip).toList();
                out.append(name).append(':').append(String.join(",", values)).append('\n');
            }
        }
        return out.append(resource).toString();
    }

    private static String subresources(String rawQuery) {
        List<QueryParameters.Parameter> signed = new ArrayList<>();
        for (String part : rawQuery.split("&")) {
            int equals = part.indexOf('=');
            String name = decoded(equals < 0 ? part : part.substring(0, equals));
            if (SUBRESOURCES.contains(name)) {
                String value = equals < 0 ? "" : "=" + decoded(part.substring(equals + 1));
                signed.add(new QueryParameters.Parameter(name, value));
            }
        }
        signed.sort(Comparator.comparing(QueryParameters.Parameter::name));
        StringJoiner out = new StringJoiner("&", "?", "").setEmptyValue("");
        signed.forEach(p -> out.add(p.name() + p.value()));
        return out.toString();
    }

    /**
     * Percent-decodes a query value into a string with one character per byte, which is how header values are
     * represented.
     */
    private static String decoded(String value) {
        return Headers.encode(RequestText.decode(value, true));
    }
}
