package io.spirula.rgw.daemon;

import io.spirula.common.config.ConfigException;
import io.spirula.common.config.ConfigValueParser;
import io.spirula.common.mgrlink.GatewayStatusKeys;
import io.spirula.common.value.HostPort;
import io.spirula.rgw.http.TlsCertificate;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An address that the gateway listens on.
 *
 * @param certificates the PEM file with the certificate chain; null for connections without TLS
 * @param key the PEM file with the private key, which may be the same file
 */
public record FrontendEndpoint(
        InetSocketAddress address,
        @Nullable File certificates,
        @Nullable File key) {
    private static final Logger LOG = LoggerFactory.getLogger(FrontendEndpoint.class);
    private static final int HTTP = 80;
    private static final int HTTPS = 443;

    /**
     * Parses the option {@code rgw_frontends}, such as {@code beast port=7480 ssl_port=7443 ssl_certificate=FILE}.
     * Throws ConfigException with a message for the user.
     */
    public static List<FrontendEndpoint> parse(String option) {
        List<FrontendEndpoint> all = new ArrayList<>();
        List<InetSocketAddress> secure = new ArrayList<>();
        File certificates = null;
        File key = null;
        for (String word : option.strip().split("[\\s,]+")) {
            int equals = word.indexOf('=');
            String name = equals < 0 ? word : word.substring(0, equals);
            String value = equals < 0 ? "" : word.substring(equals + 1);
            if (value.isEmpty() && !word.matches("|beast|civetweb")) {
                throw new ConfigException("rgw_frontends: '" + word + "' in '" + option
                        + "' is invalid: write NAME=VALUE without spaces, as in endpoint=127.0.0.1:7480");
            }
            switch (name) {
                case "port" -> all.add(new FrontendEndpoint(new InetSocketAddress(port(value, option)), null, null));
                case "endpoint" -> all.add(new FrontendEndpoint(address(value, HTTP), null, null));
                case "ssl_port" -> secure.add(new InetSocketAddress(port(value, option)));
                case "ssl_endpoint" -> secure.add(address(value, HTTPS));
                case "ssl_certificate" -> certificates = new File(value);
                case "ssl_private_key" -> key = new File(value);
                case "", "beast", "civetweb", "tcp_nodelay" -> {} // The gateway has one front end, which never delays.
                case "max_connection_backlog",
                        "max_header_size",
                        "request_timeout_ms",
                        "so_reuseport",
                        "num_threads",
                        "enable_keep_alive",
                        "keep_alive_timeout_ms" -> LOG.warn("rgw_frontends: {} has no effect", name);
                default ->
                    throw new ConfigException("rgw_frontends: " + name + " is not supported: use port, endpoint,"
                            + " ssl_port, ssl_endpoint, ssl_certificate and ssl_private_key");
            }
        }
        if (!secure.isEmpty() && certificates == null) {
            throw new ConfigException("rgw_frontends: an endpoint with TLS needs ssl_certificate=FILE");
        }
        if (secure.isEmpty() && (certificates != null || key != null)) {
            throw new ConfigException("rgw_frontends: '" + option
                    + "' would serve no TLS: ssl_certificate needs ssl_port=PORT or ssl_endpoint=ADDRESS:PORT");
        }
        for (InetSocketAddress address : secure) {
            all.add(new FrontendEndpoint(address, certificates, key == null ? certificates : key));
        }
        if (all.isEmpty()) {
            throw new ConfigException("rgw_frontends: '" + option + "' names no port and no endpoint");
        }
        return all;
    }

    /** Returns whether only this machine can reach the endpoints. */
    public static boolean areLoopback(List<FrontendEndpoint> endpoints) {
        return endpoints.stream()
                .allMatch(each -> !each.address.isUnresolved()
                        && each.address.getAddress().isLoopbackAddress());
    }

    /** Reads the certificate and its key. Returns null for an endpoint without TLS. */
    public @Nullable TlsCertificate readCertificate() throws IOException {
        return certificates == null || key == null ? null : TlsCertificate.read(certificates, key);
    }

    /** Returns the URL by which this host reaches a port at the endpoint's address. */
    String url(int port) {
        String host = address.getAddress() == null || address.getAddress().isAnyLocalAddress()
                ? "127.0.0.1"
                : address.getHostString();
        return (certificates == null ? "http://" : "https://") + new HostPort(host, port);
    }

    /** Returns the URL of a port at the endpoint's address for the manager, which knows the address of this host. */
    String reportedUrl(int port) {
        InetAddress ip = address.getAddress();
        String host = ip == null || ip.isAnyLocalAddress() ? GatewayStatusKeys.ANY_HOST : address.getHostString();
        return (certificates == null ? "http://" : "https://") + new HostPort(host, port);
    }

    private static int port(String text, String option) {
        if (!HostPort.isPort(text)) {
            throw new ConfigException("rgw_frontends: '" + text + "' in '" + option + "' is not a port");
        }
        return Integer.parseInt(text);
    }

    private static InetSocketAddress address(String text, int defaultPort) {
        String whole = text.matches("(:\\d+)?") ? "0.0.0.0" + text : text;
        HostPort at = ConfigValueParser.parse("rgw_frontends", whole, one -> HostPort.parse(one, defaultPort));
        return new InetSocketAddress(at.host(), at.port());
    }
}
