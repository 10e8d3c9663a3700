package io.spirula.console.s3;

import io.spirula.common.aws.AwsCredentials;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * The logged-in user on whose behalf the proxy signs a request.
 *
 * @param credentialsExpire the end of temporary credentials, or {@link Instant#MAX}
 * @param readOnly whether the user may only read settings and listings, whatever the credentials permit. Such a user
 *     gets neither the contents of objects nor links to them.
 * @param address the IP address of the user's browser
 * @param secure whether the browser uses TLS
 * @param audit takes one printable line for each change, with its outcome
 */
public record ProxyCaller(
        AwsCredentials credentials,
        Instant credentialsExpire,
        boolean readOnly,
        String address,
        boolean secure,
        Consumer<String> audit) {}
