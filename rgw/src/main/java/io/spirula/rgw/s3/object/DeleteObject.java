package io.spirula.rgw.s3.object;

import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.s3.lock.ObjectLock;
import io.spirula.rgw.storage.BucketObjects.DeleteResult;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.xml.XmlElement;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Deletes an object or one of its versions. */
public final class DeleteObject implements S3Operation {
    /**
     * The conditions that a version must meet to be deleted. Each part is null if it does not matter.
     *
     * @param match an entity tag, or an asterisk for any version
     * @param noneMatch the same for versions that must stay
     */
    public record Conditions(
            @Nullable String match,
            @Nullable String noneMatch,
            @Nullable Instant modified,
            @Nullable Long size) {
        static Conditions of(Headers headers) {
            String modified = headers.get("x-amz-if-match-last-modified-time");
            return parse(
                    headers.get("if-match"),
                    headers.get("if-none-match"),
                    modified,
                    headers.get("x-amz-if-match-size"));
        }

        /** Reads the conditions of one object in a request that deletes several. */
        public static Conditions of(XmlElement object) {
            return parse(object.value("ETag"), null, object.value("LastModifiedTime"), object.value("Size"));
        }

        private static Conditions parse(
                @Nullable String match, @Nullable String noneMatch, @Nullable String modified, @Nullable String size) {
            Instant time = modified == null ? null : HttpTime.parse(modified);
            try {
                return new Conditions(match, noneMatch, time, size == null ? null : Long.valueOf(size));
            } catch (NumberFormatException e) {
                throw S3Error.INVALID_ARGUMENT.exception("The size must be a number.");
            }
        }

        /** Fails with NoSuchKey or PreconditionFailed. Without conditions, there need not be a version. */
        void check(@Nullable ObjectVersion version) {
            if (version == null) {
                S3Error.NO_SUCH_KEY.throwIf(match != null || modified != null || size != null);
                return;
            }
            boolean holds = (match == null || EntityTags.matches(match, version.etag()))
                    && (noneMatch == null || version.deleteMarker() || !EntityTags.matches(noneMatch, version.etag()))
                    && (modified == null
                            || modified.getEpochSecond() == version.modified().getEpochSecond())
                    && (size == null || size == version.size());
            S3Error.PRECONDITION_FAILED.throwUnless(holds);
        }
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        return delete(call, Conditions.of(call.headers())).thenApply(deleted -> {
            Response response = Response.of(204);
            ObjectVersion marker = deleted.marker();
            ObjectVersion removed = deleted.removed();
            if (marker != null) {
                response.with("x-amz-version-id", marker.id()).with("x-amz-delete-marker", "true");
            } else if (call.versionId() != null) {
                response.with("x-amz-version-id", call.versionId());
                if (removed != null && removed.deleteMarker()) {
                    response.with("x-amz-delete-marker", "true");
                }
            }
            return response;
        });
    }

    /**
     * Deletes the object or version that a request addresses. As on Amazon S3, If-Match needs an object, so that only
     * one of several such requests succeeds. With the other conditions, a missing object is a success without effect.
     */
    public static CompletableFuture<DeleteResult> delete(RequestContext call, Conditions conditions) {
        PutObject.checkKey(call.key());
        Instant now = call.clock().earliestNow();
        boolean bypass = ObjectLock.bypass(call);
        return call.objects()
                .delete(call.key(), call.versionId(), call.userId(), version -> {
                    call.requireToReplace(Action.DELETE_OBJECT, version);
                    conditions.check(version);
                    S3Error.PRECONDITION_FAILED.throwIf(conditions.match != null
                            && call.versionId() == null
                            && version != null
                            && version.deleteMarker());
                    if (call.versionId() != null) {
                        ObjectLock.checkDelete(version, now, bypass);
                    }
                })
                .exceptionallyCompose(error -> Futures.cause(error) instanceof S3Exception e
                                && e.error() == S3Error.NO_SUCH_KEY
                                && conditions.match == null
                        ? CompletableFuture.completedFuture(new DeleteResult(null, null))
                        : CompletableFuture.failedFuture(error));
    }
}
