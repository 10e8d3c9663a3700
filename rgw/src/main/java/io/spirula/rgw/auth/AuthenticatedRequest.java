package io.spirula.rgw.auth;

import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.Request;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A request whose signature has been verified, or an anonymous one.
 *
 * @param user the sender; null if the request is anonymous
 * @param accessKey the key that signed the request; null if it is anonymous
 * @param sessionToken the token of the key; null if the key is permanent or the request anonymous
 * @param request the request with the decoded body, whose hash and signatures are checked while it is read: the body is
 *     genuine when its end has arrived. Headers that a presigned URL contains as parameters are among its headers.
 * @param length the length of the decoded body in bytes; -1 if the client did not tell it
 * @param trailer the trailer, which is complete when the body has ended
 */
public record AuthenticatedRequest(
        @Nullable String user,
        @Nullable String accessKey,
        @Nullable String sessionToken,
        AuthType type,
        Request request,
        long length,
        Headers trailer) {
    /** Returns the time at which a URL or a form was signed with version 4, or null for other requests. */
    public @Nullable Instant presignedAt() {
        return switch (type) {
            case QUERY_V4 -> SignedRequestTimeCheck.parse(request.query().get("X-Amz-Date", ""));
            case FORM_V4 -> SignedRequestTimeCheck.parse(request.headers().get("x-amz-date", ""));
            default -> null;
        };
    }

    /** Returns a copy of this request with another body. */
    public AuthenticatedRequest withBody(ByteSource body) {
        return new AuthenticatedRequest(user, accessKey, sessionToken, type, request.withBody(body), length, trailer);
    }
}
