package io.spirula.testing;

import java.net.URI;

/**
 * The address of an S3 gateway and the credentials of its user. Clients may use any region, and must use path-style
 * requests.
 */
public record S3Endpoint(URI uri, String accessKey, String secretKey) {}
