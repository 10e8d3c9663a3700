package io.spirula.rgw.s3.object;

import io.spirula.common.http.message.Headers;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.storage.ObjectVersion;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The conditions of an upload for the version that it replaces: the headers If-Match and If-None-Match. */
public record WriteConditions(
        @Nullable String match, @Nullable String noneMatch) {
    /**
     * Returns a check of the version that an upload overwrites, against tag-based policies, If-Match and If-None-Match.
     */
    public static Consumer<@Nullable ObjectVersion> of(RequestContext call) {
        Headers headers = call.headers();
        WriteConditions conditions = new WriteConditions(headers.get("if-match"), headers.get("if-none-match"));
        return current -> {
            call.requireToReplace(Action.PUT_OBJECT, current);
            conditions.check(current);
        };
    }

    /** Fails with PreconditionFailed, or with NoSuchKey if If-Match needs an object that does not exist. */
    private void check(@Nullable ObjectVersion current) {
        String etag = current == null || current.deleteMarker() ? null : current.etag();
        if (match != null) {
            if (etag == null) {
                throw S3Error.NO_SUCH_KEY.exception();
            }
            if (!EntityTags.matches(match, etag)) {
                throw S3Error.PRECONDITION_FAILED.exception().with("Condition", "If-Match");
            }
        }
        if (noneMatch != null && etag != null && EntityTags.matches(noneMatch, etag)) {
            throw S3Error.PRECONDITION_FAILED.exception().with("Condition", "If-None-Match");
        }
    }
}
