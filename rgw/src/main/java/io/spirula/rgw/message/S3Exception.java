package io.spirula.rgw.message;

import io.spirula.common.http.message.Headers;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An error that the client gets as S3's XML document. Its message is meant for the client's user. */
public class S3Exception extends RuntimeException {
    private final S3Error error;
    private final transient Map<String, String> details = new LinkedHashMap<>();
    private final transient Headers headers = new Headers();
    private transient @Nullable Supplier<String> reason;

    public S3Exception(S3Error error) {
        this(error, error.message());
    }

    public S3Exception(S3Error error, String message) {
        super(message, null, false, false);
        this.error = error;
    }

    /** Returns the error InvalidArgument about a parameter or a header. */
    public static S3Exception ofArgument(String name, String message) {
        return new S3Exception(S3Error.INVALID_ARGUMENT, message).with("ArgumentName", name);
    }

    /** Returns the error InvalidArgument about the value of a parameter or a header. */
    public static S3Exception ofArgument(String name, String value, String message) {
        return ofArgument(name, message).with("ArgumentValue", value);
    }

    /** Adds an element to the error's document, such as BucketName. */
    public S3Exception with(String element, String value) {
        details.put(element, value);
        return this;
    }

    /** Adds a header to the response. */
    public S3Exception withHeader(String name, String value) {
        headers.set(name, value);
        return this;
    }

    /** Adds the reason for the ops log, which is computed only for it. The client must not learn about policies. */
    public S3Exception because(Supplier<String> explanation) {
        reason = explanation;
        return this;
    }

    /** Returns the reason for the ops log, or else the message. */
    public String reason() {
        return reason == null ? String.valueOf(getMessage()) : reason.get();
    }

    /** Returns the error AccessDenied, with a reason that only the ops log shows. */
    public static S3Exception denied(String reason) {
        return S3Error.ACCESS_DENIED.exception().because(() -> reason);
    }

    public Headers headers() {
        return headers;
    }

    public S3Error error() {
        return error;
    }

    public Map<String, String> details() {
        return details;
    }
}
