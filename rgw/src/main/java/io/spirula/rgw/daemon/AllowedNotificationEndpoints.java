package io.spirula.rgw.daemon;

import static io.spirula.common.config.RgwConf.RGW_NOTIFICATION_ALLOWED_KAFKA_BROKERS;
import static io.spirula.common.config.RgwConf.RGW_NOTIFICATION_ALLOWED_NETWORKS;
import static java.util.Objects.requireNonNull;

import io.spirula.common.config.ConfigException;
import io.spirula.common.http.client.UrlAuthority;
import io.spirula.common.types.IpNetwork;
import io.spirula.rgw.notification.EndpointCheck;
import io.spirula.rgw.notification.EndpointNotAllowedException;
import io.spirula.rgw.notification.KafkaBroker;
import io.spirula.rgw.notification.KafkaEndpoint;
import io.spirula.rgw.notification.Topic;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The allowlist of endpoints for bucket notifications. Any user can create a topic, so without it users could make the
 * gateway call internal services that trust its host.
 *
 * <p>The operator must list Kafka brokers by name, because Kafka's client trusts a broker: it connects to any address
 * that the broker advertises, and allocates as much memory as a response announces. Each entry also states whether the
 * port uses TLS. A plaintext client would misread a TLS alert as the length of a huge response.
 *
 * @param networks the networks of HTTP endpoints; if there are none, public addresses, and for administrators all but
 *     loopback and link-local ones
 * @param kafkaBrokers the brokers that topics may name; null for all
 */
public record AllowedNotificationEndpoints(
        List<IpNetwork> networks, @Nullable Set<KafkaBroker> kafkaBrokers) implements EndpointCheck {
    /** All endpoints, for gateways in tests. */
    public static final AllowedNotificationEndpoints ALL = new AllowedNotificationEndpoints(
            // Parsing the option would initialize GatewaySettings, whose defaults need this constant.
            List.of(requireNonNull(IpNetwork.parse("0.0.0.0/0")), requireNonNull(IpNetwork.parse("::/0"))), null);

    /**
     * Parses the configuration options that list the allowed networks and the allowed Kafka brokers.
     *
     * @throws ConfigException if one of the two options is malformed
     */
    static AllowedNotificationEndpoints parse(String networks, String kafkaBrokers) {
        List<String> brokers = GatewaySettings.words(kafkaBrokers);
        return new AllowedNotificationEndpoints(
                GatewaySettings.networks(RGW_NOTIFICATION_ALLOWED_NETWORKS, networks),
                brokers.equals(List.of("*"))
                        ? null
                        : brokers.stream()
                                .map(AllowedNotificationEndpoints::broker)
                                .collect(Collectors.toUnmodifiableSet()));
    }

    private static KafkaBroker broker(String text) {
        KafkaBroker broker = KafkaBroker.parse(text.replaceFirst("^ssl://", ""), text.startsWith("ssl://"));
        if (broker == null) {
            throw new ConfigException(
                    RGW_NOTIFICATION_ALLOWED_KAFKA_BROKERS + ": '" + text + "' is not HOST:PORT or ssl://HOST:PORT");
        }
        return broker;
    }

    @Override
    public void checkEndpoint(Topic topic) throws EndpointNotAllowedException {
        KafkaEndpoint cluster = KafkaEndpoint.of(topic.attributes());
        if (cluster != null) {
            checkBrokers(cluster);
            return;
        }
        UrlAuthority server =
                UrlAuthority.parse(topic.attribute(Topic.ENDPOINT).replaceFirst("(?s)^https?://([^/?#]*).*", "$1"));
        InetAddress address =
                server == null ? null : IpNetwork.literal(server.host().replaceAll("[\\[\\]]", ""));
        if (address != null) {
            check(address, topic.isChosenByUser());
        }
    }

    /**
     * Checks that notifications may be sent to all brokers of a Kafka endpoint.
     *
     * @throws EndpointNotAllowedException if the endpoint names a broker that is not allowed
     */
    void checkBrokers(KafkaEndpoint endpoint) throws EndpointNotAllowedException {
        for (KafkaBroker broker : endpoint.brokers()) {
            if (kafkaBrokers != null && !kafkaBrokers.contains(broker)) {
                throw new EndpointNotAllowedException(broker + " is not in " + RGW_NOTIFICATION_ALLOWED_KAFKA_BROKERS);
            }
        }
    }

    /**
     * Checks the resolved address of an HTTP endpoint against the allowed networks.
     *
     * @throws IOException if notifications must not be sent to an HTTP endpoint at this address
     */
    void checkResolved(InetAddress resolved, boolean isChosenByUser) throws IOException {
        // The resolver leaves ::ffff:127.0.0.1 an IPv6 address, although a socket connects it to 127.0.0.1.
        check(InetAddress.getByAddress(resolved.getAddress()), isChosenByUser);
    }

    private void check(InetAddress address, boolean isChosenByUser) throws EndpointNotAllowedException {
        boolean local = address.isLoopbackAddress() || address.isAnyLocalAddress() || address.isLinkLocalAddress();
        boolean byDefault = isChosenByUser ? IpNetwork.isPublic(address) : !local;
        if (networks.isEmpty() ? !byDefault : networks.stream().noneMatch(network -> network.contains(address))) {
            throw new EndpointNotAllowedException(address.getHostAddress() + " is not in "
                    + RGW_NOTIFICATION_ALLOWED_NETWORKS
                    + (networks.isEmpty() ? ", which must list the receivers of all topics once it is set" : ""));
        }
    }
}
