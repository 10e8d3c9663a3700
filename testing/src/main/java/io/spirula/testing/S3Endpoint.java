package io.spirula.testing;

import java.net.URI;

/**
 * The address of an S3 gateway and the credentials of a user. Clients may use any region, and must use path-style
 * requests.
 *
 * @param uri the address of S3, STS and IAM
 * @param accessKey the user's access key
 * @param secretKey the user's secret key
 * @param region the region that buckets report
 */
public record S3Endpoint(URI uri, String accessKey, String secretKey, String region) {
    /** Creates an endpoint in the region us-east-1. */
    public S3Endpoint(URI uri, String accessKey, String secretKey) {
        this(uri, accessKey, secretKey, EmbeddedGateway.REGION);
    }
}
