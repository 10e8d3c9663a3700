package io.spirula.rgw.s3;

import static io.spirula.rgw.operation.AuditTrail.cut;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Futures;
import io.spirula.common.format.Formatter;
import io.spirula.common.http.message.Response;
import io.spirula.common.json.JsonFormatter;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.AuditTrail;
import io.spirula.rgw.operation.NotificationEventResolver;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.RequestTarget;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The line of one request in the ops log, which is written when the response has been sent. It is a JSON object with
 * most fields of Ceph's rgw_format_ops_log_entry, and with {@code object}, {@code error_reason} and the
 * {@link AuditTrail}.
 */
final class OpsLogEntry {
    /** The parameters whose values are logged. Others may be signatures, tokens or passwords. */
    private static final Set<String> HARMLESS = Set.of(
            "Action", "delimiter", "list-type", "max-keys", "partNumber", "prefix", "uid", "uploadId", "versionId");

    /** The names that are logged. In a URL that was encoded twice, the whole query is one name. */
    private static final Pattern NAME = Pattern.compile("[\\w.-]{1,64}");

    private final Request request;
    private final Clock clock;
    private final Consumer<String> log;
    private final AuditTrail audit = new AuditTrail();
    private final Instant time;
    private final long sinceNanos;
    private String bucket = "";
    private String object = "";
    private String accessKey = "";
    private String errorCode = "";
    private String errorReason = "";

    OpsLogEntry(Request request, Clock clock, Consumer<String> log) {
        this.request = request;
        this.clock = clock;
        this.log = log;
        time = clock.now();
        sinceNanos = clock.nanoTime();
    }

    AuditTrail audit() {
        return audit;
    }

    void started(RequestContext call) {
        RequestTarget target = call.target();
        bucket = target.tenant().isEmpty() || target.isService()
                ? target.bucket()
                : target.tenant() + "/" + target.bucket();
        object = target.key().utf8();
    }

    void authenticated(AuthenticatedRequest sender) {
        accessKey = Objects.requireNonNullElse(sender.accessKey(), "");
    }

    /** Notes the request's first error. */
    void failed(Throwable error) {
        if (error instanceof S3Exception refusal && refusal.error() == S3Error.SIGNATURE_DOES_NOT_MATCH) {
            accessKey = refusal.details().getOrDefault("AWSAccessKeyId", accessKey); // An unknown key may be a secret.
        }
        if (errorReason.isEmpty()) {
            errorCode = error instanceof S3Exception refusal ? refusal.error().code() : "";
            errorReason = error instanceof S3Exception refusal ? refusal.reason() : error.toString();
        }
    }

    /** Returns the response with a body at whose end, or interruption, the line is written. */
    Response finish(Response response, @Nullable String user, String operation, long receivedBytes) {
        Formatter line = JsonFormatter.compact()
                .openObject("log_entry")
                .put("time", time.toString())
                .put("remote_addr", request.peer())
                .put("user", Objects.requireNonNullElse(user, "anonymous"))
                .put("access_key_id", accessKey)
                .put("operation", operation)
                .put("bucket", cut(bucket))
                .put("object", cut(object))
                .put("uri", cut(request.method() + " " + request.path() + query()))
                .put("user_agent", cut(request.headers().get("user-agent", "")))
                .put("referrer", cut(request.headers().get("referer", "").split("\\?", 2)[0]))
                .put("trans_id", request.headers().get(NotificationEventResolver.REQUEST_ID, ""))
                .put("bytes_received", receivedBytes);

        LoggedBody body = new LoggedBody(response, line);
        if (response.body() == ByteSource.EMPTY) {
            body.write();
            return response;
        }
        return new Response(response.status(), response.headers(), body, response.length());
    }

    private String query() {
        return request.rawQuery().isEmpty()
                ? ""
                : request.query().all().stream().map(OpsLogEntry::shown).collect(Collectors.joining("&", "?", ""));
    }

    private static String shown(QueryParameters.Parameter parameter) {
        String name = NAME.matcher(parameter.name()).matches() ? parameter.name() : "*";
        return parameter.value().isEmpty() ? name : name + "=" + (HARMLESS.contains(name) ? parameter.value() : "*");
    }

    private final class LoggedBody implements ByteSource {
        private final Response response;

        /** Null once it is written: no budget covers it while the client delays the rest of the response. */
        private @Nullable Formatter unwritten;

        private int status;
        private long sentBytes;

        LoggedBody(Response response, Formatter line) {
            this.response = response;
            this.unwritten = line;
            status = response.status();
        }

        @Override
        public CompletableFuture<Bytes> next() {
            return response.body().next().whenComplete((piece, error) -> {
                if (error == null) {
                    sentBytes += piece.size();
                } else {
                    brokeOff(Futures.cause(error));
                }
                if (error != null || piece.isEmpty() || sentBytes == response.length()) {
                    write();
                }
            });
        }

        /** Notes why the body has failed. Before its first byte, the server sends an error instead. */
        private void brokeOff(Throwable error) {
            failed(error);
            if (sentBytes == 0) {
                status = S3Error.SERVICE_UNAVAILABLE.status();
                errorCode = S3Error.SERVICE_UNAVAILABLE.code();
            }
        }

        @Override
        public void close() {
            write();
            response.body().close();
        }

        void write() {
            Formatter line = unwritten;
            if (line != null) {
                unwritten = null;
                line.put("http_status", Integer.toString(status));
                // A keep-alive response begins before its operation commits or fails.
                audit.drainTo(line.put("error_code", errorCode).put("error_reason", cut(errorReason)));
                long millis = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - sinceNanos);
                log.accept(line.put("bytes_sent", sentBytes)
                        .put("total_time", millis)
                        .close()
                        .toString()
                        .strip());
            }
        }
    }
}
