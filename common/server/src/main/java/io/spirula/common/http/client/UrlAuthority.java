package io.spirula.common.http.client;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The part {@code [USER:PASSWORD@]HOST[:PORT]} of a URL. Unlike {@link URI#getHost}, it allows underscores in the host
 * name, which the names of containers often have.
 *
 * @param login the decoded user and password, or null
 * @param host a name, an IPv4 address, or an IPv6 address in brackets
 * @param port the port, or -1
 */
public record UrlAuthority(@Nullable String login, String host, int port) {
    /** The URLs that {@link #endpoint} accepts, for error messages. */
    public static final String ENDPOINT_FORM = "http://HOST[:PORT] or https://HOST[:PORT]";

    private static final int MAX_PORT = 65_535;

    /** Parses an authority as {@link URI#getRawAuthority} returns it. Returns null if it is missing or malformed. */
    public static @Nullable UrlAuthority parse(@Nullable String text) {
        if (text == null) {
            return null;
        }
        int hostStart = text.lastIndexOf('@') + 1;
        String masked = text.substring(0, hostStart) + text.substring(hostStart).replace('_', 'x');
        try {
            URI uri = new URI("//" + masked);
            if (uri.getHost() == null || uri.getPort() > MAX_PORT || !masked.equals(uri.getRawAuthority())) {
                return null;
            }
            String host = text.substring(hostStart, hostStart + uri.getHost().length());
            return new UrlAuthority(uri.getUserInfo(), host, uri.getPort());
        } catch (URISyntaxException e) {
            return null;
        }
    }

    /** Returns a server's URL in lower case and without a final slash, if it has the {@link #ENDPOINT_FORM}. */
    public static Optional<URI> endpoint(String text) {
        String url = text.replaceFirst("/$", "").toLowerCase(Locale.ROOT);
        boolean isValid = url.matches("https?://[^/?#@]+") && parse(url.substring(url.indexOf("//") + 2)) != null;
        return isValid ? Optional.of(URI.create(url)) : Optional.empty();
    }

    public int portOr(int byDefault) {
        return port < 0 ? byDefault : port;
    }

    /** Returns {@code HOST[:PORT]}, without the password. */
    @Override
    public String toString() {
        return port < 0 ? host : host + ":" + port;
    }
}
