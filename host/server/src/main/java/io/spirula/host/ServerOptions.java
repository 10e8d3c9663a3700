package io.spirula.host;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import io.spirula.host.peer.PeerOptions;
import io.spirula.mgr.plan.Layout;
import io.spirula.rgw.daemon.FrontendEndpoint;
import io.spirula.rgw.daemon.RootKey;
import io.spirula.rgw.daemon.StartupProvisioning;
import io.spirula.rgw.provision.Declared;
import io.spirula.rgw.provision.DeclaredSecrets;
import io.spirula.rgw.storage.User;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The command line of {@code spirula server}.
 *
 * @param media the device classes that the operator has given to some of the directories, by their absolute paths
 * @param isHome whether the only directory is to become a home
 * @param helper the socket of the helper that runs as root; null if there is none
 * @param hasProcessPerDisk whether each OSD runs in a process of its own
 * @param frontends the endpoints of S3, as a value of {@code rgw_frontends}
 * @param monitorPort the first port for monitors; null to keep it, or to derive it from the port of S3
 * @param address the address for RADOS; null to keep or choose one
 * @param layout the layout of a new cluster; null for the default
 * @param mayCreate whether empty disks may become a new cluster; among peers, they may join one in any case
 * @param rootKey the key of the S3 root; null to keep or generate one
 * @param probePort the port for probes and peers; null if there is none
 * @param peers null unless the servers find each other by their names
 * @param conf further options for the daemons
 */
public record ServerOptions(
        List<Path> directories,
        Map<Path, String> media,
        boolean isHome,
        @Nullable Path helper,
        boolean hasProcessPerDisk,
        String frontends,
        @Nullable Integer consolePort,
        @Nullable Integer monitorPort,
        @Nullable String address,
        @Nullable Layout layout,
        @Nullable JoinToken token,
        boolean mayCreate,
        boolean hasGateway,
        User.@Nullable AccessKey rootKey,
        @Nullable Integer probePort,
        @Nullable PeerOptions peers,
        CephConf conf,
        HostSecrets secrets) {
    public static final int DEFAULT_PORT = 7480;
    private static final int CEPH_MONITOR_PORT = 3300;

    /** Returns the options with which only the monitors and OSDs of existing disks run. */
    static ServerOptions storageOnly(List<Path> directories, @Nullable String address, HostSecrets secrets) {
        return new ServerOptions(
                directories,
                Map.of(),
                false,
                null,
                false,
                "endpoint=127.0.0.1:" + DEFAULT_PORT,
                0,
                null,
                address,
                null,
                null,
                false,
                false,
                null,
                null,
                null,
                secrets.conf(),
                secrets);
    }

    /** Returns these options without the gateway's own console, whose changes do not pass the S3 port. */
    ServerOptions onlyForS3() {
        return new ServerOptions(
                directories,
                media,
                isHome,
                helper,
                hasProcessPerDisk,
                frontends,
                consolePort,
                monitorPort,
                address,
                layout,
                token,
                mayCreate,
                hasGateway,
                rootKey,
                probePort,
                peers,
                conf.with("rgw_console_port", "-1"),
                secrets);
    }

    /** Returns the device class that the operator has given to a directory. */
    Optional<String> mediumOf(Path directory) {
        return Optional.ofNullable(media.get(directory.toAbsolutePath().normalize()));
    }

    List<FrontendEndpoint> endpoints() {
        return FrontendEndpoint.parse(frontends);
    }

    /** Returns the endpoint whose address and certificate the console shares: the first with TLS, or the first. */
    FrontendEndpoint mainEndpoint() {
        return mainOf(endpoints());
    }

    static FrontendEndpoint mainOf(List<FrontendEndpoint> all) {
        return all.stream()
                .filter(endpoint -> endpoint.certificates() != null)
                .findFirst()
                .orElse(all.getFirst());
    }

    /** Throws a {@link io.spirula.common.config.ConfigException} if a secret for new disks can be guessed. */
    void requireSafeSecrets() {
        if (hasGateway) {
            boolean isLoopbackOnly = FrontendEndpoint.areLoopback(endpoints());
            RootKey.requireSafe(rootKey, isLoopbackOnly);
            List<Declared> declared =
                    StartupProvisioning.read(Config.of(EntityName.client("rgw"), conf), System.getenv(), true);
            new DeclaredSecrets(declared, isLoopbackOnly).requireSafe();
        }
    }

    int portOfConsole() {
        return consolePort != null ? consolePort : lastPortOfS3() + 1;
    }

    int portOfNewMonitors() {
        return monitorPort != null ? monitorPort : isHome ? CEPH_MONITOR_PORT : lastPortOfS3() + 2;
    }

    private int lastPortOfS3() {
        return endpoints().stream()
                .mapToInt(endpoint -> endpoint.address().getPort())
                .max()
                .orElseThrow();
    }

    /** Returns the URL under which other machines reach a port at an endpoint's address. */
    static String url(FrontendEndpoint endpoint, String ownAddress, int port) {
        InetAddress bound = endpoint.address().getAddress();
        String host = bound.isAnyLocalAddress() ? ownAddress : bound.getHostAddress();
        return (endpoint.certificates() == null ? "http://" : "https://")
                + EntityAddr.msgr2(host, port, 0).hostPort();
    }
}
