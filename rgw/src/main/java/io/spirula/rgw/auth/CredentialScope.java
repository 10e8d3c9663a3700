package io.spirula.rgw.auth;

import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.rgw.message.S3Error;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The Credential field of a SigV4 signature: the access key, and the date, region and service of the signing key.
 *
 * @param date a day such as 20130524
 */
record CredentialScope(String accessKey, String date, String region, String service) {
    private static final Set<String> SERVICES = Set.of("s3", "iam", "sts", "sns");
    private static final Pattern SERVICE = Pattern.compile("[a-z][a-z0-9-]{0,63}");
    private static final Pattern DAY = Pattern.compile("[0-9]{8}");

    /** Fails with NotImplemented if a text contains a credential for another service of AWS, such as S3 Tables. */
    static void requireOwnService(String text) {
        int end = text.lastIndexOf("/aws4_request");
        String service = end < 1 ? "" : text.substring(text.lastIndexOf('/', end - 1) + 1, end);
        if (!SERVICES.contains(service) && SERVICE.matcher(service).matches()) {
            throw S3Error.NOT_IMPLEMENTED
                    .exception("The request is signed for the service " + service
                            + ", but the gateway has only s3, iam, sts and sns.")
                    .withHeader("x-amzn-errortype", "NotImplemented"); // The clients of JSON protocols read this.
        }
    }

    /** Parses {@code KEY/DATE/REGION/SERVICE/aws4_request}. Returns null if the text is malformed. */
    static @Nullable CredentialScope parse(String credential) {
        String[] parts = credential.split("/", -1);
        int last = parts.length - 1; // An access key may contain slashes.
        if (last < 4
                || !parts[last].equals("aws4_request")
                || !SERVICES.contains(parts[last - 1])
                || !DAY.matcher(parts[last - 3]).matches()) {
            return null;
        }
        String key = String.join("/", java.util.Arrays.copyOf(parts, last - 3));
        return new CredentialScope(key, parts[last - 3], parts[last - 2], parts[last - 1]);
    }

    /** Returns the scope without the access key, as it is signed. */
    String text() {
        return date + "/" + region + "/" + service + "/aws4_request";
    }

    /** Derives the signing key. */
    byte[] signingKey(String secret) {
        return AwsRequestSigner.signingKey(secret, text());
    }
}
