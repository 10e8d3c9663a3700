package io.spirula.testing;

import java.net.URI;

/**
 * The address of an S3 gateway and the keys of its user. Clients use it with any region, and with the bucket's name in
 * the path.
 */
public record S3Endpoint(URI uri, String accessKey, String secretKey) {}
