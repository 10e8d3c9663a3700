package io.spirula.rgw.s3.object;

import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.NumberParser;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.replication.ReplicationLog;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.s3.encryption.ServerSideEncryption.Reading;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.UploadedPart;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Returns an object's headers, and its data or a part of it. HEAD does the same without the data. */
public final class GetObject implements S3Operation {
    private final EncryptionKeys keys;
    private final Function<Bucket, ReplicationLog> replicationLogs;

    public GetObject(EncryptionKeys keys, Function<Bucket, ReplicationLog> replicationLogs) {
        this.keys = keys;
        this.replicationLogs = replicationLogs;
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        ObjectHeaders.checkReplacements(call);
        ObjectVersion version = call.object();
        S3Error failed = failedCondition(call.headers(), "", version);
        if (failed == S3Error.NOT_MODIFIED) {
            return CompletableFuture.completedFuture(ObjectHeaders.notModified(call, version));
        }
        if (failed != null) {
            throw new S3Exception(failed);
        }
        String partNumber = call.query().get("partNumber");
        if (partNumber != null) {
            S3Error.INVALID_REQUEST.throwIf(call.headers().has("range"), "A request cannot name a range and a part.");
            return call.objects()
                    .parts(call.key(), version)
                    .thenCompose(parts ->
                            part(call, version, parts, NumberParser.between(partNumber, "partNumber", 1, 10_000)));
        }
        String header = call.headers().get("range");
        ByteRange range =
                header == null || !rangeApplies(call.headers(), version) ? null : ByteRange.of(header, version.size());
        return respond(call, version, range)
                .thenApply(response ->
                        range == null ? withChecksums(call, response, version, ChecksumHeaders.of(version)) : response);
    }

    /**
     * Evaluates If-Match, If-None-Match and If-(Un)Modified-Since in the order of RFC 9110, section 13.2.2. Returns the
     * error of the first that fails, or null. Invalid dates are ignored, as the RFC demands.
     *
     * @param prefix the prefix of the header names: empty, or {@code x-amz-copy-source-}
     */
    static @Nullable S3Error failedCondition(Headers headers, String prefix, ObjectVersion version) {
        String match = headers.get(prefix + "if-match");
        String noneMatch = headers.get(prefix + "if-none-match");
        long modified = version.modified().getEpochSecond();
        Instant unmodified = HttpTime.parseOrNull(headers.get(prefix + "if-unmodified-since"));
        boolean changed = match != null
                ? !EntityTags.matches(match, version.etag())
                : unmodified != null && modified > unmodified.getEpochSecond();
        if (changed) {
            return S3Error.PRECONDITION_FAILED;
        }
        if (noneMatch != null) {
            return EntityTags.matches(noneMatch, version.etag()) ? S3Error.NOT_MODIFIED : null;
        }
        Instant since = HttpTime.parseOrNull(headers.get(prefix + "if-modified-since"));
        return since != null && modified <= since.getEpochSecond() ? S3Error.NOT_MODIFIED : null;
    }

    /**
     * Returns whether the Range header is to be honoured: either there is no If-Range header, or it matches the object.
     */
    private static boolean rangeApplies(Headers headers, ObjectVersion version) {
        String condition = headers.get("if-range");
        if (condition == null || condition.contains("\"")) {
            return condition == null || EntityTags.matches(condition, version.etag());
        }
        Instant time = HttpTime.parseOrNull(condition);
        return time != null && time.getEpochSecond() == version.modified().getEpochSecond();
    }

    private CompletableFuture<Response> part(
            RequestContext call, ObjectVersion version, List<UploadedPart> parts, int number) {
        if (parts.isEmpty()) {
            S3Error.INVALID_PART.throwIf(number != 1);
            return respond(call, version, version.size() == 0 ? null : new ByteRange(0, version.size()))
                    .thenApply(response -> withChecksums(call, response, version, ChecksumHeaders.of(version)));
        }
        long from = 0;
        for (UploadedPart part : parts) {
            if (part.number() == number) {
                ByteRange range = version.size() == 0 ? null : new ByteRange(from, part.size());
                return respond(call, version, range)
                        .thenApply(response -> withChecksums(call, response, version, part.checksums())
                                .with("x-amz-mp-parts-count", Integer.toString(parts.size())));
            }
            from += part.size();
        }
        throw S3Error.INVALID_PART.exception();
    }

    /** Adds the checksums of the returned data if the request asks for them. */
    private static Response withChecksums(
            RequestContext call, Response response, ObjectVersion version, Map<String, String> checksums) {
        if (wantsChecksums(call)) {
            ChecksumHeaders.write(response, checksums, version.attribute(ObjectAttributeNames.CHECKSUM_TYPE));
        }
        return response;
    }

    private CompletableFuture<Response> respond(RequestContext call, ObjectVersion version, @Nullable ByteRange range) {
        long from = range == null ? 0 : range.from();
        long length = range == null ? version.size() : range.length();
        boolean head = call.request().method().equals("HEAD");
        Response response = Response.of(range == null ? 200 : 206);
        ObjectHeaders.write(response, call, version);
        ExpirationHeaders.write(response, call, version);
        if (range != null) {
            response.with("content-range", range.contentRange(version.size()));
        }
        ServerSideEncryption.write(response, version.attributes());
        Reading ofHead = wantsChecksums(call) ? Reading.CHECKSUMS : Reading.HEADERS;
        // The stream is opened last, because nothing would close it after a failure.
        return replicationLogs
                .apply(call.bucket())
                .status(call.key(), version)
                .thenCompose(status -> {
                    status.ifPresent(known -> response.with("x-amz-replication-status", known.name()));
                    return ServerSideEncryption.ofRead(keys, call, version, head ? ofHead : Reading.DATA);
                })
                .thenCompose(key -> head
                        ? CompletableFuture.completedFuture(ByteSource.EMPTY)
                        : call.objects().read(call.key(), version, key, from, length))
                .thenApply(body -> new Response(response.status(), response.headers(), body, length));
    }

    private static boolean wantsChecksums(RequestContext call) {
        return "ENABLED".equalsIgnoreCase(call.headers().get("x-amz-checksum-mode"));
    }
}
