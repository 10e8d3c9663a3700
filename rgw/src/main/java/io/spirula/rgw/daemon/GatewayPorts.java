package io.spirula.rgw.daemon;

import static io.spirula.common.config.RgwConf.RGW_CONSOLE_PORT;
import static io.spirula.common.config.RgwConf.RGW_CONSOLE_S3_URL;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.console.s3.GatewayEndpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ports on which a gateway serves S3 and its console.
 *
 * @param reportedUrls the URLs of S3 that the manager learns
 * @param console the URL of the console; null if the gateway has none
 */
record GatewayPorts(
        List<String> urls,
        List<String> reportedUrls,
        @Nullable String console) {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayPorts.class);

    /** Begins to listen. Closing the gateway closes the ports. */
    static GatewayPorts open(GatewayServer gateway, List<FrontendEndpoint> endpoints, Config config) {
        List<String> urls = new ArrayList<>();
        List<String> reportedUrls = new ArrayList<>();
        for (FrontendEndpoint endpoint : endpoints) {
            int port = listen(gateway, endpoint);
            urls.add(endpoint.url(port));
            reportedUrls.add(endpoint.reportedUrl(port));
        }
        return new GatewayPorts(urls, reportedUrls, serveConsole(gateway, endpoints, urls, config));
    }

    private static int listen(GatewayServer gateway, FrontendEndpoint endpoint) {
        try {
            return gateway.listen(endpoint.address(), endpoint.readCertificate());
        } catch (IOException e) {
            throw new ConfigException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Starts the console at the address of the first endpoint with TLS, or else of the first of all. Returns its URL,
     * or null if the gateway has no console.
     */
    private static @Nullable String serveConsole(
            GatewayServer gateway, List<FrontendEndpoint> endpoints, List<String> urls, Config config) {
        int port = Math.toIntExact(config.get(RGW_CONSOLE_PORT));
        if (port < 0) {
            return null;
        }
        FrontendEndpoint s3 = endpoints.stream()
                .filter(endpoint -> endpoint.certificates() != null)
                .findFirst()
                .orElse(endpoints.getFirst());
        int s3Port = Integer.parseInt(urls.get(endpoints.indexOf(s3)).replaceFirst(".*:", ""));
        String given = config.get(RGW_CONSOLE_S3_URL);
        try {
            URI s3Url = given.isEmpty() ? null : GatewayEndpoint.parseUrl(given);
            var address = new InetSocketAddress(s3.address().getAddress(), port);
            String url = s3.url(gateway.listenForConsole(address, s3.readCertificate(), s3Port, s3Url));
            LOG.info("serving the console on {}", url);
            return url;
        } catch (IllegalArgumentException e) {
            throw new ConfigException("rgw_console_s3_url: " + e.getMessage(), e);
        } catch (IOException e) {
            throw new ConfigException("cannot serve the console on port " + port + ": " + e.getMessage(), e);
        }
    }
}
