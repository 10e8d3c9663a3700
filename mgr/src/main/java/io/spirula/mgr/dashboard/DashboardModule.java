package io.spirula.mgr.dashboard;

import static io.spirula.common.config.MgrConf.MGR_CERTIFICATE_WARN_PERIOD;

import io.spirula.common.admin.http.BlockingHttpPort;
import io.spirula.common.admin.http.ServerCertificate;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.balance.ReadBalanceScore;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.types.EntityAddr;
import io.spirula.console.ConsoleSite;
import io.spirula.console.OidcLogin;
import io.spirula.console.TlsRedirect;
import io.spirula.console.forward.ConsoleForwarder;
import io.spirula.console.forward.ForwardedRequests;
import io.spirula.console.s3.S3Proxy;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import io.spirula.mgr.dashboard.account.DashboardUserCommands;
import io.spirula.mgr.dashboard.account.DashboardUserStore;
import io.spirula.mgr.dashboard.account.RootKeyAccounts;
import io.spirula.mgr.device.DeviceInventory;
import io.spirula.mgr.gateway.GatewaySnapshot;
import io.spirula.mgr.health.CertificateExpiry;
import io.spirula.mgr.module.ManagerCommandDispatcher;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.progress.ProgressTracker;
import io.spirula.mgr.rbd.RbdModuleConnection;
import io.spirula.mgr.stats.DaemonReports;
import io.spirula.mgr.stats.PgMap;
import io.spirula.mgr.status.FsStatusCommand;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Serves the management API and the dashboard while the manager is active and its module {@code dashboard} is enabled.
 * Used on the reactor.
 */
public final class DashboardModule implements ManagerModule {
    private static final String MODULE = "dashboard";

    private final ClusterView cluster;
    private final LocalMonitorClient monitor;
    private final ModuleConfigKeyStore store;
    private final DaemonReports reports;
    private final ProgressTracker progress;
    private final Supplier<GatewaySnapshot> gateways;
    private final @Nullable RbdModuleConnection images;
    private final Config config;
    private final Reactor reactor;
    private final HttpToManagerBridge access;
    private final DashboardUserStore accounts;
    private final TlsCertificateCommands certificates;
    private final HostInventory hosts;
    private final MetricsHistory history = new MetricsHistory();
    private @Nullable BlockingHttpPort server;
    private @Nullable S3Proxy proxy;
    private @Nullable DashboardServerSettings applied;

    /** The end of the certificate that the server has; null without a server. */
    private @Nullable Instant certificateExpires;

    /**
     * The last logged error from starting the HTTP server, or an empty string. The same error is not logged twice in a
     * row.
     */
    private String reported = "";

    public DashboardModule(
            ClusterView cluster,
            LocalMonitorClient monitor,
            DaemonReports reports,
            ProgressTracker progress,
            Supplier<GatewaySnapshot> gateways,
            @Nullable RbdModuleConnection images,
            Config config,
            Reactor reactor,
            RandomGenerator random) {
        this.cluster = cluster;
        this.monitor = monitor;
        this.reports = reports;
        this.progress = progress;
        this.gateways = gateways;
        this.images = images;
        this.config = config;
        this.reactor = reactor;
        store = new ModuleConfigKeyStore(cluster, monitor);
        access = new HttpToManagerBridge(reactor, cluster, monitor);
        accounts = new DashboardUserStore(store, reactor.clock(), random);
        hosts = new HostInventory(cluster);
        certificates = new TlsCertificateCommands(store, hosts::ofManagers, reactor.clock(), random);
    }

    @Override
    public void register(ManagerCommandDispatcher manager) {
        CommandCatalog commands = manager.catalog();
        new DashboardUserCommands(accounts, reactor.clock()).register(commands);
        new RootKeyAccounts(accounts)
                .register(commands, () -> RgwConnection.find(store).map(RgwConnection::credentials));
        accounts.ssoSettings().register(commands);
        certificates.register(commands);
        RgwConnection.register(commands, store);
    }

    /** Starts, restarts or stops the HTTP server so that it matches the module's settings, and publishes its URL. */
    @Override
    public void tick() {
        if (!cluster.mgrMap().modules().contains(MODULE)) {
            deactivate();
            monitor.publishService(MODULE, "");
            return;
        }
        history.sample(reactor.clock().now(), reports.pgMap(), cluster.osdMap());
        if (!accounts.hasSecret()) {
            accounts.createSecret();
        }
        DashboardServerSettings settings = DashboardServerSettings.of(config, store);
        if (settings.certificate() == null) {
            certificates.create();
            settings = DashboardServerSettings.of(config, store);
        }
        if (!settings.equals(applied)) {
            // The certificate and its key arrive in two commands, so the old pair serves until the new one is valid.
            if (applied == null || !applied.equalsIgnoringCertificate(settings)) {
                deactivate();
            }
            start(settings);
        } else {
            reported = "";
        }
        monitor.publishService(MODULE, uri());
    }

    /** Starts the HTTP server. If that fails, the next tick retries, because the port may become free. */
    private void start(DashboardServerSettings settings) {
        String failure = "";
        try {
            InetSocketAddress address = settings.socketAddress();
            ServerCertificate certificate = certificate(settings);
            SSLContext context = certificate.context();
            Instant expires = certificate.expires();
            deactivate();
            ConsoleForwarder.yieldPort(address);
            TlsRedirect guarded = settings.tls()
                    ? TlsRedirect.always(api(settings))
                    : TlsRedirect.exceptFrom(settings.proxies(), api(settings));
            var api = new ForwardedRequests(guarded, () -> store.value(DashboardUserStore.SECRET), reactor.clock());
            BlockingHttpPort started = BlockingHttpPort.listenWithOptionalTls(address, context, api);
            server = started;
            applied = settings;
            certificateExpires = expires;
            monitor.log(LogEntry.Level.INFO, "The management API serves " + uri());
        } catch (IOException | IllegalArgumentException e) {
            failure = server == null
                    ? "The management API cannot serve " + settings.address() + " port " + settings.port()
                    : "The management API keeps its previous certificate";
            failure += ": " + e.getMessage();
        }

        if (!failure.isEmpty() && !failure.equals(reported)) {
            monitor.log(LogEntry.Level.ERROR, failure);
        }
        reported = failure;
    }

    @Override
    public void check(Consumer<HealthCheck> checks) {
        if (certificateExpires != null) {
            new CertificateExpiry(
                            config.get(MGR_CERTIFICATE_WARN_PERIOD),
                            reactor.clock().now())
                    .check(
                            checks,
                            "DASHBOARD_CERTIFICATE_EXPIRING",
                            "the console",
                            Map.of("the console", certificateExpires));
        }
    }

    private static ServerCertificate certificate(DashboardServerSettings settings) {
        return new ServerCertificate(
                Objects.requireNonNullElse(settings.certificate(), Bytes.EMPTY).utf8(),
                Objects.requireNonNullElse(settings.key(), Bytes.EMPTY).utf8());
    }

    private BlockingHttpPort.Handler api(DashboardServerSettings settings) {
        RouteTable routes = new RouteTable();
        PgMap pgMap = reports.pgMap();
        LoginRoutes logins = new LoginRoutes(access, accounts, settings, reactor.clock());
        logins.register(routes);
        new UserRoutes(access, accounts).register(routes);
        new CommandRoute(access).register(routes);
        ReadBalanceScore balance = new ReadBalanceScore();
        new HealthRoutes(access, pgMap, progress, balance, hosts, history, gateways, reactor.clock()).register(routes);
        AdviceRoutes advice = new AdviceRoutes(access, store, pgMap, gateways, config);
        advice.register(routes);
        new OsdRoutes(access, pgMap, new DeviceInventory(cluster, reports.smart(), reactor.clock())).register(routes);
        new PoolRoutes(access, pgMap, balance).register(routes);
        new FsRoutes(access, new FsStatusCommand(cluster, pgMap, reports.mdsCounters())).register(routes);
        new RgwRoutes(access, reports.services()).register(routes);
        proxy = new S3Proxy(reactor.clock());
        new RgwProxyRoutes(access, store, proxy, advice::evidence).register(routes);
        new HostAndConfigRoutes(access, hosts).register(routes);
        new SubvolumeRoutes(access).register(routes);
        if (images != null) {
            new ImageRoutes(access, images).register(routes);
        }
        new UpstreamUiRoutes(access).register(routes);
        OpenApiDocument.register(routes);
        ConsoleSite site = new ConsoleSite(ConsoleSite.Server.MANAGER, () -> logins.provider() != null);
        return new OidcLogin(
                logins, new ManagementApi(routes.all(), accounts, access, site), reactor.clock(), accounts.random());
    }

    /**
     * Returns the dashboard's URL, or an empty string without a server. If the server is bound to the wildcard address,
     * the URL has the address from the manager map. Just after a failover, that is still the former manager's.
     */
    private String uri() {
        if (server == null || applied == null) {
            return "";
        }
        InetSocketAddress bound = server.address();
        InetAddress ip = bound.getAddress();
        String host =
                ip.isAnyLocalAddress() ? cluster.mgrMap().activeAddrs().front().host() : ip.getHostAddress();
        String hostPort = EntityAddr.msgr2(host, bound.getPort(), 0).hostPort();
        return (applied.tls() ? "https://" : "http://") + hostPort + "/";
    }

    /** Stops the HTTP server, because another manager is active, the module is disabled, or the process ends. */
    @Override
    public void deactivate() {
        if (server != null) {
            server.close();
        }
        if (proxy != null) {
            proxy.close();
        }
        proxy = null;
        server = null;
        applied = null;
        certificateExpires = null;
    }
}
