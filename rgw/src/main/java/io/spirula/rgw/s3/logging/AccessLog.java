package io.spirula.rgw.s3.logging;

import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.auth.AuthType;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.NotificationEventResolver;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.ObjectChangeLog;
import io.spirula.rgw.xml.ErrorDocument;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes server access log records for requests to buckets that have logging enabled. */
public record AccessLog(LogObjectWriter objects) {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "'['dd/MMM/yyyy:HH:mm:ss Z']'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** The last part of logged operation names, as in {@code REST.PUT.PART}, where it differs from the subresource. */
    private static final Map<String, String> RESOURCES = Map.of(
            "POST uploadId", "UPLOAD",
            "PUT uploadId", "PART",
            "DELETE uploadId", "UPLOAD",
            "GET uploadId", "UPLOAD",
            "POST delete", "MULTI_OBJECT_DELETE",
            "GET versions", "BUCKETVERSIONS");

    /** The operations that are logged if the bucket's LoggingType is Journal. */
    private static final Set<String> CHANGES = Set.of(
            "REST.PUT.OBJECT",
            "REST.POST.OBJECT",
            "REST.DELETE.OBJECT",
            "REST.POST.UPLOAD",
            "REST.PUT.OBJECT_TAGGING",
            "REST.DELETE.OBJECT_TAGGING",
            "REST.PUT.ACL",
            "REST.PUT.RETENTION",
            "REST.PUT.LEGAL_HOLD");

    /** The operations that succeed even if their journal log record cannot be written. */
    private static final Set<String> DELETIONS = Set.of("REST.DELETE.OBJECT", "REST.POST.DELETE_MULTI_OBJECT");

    /**
     * Matches the query parameters that are redacted in access logs, because a reader of the log could reuse a
     * presigned URL with them.
     */
    private static final Pattern SECRETS =
            Pattern.compile("(?i)((?:signature|x-amz-security-token|customer-key)=)[^&]*");

    /**
     * Runs a request and logs it if the bucket has logging enabled. In Journal mode, a write other than a deletion runs
     * only if the target bucket accepts log records, and its record is stored before the response is sent. In Standard
     * mode, records are written asynchronously and may be lost.
     *
     * @param action the IAM action of the request; null if the operation does its own authorization
     */
    public CompletableFuture<Response> record(
            RequestContext call,
            @Nullable Action action,
            String subresource,
            Supplier<CompletableFuture<Response>> request) {
        Bucket source = call.found();
        LoggingConfiguration log = source == null ? null : LoggingConfiguration.of(source);
        if (source == null || log == null) {
            return request.get();
        }
        String operation = operation(call, subresource);
        long start = call.clock().nanoTime();
        if (!log.journal()) {
            CompletableFuture<Response> result = request.get();
            return result.handle((response, error) -> line(call, source, action, operation, response, error, start))
                    .thenCompose(line -> objects.addLater(source, log, line))
                    .thenCompose(x -> result);
        }
        return CHANGES.contains(operation) ? recordChange(call, operation, request, Response::headers) : request.get();
    }

    /** Returns a log for one record, which does not flush earlier records even if the roll time has passed. */
    public AccessLog withoutRolling() {
        return new AccessLog(objects.withoutHistory());
    }

    /**
     * Runs a write to one object, and logs it if the bucket's LoggingType is Journal.
     *
     * @param headers returns the headers that tell the ETag and the version of the result
     */
    public <T> CompletableFuture<T> recordChange(
            RequestContext call,
            String operation,
            Supplier<CompletableFuture<T>> request,
            Function<T, Headers> headers) {
        Bucket source = call.bucket();
        LoggingConfiguration log = LoggingConfiguration.of(source);
        String key = call.key().utf8();
        if (log == null || !log.journal() || !key.startsWith(log.keyPrefix()) || !key.endsWith(log.keySuffix())) {
            return request.get();
        }
        boolean optional = DELETIONS.contains(operation);
        return tolerating(optional, call, objects.findTarget(source, log)).thenCompose(target -> {
            if (target == null) {
                return request.get();
            }
            ObjectChangeLog records = objects.pendingRecords(target); // The target's documents may be large.
            return request.get().thenCompose(result -> {
                String record = journal(call, source, operation, headers.apply(result));
                return tolerating(optional, call, objects.add(source, records, log, record))
                        .thenApply(x -> result);
            });
        });
    }

    /**
     * Handles the failure of a step that stores an access log record. If the record is {@code optional}, reports the
     * failure as a background failure and returns null. Otherwise passes the failure on.
     */
    private <T> CompletableFuture<@Nullable T> tolerating(
            boolean optional, RequestContext call, CompletableFuture<@Nullable T> step) {
        if (!optional) {
            return step;
        }
        return step.exceptionally(error -> {
            objects.recordingFailed(call.bucket(), error);
            return null;
        });
    }

    /** Returns the name of an operation, such as {@code REST.GET.OBJECT}. */
    private static String operation(RequestContext call, String subresource) {
        String method = call.request().method();
        boolean object = !call.key().isEmpty();
        String resource = RESOURCES.get(method + " " + subresource);
        if (resource == null) {
            String name = subresource.toUpperCase(Locale.ROOT).replace('-', '_');
            resource = name.isEmpty()
                    ? object ? "OBJECT" : "BUCKET"
                    : object && name.equals("TAGGING") ? "OBJECT_TAGGING" : name;
        }
        return "REST." + method + "." + resource;
    }

    private static String journal(RequestContext call, Bucket source, String operation, Headers response) {
        return String.join(
                        " ",
                        source.owner(),
                        source.name(),
                        TIME.format(call.clock().now()),
                        operation,
                        word(call.key().utf8()),
                        size(call),
                        word(version(call, response)),
                        word(response.get("etag", "").replace("\"", "")))
                + "\n";
    }

    private static String line(
            RequestContext call,
            Bucket source,
            @Nullable Action action,
            String operation,
            @Nullable Response response,
            @Nullable Throwable error,
            long start) {
        Headers headers = call.headers();
        S3Exception refused = error != null && Futures.cause(error) instanceof S3Exception e ? e : null;
        S3Error code = refused != null ? refused.error() : error != null ? S3Error.INTERNAL_ERROR : null;
        AuthType type = call.sender().type();
        boolean query = type == AuthType.QUERY_V2 || type == AuthType.QUERY_V4;
        String time = Long.toString((call.clock().nanoTime() - start) / 1_000_000);
        String uri = call.request().path()
                + (call.request().rawQuery().isEmpty()
                        ? ""
                        : "?" + SECRETS.matcher(call.request().rawQuery()).replaceAll("$1XXXX"));
        return String.join(
                        " ",
                        source.owner(),
                        source.name(),
                        TIME.format(call.clock().now()),
                        word(call.request().peer()),
                        call.user() == null ? "-" : word(call.userId()),
                        word(headers.get(NotificationEventResolver.REQUEST_ID, "")),
                        operation,
                        word(call.key().utf8()),
                        quoted(call.request().method() + " " + uri + " HTTP/1.1"),
                        Integer.toString(code != null ? code.status() : response == null ? 500 : response.status()),
                        code == null ? "-" : code.code(),
                        response == null || response.length() <= 0 ? "-" : Long.toString(response.length()),
                        size(call),
                        time,
                        time,
                        quoted(headers.get("referer", "-")),
                        quoted(headers.get("user-agent", "-")),
                        word(response == null ? "" : version(call, response.headers())),
                        "-",
                        type == AuthType.ANONYMOUS ? "-" : type.version().equals("AWS") ? "SigV2" : "SigV4",
                        "-",
                        type == AuthType.ANONYMOUS ? "-" : query ? "QueryString" : "AuthHeader",
                        word(headers.get("host", "")),
                        "-",
                        "-",
                        error == null && action != null && call.access().needsAcl(call, action) ? "Yes" : "-")
                + "\n";
    }

    private static String version(RequestContext call, Headers response) {
        String requested = call.versionId();
        return response.get("x-amz-version-id", requested == null ? "" : requested);
    }

    /** Returns the size of the object that the request reads or stores. */
    private static String size(RequestContext call) {
        if (call.version() != null) {
            return Long.toString(call.version().size());
        }
        boolean stores = call.request().method().equals("PUT") && call.sender().length() >= 0;
        return stores ? Long.toString(call.sender().length()) : "-";
    }

    /** Formats a log field: URL-encoded so that it has no spaces or quotes, or "-" if it is empty. */
    private static String word(String text) {
        return text.isEmpty() ? "-" : UriEncoding.encodePath(ErrorDocument.brief(text));
    }

    private static String quoted(String text) {
        StringBuilder out = new StringBuilder("\"");
        ErrorDocument.brief(text)
                .codePoints()
                .filter(c -> c >= ' ')
                .forEach(c -> out.append(c == '"' ? "%22" : Character.toString(c)));
        return out.append('"').toString();
    }
}
