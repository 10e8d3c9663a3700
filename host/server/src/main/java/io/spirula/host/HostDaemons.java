package io.spirula.host;

import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.MonHostParser;
import io.spirula.common.config.RgwConf;
import io.spirula.common.deployment.DeploymentMetadata;
import io.spirula.common.kms.SealedText;
import io.spirula.common.store.DirectoryTreeDeleter;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.host.daemon.DaemonHost;
import io.spirula.host.daemon.HostMemory;
import io.spirula.host.daemon.Supervisor;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.DiskLabel;
import io.spirula.host.disk.DiskSet;
import io.spirula.host.disk.Membership;
import io.spirula.host.peer.PeerWatcher;
import io.spirula.host.plan.ClusterState;
import io.spirula.host.plan.KnownDisk;
import io.spirula.host.plan.NodePlan;
import io.spirula.host.setup.NewOsd;
import io.spirula.mds.daemon.MdsMain;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.mon.daemon.FollowedAddresses;
import io.spirula.mon.daemon.MonMain;
import io.spirula.osd.daemon.OsdMain;
import io.spirula.rgw.daemon.FrontendEndpoint;
import io.spirula.rgw.daemon.RgwMain;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts the ordinary daemons within this process.
 *
 * @param membership asked at each start of a daemon, because the monitors change
 * @param peers null without {@code --peers}
 * @param presentMonitors the monitors that run here and on the peers, as entries of {@code mon_host}
 */
record HostDaemons(
        ServerOptions options,
        HostMemory memory,
        Supplier<Membership> membership,
        @Nullable PeerWatcher peers,
        Supplier<List<String>> presentMonitors,
        DaemonLogControl log) {
    /** The crash reports of the daemons without a disk. Nobody can create the directory in advance. */
    private static final Path CRASHES =
            Path.of(System.getProperty("java.io.tmpdir"), "spirula-crash-" + UUID.randomUUID());

    private DaemonHost host() {
        String disks = options.directories().stream()
                .map(directory -> directory.toAbsolutePath().normalize().toString())
                .collect(Collectors.joining(","));
        Map<String, String> deployment = new TreeMap<>(
                Map.of(DeploymentMetadata.KIND, DeploymentMetadata.SERVER, DeploymentMetadata.DISKS, disks));
        if (peers != null) {
            deployment.put(DeploymentMetadata.HAS_PEERS, "true");
        }
        node().ifPresent(node -> deployment.put(DeploymentMetadata.NODE, node));
        return new DaemonHost(membership.get().host(), memory::bytesOf, deployment);
    }

    Optional<String> node() {
        return Optional.ofNullable(peers).map(watcher -> watcher.options().node());
    }

    private Config config(EntityName name, Map<String, String> own) {
        Membership machine = membership.get();
        String address = machine.address().contains(":") ? "[" + machine.address() + "]" : machine.address();
        return new ServerConf(options.conf())
                .of(name)
                .withDefaults(Map.of("admin_socket", "", "host", machine.host()))
                .with(Map.of("fsid", machine.fsid().toString(), "mon_host", machine.monHost(), "public_addr", address))
                .with(options.secrets().options())
                .with(own);
    }

    Map<String, String> optionsOfTools() {
        return options.secrets().optionsOfTools();
    }

    SealedText secrets() {
        return options.secrets().text();
    }

    Supervisor startMonitor(DiskDirectory disk, DiskLabel label) {
        EntityName name = new EntityName(EntityType.MON, label.monitor());
        FrontendEndpoint endpoint = options.mainEndpoint();
        InetAddress bound = endpoint.address().getAddress();
        Map<String, String> own = Map.of(
                "mon_data",
                disk.monitor().toString(),
                "osd_crush_chooseleaf_type",
                "0",
                "public_addr",
                "v2:" + label.monitorAddress().hostPort(),
                "mgr/dashboard/server_addr",
                bound.isAnyLocalAddress() ? "::" : bound.getHostAddress(),
                "mgr/dashboard/server_port",
                Integer.toString(options.portOfConsole()),
                "mgr/dashboard/ssl_server_port",
                Integer.toString(options.portOfConsole()),
                "mgr/dashboard/ssl",
                Boolean.toString(endpoint.certificates() != null));
        if (peers == null) {
            return host().start(
                            name,
                            owner -> MonMain.host(owner, monitorConfig(name, own), log, MgrDaemon::factory, _ -> {}));
        }
        Membership machine = label.membership();
        var listening = new InetSocketAddress(
                HostNetwork.ofListeningMonitors(machine), label.monitorAddress().port());
        Map<String, String> bind = Map.of(
                "public_bind_addr", "v2:" + EntityAddr.msgr2(listening, 0).hostPort());
        var addresses = new FollowedAddresses(
                EntityAddrs.of(label.monitorAddress()),
                () -> presentMonitors.get().stream()
                        .flatMap(entry -> MonHostParser.parse(entry).stream())
                        .filter(other -> !other.front().equals(label.monitorAddress()))
                        .toList());
        return host().start(
                        name,
                        owner -> MonMain.host(
                                owner,
                                monitorConfig(name, own).with(bind),
                                addresses,
                                log,
                                MgrDaemon::factory,
                                _ -> {}));
    }

    /** Gives the manager's console the same trusted proxies as the gateway. */
    private Config monitorConfig(EntityName name, Map<String, String> own) {
        Config config = config(name, own);
        return new ServerConf(options.conf())
                .of(EntityName.client("rgw." + membership.get().host()))
                .ifSet(RgwConf.RGW_TRUSTED_PROXIES)
                .map(proxies -> config.withDefaults(Map.of(RgwConf.RGW_TRUSTED_PROXIES.name(), proxies)))
                .orElse(config);
    }

    private Config osdConfig(DiskDirectory disk, DiskLabel label) {
        return config(
                NewOsd.name(label.osd()),
                Map.of(
                        "osd_data",
                        disk.osd().toString(),
                        "osd_uuid",
                        label.uuid().toString(),
                        "key",
                        osdKey(disk, NewOsd.name(label.osd()))));
    }

    private String osdKey(DiskDirectory disk, EntityName name) {
        try {
            secrets().reseal(disk.osdKeyring());
            Keyring keyring = secrets().keyring(disk.osdKeyring()).requireUsable(name);
            CryptoKey key = keyring.key(name);
            if (key == null) {
                throw new ConfigException(keyring.missingKeyMessage(name));
            }
            return key.toBase64();
        } catch (IOException e) {
            throw new ConfigException("can't read the key: " + DiskSet.describe(e), e);
        }
    }

    /** Creates the directory of an OSD that has never run, in place of an incomplete one. */
    void createOsd(DiskDirectory disk, DiskLabel label, NewOsd osd) throws IOException, InterruptedException {
        DirectoryTreeDeleter.delete(disk.osd());
        Files.createDirectory(
                disk.osd(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        DiskDirectory.write(disk.osdKeyring(), secrets().seal(osd.keyring()));
        host().createOsd(osdConfig(disk, label));
    }

    Supervisor startOsd(DiskDirectory disk, DiskLabel label, ClusterState state) {
        // The NodePlan may have given the OSD the host of another server.
        Map<String, String> place =
                NodePlan.knowsNodeOf(state, label.membership().host())
                                && !state.hostOf(label.osd()).isEmpty()
                        ? Map.of("osd_crush_update_on_start", "false")
                        : Map.of();
        return host().start(
                        NewOsd.name(label.osd()),
                        owner -> OsdMain.host(owner, osdConfig(disk, label).withDefaults(place), log));
    }

    /** Starts the gateway. If all endpoints have TLS, the console gets one on loopback, which needs no host name. */
    Supervisor startGateway(ClusterAdmin admin, Consumer<String> waiting, Consumer<RgwMain.@Nullable Started> started) {
        EntityName name = EntityName.client("rgw." + membership.get().host());
        new ServerConf(options.conf()).logOtherGateways(name);
        boolean hasPlain = options.endpoints().stream().anyMatch(endpoint -> endpoint.certificates() == null);
        String frontends = options.frontends() + (hasPlain ? "" : " endpoint=127.0.0.1:0");
        return host().startClient(name, RgwMain.USER_ERRORS, owner -> {
            started.accept(null); // An earlier run may have failed.
            waiting.accept("");
            Config config =
                    withoutDisk(name, admin.key(name, EntityAuth.RGW_CAPS)).with(Map.of("rgw_frontends", frontends));
            // Any of the peers may be the first to start its gateway, and all have the same keys.
            boolean hasRoot = membership.get().isFounder() || peers != null && options.rootKey() != null;
            RgwMain.host(owner, config, hasRoot, options.rootKey(), log, waiting, started);
        });
    }

    Supervisor startMds(ClusterAdmin admin) {
        EntityName name = new EntityName(
                EntityType.MDS, KnownDisk.mdsName(membership.get().host()));
        return host().start(
                        name,
                        owner -> MdsMain.host(owner, withoutDisk(name, admin.key(name, EntityAuth.MDS_CAPS)), log));
    }

    private Config withoutDisk(EntityName name, String key) {
        return config(name, Map.of("key", key)).withDefaults(Map.of("crash_dir", CRASHES.toString()));
    }
}
