package io.spirula.rgw.daemon;

import static io.spirula.common.config.RgwConf.RGW_NOTIFICATION_ALLOWED_KAFKA_BROKERS;
import static io.spirula.common.config.RgwConf.RGW_NOTIFICATION_ALLOWED_NETWORKS;

import io.spirula.common.config.ConfigException;
import io.spirula.common.types.IpNetwork;
import io.spirula.rgw.notification.KafkaBroker;
import io.spirula.rgw.notification.KafkaEndpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints that events may be sent to. Every user can create topics, and must not reach services that trust the
 * gateway's host through them.
 *
 * <p>Kafka's client trusts its brokers: it connects to each address that they advertise, and allocates as much memory
 * as a response announces. So the operator names them. Each name says whether the port has TLS, because the client
 * would read the TLS alert of a broker as the announcement of a huge response.
 *
 * @param networks the networks of HTTP endpoints; if there are none, all addresses but loopback and link-local ones
 * @param kafkaBrokers the brokers that topics may name; null for all
 */
public record AllowedNotificationEndpoints(
        List<IpNetwork> networks, @Nullable Set<KafkaBroker> kafkaBrokers) {
    /** All endpoints, for gateways in tests. */
    public static final AllowedNotificationEndpoints ALL = parse("0.0.0.0/0 ::/0", "*");

    /** @throws ConfigException if one of the two options is malformed */
    static AllowedNotificationEndpoints parse(String networks, String kafkaBrokers) {
        List<String> brokers = RgwMain.words(kafkaBrokers);
        return new AllowedNotificationEndpoints(
                RgwMain.words(networks).stream()
                        .map(AllowedNotificationEndpoints::network)
                        .toList(),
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

    private static IpNetwork network(String text) {
        IpNetwork network = IpNetwork.parse(text);
        if (network == null) {
            throw new ConfigException(
                    RGW_NOTIFICATION_ALLOWED_NETWORKS + ": '" + text + "' is not a network such as 10.0.0.0/8");
        }
        return network;
    }

    /** @throws IOException if the endpoint names a broker that is not allowed */
    void checkBrokers(KafkaEndpoint endpoint) throws IOException {
        for (KafkaBroker broker : endpoint.brokers()) {
            if (kafkaBrokers != null && !kafkaBrokers.contains(broker)) {
                throw new IOException(broker + " is not in " + RGW_NOTIFICATION_ALLOWED_KAFKA_BROKERS);
            }
        }
    }

    /** @throws IOException if notifications must not be sent to an HTTP endpoint at this address */
    void check(InetAddress resolved) throws IOException {
        // The resolver leaves ::ffff:127.0.0.1 an IPv6 address, although a socket connects it to 127.0.0.1.
        InetAddress address = InetAddress.getByAddress(resolved.getAddress());
        boolean local = address.isLoopbackAddress() || address.isAnyLocalAddress() || address.isLinkLocalAddress();
        if (networks.isEmpty() ? local : networks.stream().noneMatch(network -> network.contains(address))) {
            throw new IOException(address.getHostAddress() + " is not in " + RGW_NOTIFICATION_ALLOWED_NETWORKS);
        }
    }
}
