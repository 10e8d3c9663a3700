package io.spirula.mon.api;

import io.spirula.common.admin.http.HttpServer;
import io.spirula.common.admin.http.ServerCertificate;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.types.EntityAddr;
import io.spirula.mon.CommandRunner;
import io.spirula.mon.api.account.AccountCommands;
import io.spirula.mon.api.account.Accounts;
import io.spirula.mon.cluster.Services;
import io.spirula.mon.service.CommandCatalog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Serves the management API and the dashboard while the manager is active and its module {@code dashboard} is enabled.
 * Used on the reactor.
 */
public final class ManagementServer {
    private static final String MODULE = "dashboard";

    private final Services services;
    private final Config config;
    private final Reactor reactor;
    private final MonitorAccess monitor;
    private final Accounts accounts;
    private final CertificateCommands certificates;
    private final Hosts hosts;
    private final History history = new History();
    private @Nullable HttpServer server;
    private @Nullable ServerSettings applied;
    /** The last failure to start, or an empty text. */
    private String reported = "";

    public ManagementServer(
            Services services, Config config, CommandRunner commands, Reactor reactor, RandomGenerator random) {
        this.services = services;
        this.config = config;
        this.reactor = reactor;
        monitor = new MonitorAccess(reactor, commands);
        accounts = new Accounts(services.configKeys(), reactor.clock(), random);
        hosts = new Hosts(services);
        certificates = new CertificateCommands(services.configKeys(), hosts::ofManagers, reactor.clock(), random);
    }

    /** Registers the commands for users and certificates. */
    public void register(CommandCatalog commands) {
        new AccountCommands(accounts, reactor.clock()).register(commands);
        certificates.register(commands);
    }

    /**
     * Starts, restarts or stops the server if that is necessary. Called every few seconds while the manager is active
     * and a proposal is possible.
     */
    public void tick() {
        if (!services.mgrmap().map().modules().contains(MODULE)) {
            stop();
            services.mgrmap().serve(MODULE, "");
            return;
        }
        history.sample(
                reactor.clock().now(), services.pgMap(), services.osdmap().map());
        if (!accounts.hasSecret()) {
            accounts.createSecret();
        }
        ServerSettings settings = ServerSettings.of(config, services.configKeys());
        if (settings.tls() && settings.certificate() == null) {
            certificates.create();
            settings = ServerSettings.of(config, services.configKeys());
        }
        if (!settings.equals(applied)) {
            stop();
            start(settings);
        }
    }

    /** Starts the server. If that fails, the next tick tries again, because a port may become free. */
    private void start(ServerSettings settings) {
        String uri = "";
        String failure = "";
        try {
            InetSocketAddress address = settings.socketAddress();
            HttpServer started = HttpServer.listen(address, context(settings), api(settings));
            server = started;
            applied = settings;
            uri = uri(settings, started.address());
            services.log().info("The management API serves " + uri);
        } catch (IOException | IllegalArgumentException e) {
            failure = "The management API cannot serve " + settings.address() + " port " + settings.port() + ": "
                    + e.getMessage();
        }
        services.mgrmap().serve(MODULE, uri);
        if (!failure.isEmpty() && !failure.equals(reported)) {
            services.log().error(failure);
        }
        reported = failure;
    }

    private static @Nullable SSLContext context(ServerSettings settings) throws IOException {
        Bytes certificate = settings.certificate();
        Bytes key = settings.key();
        return settings.tls() && certificate != null
                ? new ServerCertificate(certificate.utf8(), key == null ? "" : key.utf8()).context()
                : null;
    }

    private ManagementApi api(ServerSettings settings) {
        Routes routes = new Routes();
        new SessionRoutes(monitor, accounts, services, settings, reactor.clock()).register(routes);
        new UserRoutes(monitor).register(routes);
        new CommandRoute(monitor).register(routes);
        new HealthRoutes(monitor, services, hosts, history, reactor.clock()).register(routes);
        new OsdRoutes(monitor, services).register(routes);
        PoolRoutes pools = new PoolRoutes(monitor, services.pgMap());
        pools.register(routes);
        new FsRoutes(monitor, services).register(routes);
        new GatewayRoutes(monitor, services.serviceDaemons()).register(routes);
        new ClusterRoutes(monitor, hosts).register(routes);
        new FrontEndRoutes(monitor, pools).register(routes);
        OpenApi.register(routes);
        return new ManagementApi(routes.all(), accounts, monitor);
    }

    /** Returns the address for browsers. A server that listens everywhere is reached at the manager's address. */
    private String uri(ServerSettings settings, InetSocketAddress bound) {
        InetAddress ip = bound.getAddress();
        String host = ip.isAnyLocalAddress()
                ? services.mgrmap().map().activeAddrs().front().host()
                : ip.getHostAddress();
        String place = EntityAddr.msgr2(host, bound.getPort(), 0).hostPort();
        return (settings.tls() ? "https://" : "http://") + place + "/";
    }

    /** Stops the server, because another manager is active or the process ends. */
    public void stop() {
        if (server != null) {
            server.close();
        }
        server = null;
        applied = null;
    }
}
