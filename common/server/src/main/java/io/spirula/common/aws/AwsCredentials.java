package io.spirula.common.aws;

import org.jspecify.annotations.Nullable;

/**
 * The keys with which a client signs its requests.
 *
 * @param sessionToken the token of temporary credentials from STS, or null
 */
public record AwsCredentials(
        String accessKey, String secretKey, @Nullable String sessionToken) {
    public AwsCredentials(String accessKey, String secretKey) {
        this(accessKey, secretKey, null);
    }

    /** Returns only the access key, so that no secret reaches a log. */
    @Override
    public String toString() {
        return accessKey;
    }
}
