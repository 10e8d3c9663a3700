package io.spirula.rgw.auth;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import java.util.regex.Pattern;

/** Makes the error for a wrong signature, which shows the client what the gateway signed. */
final class SignatureMismatchErrors {
    /** Headers and parameters of signed texts that contain secrets: session tokens and customers' encryption keys. */
    private static final Pattern SECRETS =
            Pattern.compile("(?im)(^x-amz-(?:security-token|[a-z-]*customer-key):|x-amz-security-token=)[^&\\n]*");

    private SignatureMismatchErrors() {}

    static S3Exception of(String accessKey, String signature, String signedText) {
        return S3Error.SIGNATURE_DOES_NOT_MATCH
                .exception()
                .with("AWSAccessKeyId", accessKey)
                .with("SignatureProvided", signature)
                .with("StringToSign", hidden(signedText));
    }

    /** Replaces the secrets in a signed text. */
    static String hidden(String signedText) {
        return SECRETS.matcher(signedText).replaceAll("$1(hidden)");
    }
}
