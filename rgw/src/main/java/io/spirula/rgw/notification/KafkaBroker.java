package io.spirula.rgw.notification;

import io.spirula.common.http.client.UrlAuthority;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A listener of a Kafka broker.
 *
 * @param host a name in lower case, an IPv4 address, or an IPv6 address in brackets
 */
public record KafkaBroker(String host, int port, boolean tls) {
    private static final int DEFAULT_PORT = 9092;

    /** Parses {@code HOST[:PORT]}. Returns null if the text is malformed. */
    public static @Nullable KafkaBroker parse(String address, boolean tls) {
        UrlAuthority parts = UrlAuthority.parse(address);
        return parts == null || parts.login() != null
                ? null
                : new KafkaBroker(parts.host().toLowerCase(Locale.ROOT), parts.portOr(DEFAULT_PORT), tls);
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
