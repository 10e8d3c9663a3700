package io.spirula.testing;

import java.util.Map;

/**
 * A request that an {@link EmbeddedGateway} has received. Each retry of a client is a request of its own.
 *
 * @param operation the name in Amazon's API reference, such as {@code PutObject} or {@code ListObjectsV2};
 *     {@code Query} for all calls of STS, IAM and SNS, and empty if the operation is unknown
 * @param method the HTTP method
 * @param bucket the bucket; empty if the request names none
 * @param key the decoded key; empty if the request names none
 * @param query the decoded query parameters
 * @param headers the headers by their names in lower case
 * @param status the response's HTTP status; 0 if the request has no answer yet, or a fault has dropped it
 */
public record S3Request(
        String operation,
        String method,
        String bucket,
        String key,
        Map<String, String> query,
        Map<String, String> headers,
        int status) {
    S3Request withStatus(int answered) {
        return new S3Request(operation, method, bucket, key, query, headers, answered);
    }

    /** Returns the operation, its target and its status, as in {@code PutObject reports/2027.csv 200}. */
    @Override
    public String toString() {
        return (operation.isEmpty() ? method : operation) + " " + bucket + "/" + key + " " + status;
    }
}
