package io.spirula.common.aws;

import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Optional;

/** Parses the URL of an S3 server. */
public final class EndpointUrl {
    /** The valid URLs, for error messages. */
    public static final String FORM = "http://HOST[:PORT] or https://HOST[:PORT]";

    private EndpointUrl() {}

    /**
     * Returns a URL in lower case and without a final slash, or nothing unless the text has the {@link #FORM}. The
     * names of containers may have underscores, and {@link URI#getHost} is null for such a name.
     */
    public static Optional<URI> parse(String text) {
        try {
            URI url = new URI(text.replaceFirst("/$", "").toLowerCase(Locale.ROOT));
            return url.toString().matches("https?://[^/?#@]+") && url.toURL().getPort() <= 65_535
                    ? Optional.of(url)
                    : Optional.empty();
        } catch (URISyntaxException | MalformedURLException e) {
            return Optional.empty();
        }
    }
}
