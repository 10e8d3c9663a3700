package io.spirula.rgw.s3.cors;

import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.BucketXmlConfiguration;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.xml.XmlElement;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Evaluates a bucket's CORS rules and produces the Access-Control-* response headers. */
public final class Cors {
    private static final int MAX_RULES = 100;
    private static final int MAX_REQUESTED_HEADERS = 100;

    /** The stored CORSConfiguration document of a bucket. */
    public static final BucketXmlConfiguration DOCUMENT =
            new BucketXmlConfiguration("cors", "CORSConfiguration", S3Error.NO_SUCH_CORS_CONFIGURATION, Cors::rules);

    private static final String REQUESTED_METHOD = "access-control-request-method";

    private final List<CorsRule> defaultRules;

    /** Creates the evaluation, in which {@code defaultOrigins} may send any request to a bucket without rules. */
    public Cors(List<String> defaultOrigins) {
        defaultRules = defaultOrigins.isEmpty() ? List.of() : List.of(CorsRule.allowingAll(defaultOrigins));
    }

    private static List<CorsRule> rules(XmlElement configuration) {
        List<XmlElement> rules = configuration.all("CORSRule");
        if (rules.isEmpty() || rules.size() > MAX_RULES) {
            throw XmlElement.malformed("A CORS configuration has 1 to " + MAX_RULES + " rules.");
        }
        return rules.stream().map(CorsRule::of).toList();
    }

    /** Returns the response to a CORS preflight request. Fails with AccessForbidden if no rule allows it. */
    public Response preflight(@Nullable Bucket bucket, Headers request) {
        String method = request.get(REQUESTED_METHOD);
        if (!request.has("origin") || method == null) {
            throw S3Error.BAD_REQUEST.exception(
                    "A preflight request needs the headers Origin and Access-Control-Request-Method.");
        }
        Map<String, String> headers = headers(bucket, request, method, requestedHeaders(request));
        S3Error.ACCESS_FORBIDDEN.throwIf(headers.isEmpty());
        Response response = Response.of(200);
        headers.forEach(response::with);
        return response;
    }

    /** Adds the CORS headers to the response or the error, if the request has an Origin header. */
    public CompletableFuture<Response> added(RequestContext call, CompletableFuture<Response> answer) {
        Bucket bucket = call.found();
        if (!call.headers().has("origin")) {
            return answer;
        }
        Map<String, String> headers = headers(bucket, call.request());
        return answer.whenComplete((response, error) -> {
            if (error == null) {
                headers.forEach(response::with);
            } else if (Futures.cause(error) instanceof S3Exception refused) {
                headers.forEach(refused::withHeader);
            }
        });
    }

    /** Returns the headers that allow a page to read the response to a request, or none if no rule allows that. */
    public Map<String, String> headers(@Nullable Bucket bucket, Request request) {
        return headers(bucket, request.headers(), request.headers().get(REQUESTED_METHOD, request.method()), List.of());
    }

    private static List<String> requestedHeaders(Headers request) {
        String[] names = request.get("access-control-request-headers", "").split(",");
        S3Error.BAD_REQUEST.throwIf(names.length > MAX_REQUESTED_HEADERS, "The preflight names too many headers.");
        return Arrays.stream(names)
                .map(name -> name.strip().toLowerCase(Locale.ROOT))
                .filter(name -> !name.isEmpty())
                .toList();
    }

    /** Returns the headers of the first rule that allows a request, or none if no rule does. */
    private Map<String, String> headers(
            @Nullable Bucket bucket, Headers request, String method, List<String> requested) {
        String origin = request.get("origin", "");
        XmlElement configuration = bucket == null ? null : DOCUMENT.of(bucket);
        Map<String, String> headers = new LinkedHashMap<>();

        for (CorsRule rule : configuration == null ? defaultRules : rules(configuration)) {
            if (rule.allows(origin, method, requested)) {
                boolean any = rule.origins().contains("*");
                headers.put("access-control-allow-origin", any ? "*" : origin);
                if (!any) {
                    headers.put("access-control-allow-credentials", "true");
                    headers.put("vary", "Origin");
                }
                headers.put("access-control-allow-methods", method);
                if (!requested.isEmpty()) {
                    headers.put("access-control-allow-headers", String.join(",", requested));
                }
                if (!rule.exposed().isEmpty()) {
                    headers.put("access-control-expose-headers", String.join(",", rule.exposed()));
                }
                if (rule.maxAge() != null) {
                    headers.put("access-control-max-age", rule.maxAge());
                }
                return headers;
            }
        }
        return headers;
    }
}
