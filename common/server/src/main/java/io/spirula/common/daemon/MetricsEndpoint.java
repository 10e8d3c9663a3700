package io.spirula.common.daemon;

import static io.spirula.common.config.GlobalConf.EXPORTER_ADDR;
import static io.spirula.common.config.GlobalConf.EXPORTER_HTTP_PORT;
import static io.spirula.common.config.GlobalConf.FSID;

import io.spirula.common.admin.http.BlockingReactorCall;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.admin.http.PrometheusScrapeHandler;
import io.spirula.common.admin.http.SharedMetricsPort;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.env.Reactor;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.PerfRegistry;
import io.spirula.common.metrics.text.Labels;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.common.msgr.PortRange;
import io.spirula.common.types.EntityAddr;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A daemon's Prometheus endpoint, {@code /metrics}. It listens before the daemon starts, so that the daemon can report
 * its address when it joins the cluster. The daemons of one process and one {@code fsid} can share a configured port.
 */
public final class MetricsEndpoint implements AutoCloseable, SharedMetricsPort.Member {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsEndpoint.class);

    private final String host;
    private final String name;
    private final @Nullable SharedMetricsPort server;
    private volatile PrometheusScrapeHandler.@Nullable MetricsCollector source;

    /**
     * Starts the metrics endpoint on {@code exporter_addr} and {@code exporter_http_port}.
     *
     * @param host the address for clients, which applies if the configuration names none
     * @throws ConfigException if the configured port is not available
     */
    public MetricsEndpoint(Config config, String host) {
        this.host = host;
        name = config.name().toString();
        server = open(config);
    }

    private @Nullable SharedMetricsPort open(Config config) {
        String address = config.ifSet(EXPORTER_ADDR).orElse(host);
        long port = config.get(EXPORTER_HTTP_PORT);
        if (port < 0) {
            return null;
        }
        if (port > 0) {
            try {
                return listen(
                        address,
                        (int) port,
                        config.ifSet(FSID).map(Object.class::cast).orElse(this));
            } catch (IOException | IllegalArgumentException e) {
                throw new ConfigException(
                        "cannot serve metrics on " + address + " port " + port + ": " + e.getMessage()
                                + ": choose another exporter_http_port, or -1 for none",
                        e);
            }
        }
        // Messengers take the first free port of the range, so this endpoint takes the last one.
        PortRange ports = BindAddressPicker.ports(config);
        String why = "";
        for (int free = ports.last(); free >= ports.first(); free--) {
            try {
                return listen(address, free, this);
            } catch (IOException e) {
                why = String.valueOf(e.getMessage());
            }
        }
        LOG.warn("cannot serve metrics: no port of {} is free on {}: {}", ports, address, why);
        return null;
    }

    private SharedMetricsPort listen(String address, int port, Object group) throws IOException {
        InetAddress at = InetAddress.getByName(address.replaceAll("[\\[\\]]", ""));
        return SharedMetricsPort.join(this, group, new InetSocketAddress(at, port));
    }

    /** Returns the metrics endpoint's host and port, or an empty string if it is not listening. */
    public String address() {
        if (server == null) {
            return "";
        }
        InetSocketAddress at = server.address();
        String reachable =
                at.getAddress().isAnyLocalAddress() ? host : at.getAddress().getHostAddress();
        return EntityAddr.msgr2(reachable, at.getPort(), 0).hostPort();
    }

    /** Returns a source that reads a daemon's performance counters in one short task of its reactor. */
    public static PrometheusScrapeHandler.MetricsCollector counters(
            Reactor reactor, PerfRegistry counters, Labels labels) {
        return () -> new PrometheusTextWriter()
                .counters(
                        BlockingReactorCall.get(
                                reactor, () -> counters.read(PerfCounters.SHOWN), PrometheusScrapeHandler.TIMEOUT),
                        labels);
    }

    /** Sets the source of the metrics. Until then, scrapes get status 503. */
    public void setSource(PrometheusScrapeHandler.MetricsCollector metrics) {
        source = metrics;
    }

    @Override
    public String name() {
        return name;
    }

    /**
     * Returns less than any manager does, because a manager has further pages. A daemon that is starting comes last.
     */
    @Override
    public long precedence() {
        return source == null ? -2 : -1;
    }

    @Override
    public PrometheusTextWriter metrics(boolean isAnswering) throws TimeoutException {
        PrometheusScrapeHandler.MetricsCollector own = source;
        return own == null ? new PrometheusTextWriter() : own.read();
    }

    @Override
    public HttpServerResponse answer(HttpServerRequest request, PrometheusScrapeHandler.MetricsCollector page) {
        return request.path().equals("/metrics")
                ? PrometheusScrapeHandler.answer(request, source == null ? null : page)
                : HttpServerResponse.of(404, "text/plain", "there is only /metrics here\n");
    }

    @Override
    public void close() {
        if (server != null) {
            server.leave(this);
        }
    }
}
