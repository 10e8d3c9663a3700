package io.spirula.rgw.auth;

import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.common.aws.CanonicalRequest;
import io.spirula.common.aws.Hmac;
import io.spirula.common.http.message.Headers;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A request's signature of version 4, from its Authorization header or from its query.
 *
 * @param time the time that was signed, such as 20130524T000000Z
 * @param signedHeaders the names of the signed headers in lower case, in the order in which they were signed
 */
record SignatureV4(
        CredentialScope scope, String time, List<String> signedHeaders, String signature, boolean presigned) {
    static final String ALGORITHM = AwsRequestSigner.ALGORITHM;
    private static final long EXPIRES_MAX = AwsRequestSigner.VALIDITY_MAX.toSeconds();

    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,9}");

    /** Reads the signature in the Authorization header, and checks its time. */
    static SignatureV4 ofHeader(String authorization, Headers headers, Instant now) {
        Map<String, String> fields = new HashMap<>();
        for (String field : authorization.substring(ALGORITHM.length()).split(",")) {
            int equals = field.indexOf('=');
            if (equals > 0) {
                fields.put(
                        field.substring(0, equals).strip(),
                        field.substring(equals + 1).strip());
            }
        }
        CredentialScope scope = CredentialScope.parse(fields.getOrDefault("Credential", ""));
        String signature = fields.getOrDefault("Signature", "");
        List<String> signed = names(fields.getOrDefault("SignedHeaders", ""));
        if (scope == null || signature.isEmpty()) {
            throw S3Error.AUTHORIZATION_HEADER_MALFORMED.exception();
        }
        String time = AwsRequestSigner.TIME.format(
                SignedRequestTimeCheck.signed(headers.get("x-amz-date"), headers.get("date"), now));
        if (!time.startsWith(scope.date())) {
            throw S3Error.AUTHORIZATION_HEADER_MALFORMED.exception("The credential's date is not that of the request.");
        }
        return new SignatureV4(scope, time, signed, signature, false);
    }

    /** Reads the signature of a presigned URL, and checks that the URL is valid now. */
    static SignatureV4 ofQuery(QueryParameters query, Instant now) {
        CredentialScope scope = CredentialScope.parse(query.get("X-Amz-Credential", ""));
        String signature = query.get("X-Amz-Signature", "");
        List<String> signed = names(query.get("X-Amz-SignedHeaders", ""));
        String time = query.get("X-Amz-Date", "");
        Instant start = time.endsWith("Z") ? SignedRequestTimeCheck.parse(time) : null;
        if (!query.get("X-Amz-Algorithm", "").equals(ALGORITHM)
                || scope == null
                || signature.isEmpty()
                || start == null
                || !time.startsWith(scope.date())) {
            throw S3Error.AUTHORIZATION_QUERY_PARAMETERS_ERROR.exception();
        }
        String expires = query.get("X-Amz-Expires", "");
        long seconds = SECONDS.matcher(expires).matches() ? Long.parseLong(expires) : 0;
        if (seconds < 1 || seconds > EXPIRES_MAX) {
            throw S3Error.ACCESS_DENIED.exception("X-Amz-Expires must be a number of seconds from 1 to " + EXPIRES_MAX);
        }
        S3Error.ACCESS_DENIED.throwIf(start.isAfter(now.plus(SignedRequestTimeCheck.SKEW)), "Request is not yet valid");
        Instant end = start.plusSeconds(seconds);
        if (!now.isBefore(end)) {
            throw S3Error.ACCESS_DENIED
                    .exception("Request has expired")
                    .with("X-Amz-Expires", expires)
                    .with("Expires", end.toString())
                    .with("ServerTime", now.toString());
        }
        return new SignatureV4(scope, time, signed, signature, true);
    }

    private static List<String> names(String list) {
        List<String> names = List.of(list.toLowerCase(Locale.ROOT).split(";"));
        S3Error.AUTHORIZATION_HEADER_MALFORMED.throwIf(
                new HashSet<>(names).size() < names.size(), "SignedHeaders repeats a name.");
        return names;
    }

    /**
     * Checks the signature.
     *
     * @param payload the hash of the body, or the word that stands for it
     */
    void verify(Request request, String payload, byte[] signingKey) {
        String toSign = AwsRequestSigner.stringToSign(time, scope.text(), canonicalRequest(request, payload));
        if (!Hmac.same(Hmac.hex(Hmac.sha256(signingKey, toSign)), signature)) {
            Request shown = request.withHeaders(SignatureMismatchErrors.shown(request.headers()));
            throw SignatureMismatchErrors.of(scope.accessKey(), signature, toSign)
                    .with("CanonicalRequest", SignatureMismatchErrors.hidden(canonicalRequest(shown, payload)));
        }
        Set<String> signed = new HashSet<>(signedHeaders);
        Set<String> unsigned = new LinkedHashSet<>();
        request.headers().forEach((name, value) -> {
            boolean optional = name.equals("x-amz-content-sha256"); // S3 accepts this one unsigned.
            if (name.startsWith("x-amz-") && !optional && !signed.contains(name)) {
                unsigned.add(name);
            }
        });
        if (!signedHeaders.contains("host")) {
            unsigned.add("host");
        }
        if (!unsigned.isEmpty()) {
            throw S3Error.ACCESS_DENIED
                    .exception("There were headers present in the request which were not signed")
                    .with("HeadersNotSigned", String.join(", ", unsigned));
        }
    }

    private String canonicalRequest(Request request, String payload) {
        try {
            return new CanonicalRequest(
                            request.method(), request.path(), request.rawQuery(), presigned, signedHeaders, payload)
                    .text(request.headers()::all);
        } catch (IllegalArgumentException e) {
            throw S3Error.INVALID_URI.exception();
        }
    }

    /** Returns the session token that came with the request, or null if there is none. */
    @Nullable
    String sessionToken(Request request) {
        String inQuery = presigned ? request.query().get("X-Amz-Security-Token") : null;
        return inQuery != null ? inQuery : request.headers().get("x-amz-security-token");
    }
}
