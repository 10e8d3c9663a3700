package io.spirula.rgw.auth;

import io.spirula.common.http.message.Headers;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import java.util.regex.Pattern;

/** Makes the error for a wrong signature, which shows the client what the gateway signed. */
final class SignatureMismatchErrors {
    /** Headers and parameters of signed texts that contain secrets: session tokens and customers' encryption keys. */
    private static final Pattern SECRETS =
            Pattern.compile("(?im)(^x-amz-(?:security-token|[a-z-]*customer-key):|x-amz-security-token=)[^&\\n]*");

    /**
     * The headers whose values an error shows. A web page can name any header as signed, including those that it must
     * not read: the cookies that the browser adds, and the credentials that a proxy adds.
     */
    private static final Pattern SHOWN = Pattern.compile(
            "(accept|amz-sdk|content|if|x-amz)-.*|accept|cache-control|date|expect|expires|host|range|user-agent");

    private SignatureMismatchErrors() {}

    /** Returns a request's headers as an error shows them. */
    static Headers shown(Headers headers) {
        Headers shown = new Headers();
        headers.forEach((name, value) -> shown.add(name, SHOWN.matcher(name).matches() ? value : "(hidden)"));
        return shown;
    }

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
