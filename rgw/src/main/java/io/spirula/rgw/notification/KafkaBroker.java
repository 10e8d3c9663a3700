package io.spirula.rgw.notification;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A listener of a Kafka broker.
 *
 * @param host a name in lower case, an IPv4 address, or an IPv6 address in brackets
 */
public record KafkaBroker(String host, int port, boolean tls) {
    private static final int DEFAULT_PORT = 9092;
    private static final int MAX_PORT = 65_535;

    /** Parses {@code HOST[:PORT]}. Returns null if the text is malformed. */
    public static @Nullable KafkaBroker parse(String address, boolean tls) {
        try {
            URI uri = new URI("kafka://" + address);
            return address.equals(uri.getRawAuthority()) && uri.getUserInfo() == null ? of(uri, tls) : null;
        } catch (URISyntaxException e) {
            return null;
        }
    }

    /** Returns the broker of a URI, or null if the URI has no valid host and port. */
    static @Nullable KafkaBroker of(URI uri, boolean tls) {
        int port = uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort();
        return uri.getHost() == null || port > MAX_PORT
                ? null
                : new KafkaBroker(uri.getHost().toLowerCase(Locale.ROOT), port, tls);
    }

    /** Returns {@code HOST:PORT}. */
    public String address() {
        return host + ":" + port;
    }

    /** Returns the form that {@code rgw_notification_allowed_kafka_brokers} takes. */
    @Override
    public String toString() {
        return (tls ? "ssl://" : "") + address();
    }
}
