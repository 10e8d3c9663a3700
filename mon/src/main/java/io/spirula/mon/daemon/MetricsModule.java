package io.spirula.mon.daemon;

import static io.spirula.common.config.MgrConf.MGR_PROMETHEUS_SERVER_ADDR;
import static io.spirula.common.config.MgrConf.MGR_PROMETHEUS_SERVER_PORT;

import io.spirula.common.admin.http.HttpServer;
import io.spirula.common.admin.http.PageRequest;
import io.spirula.common.admin.http.PageResponse;
import io.spirula.common.admin.http.ReactorCall;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.Live;
import io.spirula.common.daemon.MetricsPage;
import io.spirula.common.env.Reactor;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.PerfReading;
import io.spirula.common.metrics.PerfRegistry;
import io.spirula.common.metrics.text.Labels;
import io.spirula.common.metrics.text.MetricsText;
import io.spirula.common.types.EntityAddr;
import io.spirula.mon.cluster.Services;
import io.spirula.mon.metrics.ClusterMetrics;
import io.spirula.mon.metrics.ClusterReader;
import io.spirula.mon.metrics.ClusterState;
import io.spirula.mon.metrics.HealthHistory;
import io.spirula.mon.metrics.MetricsCommands;
import io.spirula.mon.metrics.ScrapeTargets;
import io.spirula.mon.mgrmap.MgrmapService;
import io.spirula.mon.rbd.ImageMetrics;
import io.spirula.mon.service.Alarm;
import io.spirula.mon.service.CommandCatalog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The manager module {@code prometheus}. While it is enabled, every monitor serves a page with its own metrics, and the
 * leader's page also has the cluster's. Reads the state on the monitor's reactor and writes pages on the threads of
 * their requests.
 */
final class MetricsModule implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsModule.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final String INDEX = """
            <!DOCTYPE html>
            <html><head><title>Metrics</title></head><body>
            <p><a href="metrics">Metrics</a></p>
            <p><a href="sd/prometheus/sd-config">The pages of all daemons</a></p>
            </body></html>
            """;

    /** The configured address of the pages. An empty host and {@code ::} stand for all addresses. */
    private record Place(String host, int port) {
        static Place of(Config config) {
            Place place = new Place(
                    config.get(MGR_PROMETHEUS_SERVER_ADDR),
                    config.get(MGR_PROMETHEUS_SERVER_PORT).intValue());
            try {
                place.address();
            } catch (IllegalArgumentException e) {
                throw new ConfigException(
                        "mgr/prometheus/server_addr = '" + place.host + "' and server_port = " + place.port
                                + " are not an IP address and a port",
                        e);
            }
            return place;
        }

        /** Does not look up names, because the monitor would have to wait for them. */
        InetSocketAddress address() {
            return host.isEmpty() || host.equals("::")
                    ? new InetSocketAddress(port)
                    : new InetSocketAddress(InetAddress.ofLiteral(host), port);
        }
    }

    /** The parts of one page, copied on the reactor. */
    record Reading(List<PerfReading> counters, @Nullable ClusterState cluster, List<ImageMetrics.Sample> images) {}

    private final String monitor;
    private final Services services;
    private final Supplier<List<ImageMetrics.Sample>> images;
    private final Live<Place> configured;
    private final PerfRegistry counters;
    private final Reactor reactor;
    private final ClusterReader reader;
    private final HealthHistory history = new HealthHistory();
    private final Alarm timer;
    private final SharedPage shared;
    private @Nullable Place place;
    private @Nullable HttpServer server;
    private volatile int port;

    /** @param config the manager's configuration */
    MetricsModule(
            String monitor,
            Services services,
            Supplier<List<ImageMetrics.Sample>> images,
            Config config,
            PerfRegistry counters,
            Reactor reactor) {
        this.monitor = monitor;
        this.services = services;
        this.images = images;
        configured = Live.of(config, Place::of);
        this.counters = counters;
        this.reactor = reactor;
        timer = new Alarm(reactor);
        shared = new SharedPage(reactor.clock(), MetricsPage.PATIENCE);
        reader = new ClusterReader(services, history);
    }

    /** Registers the module's commands. */
    void register(CommandCatalog commands) {
        new MetricsCommands(this::isEnabled, () -> ScrapeTargets.json(reader.read(), port), history).register(commands);
    }

    private boolean isEnabled() {
        return services.mgrmap().map().modules().contains(MgrmapService.PROMETHEUS);
    }

    /** Begins to follow the manager map and the options. Called on the reactor, like {@link #close}. */
    void start() {
        timer.set(PERIOD, this::start);
        Place wanted = isEnabled() ? configured.get() : null;
        boolean isNew = !Objects.equals(wanted, place);
        if (isNew) {
            closeServer();
            place = wanted;
        }
        if (wanted != null && server == null) {
            open(wanted, isNew ? Level.WARN : Level.DEBUG);
        }
        if (services.proposals().isLeading()) {
            history.update(services.health().lastChecks(), reactor.clock().now());
            if (!published().equals(url())) {
                services.proposals().whenWriteable(() -> services.mgrmap().serve(MgrmapService.PROMETHEUS, url()));
            }
        }
    }

    private void open(Place wanted, Level complaint) {
        try {
            HttpServer opened = HttpServer.listen(wanted.address(), null, this::answer);
            server = opened;
            port = opened.address().getPort();
            LOG.info("serving metrics on {}", opened.address());
        } catch (IOException e) {
            LOG.atLevel(complaint)
                    .log("cannot serve metrics on {}, trying again every second: {}", wanted, e.getMessage());
        }
    }

    private String published() {
        return services.mgrmap().map().services().getOrDefault(MgrmapService.PROMETHEUS, "");
    }

    /** Returns the URL of the pages, or an empty text if there are none. */
    private String url() {
        Place at = place;
        if (server == null || at == null) {
            return "";
        }
        boolean anywhere = server.address().getAddress().isAnyLocalAddress();
        String host = anywhere ? services.mgrmap().map().activeAddrs().front().host() : at.host;
        return "http://" + EntityAddr.msgr2(host, server.address().getPort(), 0).hostPort() + "/";
    }

    private PageResponse answer(PageRequest request) {
        return switch (request.path()) {
            case "/metrics" ->
                request.method().matches("GET|HEAD")
                        ? shared.get(() -> MetricsPage.answer(request, this::page))
                        : MetricsPage.answer(request, null);
            case "/sd/prometheus/sd-config" -> targets();
            case "/" -> PageResponse.of(200, "text/html; charset=utf-8", INDEX);
            default -> PageResponse.of(404, "text/plain", "see /metrics\n");
        };
    }

    private MetricsText page() throws TimeoutException {
        return write(ReactorCall.get(reactor, this::read, MetricsPage.PATIENCE));
    }

    /** Copies the state for a page. Called on the reactor. */
    Reading read() {
        boolean leads = services.proposals().isLeading();
        return new Reading(counters.read(PerfCounters.SHOWN), leads ? reader.read() : null, images.get());
    }

    /** Writes a page. Any thread may call this method. */
    MetricsText write(Reading now) {
        MetricsText page = new MetricsText().counters(now.counters, Labels.of("ceph_daemon", "mon." + monitor));
        if (now.cluster != null) {
            new ClusterMetrics(now.cluster, page).write();
            ImageMetrics.write(now.images, page);
        }
        return page;
    }

    private PageResponse targets() {
        try {
            ClusterState state = ReactorCall.get(reactor, reader::read, MetricsPage.PATIENCE);
            return PageResponse.of(200, "application/json", ScrapeTargets.json(state, port));
        } catch (TimeoutException e) {
            return PageResponse.of(503, "text/plain", "the monitor is too busy\n");
        }
    }

    private void closeServer() {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    @Override
    public void close() {
        timer.cancel();
        closeServer();
    }
}
