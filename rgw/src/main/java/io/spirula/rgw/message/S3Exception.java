package io.spirula.rgw.message;

import java.util.LinkedHashMap;
import java.util.Map;

/** An error that the client gets as S3's XML document. Its message is meant for the client's user. */
public class S3Exception extends RuntimeException {
    private final S3Error error;
    private final transient Map<String, String> details = new LinkedHashMap<>();
    private final transient Headers headers = new Headers();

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
