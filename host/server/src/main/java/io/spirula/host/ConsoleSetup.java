package io.spirula.host;

import static io.spirula.common.config.MgrConf.MGR_DASHBOARD_S3_PUBLIC_URL;

import io.spirula.common.admin.http.ServerCertificate;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.TextFile;
import io.spirula.common.http.GuessableSecrets;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.console.forward.ActiveConsole;
import io.spirula.console.forward.ConsoleForwarder;
import io.spirula.host.disk.Membership;
import io.spirula.mgr.dashboard.account.DashboardUserStore;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.rgw.daemon.FrontendEndpoint;
import io.spirula.rgw.daemon.RgwMain;
import io.spirula.rgw.storage.User;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the logins to the manager's console in step with the S3 root's keys, and gives the console the gateway and its
 * certificate. While the active manager is elsewhere, the console's port of this server forwards to it.
 */
final class ConsoleSetup {
    /** The record in which a server of release 0.2 has named the root's only account. */
    private static final String FORMER_ACCOUNT = "console-account";

    private static final Duration LOOKUP_TIME = Duration.ofSeconds(1);

    private final ServerOptions options;
    private final FrontendEndpoint endpoint;
    private final InetSocketAddress address;
    /** The gateway that has yet to complete {@link #lookup}. */
    private RgwMain.@Nullable Started asked;

    private CompletableFuture<Optional<List<User.AccessKey>>> lookup = new CompletableFuture<>();
    private @Nullable List<User.AccessKey> rootKeys;
    private List<ClusterCommand> applied = List.of();

    ConsoleSetup(ServerOptions options) {
        this.options = options;
        endpoint = options.mainEndpoint();
        InetAddress bound = endpoint.address().getAddress();
        address = new InetSocketAddress(bound.isAnyLocalAddress() ? null : bound, options.portOfConsole());
    }

    /** Makes the console's port follow the active manager. */
    void forward(ClusterAdmin admin, Membership machine) throws IOException {
        String url =
                admin.ask(ClusterCommand.of("mgr services")).path("dashboard").asText();
        if (url.isEmpty() || url.equals(ServerOptions.url(endpoint, machine.address(), address.getPort()) + "/")) {
            stop();
            return;
        }
        if (endpoint.certificates() != null && !url.startsWith("https:")) {
            stop();
            throw new IOException("this server has TLS, and the console at " + url + " has none");
        }
        var certificate = new ServerCertificate(
                stored(admin, "crt").utf8(), stored(admin, "key").utf8());
        var active = new ActiveConsole(URI.create(url), stored(admin, "jwt_secret"), certificate);
        ConsoleForwarder.forward(address, active, NettyReactor.SYSTEM_CLOCK);
    }

    private static Bytes stored(ClusterAdmin admin, String name) {
        ClusterCommand get = ClusterCommand.of("config-key get", "key", DashboardUserStore.KEYS + name);
        return get.send(admin.rados()).orThrow().output();
    }

    void stop() {
        ConsoleForwarder.yieldPort(address);
    }

    void update(ClusterLink.Snapshot cluster, Membership machine, HostServices services) throws IOException {
        RgwMain.Started gateway = services.listening();
        if (gateway != null) {
            followRootKeys(cluster, gateway);
        }
        User.AccessKey key = keyForPages();
        List<ClusterCommand> wanted = new ArrayList<>();
        if (cluster.state().hasManager(machine.host())) {
            File chain = endpoint.certificates();
            File secret = endpoint.key();
            if (chain != null && secret != null) {
                wanted.add(ClusterCommand.of("dashboard set-ssl-certificate")
                        .withInput(Bytes.of(TextFile.read(chain.toPath()))));
                wanted.add(ClusterCommand.of("dashboard set-ssl-certificate-key")
                        .withInput(Bytes.of(TextFile.read(secret.toPath()))));
            }
            if (gateway != null && key != null) {
                FrontendEndpoint s3 = ServerOptions.mainOf(services.endpoints());
                String publicUrl = Config.of(new EntityName(EntityType.MGR, machine.host()), options.conf())
                        .ifSet(MGR_DASHBOARD_S3_PUBLIC_URL)
                        .orElse(ServerOptions.url(
                                s3, machine.address(), s3.address().getPort()));
                wanted.add(ClusterCommand.of(
                                "dashboard connect-rgw", "url", gateway.urls().getFirst(), "public_url", publicUrl)
                        .withInput(Json.render(json(key), "json")));
            }
        }
        if (!wanted.equals(applied)) {
            cluster.admin().runTogether(wanted);
            applied = wanted;
        }
    }

    /** Reports the root's keys to the manager when they change. A lookup that hangs delays only one round. */
    private void followRootKeys(ClusterLink.Snapshot cluster, RgwMain.Started gateway) {
        if (gateway != asked) {
            asked = gateway;
            lookup = gateway.rootKeys().get();
            Futures.await(lookup.handle((keys, error) -> true)
                    .completeOnTimeout(false, LOOKUP_TIME.toMillis(), TimeUnit.MILLISECONDS));
        }
        if (!lookup.isDone()) {
            return;
        }
        asked = null;
        Optional<List<User.AccessKey>> found =
                lookup.exceptionally(unreadable -> Optional.empty()).join();
        if (found.isPresent() && !found.get().equals(rootKeys)) {
            Json input = Json.object()
                    .put("keys", Json.list(found.get(), ConsoleSetup::json))
                    .put("former_account", cluster.state().records().getOrDefault(FORMER_ACCOUNT, ""));
            cluster.admin().run(ClusterCommand.of("dashboard set-root-keys").withInput(Json.render(input, "json")));
            rootKeys = found.get();
        }
    }

    /**
     * Returns the key for the console's S3 pages. Only one that cannot be guessed serves browsers on other machines.
     */
    private User.@Nullable AccessKey keyForPages() {
        return rootKeys == null
                ? null
                : rootKeys.stream()
                        .min(Comparator.comparing(key -> GuessableSecrets.isGuessable(key.secretKey())))
                        .orElse(null);
    }

    private static Json json(User.AccessKey key) {
        return Json.object().put("access_key", key.accessKey()).put("secret_key", key.secretKey());
    }
}
