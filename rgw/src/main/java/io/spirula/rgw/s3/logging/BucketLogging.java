package io.spirula.rgw.s3.logging;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.BucketXmlConfiguration;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.s3.object.HttpTime;
import io.spirula.rgw.storage.Bucket;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads and replaces the configuration of a bucket's log, and flushes its pending records to a log object on request.
 */
public final class BucketLogging {
    private static final String ROOT = LoggingConfiguration.ROOT;
    private static final int MAX_PREFIX_BYTES = 512;
    /** The name of the bucket attribute that holds the modification time of the logging configuration. */
    private static final String MODIFIED = "logging-modified";

    private final LogObjectWriter logObjects;

    public BucketLogging(LogObjectWriter logObjects) {
        this.logObjects = logObjects;
    }

    public static CompletableFuture<Response> get(RequestContext call) {
        String stored = call.bucket().document(LoggingConfiguration.DOCUMENT);
        if (stored == null) {
            return XmlResponses.answer(ROOT, xml -> {});
        }
        Response response = Response.of(200, "application/xml", Bytes.of(stored));
        String modified = call.bucket().document(MODIFIED);
        return CompletableFuture.completedFuture(
                modified == null ? response : response.with("last-modified", HttpTime.format(Instant.parse(modified))));
    }

    /** Replaces the configuration. Only the owner of the bucket may do so, whatever its policy says. */
    public CompletableFuture<Response> put(RequestContext call) {
        Bucket source = call.bucket();
        call.require(Right.Only.BUCKET_OWNER);
        return call.xml(ROOT).thenCompose(document -> {
            LoggingConfiguration log = LoggingConfiguration.of(document, source);
            if (log == null) {
                return store(call, null, null, null);
            }
            S3Error.INVALID_ARGUMENT.throwIf(
                    Bytes.of(log.prefix()).size() > MAX_PREFIX_BYTES, "TargetPrefix is too long.");
            return logObjects
                    .target(Authorizer.withLogTarget(source, null), log)
                    .thenCompose(target -> {
                        checkTarget(source, target);
                        return store(call, BucketXmlConfiguration.checked(log.toDocument(source), ROOT), target, null);
                    });
        });
    }

    private static void checkTarget(Bucket source, Bucket target) {
        S3Error.INVALID_ARGUMENT.throwIf(target.id().equals(source.id()), "A bucket cannot have its own log.");
        if (target.document(LoggingConfiguration.DOCUMENT) != null) {
            throw S3Error.INVALID_ARGUMENT.exception("The logging bucket has a log itself.");
        }
        if (target.document("encryption") != null) {
            throw S3Error.INVALID_ARGUMENT.exception("The logging bucket must not be encrypted.");
        }
        String payment = target.document("requestPayment");
        if (payment != null && payment.contains("Requester")) {
            throw S3Error.INVALID_ARGUMENT.exception("Requesters must not pay for the logging bucket.");
        }
    }

    /**
     * Stores the logging configuration. If it has changed, flushes the pending records to a log object. An ended log
     * that the bucket must forget for this change is drained first.
     *
     * @param drained the ended log that this request has drained, if any
     */
    private CompletableFuture<Response> store(
            RequestContext call, @Nullable String document, @Nullable Bucket target, @Nullable EndedLog drained) {
        Instant now = call.clock().steadyNow();
        // Another request may have changed the configuration since this one has read the bucket.
        String request = call.ids().unique();
        return call.updateBucket(bucket -> {
                    String replaced = bucket.document(LoggingConfiguration.DOCUMENT);
                    EndedLog forgotten = EndedLog.nextForgotten(bucket);
                    Bucket bound = Authorizer.withLogTarget(bucket, target);
                    if (Objects.equals(document, replaced)) {
                        return bound;
                    }
                    return forgotten != null && !forgotten.equals(drained)
                            ? bucket
                            : (replaced == null ? bound : new EndedLog(now, request, replaced).storedIn(bound))
                                    .withDocument(LoggingConfiguration.DOCUMENT, document)
                                    .withDocument(MODIFIED, document == null ? null : now.toString());
                })
                .thenCompose(bucket -> {
                    if (!Objects.equals(document, bucket.document(LoggingConfiguration.DOCUMENT))) {
                        EndedLog oldest = Objects.requireNonNull(EndedLog.nextForgotten(bucket));
                        return logObjects.drain(bucket, oldest).thenCompose(x -> store(call, document, target, oldest));
                    }
                    List<EndedLog> ended = EndedLog.of(bucket);
                    if (!ended.isEmpty() && ended.getFirst().request().equals(request)) {
                        return logObjects
                                .finish(bucket, ended.getFirst().configuration(bucket), document != null)
                                .thenApply(key -> flushed("PutBucketLoggingOutput", key));
                    }
                    return CompletableFuture.completedFuture(
                            call.bucket().document(LoggingConfiguration.DOCUMENT) == null
                                    ? Response.of(200)
                                    : flushed("PutBucketLoggingOutput", ""));
                });
    }

    /**
     * Flushes the pending log records of a bucket that is deleted. Returns the key of the log object, or an empty
     * string if none was written.
     */
    public CompletableFuture<String> finish(RequestContext call) {
        LoggingConfiguration log = LoggingConfiguration.of(call.bucket());
        return log == null ? CompletableFuture.completedFuture("") : logObjects.finish(call.bucket(), log, false);
    }

    private static Response flushed(String root, String key) {
        return XmlResponses.xml(root, xml -> xml.text("FlushedLoggingObject", key));
    }

    /** Handles Ceph's PostBucketLogging extension: flushes the pending records to a log object. */
    public CompletableFuture<Response> post(RequestContext call) {
        LoggingConfiguration log =
                S3Error.INVALID_REQUEST.throwIfNull(LoggingConfiguration.of(call.bucket()), "The bucket has no log.");
        return logObjects.flush(call.bucket(), log, true).thenApply(key -> flushed("PostBucketLoggingOutput", key));
    }
}
