package io.spirula.mgr.webhook;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orInvalid;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.auth.CryptoKey;
import io.spirula.common.aws.Hmac;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.client.ClientTls;
import io.spirula.common.http.client.UrlAuthority;
import io.spirula.common.json.Jackson;
import io.spirula.common.types.Errno;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The receiver of the health's changes. All parts are secret, because chat services have the credential in the URL.
 *
 * @param authorization the value of the header {@code Authorization}, or empty
 * @param secret the key with which each message is signed, or empty
 * @param authorities the PEM text of the certificates to trust; empty for those that Java trusts
 */
public record Webhook(URI url, String authorization, String secret, String authorities) {
    static final int INPUT_BYTES_MAX = 32 << 10;
    private static final List<String> FIELDS = List.of("url", "authorization", "secret", "ca_certificate");
    private static final String INPUT =
            "the file of \"-i\" must have an http or https URL, or a JSON object with texts for "
                    + String.join(", ", FIELDS);

    /**
     * Parses a URL, or a JSON object with a URL and further settings.
     *
     * @throws CommandException if the input is invalid; its text never quotes the input
     */
    static Webhook parse(String input) {
        String text = input.strip();
        try {
            JsonNode json = text.startsWith("{")
                    ? Jackson.mapper().readTree(text)
                    : Jackson.mapper().createObjectNode().put("url", text);
            invalidIf(
                    !json.propertyStream()
                            .allMatch(f ->
                                    FIELDS.contains(f.getKey()) && f.getValue().isTextual()),
                    INPUT);
            // The templates in ntfy's URLs have braces.
            String url = json.path("url").asText().replace("{", "%7B").replace("}", "%7D");
            Webhook webhook = new Webhook(
                    new URI(new URI(url).toASCIIString()),
                    json.path("authorization").asText(),
                    json.path("secret").asText(),
                    json.path("ca_certificate").asText());
            webhook.validate();
            return webhook;
        } catch (IOException | URISyntaxException e) {
            throw new CommandException(Errno.EINVAL, INPUT);
        }
    }

    private void validate() {
        UrlAuthority server = orInvalid(UrlAuthority.parse(url.getRawAuthority()), INPUT);
        boolean hasTls = "https".equals(url.getScheme());
        invalidIf(!hasTls && !"http".equals(url.getScheme()), INPUT);
        invalidIf(server.login() != null, "give the user and the password as \"authorization\", not in the URL");
        invalidIf(!authorization.matches("[ -~]*"), "authorization must be one line of ASCII");
        invalidIf(!authorities.isEmpty() && !hasTls, "ca_certificate needs a URL with https");
        invalidIf(
                !authorities.isEmpty() && !ClientTls.hasCertificate(authorities),
                "ca_certificate has no valid certificate in PEM");
    }

    /** Returns the form that {@link #parse} reads. */
    Json encode() {
        return Json.object()
                .put("url", url)
                .put("authorization", authorization)
                .put("secret", secret)
                .put("ca_certificate", authorities);
    }

    /** Returns the headers of the request that posts a document. */
    public Map<String, String> headers(Bytes document) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Content-Type", "application/json");
        if (!authorization.isEmpty()) {
            headers.put("Authorization", authorization.strip());
        }
        if (!secret.isEmpty()) {
            byte[] signature = CryptoKey.hmacSha256(Bytes.of(secret), document);
            headers.put("X-Hub-Signature-256", "sha256=" + Hmac.hex(signature));
        }
        return headers;
    }

    /** Returns the text of a message alone, as the chat service at this URL takes it. */
    public Bytes textOf(Bytes message) {
        boolean isDiscord = url.getPath().matches("/api(/v\\d+)?/webhooks/\\d+/[^/]+/?");
        try {
            String text =
                    Jackson.mapper().readTree(message.toArray()).path("text").asText();
            return Json.render(Json.object().put(isDiscord ? "content" : "text", text), "json");
        } catch (IOException e) { // An operator can set any value with `ceph config-key set`.
            return message;
        }
    }

    /** Returns the scheme, the host and the port, which every reader of the health may see. */
    @Override
    public String toString() {
        return url.getScheme() + "://" + url.getRawAuthority();
    }
}
