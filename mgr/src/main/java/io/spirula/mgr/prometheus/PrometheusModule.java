package io.spirula.mgr.prometheus;

import static io.spirula.common.config.MgrConf.MGR_PROMETHEUS_ALWAYS_ON;
import static io.spirula.common.config.MgrConf.MGR_PROMETHEUS_SERVER_ADDR;
import static io.spirula.common.config.MgrConf.MGR_PROMETHEUS_SERVER_PORT;

import io.spirula.common.admin.http.BlockingReactorCall;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.admin.http.PrometheusScrapeHandler;
import io.spirula.common.admin.http.SharedMetricsPort;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigDerivedValue;
import io.spirula.common.config.ConfigException;
import io.spirula.common.env.Logs;
import io.spirula.common.env.Reactor;
import io.spirula.common.metrics.PerfCounterSample;
import io.spirula.common.metrics.text.Labels;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.common.mgrlink.MgrModuleNames;
import io.spirula.common.timer.SingleTaskTimer;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.value.HostPort;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.gateway.GatewaySnapshot;
import io.spirula.mgr.module.ManagerCommandDispatcher;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.rbd.ImageMetrics;
import io.spirula.mgr.stats.DaemonSlowOps;
import io.spirula.mgr.stats.MdsPerfCounters;
import io.spirula.mgr.stats.PgMap;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The manager module {@code prometheus}. A manager runs in each monitor's process. While the module is enabled, every
 * manager serves that monitor's metrics over HTTP, and the active manager also serves the cluster's metrics. Takes a
 * snapshot on the manager's reactor and formats it on the HTTP request's thread.
 */
public final class PrometheusModule implements ManagerModule, SharedMetricsPort.Member {
    private static final Logger LOG = LoggerFactory.getLogger(PrometheusModule.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final String INDEX = """
            <!DOCTYPE html>
            <html><head><title>Metrics</title></head><body>
            <p><a href="metrics">Metrics</a></p>
            <p><a href="sd/prometheus/sd-config">The pages of all daemons</a></p>
            </body></html>
            """;

    /** The configured listen address of the metrics endpoint. An empty host and {@code ::} stand for all addresses. */
    private record ListenAddress(String host, int port) {
        static ListenAddress of(Config config) {
            ListenAddress listenAddress = new ListenAddress(
                    config.get(MGR_PROMETHEUS_SERVER_ADDR),
                    config.get(MGR_PROMETHEUS_SERVER_PORT).intValue());
            try {
                listenAddress.address();
            } catch (IllegalArgumentException e) {
                throw new ConfigException(
                        "mgr/prometheus/server_addr = '" + listenAddress.host + "' and server_port = "
                                + listenAddress.port + " are not an IP address and a port",
                        e);
            }
            return listenAddress;
        }

        InetSocketAddress address() {
            return HostPort.listening(host.isEmpty() ? "::" : host, port);
        }
    }

    /** The data for one Prometheus scrape, copied on the reactor. {@code cluster} is null in a standby manager. */
    public record ScrapeSnapshot(
            List<PerfCounterSample> counters,
            @Nullable ClusterSnapshot cluster,
            List<ImageMetrics.ImageIoSample> images) {}

    private final String monitorName;
    private final ClusterView cluster;
    private final LocalMonitorClient monitor;
    private final Supplier<List<ImageMetrics.ImageIoSample>> images;
    private final ConfigDerivedValue<ListenAddress> configured;
    private final Config config;
    private final Reactor reactor;
    private final ClusterSnapshotReader reader;
    private final HealthHistory history = new HealthHistory();
    private final SingleTaskTimer timer;
    private final MetricsResponseCache shared;
    private @Nullable ListenAddress listenAddress;
    private @Nullable SharedMetricsPort server;
    private volatile long precedence;
    private volatile int port;

    /**
     * Creates the module {@code prometheus} without starting its HTTP server.
     *
     * @param config the manager's configuration
     */
    public PrometheusModule(
            String monitorName,
            ClusterView cluster,
            LocalMonitorClient monitor,
            PgMap pgMap,
            DaemonSlowOps daemonHealth,
            MdsPerfCounters mdsCounters,
            Supplier<List<ImageMetrics.ImageIoSample>> images,
            Supplier<GatewaySnapshot> gateways,
            Config config,
            Reactor reactor) {
        this.monitorName = monitorName;
        this.cluster = cluster;
        this.monitor = monitor;
        this.images = images;
        this.config = config;
        configured = ConfigDerivedValue.of(config, ListenAddress::of);
        this.reactor = reactor;
        timer = new SingleTaskTimer(reactor);
        shared = new MetricsResponseCache(reactor.clock(), PrometheusScrapeHandler.TIMEOUT);
        reader = new ClusterSnapshotReader(cluster, pgMap, daemonHealth, mdsCounters, history, gateways);
    }

    @Override
    public void register(ManagerCommandDispatcher commands) {
        new PrometheusCommands(this::isEnabled, () -> ScrapeTargets.json(reader.read(), port), history)
                .register(commands.catalog());
    }

    private boolean isEnabled() {
        return cluster.mgrMap().modules().contains(MgrModuleNames.PROMETHEUS);
    }

    /**
     * Starts or stops the metrics HTTP server according to the MgrMap and the options, and repeats that check every
     * second.
     */
    @Override
    public void start() {
        timer.set(PERIOD, this::start);
        precedence = 2L * cluster.mgrMap().epoch() + (cluster.isActive() ? 1 : 0);
        ListenAddress wanted = isEnabled() ? configured.get() : null;
        boolean isNew = !Objects.equals(wanted, listenAddress);
        if (isNew) {
            closeServer();
            listenAddress = wanted;
        }
        if (wanted != null && server == null) {
            open(wanted, isNew ? Level.WARN : Level.DEBUG);
        }
        if (cluster.isActive()) {
            history.update(cluster.state().health().checks(), reactor.clock().now());
            monitor.publishService(MgrModuleNames.PROMETHEUS, url());
        }
    }

    /** Enables the module if the configuration asks for that, as an installation without commands does. */
    @Override
    public void tick() {
        if (config.get(MGR_PROMETHEUS_ALWAYS_ON) && !isEnabled()) {
            monitor.stageCommand("mgr module enable", Map.of("module", MgrModuleNames.PROMETHEUS));
        }
    }

    private void open(ListenAddress wanted, Level complaint) {
        try {
            SharedMetricsPort opened =
                    SharedMetricsPort.join(this, cluster.monMap().fsid().toString(), wanted.address());
            server = opened;
            port = opened.address().getPort();
            LOG.info("serving metrics on {}", opened.address());
        } catch (IOException e) {
            Logs.log(
                    LOG,
                    complaint,
                    "cannot serve metrics on {}, trying again every second: {}",
                    wanted,
                    e.getMessage());
        }
    }

    /** Returns the base URL of the metrics HTTP server, or an empty string if it is not running. */
    private String url() {
        ListenAddress at = listenAddress;
        if (server == null || at == null) {
            return "";
        }
        boolean anywhere = server.address().getAddress().isAnyLocalAddress();
        String host = anywhere ? cluster.mgrMap().activeAddrs().front().host() : at.host;
        return "http://" + EntityAddr.msgr2(host, server.address().getPort(), 0).hostPort() + "/";
    }

    @Override
    public String name() {
        return "mon." + monitorName;
    }

    /** Returns a number that is highest for the active manager. One whose monitor hangs has an older map. */
    @Override
    public long precedence() {
        return precedence;
    }

    @Override
    public HttpServerResponse answer(HttpServerRequest request, PrometheusScrapeHandler.MetricsCollector page) {
        return switch (request.path()) {
            case "/metrics" ->
                request.method().matches("GET|HEAD")
                        ? shared.get(() -> PrometheusScrapeHandler.answer(request, page))
                        : PrometheusScrapeHandler.answer(request, null);
            case "/sd/prometheus/sd-config" -> targets();
            case "/" -> HttpServerResponse.of(200, "text/html; charset=utf-8", INDEX);
            default -> HttpServerResponse.of(404, "text/plain", "see /metrics\n");
        };
    }

    @Override
    public PrometheusTextWriter metrics(boolean isAnswering) throws TimeoutException {
        return write(
                isAnswering
                        ? BlockingReactorCall.await(reactor, this::read, PrometheusScrapeHandler.TIMEOUT)
                        : new ScrapeSnapshot(
                                BlockingReactorCall.await(reactor, monitor::readCounters, PERIOD), null, List.of()));
    }

    /** Takes a snapshot of all data for one Prometheus scrape and passes it to {@code done}. Called on the reactor. */
    public void read(Consumer<ScrapeSnapshot> done) {
        ClusterSnapshot state = cluster.isActive() ? reader.read() : null;
        List<ImageMetrics.ImageIoSample> samples = images.get();
        monitor.readCounters(counters -> done.accept(new ScrapeSnapshot(counters, state, samples)));
    }

    /** Formats a snapshot in the Prometheus text format. Any thread may call this method. */
    public PrometheusTextWriter write(ScrapeSnapshot now) {
        PrometheusTextWriter page = new PrometheusTextWriter().counters(now.counters, Labels.of("ceph_daemon", name()));
        if (now.cluster != null) {
            new ClusterMetrics(now.cluster, page).write();
            ImageMetrics.write(now.images, page);
        }
        return page;
    }

    private HttpServerResponse targets() {
        try {
            ClusterSnapshot state = BlockingReactorCall.get(reactor, reader::read, PrometheusScrapeHandler.TIMEOUT);
            return HttpServerResponse.of(200, "application/json", ScrapeTargets.json(state, port));
        } catch (TimeoutException e) {
            return HttpServerResponse.of(503, "text/plain", "the monitor is too busy\n");
        }
    }

    private void closeServer() {
        if (server != null) {
            server.leave(this);
            server = null;
        }
    }

    @Override
    public void stop() {
        timer.cancel();
        closeServer();
    }
}
