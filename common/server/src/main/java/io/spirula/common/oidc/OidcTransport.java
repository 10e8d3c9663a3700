package io.spirula.common.oidc;

import com.nimbusds.jose.util.JSONObjectUtils;
import java.net.URI;
import java.text.ParseException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Sends HTTP requests to providers. */
@FunctionalInterface
public interface OidcTransport {
    /** A provider's response. */
    record Reply(int status, String body) {
        /** Returns the JSON object in the body. Fails if there is none, or if the status is not 200. */
        Map<String, Object> json(URI source) {
            if (status != 200) {
                throw OidcException.unavailable(source + " answers with the status " + status + ".");
            }
            return object(source);
        }

        /** Returns the JSON object in the body, whatever the status is. */
        Map<String, Object> object(URI source) {
            try {
                return Objects.requireNonNull(JSONObjectUtils.parse(body));
            } catch (ParseException | RuntimeException e) {
                throw OidcException.unavailable(source + " answers with the status " + status + " and no JSON object.");
            }
        }
    }

    /**
     * Starts a request without blocking. The future completes on any thread within a deadline, and fails only with an
     * {@link OidcException}.
     *
     * @param form the encoded form of a POST; empty for a GET
     */
    CompletableFuture<Reply> send(URI uri, Map<String, String> headers, String form);

    /** Returns a transport that shares this one's limits, and whose TLS, if any, also trusts some certificates. */
    default OidcTransport trusting(Thumbprints thumbprints) {
        return this;
    }
}
